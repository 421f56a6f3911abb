/** Where a new connection goes: to the host that answers `/primary` with 200, as behind a load balancer. */
import { get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Connection, drivers, writableQuery } from '../database/index.ts';
import type { Plan } from './row.ts';

/** Not by fetch, which takes several times the processor's time. Rejects unless it is the primary. */
const ask = (host: string): Promise<string> =>
  new Promise((resolve, reject) => {
    const asking = get({ host, port: 8701, path: '/primary' }, (answer) =>
      answer.resume().statusCode === 200 ? resolve(host) : reject(new Error(`${host} is not the primary`)),
    );
    const late = setTimeout(() => asking.destroy(), 400);
    asking.on('error', reject).once('close', () => clearTimeout(late));
  });

/** How long all clients share one poll's result, ms. A real balancer polls far less often. */
const believedMs = 100;

export const balancerOf = (hosts: readonly string[]): (() => Promise<string | undefined>) => {
  let look: Promise<string | undefined> | undefined;
  const forget = (): void => {
    look = undefined;
  };
  return () => {
    look ??= Promise.any(hosts.map(ask))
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
