/** Whether anything proves that no epoch above the writer's own exists (the lease rule in docs/roles.md). Pure. */
import { nameOfVoter, quorumOf } from '../../membership/digest.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { RoleRecord, VotersEntry } from '../../model/roles.ts';
import { highestWriter, kinOf, knownUnder } from '../record/epochs.ts';

export type Proof =
  | { readonly kind: 'proved'; readonly because: string }
  /** Somebody has persisted a higher epoch: nothing is waited for. */
  | { readonly kind: 'higher'; readonly epoch: number; readonly because: string }
  | { readonly kind: 'none'; readonly because: string };

export interface WitnessInput {
  /** The writer's own. */
  readonly epoch: number;
  readonly self: string;
  readonly cluster: string;
  readonly incarnation: string;
  /** The newest list of voters that this host read. */
  readonly list: VotersEntry;
  /** What this host persisted in this incarnation. */
  readonly acknowledged: { readonly epoch: number; readonly voters: number } | undefined;
  /** Those that have answered since the proof was asked for. */
  readonly answers: readonly PeerAnswer[];
}

const above = (input: WitnessInput, kin: readonly PeerStatus[]): Proof | undefined => {
  const own = { name: 'this host', epoch: input.acknowledged?.epoch ?? 0 };
  const all = [own, ...kin.map((s) => ({ name: s.instance, epoch: s.acknowledged }))];
  const top = all.find(({ epoch }) => epoch > input.epoch);
  return top === undefined
    ? undefined
    : { kind: 'higher', epoch: top.epoch, because: `${top.name} has acknowledged epoch ${top.epoch}` };
};

/** A majority of the voters that knows of no higher epoch: one cannot have been acknowledged by another majority. */
export const proofFromVoters = (input: WitnessInput): Proof => {
  const kin = kinOf(input.answers, input.cluster, input.incarnation);
  const higher = above(input, kin);
  if (higher !== undefined) return higher;
  const { members, number } = input.list;
  const own = { instance: input.self, acknowledged: input.acknowledged };
  const known = knownUnder(input.list, kin, own);
  const agreeing = members.filter((voter) => known(voter) !== undefined);
  const needed = quorumOf(members.length);
  if (agreeing.length >= needed) {
    return { kind: 'proved', because: `${agreeing.length} of ${members.length} voters know no higher epoch` };
  }
  const silent = members.filter((v) => v.instance !== input.self && !agreeing.includes(v));
  const lacks = [
    `${agreeing.length} of ${members.length} voters of list ${number} answer, ${needed} are needed`,
    ...(silent.length === 0 ? [] : [`no answer of ${silent.map(nameOfVoter).join(', ')}`]),
    // As after the loss of its state, until it has read the record.
    ...(members.some((v) => v.instance === input.self && !agreeing.includes(v))
      ? ['this host itself has acknowledged no epoch under that list']
      : []),
  ];
  return { kind: 'none', because: lacks.join('; ') };
};

/** `record` was read after the proof was asked for, and lacks none of `epoch` and what comes after it. */
export const proofFromStore = (epoch: number, record: RoleRecord): Proof => {
  const top = highestWriter(record)?.epoch ?? 0;
  if (top > epoch) return { kind: 'higher', epoch: top, because: `the role store has writer/${top}` };
  const [foreign] = record.foreign;
  if (foreign !== undefined)
    return { kind: 'none', because: `${foreign} in the role store is of a newer version` };
  return top === epoch
    ? { kind: 'proved', because: `writer/${epoch} is the highest in the role store` }
    : { kind: 'none', because: `the role store shows writer/${top}, which is older than ${epoch}` };
};
