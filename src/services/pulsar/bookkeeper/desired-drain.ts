/**
 * Drains a bookie that leaves: makes it read-only, copies all its ledgers to the others, decommissions it, and stops it. Its
 * data stays on its disks. Pure.
 */

import { leavingBecause } from '../../../cluster/lifecycle/leaving.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DoWant, Want } from '../../../model/want.ts';
import { waitFor } from '../../common/desired-steps.ts';
import { idleWait } from '../waits.ts';
import { drainObstacle } from './copies/spare.ts';
import { ledgerViewOf } from './copies/view.ts';
import { copyingWants, leftToCopy } from './desired-copying.ts';
import { type BookieVolume, bookieOn, fullFrom, type Observed, usedShare } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { apiCall, copyingUnit, type Listens } from './places.ts';
import { type Registry, registryOf } from './registry.ts';

type Input = ProfileInput<BookkeeperOptions>;

/** Whether the bookie is decommissioned. A wrong or emptied ensemble has no cookie for it either, so that is ruled out. */
export const isOutOfService = (
  volumes: readonly BookieVolume[],
  { metadata, cluster, cookie }: Registry,
): boolean =>
  metadata === 'there' &&
  cookie === undefined &&
  volumes.every((volume) => volume.cookie === undefined || volume.cookie.cluster === cluster);

/**
 * Why the bookie should stop. Without a cookie in ZooKeeper it holds nothing that is needed: it was drained or never
 * started.
 */
export const drainedBecause = (
  { state: { drain } }: Pick<Facts, 'state'>,
  leaving: string | undefined,
  volumes: readonly BookieVolume[],
  registry: Registry,
): string | undefined => {
  if (!isOutOfService(volumes, registry)) return undefined;
  const held = volumes.some((volume) => volume.cookie !== undefined);
  return leaving ?? (held && drain !== undefined ? `${drain.by} drained it: ${drain.reason}` : undefined);
};

/** Whether the bookie has left the cluster for good, and so is expected to be stopped. */
export const isDrained = (
  facts: Pick<Facts, 'at' | 'identity' | 'members' | 'state'>,
  { volumes, zookeeper: { nodes } }: Observed,
): boolean => {
  const self = lastKnown(facts.identity)?.value;
  const all = lastKnown(volumes)?.value ?? [];
  const id = bookieOn(volumes);
  if (self === undefined || id === undefined || nodes === undefined) return false;
  return drainedBecause(facts, leavingBecause(facts, self), all, registryOf(nodes, id)) !== undefined;
};

const readOnly = (service: string, listens: Listens, isReadOnly: boolean, because: string): DoWant => ({
  kind: 'do',
  step: {
    ...apiCall(`${service}/api.call/read-only`, listens, 'bookie/state/readonly', because),
    body: JSON.stringify({ readOnly: isReadOnly }),
  },
});

/** Applies until the bookie's cookie is gone from ZooKeeper. Deleting it is the last step of the copying. */
export const drainWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
  id: string,
  because: string,
): readonly Want[] => {
  const { state, listens, copyingEnded } = observed;
  const view = ledgerViewOf(input, facts, observed);
  const others = (view?.registry.writable ?? []).filter((name) => name !== id);
  const until = `the other bookies have copies of all that ${id} holds`;
  if (view === undefined || others.length === 0)
    return [waitFor('barrier', until, ['another bookie'], 'no other bookie is writable')];
  const obstacle = drainObstacle(view, id);
  // The others may restart meanwhile, which can be what ends this wait.
  if (obstacle !== undefined) return [idleWait(until, ['another bookie'], obstacle)];
  const writable = state.kind === 'known' && !state.value.readOnly;
  const last = copyingEnded === undefined ? '' : `; the last attempt failed: ${copyingEnded}`;
  return [
    ...(writable ? [readOnly(input.service, listens, true, because)] : []),
    ...copyingWants(input, copyingUnit, id, view, because),
    waitFor('barrier', until, others, `${because}${leftToCopy(view, id)}${last}`),
  ];
};

/** Makes the bookie writable again after a cancelled drain. With a full disk it stays read-only. */
export const stayWants = (
  input: Input,
  { state: { drain } }: Pick<Facts, 'state'>,
  { state, listens, volumes }: Observed,
  id: string,
): readonly Want[] => {
  if (drain === undefined) return [];
  const because = `the drain by ${drain.by} is over, and this bookie stays`;
  const full = (lastKnown(volumes)?.value ?? []).some((v) => usedShare(v) >= fullFrom(input.options));
  const makesWritable = state.kind === 'known' && state.value.readOnly && !full;
  return [
    ...copyingWants(input, copyingUnit, id, undefined, because),
    ...(makesWritable ? [readOnly(input.service, listens, false, because)] : []),
  ];
};
