/** pg_recvlogical beside the hosts: it reads the clients' rows from a failover slot, and keeps a ledger of its own. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { programs } from '../../test/support/postgresql/server.ts';
import type { Host } from '../bed/index.ts';
import { accounts, numbersOn, password, welcome } from '../client/ledger.ts';
import { isAcknowledged, type Row } from '../client/row.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sql, until } from '../cluster/look.ts';
import { primaryHostOf } from '../cluster/standing.ts';
import { postgresql } from '../database/postgresql.ts';

export const consumerSlot = 'ledger';

export const withLogicalWal = (yaml: string): string =>
  yaml.replace('      replication: true\n', '$&      settings: { wal_level: logical }\n');

export interface Consumer {
  /** The rows that it has got so far. */
  numbers(): ReadonlySet<number>;
  untilHas(numbers: Iterable<number>): Promise<void>;
  /** It stands still meanwhile, and keeps its connection. */
  whileHeld(work: () => Promise<unknown>): Promise<void>;
  /** Once the clients have stopped. Rejects unless it gets each acknowledged row, and exactly the rows of that primary. */
  judge(primary: Host, rows: readonly Row[]): Promise<void>;
  stop(): Promise<void>;
}

export const untilSlotOn = (hosts: readonly Host[], slot = consumerSlot): Promise<void> => {
  const askAll = (query: string) => Promise.all(hosts.map((host) => sql(host, query)));
  const isReady = `SELECT count(*) FROM pg_replication_slots WHERE slot_name = '${slot}' AND NOT temporary
    AND invalidation_reason IS NULL AND (synced OR NOT pg_is_in_recovery())`;
  return until(
    `every server has the slot ${slot}`,
    async () => (await askAll(isReady)).every((count) => count === '1'),
    async () => (await askAll('TABLE pg_replication_slots')).join('\n\n'),
    120_000,
    1_000,
  );
};

const without = (all: Iterable<number>, some: ReadonlySet<number>) => [...all].filter((n) => !some.has(n));

/** Before the first row. It creates the slot once, so a lost one stays lost. */
export const startConsumer = async ({ bed, hosts }: Cluster): Promise<Consumer> => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-consumer-'));
  const file = join(top, 'changes');
  writeFileSync(file, '');
  const program = join(await programs(top), 'pg_recvlogical');
  await welcome(hosts, postgresql, 'all privileges');
  await sql(
    await primaryHostOf(hosts),
    `SELECT pg_create_logical_replication_slot('${consumerSlot}', 'test_decoding', failover => true)`,
  );
  const conninfo = `host=${hosts.map(({ address }) => address).join()} user=${accounts['all privileges'].user} dbname=postgres
    target_session_attrs=primary connect_timeout=2 tcp_user_timeout=5000`;
  const reading = ['--start', '--no-loop', '--status-interval=1', '--fsync-interval=1', `--file=${file}`];
  let child: ChildProcess | undefined;
  let state: 'reads' | 'held' | 'stopped' = 'reads';
  let said = '';
  const run = async (): Promise<void> => {
    for (; state !== 'stopped'; await sleep(500)) {
      if (state === 'held') continue;
      child = bed.spawnInNamespace([program, `--dbname=${conninfo}`, `--slot=${consumerSlot}`, ...reading], {
        env: { PGPASSWORD: password },
      });
      child.stderr?.on('data', (part: Buffer) => {
        said = `${said}${part}`.slice(-600);
      });
      await once(child, 'close');
    }
  };
  const running = run();
  const numbers = (): ReadonlySet<number> =>
    new Set(
      readFileSync(file, 'utf8')
        .match(/(?<=^table client\.numbers: INSERT: n\[bigint\]:)\d+(?=\n)/gm)
        ?.map(Number),
    );
  const untilHas: Consumer['untilHas'] = (wanted) => {
    const missing = () => without(wanted, numbers());
    return until(
      'the consumer has every row',
      async () => missing().length === 0,
      async () => `${missing().length} are missing, such as ${missing()[0]}; ${said}`,
      120_000,
    );
  };
  return {
    numbers,
    untilHas,
    whileHeld: async (work) => {
      state = 'held';
      child?.kill('SIGSTOP');
      await work().finally(() => {
        state = 'reads';
        child?.kill('SIGCONT');
      });
    },
    judge: async (primary, rows) => {
      await untilHas([...(await numbersOn(primary)), ...rows.filter(isAcknowledged).map(({ n }) => n)]);
      const takenBack = without(numbers(), await numbersOn(primary));
      if (takenBack.length > 0)
        throw new Error(`the consumer got rows that the primary lacks: ${takenBack.join(', ')}`);
    },
    stop: async () => {
      state = 'stopped';
      child?.kill('SIGKILL');
      await running;
      rmSync(top, { recursive: true, force: true });
    },
  };
};
