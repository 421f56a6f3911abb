/**
 * Tells a real difference from a change that is on its way, by reading both servers again and again. Nothing is locked, written or
 * stopped for that (docs/internals/comparison.md).
 *
 * - An item is equal once the replica has shown a value that the primary has shown too.
 * - It differs if the primary kept one value while the replica caught up and was read many times, and the replica never had it.
 * - Otherwise it is unsettled, which is neither.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { hasWaitingCommit, markPosition, onBoth, type Pair } from './pair.ts';
import type { Side } from './side.ts';

/** By id. An item that a server lacks has no entry. */
export type Values = ReadonlyMap<string, string>;
export type ReadValues = (side: Side, ids: readonly string[]) => Promise<Values>;

export interface Differing {
  readonly id: string;
  readonly primary: string | undefined;
  readonly replica: string | undefined;
}

export interface Settled {
  readonly differing: readonly Differing[];
  readonly unsettled: readonly string[];
}

/**
 * In each round of a window the replica catches up anew, so an applier that stands still confirms nothing. A row that flips between two
 * values would have to show only the one on the primary and only the other on the replica in all these readings.
 */
const rounds = 4;
/** What a round takes after that. In this time a commit that waits comes to be seen as such. */
const least = { readings: 5, ms: 500 };
const mostWindows = 10;
/** Values that are remembered of one item on one server. The first ones are those that a lagging replica shows. */
const mostValues = 500;
/** The pause between two readings in which the primary changed nothing, ms. */
const restMs = 50;

interface Seen {
  readonly primary: Set<string | undefined>;
  readonly replica: Set<string | undefined>;
  onReplica?: string | undefined;
}

export const idsThatDiffer = (primary: Values, replica: Values): readonly string[] =>
  [...new Set([...primary.keys(), ...replica.keys()])].filter((id) => primary.get(id) !== replica.get(id));

/** Removes the items that have proved equal. Returns whether the primary has changed one of the others. */
const sample = async (pair: Pair, open: Map<string, Seen>, read: ReadValues): Promise<boolean> => {
  const ids = [...open.keys()];
  const values = await onBoth(pair, (side) => read(side, ids));
  for (const [id, seen] of open) {
    const theirs = values.primary.get(id);
    const ours = values.replica.get(id);
    if (theirs === ours || seen.primary.has(ours) || seen.replica.has(theirs)) open.delete(id);
    if (seen.primary.size < mostValues) seen.primary.add(theirs);
    if (seen.replica.size < mostValues) seen.replica.add(ours);
    seen.onReplica = ours;
  }
  return [...open.values()].some(({ primary }) => primary.size > 1);
};

const watchWindow = async (pair: Pair, ids: readonly string[], read: ReadValues): Promise<Settled> => {
  const open = new Map(ids.map((id): [string, Seen] => [id, { primary: new Set(), replica: new Set() }]));
  const sampleWhile = async (goesOn: () => boolean | Promise<boolean>): Promise<void> => {
    while (open.size > 0 && (await goesOn())) {
      const isChanging = await sample(pair, open, read);
      if (!isChanging && open.size > 0) await sleep(restMs, undefined, { signal: pair.signal });
    }
  };
  await sample(pair, open, read);
  for (let round = 0; round < rounds && open.size > 0; round++) {
    const hasArrived = await markPosition(pair);
    await sampleWhile(async () => !(await hasArrived()));
    const end = performance.now() + least.ms;
    let readings = 0;
    await sampleWhile(() => readings++ < least.readings || performance.now() < end);
  }
  if (open.size === 0 || (await hasWaitingCommit(pair)))
    return { differing: [], unsettled: [...open.keys()] };
  await sample(pair, open, read);
  const steady = [...open].filter(([, { primary }]) => primary.size === 1);
  return {
    differing: steady.map(([id, seen]) => ({ id, primary: [...seen.primary][0], replica: seen.onReplica })),
    unsettled: [...open].filter(([, { primary }]) => primary.size > 1).map(([id]) => id),
  };
};

/** `ids`: the items that differed at a first reading. */
export const settle = async (pair: Pair, ids: readonly string[], read: ReadValues): Promise<Settled> => {
  const differing: Differing[] = [];
  let unsettled = ids;
  for (let window = 0; window < mostWindows && unsettled.length > 0; window++) {
    const settled = await watchWindow(pair, unsettled, read);
    differing.push(...settled.differing);
    unsettled = settled.unsettled;
  }
  return { differing, unsettled };
};
