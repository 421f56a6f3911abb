/** What was measured at each size, as a table and budgets. Pure. */
import { isAcknowledged, type Row } from '../../client/row.ts';
import { median } from '../measure.ts';
import type { Budget, Result } from '../part.ts';
import { tableOf } from '../table.ts';

export const events = ['switchover', 'crash', 'partition', 'power loss'] as const;
export type Event = (typeof events)[number];

/** The events that are repeated at the largest size, and measured there with the former release. */
export const compared = ['switchover', 'crash', 'power loss'] as const satisfies readonly Event[];

/** The gaps that are allowed at the largest size, s. */
export type Targets = { readonly [event in (typeof compared)[number]]?: number };

export const gp3 = { bytesPerSecond: 125e6, iops: 3_000 } as const;

/** Times are in seconds. */
export interface Recovery {
  readonly event: Event;
  readonly gap: number;
  /** Absent without a forecast. */
  readonly survived: number | undefined;
  readonly whole: number;
  /** Hosts whose data was replaced. */
  readonly copies: number;
  /** sysbench's transactions a second before the event. */
  readonly rate: number;
  readonly faults: readonly string[];
}

/** Filled while the run goes on. */
export interface AtSize {
  readonly gigabytes: number;
  /** Absent: this one. */
  readonly release?: string;
  readonly recoveries: Recovery[];
  readonly memoryMiB: number[];
  /** The machine's. */
  readonly loads: number[];
  /** The table's, on the disk. */
  bytes?: number;
  copySeconds?: number;
}

export interface Measured {
  /** The smallest first, and the former release last. */
  readonly sizes: readonly AtSize[];
  /** What ended the run early. */
  readonly failure?: string;
}

/** An event moves the writes once at most, and a switchover to the address that it `named`. */
export const strayMoves = (rows: readonly Row[], named?: string): readonly string[] => {
  const writers = [...new Set(rows.filter(isAcknowledged).map(({ host }) => host))];
  const last = rows.findLast(isAcknowledged)?.host;
  return [
    ...(writers.length > 2 || (writers.length === 2 && last === writers[0])
      ? ['the writes moved more than once']
      : []),
    ...(named !== undefined && last !== named ? ['the named host is not the primary'] : []),
  ];
};

const times = { gap: 'gap', survived: 'until "would be survived"', whole: 'whole again' } as const;
type Time = keyof typeof times;

const shown = (value: number | undefined, digits: number): string =>
  value !== undefined && Number.isFinite(value) ? value.toFixed(digits) : '–';

export const describeRecovery = ({ event, gap, survived, whole, copies, faults }: Recovery): string =>
  [
    `${event}: gap ${shown(gap, 1)} s, survived ${shown(survived, 1)} s, whole ${shown(whole, 1)} s, copies ${copies}`,
    ...faults,
  ].join('; ');

/** NaN if there is none. */
const medianOf = ({ recoveries }: AtSize, event: Event, time: Time): number =>
  median(recoveries.flatMap((one) => (one.event === event ? (one[time] ?? []) : [])));

export const titleOf = ({ gigabytes, release }: AtSize): string =>
  `${gigabytes} GB${release === undefined ? '' : ` with ${release}`}`;

const tableFor = (sizes: readonly AtSize[]): string => {
  const row = (title: string, digits: number, pick: (size: AtSize) => number | undefined) => [
    title,
    ...sizes.map((size) => shown(pick(size), digits)),
  ];
  const copies = ({ recoveries }: AtSize): string => {
    const after = recoveries.filter((one) => one.copies > 0).map(({ event }) => event);
    return `${after.length} of ${recoveries.length}${after.length > 0 ? `: ${[...new Set(after)].join(', ')}` : ''}`;
  };
  const rows = [
    row('the table on the disk, GB', 2, ({ bytes }) => bytes && bytes / 1e9),
    ...(Object.keys(times) as Time[]).flatMap((time) =>
      events.map((event) => row(`${event}: ${times[time]}, s`, 1, (size) => medianOf(size, event, time))),
    ),
    ['events after which a host took a copy', ...sizes.map(copies)],
    row("a replica's copy, s", 1, ({ copySeconds }) => copySeconds),
    row('most memory on a host, MiB', 0, ({ memoryMiB }) => Math.max(...memoryMiB)),
    row('transactions a second', 0, ({ recoveries }) => median(recoveries.map(({ rate }) => rate))),
    row("the machine's highest load", 1, ({ loads }) => Math.max(...loads)),
  ];
  return tableOf(
    ['', ...sizes.map(titleOf)],
    rows.filter(([, ...cells]) => cells.some((cell) => cell !== '–')),
  );
};

/** The largest size against the smallest. */
const ratiosFor = (sizes: readonly AtSize[]): readonly Budget[] => {
  const small = sizes[0];
  const large = sizes.at(-1);
  if (small === undefined || large === undefined || small === large) return [];
  return (['gap', 'survived'] as const).flatMap((time) =>
    events.map((event) => ({
      what: `${event}: ${times[time]}, ${large.gigabytes} GB against ${small.gigabytes}`,
      measured: medianOf(large, event, time) / medianOf(small, event, time),
      allowed: 1.5,
      unit: '×',
    })),
  );
};

const gapsFor = (size: AtSize, targets: Targets): readonly Budget[] =>
  compared.flatMap((event) => {
    const allowed = targets[event];
    const what = `${event}: gap, ${titleOf(size)}`;
    return allowed === undefined
      ? []
      : [{ what, measured: medianOf(size, event, 'gap'), allowed, unit: 's' }];
  });

/** What was not measured has no budget. */
const budgetsFor = ({ sizes }: Measured, targets: Targets): readonly Budget[] => {
  const own = sizes.filter(({ release }) => release === undefined);
  return [...own.slice(-1).flatMap((size) => gapsFor(size, targets)), ...ratiosFor(own)].filter(
    ({ measured }) => !Number.isNaN(measured),
  );
};

const faultsFor = ({ sizes, failure }: Measured): string =>
  [
    ...sizes.flatMap((size) =>
      size.recoveries.flatMap(({ event, faults }) =>
        faults.map((fault) => `${titleOf(size)}, ${event}: ${fault}`),
      ),
    ),
    ...(failure === undefined ? [] : [`The run ended early: ${failure.split('\n')[0]?.slice(0, 300)}`]),
  ]
    .map((fault) => `**${fault}.**`)
    .join(' ') || 'No acknowledged row was lost, and no two servers took writes at once.';

export const resultOf = (measured: Measured, runs: number, targets: Targets = {}): Result => ({
  text: `Runs of each switchover, crash and power loss at the largest size: ${runs}. ${faultsFor(measured)}\n\n${tableFor(measured.sizes)}`,
  budgets: budgetsFor(measured, targets),
});
