/** The rates of copies, backups and restores, from the difference between a run with data and one without. Pure. */
import { median } from '../measure.ts';
import type { Budget, Result } from '../part.ts';
import { gp3 } from '../size/results.ts';
import { tableOf } from '../table.ts';

export const jobs = ['copy', 'backup', 'restore'] as const;
export type Job = (typeof jobs)[number];

export interface HostCost {
  readonly cpuSeconds: number;
  /** By name, the processor seconds of the busiest thread with that name. */
  readonly threads: Readonly<Record<string, number>>;
  /** Bytes, for each limited disk. */
  readonly disks: readonly { readonly read: number; readonly written: number }[];
}

export interface Run {
  readonly seconds: number;
  readonly hosts: Readonly<Record<string, HostCost>>;
}

export interface Pass {
  /** The tables', on the disk. */
  readonly bytes: number;
  readonly limited: Readonly<Record<Job, Run>>;
  /** The hosts' names. The recipient of the copy also restores. */
  readonly donor: string;
  readonly recipient: string;
  /** Seconds of each copy without a limit. */
  readonly byAgent: readonly number[];
  readonly byHand: readonly number[];
}

export interface Rates {
  readonly empty: Pass;
  readonly filled: Pass;
}

const leastShare = 0.85;
const mostRatio = 1.2;
const fastDisk = 1e9;

const readOn = ({ disks }: HostCost): number => disks.reduce((sum, { read }) => sum + read, 0);

/** The name of the host that has read the most. */
export const readerOf = ({ hosts }: Run, except?: string): string =>
  Object.entries(hosts)
    .filter(([name]) => name !== except)
    .toSorted(([, a], [, b]) => readOn(b) - readOn(a))[0]?.[0] ?? '';

const mostTraffic = ({ hosts }: Run): number =>
  Math.max(...Object.values(hosts).flatMap(({ disks }) => disks.map(({ read, written }) => read + written)));

const addedBytes = ({ empty, filled }: Rates): number => filled.bytes - empty.bytes;

/** Bytes a second. The bed limits reads and writes apart and EBS their sum, so a job takes at least as long as that sum would. */
export const rateOf = (rates: Rates, job: Job): number => {
  const added = (of: (run: Run) => number): number =>
    of(rates.filled.limited[job]) - of(rates.empty.limited[job]);
  const seconds = Math.max(
    added((run) => run.seconds),
    Math.max(added(mostTraffic), addedBytes(rates)) / gp3.bytesPerSecond,
  );
  return addedBytes(rates) / seconds;
};

interface Side {
  readonly title: string;
  readonly job: Job;
  readonly host: (pass: Pass) => string;
}

const sides: readonly Side[] = [
  { title: "a copy's donor", job: 'copy', host: ({ donor }) => donor },
  { title: "a copy's recipient", job: 'copy', host: ({ recipient }) => recipient },
  { title: 'a backup', job: 'backup', host: ({ limited }) => readerOf(limited.backup) },
  { title: 'a restore', job: 'restore', host: ({ recipient }) => recipient },
];

const nothing: HostCost = { cpuSeconds: 0, threads: {}, disks: [] };

/** For each byte of data. */
const costOf = (rates: Rates, { job, host }: Side) => {
  const costIn = (pass: Pass): HostCost => pass.limited[job].hosts[host(pass)] ?? nothing;
  const added = (of: (cost: HostCost) => number): number =>
    (of(costIn(rates.filled)) - of(costIn(rates.empty))) / addedBytes(rates);
  const [thread] = Object.keys(costIn(rates.filled).threads)
    .map((name) => ({ name, seconds: added(({ threads }) => threads[name] ?? 0) }))
    .toSorted((a, b) => b.seconds - a.seconds);
  return {
    cpuSeconds: added((cost) => cost.cpuSeconds),
    thread: thread ?? { name: 'none', seconds: 0 },
    read: added(readOn),
    written: added(({ disks }) => disks.reduce((sum, { written }) => sum + written, 0)),
  };
};

const sideRow = (rates: Rates, side: Side): readonly string[] => {
  const { cpuSeconds, thread, read, written } = costOf(rates, side);
  const threadRate = 1 / thread.seconds;
  const diskRate = fastDisk / Math.max(1, Math.round(read), Math.round(written));
  const bound =
    thread.seconds > 0 && threadRate < diskRate
      ? `that thread, at ${(threadRate / 1e6).toFixed(0)} MB/s`
      : `the disk, at ${(diskRate / 1e6).toFixed(0)} MB/s`;
  return [
    side.title,
    ...[read, written].map((share) => Math.max(0, share).toFixed(2)),
    (cpuSeconds * 1e9).toFixed(1),
    `${(thread.seconds * 1e9).toFixed(1)} (\`${thread.name}\`)`,
    bound,
  ];
};

const addedSeconds = ({ empty, filled }: Rates, by: 'byAgent' | 'byHand'): number =>
  median(filled[by]) - median(empty[by]);

const budgetsOf = (rates: Rates): readonly Budget[] => [
  ...jobs.map((job) => ({
    what: `a ${job}: of the disk's rate`,
    measured: (100 * rateOf(rates, job)) / gp3.bytesPerSecond,
    allowed: 100 * leastShare,
    unit: '%',
    isLeast: true as const,
  })),
  {
    what: "a copy without a limit: its time against the tool's",
    measured: addedSeconds(rates, 'byAgent') / addedSeconds(rates, 'byHand'),
    allowed: mostRatio,
    unit: '×',
  },
];

/** Why the figures say nothing; undefined if they do. */
const flawOf = (rates: Rates): string | undefined => {
  const cached = sides.find(
    (side) => side.host(rates.filled) !== rates.filled.recipient && costOf(rates, side).read < 0.9,
  );
  if (cached !== undefined) return `${cached.title} has read part of the data from memory`;
  const isLonger = (['byAgent', 'byHand'] as const).every((by) => addedSeconds(rates, by) > 0);
  return isLonger ? undefined : 'a copy took no longer with the data than without: measure more with --gb';
};

/** `tool`: the copy by hand, in Markdown. */
export const ratesResult = (rates: Rates, tool: string): Result => {
  const { empty, filled } = rates;
  const row = (title: string, before: number, after: number, rate: number): readonly string[] => [
    title,
    before.toFixed(1),
    after.toFixed(1),
    (rate / 1e6).toFixed(0),
  ];
  const unlimited = (title: string, by: 'byAgent' | 'byHand') =>
    row(title, median(empty[by]), median(filled[by]), addedBytes(rates) / addedSeconds(rates, by));
  const times = tableOf(
    ['', 'without data, s', `with ${(addedBytes(rates) / 1e9).toFixed(2)} GB, s`, 'MB/s'],
    [
      ...jobs.map((job) =>
        row(`a ${job}`, empty.limited[job].seconds, filled.limited[job].seconds, rateOf(rates, job)),
      ),
      unlimited('a copy without a limit', 'byAgent'),
      unlimited(`the same by hand: ${tool}`, 'byHand'),
    ],
  );
  const costs = tableOf(
    [
      'for each GB',
      'read, GB',
      'written, GB',
      'processor, s',
      'busiest thread, s',
      `bound on disks of ${(fastDisk / 1e6).toLocaleString('en')} MB/s`,
    ],
    sides.map((side) => sideRow(rates, side)),
  );
  const flaw = flawOf(rates);
  return flaw === undefined
    ? { text: `${times}\n\n${costs}`, budgets: budgetsOf(rates) }
    : { text: `**No budget is judged, because ${flaw}.**\n\n${times}\n\n${costs}`, budgets: [] };
};
