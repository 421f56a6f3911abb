/** Predicts which keys a record can get next. That works because keys are numbered and entries never change. Pure. */
import { changeOverTask } from '../../model/roles.ts';

/** Kinds whose numbers are consecutive. */
const counted = ['writer', 'voters', 'ticket', 'pause'] as const;
/** Servers that join together leave gaps between their ids: at most one for each other voter. */
const serverGap = 7;
/** How many epochs below the highest may still be activated late, during a series of failovers. */
const recentEpochs = 3;

const numbered =
  /^(writer|opened|returned|voters|server-id|ticket|ticket-done|pause|pause-lifted|doctor)\/([1-9]\d{0,5})$/;

/** Keys in a series of epochs: for one slot of a service, or for something that a service does once. */
const inSeries = /^(slots\/[^/]+\/[1-9]\d?|once\/[^/]+)\/([1-9]\d{0,5})$/;
/** Slots that an ensemble may begin with, which are taken in any order. */
const firstSlots = 7;

/** A database's record gets one such entry at most. */
const changeOver = `once/${changeOverTask}`;

export interface NextKeys {
  /** The keys that a failover, change of voters, turn or pause adds (eight at most), and each series' next epoch. */
  readonly likely: readonly string[];
  /** Keys that were skipped, or may come out of order. */
  readonly possible: readonly string[];
}

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: Math.max(0, to - Math.max(1, from) + 1) }, (_, n) => to - n);

/** The series that the record has, and those of the slots that may be taken next (`near`) or out of their order (`far`). */
const seriesOf = (kinds: readonly string[]) => {
  const slots = Map.groupBy(
    kinds.filter((kind) => kind.startsWith('slots/')),
    (kind) => kind.slice(0, kind.lastIndexOf('/')),
  );
  const near = kinds.filter((kind) => kind.startsWith('once/') && kind !== changeOver);
  const far: string[] = [];
  for (const [service, taken] of slots) {
    const last = Math.max(...taken.map((kind) => Number(kind.slice(service.length + 1))));
    near.push(...range(1, last + 1).map((slot) => `${service}/${slot}`));
    far.push(...range(last + 2, firstSlots).map((slot) => `${service}/${slot}`));
  }
  return { near, far };
};

/** Undefined if the record has other kinds of keys. Only a full read shows what follows those. */
export const nextKeys = (known: ReadonlyMap<string, unknown>): NextKeys | undefined => {
  const highest = new Map<string, number>();
  for (const key of known.keys()) {
    const [, kind, number] = numbered.exec(key) ?? inSeries.exec(key) ?? [];
    if (kind === undefined) return undefined;
    highest.set(kind, Math.max(highest.get(kind) ?? 0, Number(number)));
  }
  const top = (kind: string): number => highest.get(kind) ?? 0;
  const lacking = (kind: string, from: number, to: number): readonly string[] =>
    range(from, to)
      .map((number) => `${kind}/${number}`)
      .filter((key) => !known.has(key));
  const end = (kind: string, of: string): readonly string[] => lacking(kind, top(of), top(of));
  const next = (kind: string): string => `${kind}/${top(kind) + 1}`;
  const { near, far } = seriesOf([...highest.keys()]);
  return {
    likely: [
      ...[...counted, 'server-id', ...near].map(next),
      ...end('opened', 'writer'),
      ...end('ticket-done', 'ticket'),
      ...end('pause-lifted', 'pause'),
    ],
    possible: [
      ...[...counted, ...near].flatMap((kind) => lacking(kind, 1, top(kind))),
      ...far.map(next),
      ...(top('writer') > 0 ? lacking(changeOver, 1, 1) : []),
      ...lacking('opened', top('writer') - recentEpochs, top('writer') - 1),
      // Most epochs never get one. The walk through the record finds those of older epochs.
      ...lacking('returned', Math.max(2, top('writer') - 1), top('writer')),
      ...lacking('ticket-done', 1, top('ticket') - 1),
      ...lacking('server-id', top('server-id') - serverGap, top('server-id')),
      ...lacking('server-id', top('server-id') + 2, top('server-id') + serverGap),
    ],
  };
};
