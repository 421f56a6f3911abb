/**
 * The state of each voter in the in-sync set, and the five transitions between the states (the in-sync rule in
 * docs/internals/protocol.md). Pure.
 *
 *     in-sync --mute--> muted --leave--> leaving --exclude--> out
 *        ^              |   ^               |                  |
 *        '----admit-----'   '-----recall----'------recall------'
 *
 * A commit has w acknowledgements, and a successor hears the voters that are not out. So a voter stops acknowledging before a
 * successor may do without it, and a successor needs it again before it acknowledges.
 */
import type { InSyncSet } from '../../terms/in-sync-set.ts';

/**
 * `in-sync`: it may acknowledge. `muted`: it may not, but perhaps it still does. `leaving`: it no longer can, and its commits may be
 * on no other replica. `out`: w other replicas have them.
 */
export type VoterState = 'in-sync' | 'muted' | 'leaving' | 'out';

export interface SetVoter {
  readonly instance: string;
  readonly state: VoterState;
  /** It was muted, and its agent has not confirmed that. So the primary has to keep it out. */
  readonly isUnconfirmed: boolean;
  /** It runs an older series, and was asked to acknowledge for want of others. */
  readonly isStandIn: boolean;
}

export const transitions = {
  mute: { from: ['in-sync'], to: 'muted' },
  leave: { from: ['muted'], to: 'leaving' },
  exclude: { from: ['leaving'], to: 'out' },
  recall: { from: ['leaving', 'out'], to: 'muted' },
  admit: { from: ['muted'], to: 'in-sync' },
} as const satisfies { readonly [name: string]: { from: readonly VoterState[]; to: VoterState } };

export type Transition = keyof typeof transitions;

const stateIn = ({ out, leaving, muted }: InSyncSet, instance: string): VoterState => {
  if (out.includes(instance)) return 'out';
  if (leaving.includes(instance)) return 'leaving';
  return muted.includes(instance) ? 'muted' : 'in-sync';
};

/** Reads the stored form, whose lists overlap. `replicas`: the voters but for the primary. */
export const votersIn = (set: InSyncSet, replicas: readonly string[]): readonly SetVoter[] =>
  replicas.map((instance) => ({
    instance,
    state: stateIn(set, instance),
    isUnconfirmed: set.unconfirmed.includes(instance),
    isStandIn: set.standIns.includes(instance),
  }));

export const instancesOf = (voters: readonly SetVoter[]): readonly string[] =>
  voters.map(({ instance }) => instance);

/** The lists of the stored form. */
export const listsOf = (voters: readonly SetVoter[]) => ({
  muted: instancesOf(voters.filter(({ state }) => state !== 'in-sync')),
  unconfirmed: instancesOf(voters.filter(({ isUnconfirmed }) => isUnconfirmed)),
  leaving: instancesOf(voters.filter(({ state }) => state === 'leaving')),
  out: instancesOf(voters.filter(({ state }) => state === 'out')),
  standIns: instancesOf(voters.filter(({ isStandIn }) => isStandIn)),
});

const countNeeded = (voters: readonly SetVoter[]): number =>
  voters.filter(({ state }) => state !== 'out').length;

/**
 * A successor needs at least w of the replicas, or it could miss the only copies of a commit. A shorter list of voters may leave
 * fewer, and then no transition lowers their number.
 */
const checkInvariant = (before: readonly SetVoter[], after: readonly SetVoter[], acks: number): void => {
  const needed = countNeeded(after);
  if (needed < Math.min(acks, countNeeded(before)))
    throw new Error(`the in-sync set would keep ${needed} replicas, and a commit waits for ${acks}`);
};

const moved = (voter: SetVoter, transition: Transition): SetVoter => {
  const { from, to } = transitions[transition];
  if (!from.some((state) => state === voter.state))
    throw new Error(`${voter.instance} is ${voter.state}, which allows no transition ${transition}`);
  return {
    ...voter,
    state: to,
    isUnconfirmed: transition === 'mute' || (voter.isUnconfirmed && to !== 'in-sync'),
  };
};

/** Throws if the transition is not the voter's, or breaks the invariant. Either is a bug, and the set then stays as it is. */
export const afterTransition = (
  voters: readonly SetVoter[],
  instance: string,
  transition: Transition,
  acks: number,
): readonly SetVoter[] => {
  const after = voters.map((voter) => (voter.instance === instance ? moved(voter, transition) : voter));
  checkInvariant(voters, after, acks);
  return after;
};
