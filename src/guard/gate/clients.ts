/** Ends the connections of a fenced server's clients in the kernel, where their answers may be queued behind the gate. */
import type { Sockets } from '../../host/sockets/port.ts';
import { connectionKey } from '../../model/connection.ts';
import type { GateRule } from '../../model/lease.ts';
import { portsOf } from './port.ts';

const deadlineMs = 5_000;

/** Returns whether none is left. Never rejects. */
export const endClients = async (sockets: Sockets, rule: GateRule): Promise<boolean> => {
  const limits = { signal: AbortSignal.timeout(deadlineMs), deadlineMs };
  const spared = new Set(rule.replicas.map(connectionKey));
  const isLoopback = /^(127\.|::1$)/;
  const end = async (port: number): Promise<boolean> => {
    const clients = (await sockets.list([port], limits)).filter(
      (client) =>
        !spared.has(connectionKey(client)) && !(port === rule.adminPort && isLoopback.test(client.address)),
    );
    return (await sockets.destroy([port], clients, limits)).length === 0;
  };
  const ended = await Promise.all(portsOf(rule).map((port) => end(port).catch(() => false)));
  return ended.every(Boolean);
};
