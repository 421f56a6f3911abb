/** One move under sysbench: the first copy, a burst of writes, the comparison and the cutover. */
import { ensurePackages } from '../../apt.ts';
import { type Host, step } from '../../bed/index.ts';
import { faultsIn } from '../../client/books.ts';
import { closeBooks, type Ledger, openLedger } from '../../client/ledger.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { agent, sql, until } from '../../cluster/look.ts';
import { standstillMs, untilFollowed } from '../../cluster/standby.ts';
import { write } from '../../cluster/standing.ts';
import { driverOf } from '../../database/index.ts';
import { burstOf, startSysbench } from '../size/sysbench.ts';
import { account } from '../size/table.ts';
import { type Source, sourceAddress } from './sources.ts';

/** Transactions a second. */
export const rate = 50;
export const burstSeconds = 20;
const rowBytes = 1_024;
const batchRows = 65_536;

export interface Moved {
  readonly bytes: number;
  /** From the boot until all members have a new row of the source. */
  readonly copySeconds: number;
  /** What status has said of a copy's progress, and how many seconds after the boot. */
  readonly progress: readonly { readonly seconds: number; readonly text: string }[];
  /** Transactions a second in the burst: as the source committed them, and as the standby applied them. */
  readonly sourceRate: number;
  readonly standbyRate: number;
  readonly checkSeconds: number;
  readonly pauseSeconds: number;
}

const secondsSince = (start: number): number => (Date.now() - start) / 1_000;

const fill = async (source: Source, plain: Host, rows: number): Promise<number> => {
  await write(
    [plain],
    'CREATE SCHEMA bench',
    'CREATE TABLE bench.sbtest1 (id INT PRIMARY KEY, k INT NOT NULL, c CHAR(120) NOT NULL, pad CHAR(60) NOT NULL, filling TEXT)',
    'CREATE INDEX k_1 ON bench.sbtest1 (k)',
    ...driverOf(plain).account(account.user, account.password, 'bench'),
    `GRANT UPDATE, DELETE ON bench.sbtest1 TO ${account.user}`,
  );
  for (let first = 1; first <= rows; first += batchRows)
    await sql(plain, source.insert(first, Math.min(rows, first + batchRows - 1)));
  return Number((await sql(plain, source.sizeQuery)).split('\n').at(-1));
};

/** Boots the standby, and reads its status as an operator would, until it follows. */
const firstCopy = async (hosts: readonly Host[], ledger: Ledger, patienceMs: number) => {
  const start = Date.now();
  await Promise.all(hosts.map((host) => host.boot('started')));
  const progress: Moved['progress'][number][] = [];
  let said = '';
  const follows = async (): Promise<boolean> => {
    said = '';
    for (const host of hosts) said += (await agent(host, 'status')).stdout.replaceAll(/\s+/g, ' ');
    const [text] = /[\d.]+ \w+ of [\d.]+ \w+, [\w .,/]+? left/.exec(said) ?? [];
    if (text !== undefined) progress.push({ seconds: secondsSince(start), text });
    console.error(`${secondsSince(start).toFixed(0)} s: ${text ?? said.slice(0, 1_500)}`);
    return said.includes(`follows ${sourceAddress}`);
  };
  await until('the standby follows', follows, async () => said, patienceMs, 20_000);
  await untilFollowed(ledger, hosts, patienceMs);
  return { copySeconds: secondsSince(start), progress };
};

const moveIn = async ({ bed, hosts }: Cluster, source: Source, gigabytes: number): Promise<Moved> => {
  const rows = Math.ceil((gigabytes * 1e9) / rowBytes);
  const patienceMs = 600_000 + gigabytes * 600_000;
  const plain = await bed.addHost({ name: 'plain', address: sourceAddress });
  await plain.boot();
  await source.start(plain);
  const bytes = await step(`${source.title}: ${rows} rows`, () => fill(source, plain, rows));
  const ledger = await openLedger(
    { bed, hosts: [plain, ...hosts] },
    { clients: 2, asksServers: true, idle: false },
  );
  let writer = plain;
  let sysbench = startSysbench(bed, rows, () => writer, rate);
  try {
    await sysbench.untilCommits(plain);
    const copied = await step('the first copy', () => firstCopy(hosts, ledger, patienceMs));
    const primary = await source.primaryOf(hosts);

    sysbench.stop();
    await untilFollowed(ledger, hosts, patienceMs);
    const burstStart = Date.now();
    const transactions = await step('a burst of writes', () => burstOf(bed, plain, rows, burstSeconds));
    await untilFollowed(ledger, hosts, patienceMs);
    const standbyRate = transactions / secondsSince(burstStart);

    sysbench = startSysbench(bed, rows, () => writer, rate);
    await sysbench.untilCommits(plain);
    const checkStart = Date.now();
    await step('the comparison', () =>
      primary.run(['agent', 'cutover', '--check'], { timeoutMs: patienceMs }),
    );
    const checkSeconds = secondsSince(checkStart);

    await step('the cutover', () => source.cutOver(primary, plain));
    writer = primary;
    await sysbench.untilCommits(primary);
    await untilFollowed(ledger, hosts);
    const notes = await ledger.stop();
    const replicas = hosts.filter((host) => host !== primary);
    const faults = faultsIn(await closeBooks(notes, primary, replicas), 'lossless');
    if (faults.length > 0) throw new Error(`the ledger has faults: ${faults.join('; ')}`);
    const pauseSeconds = standstillMs(notes, primary) / 1_000;
    return {
      bytes,
      ...copied,
      sourceRate: transactions / burstSeconds,
      standbyRate,
      checkSeconds,
      pauseSeconds,
    };
  } finally {
    sysbench.stop();
  }
};

export const measureMove = async (source: Source, gigabytes: number): Promise<Moved> => {
  await ensurePackages(['sysbench']);
  const cluster = await source.lay();
  try {
    return await moveIn(cluster, source, gigabytes);
  } finally {
    await cluster.down();
  }
};
