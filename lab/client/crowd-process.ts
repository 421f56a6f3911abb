/**
 * A pool without a limit: it holds every connection that the servers give it, and takes each that becomes free. On one connection to
 * each server it inserts rows. It prints `full HOST` when a server refuses it for that reason, and `row HOST N` for each commit.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Connection, drivers } from '../database/index.ts';
import type { CrowdPlan } from './crowd.ts';

const { driver, hosts, first, isForReads, ...login }: CrowdPlan = JSON.parse(process.argv[2] ?? '');
const betweenMs = 50;
const silentMs = 10_000;
let next = first;

const primaries = new Set<string>();

const grab = async (host: string, held: Set<Connection>): Promise<void> => {
  while (!primaries.has(host)) {
    try {
      const connection = await drivers[driver].connect({ to: { host }, ...login, timeoutMs: 5_000 });
      connection.onLost(() => held.delete(connection));
      held.add(connection);
    } catch (error) {
      if (/too many c|remaining connection slots/i.test(String(error))) console.log(`full ${host}`);
      await sleep(betweenMs);
    }
  }
  for (const connection of held) connection.destroy();
};

const watchRole = async (host: string, held: Set<Connection>): Promise<void> => {
  while (!primaries.has(host)) {
    await sleep(betweenMs);
    const [connection] = held;
    const rows = await connection
      ?.query(`SELECT 1 FROM (SELECT 1) AS one WHERE ${drivers[driver].isWritable}`)
      .catch(() => void held.delete(connection));
    if (rows?.length) primaries.add(host);
  }
};

/** A host without power never answers, so a connection that is silent for long is given up. */
const insert = async (host: string, held: Set<Connection>): Promise<never> => {
  for (;;) {
    await sleep(betweenMs);
    const [connection] = held;
    if (connection === undefined) continue;
    const n = next++;
    const isUsable = connection.query(`INSERT INTO client.numbers VALUES (${n})`).then(
      () => {
        console.log(`row ${host} ${n}`);
        return true;
      },
      (error: unknown) => drivers[driver].refusals.includes(drivers[driver].codeOf(error)),
    );
    if (await Promise.race([isUsable, sleep(silentMs, false)])) continue;
    held.delete(connection);
    connection.destroy();
  }
};

process.stdin.on('end', () => process.exit(0)).resume();
await Promise.all(
  hosts.flatMap((host) => {
    const held = new Set<Connection>();
    return [grab(host, held), (isForReads ? watchRole : insert)(host, held)];
  }),
);
