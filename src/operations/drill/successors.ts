/** Which replicas Orchestrator may promote when the primary is lost, and what is wrong with any of them. Pure. */

import type { DrillSettings } from '../../model/drill.ts';
import { lastKnown } from '../../model/reading.ts';
import { endDowntime, endLag, runCycle } from '../../model/remedies.ts';
import type { Voter } from '../../model/roles.ts';
import type { Objection } from '../../model/switchover.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { whyLastChoice } from '../../protocol/terms/premises-report.ts';
import { successorLagSeconds } from '../../protocol/terms/voters.ts';
import { publishedOf, type SwitchoverSnapshot, seenAt } from '../switchover/snapshot.ts';
import { unhealthyText, withErrant } from '../switchover/target.ts';

export interface Successors {
  /** The likeliest first: by least lag, then by lowest instance id. */
  readonly possible: readonly Voter[];
  /** Why each of the other voters cannot be promoted. */
  readonly excluded: readonly Objection[];
  readonly concerns: readonly Objection[];
}

type Unfit = readonly [because: string, remedy: string];

/** Why Orchestrator cannot promote this voter; undefined if it can. */
const unfit = (snapshot: SwitchoverSnapshot, voter: Voter, barred: readonly string[]): Unfit | undefined => {
  const { statuses, writer, facts } = snapshot;
  const member = lastKnown(facts.members)?.value.members.find(({ id }) => id === voter.instance);
  const status = statuses.get(voter.instance);
  const seen = seenAt(snapshot, voter.address);
  const there = (command: string): string => `on ${voter.instance}: ${command}`;
  if (member?.lifecycle === 'leaving' || member?.lifecycle === 'gone')
    return [`the cloud reports it as ${member.lifecycle}`, 'wait until the group has replaced it'];
  if (status === undefined)
    return [
      'its agent does not answer, so it could not become writable and is not promoted',
      there('systemctl start --no-block hostkeel'),
    ];
  if (status.paused === true) return ['its agent is paused, so it is not promoted', there('agent resume')];
  const { passive } = publishedOf(snapshot, voter.instance);
  if (passive !== undefined) return [passive, 'agent upgrade --finish # or --rollback'];
  if (barred.includes(voter.address))
    return [
      'it is registered must_not at Orchestrator, or a filter names it',
      'change the promotion rule or filter that names it; the agents lift their own ban once it is healthy',
    ];
  if (snapshot.byAgents)
    return seen?.alive === true ? undefined : ['its server does not answer', there(runCycle)];
  if (seen?.alive !== true) return ['Orchestrator does not see it alive', there(runCycle)];
  if (seen.downtimed) return ['Orchestrator has it in downtime', endDowntime(voter.address)];
  return seen.master?.host === writer.address
    ? undefined
    : [`Orchestrator does not see it replicate from ${nameOfVoter(writer)}`, there(runCycle)];
};

/** Why this voter is promoted only if no other can be. */
const flawOf = (snapshot: SwitchoverSnapshot, { instance }: Voter): Unfit | undefined => {
  const { lacks } = publishedOf(snapshot, instance);
  if (lacks.length > 0) return [`it lacks ${lacks.join(', ')}`, 'give that host what it lacks'];
  const because = whyLastChoice(snapshot.statuses.get(instance), snapshot.service);
  return because === undefined ? undefined : [because, 'agent status'];
};

const objection = (voter: Voter, because: string, remedy: string): Objection => ({
  because: `${nameOfVoter(voter)}: ${because}`,
  remedy,
});

/** Problems that do not block a failover, but slow it down or leave this replica behind. */
const concernsOf = (snapshot: SwitchoverSnapshot, voter: Voter): readonly Objection[] => {
  const errant = withErrant(snapshot, voter);
  if (errant !== undefined) return [errant];
  const { lagSeconds } = publishedOf(snapshot, voter.instance);
  if (lagSeconds === undefined || lagSeconds > successorLagSeconds) {
    const lag = lagSeconds === undefined ? 'an unknown time' : `${lagSeconds} s`;
    return [objection(voter, `it is ${lag} behind, and must catch up first`, endLag)];
  }
  const status = snapshot.statuses.get(voter.instance);
  return status?.governor?.well === false
    ? [objection(voter, unhealthyText(status), 'agent status there')]
    : [];
};

export const successorsOf = (snapshot: SwitchoverSnapshot, settings: DrillSettings): Successors => {
  const others = snapshot.list.members.filter(({ instance }) => instance !== snapshot.writer.instance);
  const why = new Map(others.map((voter) => [voter, unfit(snapshot, voter, settings.barred ?? [])]));
  const lag = ({ instance }: Voter): number =>
    publishedOf(snapshot, instance).lagSeconds ?? Number.POSITIVE_INFINITY;
  const flaws = new Map(others.map((voter) => [voter, flawOf(snapshot, voter)]));
  if (others.some((voter) => why.get(voter) === undefined && flaws.get(voter) === undefined))
    for (const voter of others) why.set(voter, why.get(voter) ?? flaws.get(voter));
  const possible = others
    .filter((voter) => why.get(voter) === undefined)
    .toSorted((a, b) => {
      const left = lag(a);
      const right = lag(b);
      return left === right ? (a.instance < b.instance ? -1 : 1) : left - right;
    });
  const excluded = [...why].flatMap(([voter, found]) =>
    found === undefined ? [] : [objection(voter, ...found)],
  );
  return {
    possible,
    excluded,
    concerns: possible.flatMap((voter) => concernsOf(snapshot, voter)),
  };
};
