/** What this agent tells the others about itself, from its own facts. */
import { highestWriter } from '../failover/record/epochs.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import type { JsonObject } from '../model/json.ts';
import type { GovernorStatus, PeerStatus } from '../model/peer.ts';
import { lastKnown } from '../model/reading.ts';
import type { Holder } from '../model/roles.ts';
import { type AgentState, pauseInForce } from '../model/state.ts';
import type { Serving } from '../model/verdict.ts';
import type { BoundService } from '../services/bind.ts';

/** The data of the server whose role is recorded: a service that has one publishes its identity as `server`. */
const holderOf = (instance: string, published: readonly JsonObject[]): Holder | undefined => {
  const server = published.map((p) => p['server']).find((value) => typeof value === 'string');
  return server === undefined ? undefined : { instance, server };
};

/**
 * A state that was lost, or brought back from an older copy, knows less than the record: until it has caught up, what it
 * acknowledged is no answer.
 */
const knowsRecord = (
  { state, roles }: Pick<Facts, 'state' | 'roles'>,
  incarnation: string,
  acknowledged: number,
): boolean => {
  const record = lastKnown(roles)?.value;
  const highest = record === undefined ? 0 : (highestWriter(record)?.epoch ?? 0);
  return incarnation !== '' && state.recordRead?.incarnation === incarnation && highest <= acknowledged;
};

/** Epochs whose effects the others are told: each answer carries them. */
const toldEpochs = 2;

/** For the timeline of each host. What an action said stays here: a peer is answered in clear text. */
const effectsOf = ({ effects }: AgentState, incarnation: string): Pick<PeerStatus, 'effects'> => {
  if (effects?.incarnation !== incarnation) return {};
  const newest = Object.entries(effects.epochs)
    .toSorted(([a], [b]) => Number(b) - Number(a))
    .slice(0, toldEpochs);
  const brief = newest.map(([epoch, done]) => [
    epoch,
    Object.fromEntries(Object.entries(done).map(([name, { at, result }]) => [name, { at, result }])),
  ]);
  return { effects: Object.fromEntries(brief) };
};

/** What was read before any service was looked at. */
export type FirstFacts = Pick<
  Facts,
  'at' | 'identity' | 'members' | 'roles' | 'secrets' | 'stability' | 'failedSwitchover'
>;

/** `new` until the role store was read in this incarnation: such an agent answers unknown. */
const statusOf = (
  facts: FirstFacts & Pick<Facts, 'state'>,
  config: AgentConfig,
  published: readonly (readonly [service: string, told: JsonObject])[],
  governor?: GovernorStatus,
): PeerStatus | undefined => {
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined) return undefined;
  const incarnation = lastKnown(facts.members)?.value.incarnation ?? '';
  const acknowledged = facts.state.acknowledged;
  const ours = acknowledged !== undefined && acknowledged.incarnation === incarnation;
  const { closed } = facts.state;
  const holder = holderOf(
    self.instance,
    published.map(([, told]) => told),
  );
  return {
    v: 1,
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
    ...(holder === undefined ? {} : { holder }),
    ...(pauseInForce(facts.state.pause, facts.at) === undefined ? {} : { paused: true as const }),
    ...(facts.failedSwitchover === undefined ? {} : { failedSwitchover: facts.failedSwitchover }),
    ...effectsOf(facts.state, incarnation),
    ...(governor === undefined ? {} : { governor }),
    services: Object.fromEntries(published),
  };
};

/** Without the reason, which may quote the server. */
export const withServing = (status: PeerStatus, { because: _, ...serving }: Serving): PeerStatus => ({
  ...status,
  serving,
});

/** Pure. */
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
 * What an agent tells before its first pass ends: the lease of a writer may need this voter's word sooner. Nothing before this
 * process has read the record, because the state on disk may be an older copy. A service of which nothing is known yet has no
 * fields; without an entry the host would seem to have no such service. Pure.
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
