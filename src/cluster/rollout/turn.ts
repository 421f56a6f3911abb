/** Decides whose turn it is to try a version of the stored configuration. Restarts still need a turn of their own. Pure. */
import { showDuration } from '../../lib/quantity.ts';
import {
  isSameVersion,
  type RolloutState,
  type RolloutStatus,
  type VersionName,
} from '../../model/stored-config.ts';
import { turnsMs } from '../restarts/wait.ts';

/** A host with a failure goes first: the version may be its repair, and until then no other may restart. */
export const ranks = { failing: 0, replica: 1, leader: 2, newcomer: 3, primary: 4 } as const;

export interface RolloutPeer {
  readonly instance: string;
  readonly answers: boolean;
  /** Absent if it does not use the store. */
  readonly rollout?: RolloutStatus | undefined;
}

export interface TurnView {
  readonly self: string;
  readonly rank: number;
  readonly version: VersionName;
  readonly hasPassed: boolean;
  /** The host that has claimed the first trial. */
  readonly first: string | undefined;
  readonly isFirstGone: boolean;
  readonly restartIntervalMs: number;
  readonly peers: readonly RolloutPeer[];
}

export type Turn =
  | { readonly kind: 'claim' | 'try' }
  /** The version may have destroyed its first host. */
  | { readonly kind: 'fail'; readonly instance: string }
  | { readonly kind: 'wait'; readonly because: string };

const wait = (because: string): Turn => ({ kind: 'wait', because });

/** A host that has not seen the version yet is waiting for it. */
export const stateFor = (rollout: RolloutStatus, version: VersionName | undefined): RolloutState =>
  isSameVersion(rollout.target, version) ? rollout.state : 'waiting';

export const peersIn = (
  { peers, version }: Pick<TurnView, 'peers' | 'version'>,
  ...states: readonly RolloutState[]
): readonly RolloutPeer[] =>
  peers.filter(({ rollout }) => rollout && states.includes(stateFor(rollout, version)));

/** The hosts that are able to try the version, and have yet to finish that. */
export const peersAtWork = (view: Pick<TurnView, 'peers' | 'version'>): readonly RolloutPeer[] =>
  peersIn(view, 'waiting', 'trying', 'scheduled').filter(({ rollout }) => rollout?.rank !== undefined);

const goesBefore = (view: TurnView, { instance, rollout }: RolloutPeer): boolean =>
  rollout?.rank === view.rank ? instance < view.self : Number(rollout?.rank) < view.rank;

/** A wait for that host, with the time that it and the others before this one may take. */
const waitBehind = (view: TurnView, instance: string, doing: string): Turn => {
  if (view.peers.some((peer) => peer.instance === instance && !peer.answers))
    return wait(`${instance} ${doing}, and does not answer`);
  if (peersIn(view, 'scheduled').some((peer) => peer.instance === instance))
    return wait(`${instance} is trying it, and waits for the maintenance window`);
  const others = peersAtWork(view).filter((peer) => peer.instance !== instance && goesBefore(view, peer));
  const then = others.length === 0 ? '' : `, then ${others.map((peer) => peer.instance).join(', ')}`;
  const time = showDuration(turnsMs(others.length + 1, view.restartIntervalMs));
  return wait(`${instance} ${doing}${then}; with restarts that takes about ${time}`);
};

const inOrder = (view: TurnView): Turn | undefined => {
  const [rejecting] = peersIn(view, 'rejected');
  if (rejecting) return wait(`${rejecting.instance} has rejected it`);
  const [trying] = peersIn(view, 'trying', 'scheduled');
  if (trying) return waitBehind(view, trying.instance, 'is trying it');
  const before = peersAtWork(view).find((peer) => goesBefore(view, peer));
  return before && waitBehind(view, before.instance, 'goes first');
};

export const decideTurn = (view: TurnView): Turn => {
  const { self, rank, first, peers } = view;
  if (view.hasPassed) return inOrder(view) ?? { kind: 'try' };
  if (first === undefined) {
    const isSpared = rank === ranks.primary && peers.length > 0;
    return inOrder(view) ?? (isSpared ? wait('no replica can try it now') : { kind: 'claim' });
  }
  if (first === self) return { kind: 'try' };
  if (view.isFirstGone) return { kind: 'fail', instance: first };
  if (!peersIn(view, 'blocked', 'taken').some(({ instance }) => instance === first))
    return waitBehind(view, first, 'is trying it');
  if (rank === ranks.newcomer) return wait('it joins the cluster first');
  // No trial has been conclusive, and a silent host may be one that the version has broken.
  const silent = peers.find(({ answers }) => !answers);
  return silent ? wait(`${silent.instance} does not answer`) : (inOrder(view) ?? { kind: 'try' });
};
