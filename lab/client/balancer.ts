/** Where a new connection goes: to the host that answers `/primary` with 200, as behind a load balancer. */
import { get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Connection, drivers, writableQuery } from '../database/index.ts';
import type { Plan } from './row.ts';

/** Not by fetch, which takes several times the processor's time. Undefined if the host says nothing in time. */
const statusOf = (host: string, port: number): Promise<number | undefined> =>
  new Promise((resolve) => {
    const asking = get({ host, port, path: '/primary' }, (answer) => resolve(answer.resume().statusCode));
    const late = setTimeout(() => asking.destroy(), 400);
    asking.on('error', () => resolve(undefined)).once('close', () => clearTimeout(late));
  });

/** How long all clients share one poll's result, ms. A real balancer polls far less often. */
const believedMs = 100;

/** A real balancer checks each host by itself. So a host that was silent is asked again, but no poll waits for it. */
export const balancerOf = (hosts: readonly string[], port = 8701): (() => Promise<string | undefined>) => {
  const silent = new Set<string>();
  const ask = async (host: string): Promise<string> => {
    const status = await statusOf(host, port);
    if (status === undefined) silent.add(host);
    else silent.delete(host);
    if (status !== 200) throw new Error(`${host} is not the primary`);
    return host;
  };
  const poll = (): Promise<string> => {
    const answers = hosts.map((host) => ({ isAwaited: !silent.has(host), answer: ask(host) }));
    return Promise.race([
      Promise.any(answers.map(({ answer }) => answer)),
      Promise.any(answers.filter(({ isAwaited }) => isAwaited).map(({ answer }) => answer)),
    ]);
  };
  let look: Promise<string | undefined> | undefined;
  const forget = (): void => {
    look = undefined;
  };
  return () => {
    look ??= poll()
      .catch(() => undefined)
      .finally(() => setTimeout(forget, believedMs));
    return look;
  };
};

/**
 * The same from the servers themselves, each of which is asked every 20 ms for as long as the process lives. A refused login costs a
 * server much more than a query, so it is repeated only once a second while another server is writable.
 */
export const writableOf = ({ driver, hosts, user, password }: Plan): (() => Promise<string | undefined>) => {
  let newest: { readonly host: string; readonly at: number } | undefined;
  const writable = (): string | undefined =>
    newest !== undefined && Date.now() - newest.at < believedMs ? newest.host : undefined;
  const watch = async (host: string): Promise<never> => {
    let connection: Connection | undefined;
    for (; ; await sleep(20)) {
      try {
        connection ??= await drivers[driver].connect({ to: { host }, user, password, timeoutMs: 1_000 });
        const rows = await connection.query(writableQuery(drivers[driver]));
        if (rows.length === 1) newest = { host, at: Date.now() };
      } catch {
        connection?.destroy();
        connection = undefined;
        for (const end = Date.now() + 1_000; writable() !== undefined && Date.now() < end;) await sleep(20);
      }
    }
  };
  for (const host of hosts) void watch(host);
  return async () => writable();
};
