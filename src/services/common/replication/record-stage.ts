/**
 * Stage `<service>/record`: this agent's acknowledgements of the record's epochs. They come from the agent, not its server,
 * so the stage waits for no service and runs while the server is down. Claims and fence waits on other hosts depend on them
 * (the claim and lease rules in docs/internals/protocol.md). Pure.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ClaimEntry } from '../../../model/roles.ts';
import type { Want } from '../../../model/want.ts';
import { activationOf, highestClaim } from '../../../protocol/record/epochs.ts';
import { decideVoters } from '../../../protocol/record/voters/voters.ts';
import { decideAcknowledgement } from '../../../protocol/succession/acknowledge.ts';
import { hasLostState } from '../../../protocol/terms/lost-state.ts';
import type { RoleInput } from '../../../protocol/terms/types.ts';
import { evenPaused } from '../wants.ts';
import type { ServerEvidence, ServerView } from './driver.ts';
import { hasNoState, lostStateNote } from './notes.ts';
import { effected, note } from './steps.ts';

/** The data with which the epoch was claimed is no longer here. */
const isReplaced = ({ holder }: ClaimEntry, { server }: ServerEvidence): boolean =>
  server !== undefined && server !== holder.server;

/** Another server has claimed, and this one's clients from its last epoch as the primary are still to be disconnected. */
const hasClients = (facts: Facts, { server, answers, fenced }: ServerEvidence, epoch: number): boolean => {
  const record = lastKnown(facts.roles)?.value;
  const isOwn = (entry: ClaimEntry | undefined): boolean => entry?.holder.server === server;
  if (record === undefined || !answers || isOwn(highestClaim(record))) return false;
  const last = record.writers.findLast((entry) => isOwn(entry) && activationOf(record, entry.epoch));
  return last?.epoch === epoch && fenced !== epoch;
};

/**
 * Notes this instance's epochs that have ended for good: the server is fenced, and they are never reactivated (the lease
 * rule). The holder of a higher epoch need not wait for the lease once it learns that.
 *
 * Covers only epochs below one that this agent acknowledged before this pass read the server. So the server was read-only
 * after the acknowledgement, and the agent never activates an epoch below an acknowledged one.
 */
const endedEpochWants = (stage: string, facts: Facts, evidence: ServerEvidence): readonly Want[] => {
  const { acknowledged, closed } = facts.state;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const instance = lastKnown(facts.identity)?.value.instance;
  if (incarnation === undefined || acknowledged?.incarnation !== incarnation) return [];
  const before = closed?.incarnation === incarnation ? closed.epochs : [];
  const over = (lastKnown(facts.roles)?.value.writers ?? [])
    .filter(({ epoch, holder }) => epoch < acknowledged.epoch && holder.instance === instance)
    .filter((entry) => evidence.isSeenClosed || isReplaced(entry, evidence))
    .map(({ epoch }) => epoch)
    .filter((epoch) => !before.includes(epoch) && !hasClients(facts, evidence, epoch));
  const [first] = over;
  if (first === undefined) return [];
  const patch = { closed: { incarnation, epochs: [...before, ...over].toSorted((a, b) => a - b) } };
  const because = `epoch ${acknowledged.epoch} is acknowledged, and this server is fenced`;
  return [evenPaused(note(stage, `closed-${over.join('-')}`, { patch }, because))];
};

type Input = Pick<ProfileInput<unknown>, 'service' | 'config'>;

/** This agent's acknowledgement in this incarnation. One from another incarnation is ignored. */
export const acknowledgedIn = (
  { state }: Facts,
  incarnation: string,
): Pick<RoleInput, 'acknowledged' | 'hasNoState'> => ({
  ...(state.acknowledged?.incarnation === incarnation && { acknowledged: state.acknowledged }),
  ...(hasNoState(state) && { hasNoState: true }),
});

export const recordStage = (service: string): string => `${service}/record`;

const acknowledgeWants = ({ service, config }: Input, facts: Facts, incarnation: string): readonly Want[] => {
  if (facts.roles.kind === 'unknown') return [];
  const stage = recordStage(service);
  const input = {
    cluster: config.cluster.name,
    incarnation,
    self: { instance: lastKnown(facts.identity)?.value.instance ?? '' },
    roles: facts.roles,
    roleStore: config.roles.provider,
    members: facts.members,
    voters: decideVoters(facts, config),
    peers: facts.peers,
    ...acknowledgedIn(facts, incarnation),
  };
  const isLost = hasLostState(input, facts.roles.value);
  const recordRead = { incarnation };
  // The first note ends `hasNoState`, so after a loss that is the acknowledgement.
  const reading =
    isLost || facts.state.recordRead?.incarnation === incarnation
      ? []
      : [evenPaused(note(stage, 'record-read', { patch: { recordRead } }, 'the role store was read'))];
  const decision = decideAcknowledgement(input);
  if (decision === undefined) return reading;
  const { epoch, voters, because } = decision;
  const content = {
    patch: { acknowledged: { incarnation, epoch, voters }, recordRead },
    ...(isLost && { notes: lostStateNote(service).write({ epoch, incarnation }) }),
  };
  const noted = evenPaused(note(stage, `acknowledged-${epoch}`, content, because));
  // An epoch is acknowledged again under a new voter list. That is no new event for the timeline.
  const isAgain = input.acknowledged?.epoch === epoch;
  return [...reading, isAgain ? noted : effected(noted, { incarnation, epoch, name: 'acknowledged' })];
};

export const recordWants = (input: Input, facts: Facts, evidence: ServerEvidence): readonly Want[] => {
  const stage = recordStage(input.service);
  const { incarnation } = evidence;
  const acknowledging = incarnation === undefined ? [] : acknowledgeWants(input, facts, incarnation);
  return [...acknowledging, ...endedEpochWants(stage, facts, evidence)];
};

/** States without a process, or with a starting one: every start is read-only. A stopping server may still be writable. */
const nonWritableStates: readonly string[] = ['inactive', 'failed', 'activating'];

export const isSeenClosed = ({ state, unit }: ServerView): boolean =>
  state?.readOnly ?? (unit.kind === 'known' && nonWritableStates.includes(unit.value.active));
