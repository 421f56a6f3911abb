/** Builds the status that this agent reports to its peers, from its own facts. */

import type { BoundService } from '../../engine/profile/bind.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { GovernorStatus, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Published } from '../../model/report.ts';
import { type AgentState, pauseInForce } from '../../model/state.ts';
import type { Serving } from '../../model/verdict.ts';
import { highestClaim } from '../../protocol/record/epochs.ts';
import { ballotOf } from '../../protocol/succession/election/outage.ts';
import { serverIn } from '../../protocol/terms/server-report.ts';

/**
 * Whether the saved state has caught up with the role record. A state that was lost or restored from an older copy is
 * behind, and its acknowledgements do not count until it has caught up.
 */
const knowsRecord = (
  { state, roles }: Pick<Facts, 'state' | 'roles'>,
  incarnation: string,
  acknowledged: number,
): boolean => {
  const record = lastKnown(roles)?.value;
  const highest = record === undefined ? 0 : (highestClaim(record)?.epoch ?? 0);
  return incarnation !== '' && state.recordRead?.incarnation === incarnation && highest <= acknowledged;
};

/** For how many epochs the effects are sent to peers. Each answer carries them. */
const publishedEpochs = 2;

/** For each host's failover timeline. An action's output is left out, because every local user can read the status. */
const effectsOf = ({ effects }: AgentState, incarnation: string): Pick<PeerStatus, 'effects'> => {
  if (effects?.incarnation !== incarnation) return {};
  const newest = Object.entries(effects.epochs)
    .toSorted(([a], [b]) => Number(b) - Number(a))
    .slice(0, publishedEpochs);
  const brief = newest.map(([epoch, done]) => [
    epoch,
    Object.fromEntries(Object.entries(done).map(([name, { at, result }]) => [name, { at, result }])),
  ]);
  return { effects: Object.fromEntries(brief) };
};

/** The facts that are read before any service is observed. */
export type FirstFacts = Pick<
  Facts,
  | 'at'
  | 'identity'
  | 'members'
  | 'roles'
  | 'secrets'
  | 'stability'
  | 'failedSwitchover'
  | 'election'
  | 'switchover'
  | 'inquiry'
  | 'notice'
>;

/** `record` is `new` until the role store has been read in this incarnation. Such an agent's answer counts as unknown. */
const statusOf = (
  facts: FirstFacts & Pick<Facts, 'state'>,
  config: AgentConfig,
  published: readonly (readonly [service: string, report: Published])[],
  governor?: GovernorStatus,
): PeerStatus | undefined => {
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined) return undefined;
  const incarnation = lastKnown(facts.members)?.value.incarnation ?? '';
  const acknowledged = facts.state.acknowledged;
  const ours = acknowledged !== undefined && acknowledged.incarnation === incarnation;
  const { closed } = facts.state;
  const services = Object.fromEntries(published);
  const { server } = serverIn(services);
  return {
    v: 1,
    safeDefaults: true,
    instance: self.instance,
    address: self.address,
    cluster: config.cluster.name,
    incarnation,
    digest: facts.stability.digest,
    stableForMs: facts.stability.stableForMs,
    record: knowsRecord(facts, incarnation, ours ? acknowledged.epoch : 0) ? 'read' : 'new',
    acknowledged: ours ? acknowledged.epoch : 0,
    voters: ours ? acknowledged.voters : 0,
    closedEpochs: closed?.incarnation === incarnation ? closed.epochs : [],
    ...(server === undefined ? {} : { holder: { instance: self.instance, server } }),
    ...(pauseInForce(facts.state.pause, facts.at) === undefined ? {} : { paused: true as const }),
    ...(facts.failedSwitchover === undefined ? {} : { failedSwitchover: facts.failedSwitchover }),
    ...(facts.election === undefined ? {} : { ballot: ballotOf(facts.election) }),
    ...(facts.switchover === undefined ? {} : { switchover: facts.switchover }),
    ...(facts.inquiry === undefined ? {} : { inquiry: facts.inquiry }),
    ...(facts.notice === undefined ? {} : { notice: facts.notice }),
    ...effectsOf(facts.state, incarnation),
    ...(governor === undefined ? {} : { governor }),
    services,
  };
};

/** Adds `serving` without its reason, which may quote the server. */
export const withServing = (
  status: PeerStatus,
  { because: _, interrupted: __, staleSeconds: ___, ...serving }: Serving,
): PeerStatus => ({
  ...status,
  serving,
});

/** The status after a pass; undefined until the host's identity is known. Pure. */
export const ownStatus = (
  facts: Facts,
  config: AgentConfig,
  services: readonly BoundService[],
  governor?: GovernorStatus,
): PeerStatus | undefined =>
  statusOf(
    facts,
    config,
    services.map((s) => [s.name, s.publish(facts)] as const),
    governor,
  );

/**
 * The status before the first pass ends, because a primary's lease may need this voter sooner. Undefined until the role
 * record is known: the state on disk may be an older copy. A service that is not yet observed gets an empty entry;
 * without one the host would seem not to have that service. Pure.
 */
export const earlyStatus = (
  latest: FirstFacts,
  state: AgentState,
  config: AgentConfig,
  services: readonly Pick<BoundService, 'name'>[],
): PeerStatus | undefined =>
  lastKnown(latest.roles) === undefined
    ? undefined
    : statusOf(
        { ...latest, state },
        config,
        services.map(({ name }) => [name, {}] as const),
      );
