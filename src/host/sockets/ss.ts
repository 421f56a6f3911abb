/** Lists and destroys sockets with iproute2's `ss`. */
import type { Limits } from '../../lib/deadline.ts';
import { type Connection, connectionKey } from '../../model/connection.ts';
import { complaint, succeeded } from '../processes/failed.ts';
import type { Processes } from '../processes/port.ts';
import type { Sockets } from './port.ts';

/** How many clients one filter names. The kernel's filters have 64 KiB at most. */
const batch = 500;

const anyOf = (conditions: readonly string[]): string => `( ${conditions.join(' or ')} )`;

/** A line ends with the client, such as `[::ffff:10.0.0.7]:41002`. */
const clientIn = (line: string): readonly Connection[] => {
  const [, address, port] = /\s\[?(?:::ffff:(?=\d+\.))?([\da-f.:]+)\]?(?:%\S+)?:(\d+)\s*$/.exec(line) ?? [];
  return address === undefined ? [] : [{ address, port: Number(port) }];
};

export const ssSockets = (processes: Pick<Processes, 'run'>): Sockets => {
  const ss = async (ports: readonly number[], options: readonly string[], limits: Limits, only?: string) => {
    const filter = [anyOf(ports.map((port) => `sport = :${port}`)), ...(only ? ['and', only] : [])];
    const argv = ['ss', '--no-header', '--tcp', '--numeric', ...options, filter.join(' ')];
    const result = await processes.run(argv, {}, limits);
    if (!succeeded(result)) throw new Error(`ss: ${complaint(result)}`);
    return result.stdout.split('\n').flatMap(clientIn);
  };
  const list: Sockets['list'] = (ports, limits) => ss(ports, [], limits);
  return {
    list,
    async destroy(ports, clients, limits) {
      const left = new Set(clients.map(connectionKey));
      for (let from = 0; from < clients.length; from += batch) {
        const named = clients
          .slice(from, from + batch)
          .map(({ address, port }) => `dst ${address.includes(':') ? `[${address}]` : address}:${port}`);
        // It prints those that it has destroyed. Older kernels go on listing one without a process, whose queue is empty then.
        for (const client of await ss(ports, ['--kill'], limits, anyOf(named)))
          left.delete(connectionKey(client));
      }
      return left.size === 0
        ? []
        : (await list(ports, limits)).filter((client) => left.has(connectionKey(client)));
    },
  };
};
