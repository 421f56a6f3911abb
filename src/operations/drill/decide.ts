/**
 * The failover drill: predicts what would happen if a host were lost now, or in a switchover. It runs the real decisions for
 * every host, on its agent's reports and a simulated recovery, and changes nothing. Pure.
 */

import type { Block, DrillDecision } from '../../model/drill.ts';
import { known } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import type { Objection } from '../../model/switchover.ts';
import { decideSwitchover, plannedSnapshotOf, refuse } from '../switchover/decide.ts';
import type { SwitchoverSnapshot } from '../switchover/snapshot.ts';
import { notAVoter, voterCalled } from '../switchover/target.ts';
import { electedLate, lossSnapshotOf, skipsArbiter } from './backstop.ts';
import { aboutLeader, blocksOf, noCandidate } from './blocks.ts';
import { type DrillInput, simulateElection, simulateRecovery, withoutReplica, worldOf } from './case.ts';
import { type Unproved, withoutAcknowledgers, withoutWitnesses } from './lossless.ts';
import { successorsOf } from './successors.ts';
import type { Backstop, DrillSnapshot, DrillWorld } from './world.ts';

const drillOf = ({ writer, top }: SwitchoverSnapshot) =>
  ({ kind: 'drill', writer, epoch: top.epoch, lossless: top.lossless !== undefined }) as const;

const switchoverDrill = (
  input: DrillInput,
  snapshot: SwitchoverSnapshot,
  world: DrillWorld,
): DrillDecision => {
  const { writer, list } = snapshot;
  const common = { ...drillOf(snapshot), what: 'takeover', of: writer } as const;
  const plan = decideSwitchover({ ...input, facts: snapshot.facts });
  if (plan.kind === 'unknown') return plan;
  const blocks = blocksOf(input, snapshot, undefined);
  if (plan.kind === 'refuse') {
    const reported = new Set(plan.reasons.map(({ because }) => because));
    const all = [...plan.reasons, ...blocks.filter(({ because }) => !reported.has(because))];
    return { ...common, cases: [], blocks: all, concerns: [] };
  }
  const to = list.members.find(({ instance }) => instance === plan.to.instance) ?? plan.to;
  return {
    ...common,
    cases: [simulateElection(input, snapshot, world, to)],
    blocks,
    concerns: [],
  };
};

const lossDrill = (
  input: DrillInput,
  snapshot: DrillSnapshot,
  world: DrillWorld,
  lost: Voter,
): DrillDecision => {
  const common = { ...drillOf(snapshot), what: 'loss', of: lost } as const;
  const late = snapshot.backstop === undefined ? [] : [electedLate(snapshot.backstop)];
  if (lost.instance !== snapshot.writer.instance) {
    const only = withoutReplica(input, snapshot, world, lost);
    const blocks = blocksOf(input, snapshot, lost);
    // The primary stays, so no claim is needed.
    const cases = [only];
    const concerns = [...late, ...aboutLeader(snapshot, lost), ...(only.ends ? blocks : [])];
    return {
      ...common,
      cases,
      blocks: [...(only.ends ? [] : blocks), ...withoutAcknowledgers(snapshot, lost)],
      concerns,
    };
  }
  const { possible, excluded, concerns } = successorsOf(snapshot, input.settings);
  const { doubt, blocks: unproved } = withoutWitnesses(snapshot);
  const blocks = [
    ...(possible.length === 0 ? [noCandidate(snapshot), ...excluded] : []),
    ...blocksOf(input, snapshot, lost),
    ...unproved,
  ];
  if (blocks.length === 0 && doubt !== undefined)
    return { kind: 'unknown', because: doubt.because, remedy: doubt.remedy };
  const goFirst = skipsArbiter(snapshot);
  const electing: DrillWorld = goFirst ? { ...world, skipsArbiter: true } : world;
  return {
    ...common,
    cases:
      snapshot.byAgents || goFirst
        ? possible.slice(0, 1).map(() => simulateElection(input, snapshot, electing))
        : possible.map((to) => simulateRecovery(input, snapshot, world, to)),
    blocks,
    concerns: [
      ...late,
      ...(possible.length === 0 ? [] : excluded),
      ...concerns,
      ...aboutLeader(snapshot, lost),
    ],
  };
};

/** Falls back to the last good reading during an outage of the role store. Its entries never change. */
const remembering = (facts: DrillInput['facts']): DrillInput['facts'] => {
  const { roles, at } = facts;
  return roles.kind === 'unknown' && roles.lastGood !== undefined
    ? { ...facts, roles: known(roles.lastGood.value, at) }
    : facts;
};

export const decideDrill = (input: DrillInput): DrillDecision => {
  const snapshot = (input.graceful ? plannedSnapshotOf : lossSnapshotOf)({
    ...input,
    facts: remembering(input.facts),
  });
  if ('kind' in snapshot) return snapshot;
  const { list, writer } = snapshot;
  const world = worldOf(snapshot, input.settings);
  const lost = input.lose === undefined ? writer : voterCalled(snapshot, input.lose);
  if (lost === undefined || world === undefined) return refuse(notAVoter(snapshot, input.lose ?? ''));
  if (list.members.length === 1)
    return refuse({
      because: 'there is no other voter',
      remedy: 'add hosts: a single server has no replica to fail over to',
    });
  return input.graceful ? switchoverDrill(input, snapshot, world) : lossDrill(input, snapshot, world, lost);
};

/**
 * Which hosts could succeed the primary now, and what would block a failover. It checks a drill's conditions but skips the
 * simulation, which is too slow to run on every status request to an agent that must renew a lease.
 */
export type Outlook =
  | ({
      readonly kind: 'seen';
      readonly successors: readonly Voter[];
      readonly backstop?: Backstop;
    } & Unproved)
  | { readonly kind: 'unknown'; readonly reasons: readonly Objection[] };

/** `down`: what else is known to keep Orchestrator from a recovery. */
export const outlookOf = (input: Omit<DrillInput, 'graceful' | 'veto'>, down?: Block): Outlook => {
  const snapshot = lossSnapshotOf({ ...input, facts: remembering(input.facts) }, down);
  if ('kind' in snapshot)
    return { kind: 'unknown', reasons: snapshot.kind === 'refuse' ? snapshot.reasons : [snapshot] };
  const { possible, excluded } = successorsOf(snapshot, input.settings);
  const unproved = withoutWitnesses(snapshot);
  const noSuccessor = possible.length === 0 ? [noCandidate(snapshot, excluded[0])] : [];
  return {
    kind: 'seen',
    successors: possible,
    ...(snapshot.backstop === undefined ? {} : { backstop: snapshot.backstop }),
    ...unproved,
    blocks: [...blocksOf(input, snapshot, snapshot.writer), ...noSuccessor, ...unproved.blocks],
  };
};
