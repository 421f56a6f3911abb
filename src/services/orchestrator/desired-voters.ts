/** Changes the voters on the raft leader's host: in the role record, and among raft's peers. */
import type { DoWant, Want } from '../../model/want.ts';
import { type Change, type VotersInput as Shared, votersWants as wantsOf } from '../common/voters-wants.ts';
import { type Caller, call } from './desired-call.ts';

export interface VotersInput extends Omit<Shared, 'stage'> {
  readonly caller: Caller;
}

/** Raft's answer when the change was already made (recorded). */
const done = { add: 'peer already known', remove: 'peer is unknown' } as const;

const inRaft = ({ caller }: VotersInput, { kind, voter, because }: Change): DoWant => {
  const path = `raft-${kind}-peer/${voter.address}`;
  const { step } = call(caller, path, path, because);
  const accept = [{ status: 500, bodyIncludes: done[kind] }];
  return { kind: 'do', step: step.kind === 'api.call' ? { ...step, accept } : step };
};

/** Pure. Only while the writer is not being moved. */
export const votersWants = (input: VotersInput): readonly Want[] =>
  wantsOf({ ...input, stage: input.caller.stage }, (change) => inRaft(input, change));
