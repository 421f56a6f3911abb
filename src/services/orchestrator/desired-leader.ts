/**
 * The cluster-wide work of the agent on the raft leader's host (any agent may apply a pause of the cluster). Each task is a
 * stage of its own: this host is healthy without them, and a failed one blocks no other.
 */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage, DoWant, Want } from '../../model/want.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { isReader } from '../../protocol/record/readers.ts';
import { addressOf, knownVoters, newestVoters } from '../../protocol/record/voters/listed.ts';
import { sideStage } from '../common/desired-stage.ts';
import { pauseWants as sharedPauseWants } from '../common/pause-wants.ts';
import { type Change, type VotersInput, votersWants } from '../common/voters-wants.ts';
import type { TopologyInstance } from './api.ts';
import { arbiter } from './arbiter.ts';
import { coordination } from './coordination.ts';
import { type Caller, call, leaderEndpoint } from './desired-call.ts';
import { candidatesWants } from './desired-candidates.ts';
import { discoveryWants } from './desired-discovery.ts';
import type { OrchestratorSecrets } from './desired-files.ts';
import { placementWants, unsettled } from './desired-placement.ts';
import { recoveriesWants } from './desired-recoveries.ts';
import type { Observed } from './observe.ts';
import type { Input } from './options.ts';
import { livesOn } from './orphans.ts';
import { raftLeader } from './raft-leader.ts';
import { readerAddresses } from './readers.ts';
import { ownAddresses } from './standby.ts';

/** Raft's answer when the change was already made (recorded). */
const done = { add: 'peer already known', remove: 'peer is unknown' } as const;

const inRaft = (caller: Caller, { kind, voter, because }: Change): DoWant => {
  const path = `raft-${kind}-peer/${voter.address}`;
  return call(caller, path, path, because, { accept: [{ status: 500, bodyIncludes: done[kind] }] });
};

/**
 * Turns Orchestrator's recoveries off and on for a pause of the cluster. Any agent whose Orchestrator is in the quorum sends the
 * call to the raft leader, because the leader's own agent may be dead.
 */
const pauseWants = (
  caller: Caller,
  facts: Pick<Facts, 'roles' | 'at'>,
  { raft, recoveriesEnabled }: Pick<Observed, 'raft' | 'recoveriesEnabled'>,
): readonly Want[] => {
  if (raftLeader(raft).kind === 'unknown' || recoveriesEnabled.kind === 'unknown') return [];
  return sharedPauseWants(caller.stage, facts, recoveriesEnabled.value, (to, { number }, because) =>
    call(caller, `${to}/${number}`, `${to}-global-recoveries`, because),
  );
};

const instancesIn = ({ instances }: Observed) => (instances.kind === 'known' ? instances.value : []);

/** Why this host is not the raft leader; undefined when it is. */
const notLeading = (facts: Facts, observed: Observed): string | undefined => {
  const leader = raftLeader(observed.raft);
  if (leader.kind === 'unknown') return leader.because;
  const own = lastKnown(facts.identity)?.value.address;
  return leader.address === own
    ? undefined
    : `the agent on the host of raft's leader ${leader.name} does this`;
};

/** Address of the holder of the highest epoch; undefined while that epoch is not active. */
const primaryAddress = (facts: Facts): string | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top === undefined || activationOf(record, top.epoch) === undefined)
    return undefined;
  return addressOf(facts, top.holder.instance);
};

/** Uses only readings of this pass, because an acknowledged recovery no longer blocks the next one. */
const recoveries = (input: Input, facts: Facts, observed: Observed, caller: Caller): readonly Want[] => {
  const view = arbiter(input, facts, observed);
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const { roles } = facts;
  if (view.kind === 'unknown' || roles.kind === 'unknown' || incarnation === undefined) return [];
  const writer = primaryAddress(facts);
  return recoveriesWants({
    caller,
    at: facts.at,
    incarnation,
    record: roles.value,
    view: view.value,
    livesOn: (uid) => livesOn(input.service, facts, observed, uid),
    recoveries: observed.recoveries.kind === 'known' ? observed.recoveries.value : [],
    instances: instancesIn(observed),
    ...(writer === undefined ? {} : { writer }),
  });
};

const placement = (input: Input, facts: Facts, observed: Observed, caller: Caller): readonly Want[] => {
  const { raft } = observed;
  const self = lastKnown(facts.identity)?.value.address;
  const all = knownVoters(facts);
  const found = raftLeader(raft);
  const leader = found.kind === 'known' ? all.find((v) => v.address === found.address) : undefined;
  if (raft.kind === 'unknown' || self === undefined || leader === undefined)
    return unsettled({ caller, service: input.service, facts }, "raft's leader is not known");
  const turns = coordination(input, facts, observed);
  const primary = primaryAddress(facts);
  const { instances } = observed;
  return placementWants({
    caller,
    service: input.service,
    facts,
    self,
    leader,
    voters: all,
    peers: raft.value.Peers ?? [],
    steady: turns.kind === 'known' && turns.steady,
    ...(primary === undefined ? {} : { primary }),
    unseen:
      primary !== undefined &&
      instances.kind === 'known' &&
      !instances.value.some(({ Key }) => Key.Hostname === primary),
  });
};

const candidates = (input: Input, facts: Facts, observed: Observed, caller: Caller): readonly Want[] => {
  const view = arbiter(input, facts, observed);
  const self = lastKnown(facts.identity)?.value.address;
  const record = lastKnown(facts.roles)?.value;
  if (view.kind === 'unknown' || self === undefined || record === undefined) return [];
  const query = input.options.settings['DetectPromotionRuleQuery'];
  return candidatesWants({
    caller,
    service: input.service,
    facts,
    self,
    voters: newestVoters(record)?.members ?? [],
    servers: view.value.servers,
    instances: instancesIn(observed),
    port: input.options.mysql_port,
    detected: typeof query === 'string' && query !== '',
  });
};

/** Tells Orchestrator of a switchover. Uses only readings of this pass. */
const discovery = (input: Input, facts: Facts, observed: Observed, caller: Caller): readonly Want[] => {
  const view = arbiter(input, facts, observed);
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  return view.kind === 'unknown' || incarnation === undefined || facts.roles.kind === 'unknown'
    ? []
    : discoveryWants({ caller, facts, incarnation, view: view.value });
};

/** Uses no reading that has failed, and acts only while the primary is writable and no failover or restart is under way. */
const voters = (input: Input, facts: Facts, observed: Observed, caller: Caller): readonly Want[] => {
  const view = arbiter(input, facts, observed);
  const { members, roles, at, peers, state } = facts;
  const self = lastKnown(facts.identity)?.value;
  const turns = coordination(input, facts, observed);
  const isQuiet = turns.kind === 'known' && turns.steady && facts.ticket === undefined;
  if (view.kind === 'unknown' || members.kind === 'unknown' || roles.kind === 'unknown') return [];
  const writer = view.value.servers.find((s) => s.alive && !s.readOnly)?.address.host;
  if (self === undefined || writer === undefined || !isQuiet) return [];
  const { cluster } = input.config;
  const { incarnation } = members.value;
  const raft = observed.raft.kind === 'known' ? (observed.raft.value.Peers ?? []) : [];
  const membership: VotersInput = {
    stage: caller.stage,
    at,
    cluster: cluster.name,
    incarnation,
    configured: cluster.expected,
    unproved: cluster.provider === 'static',
    self: { instance: self.instance, address: self.address },
    published: facts.published,
    peers,
    ...(state.acknowledged?.incarnation === incarnation ? { acknowledged: state.acknowledged } : {}),
    record: roles.value,
    members,
    writer,
    raft: { service: input.service, peers: raft.map((peer) => peer.replace(/:\d+$/, '')) },
    following: view.value.servers
      .filter(({ alive, address, master }) => alive && [address.host, master?.host].includes(writer))
      .map(({ address }) => address.host),
  };
  return votersWants(membership, (change) => inRaft(caller, change));
};

const forget = (caller: Caller, because: string, { Key: { Hostname, Port } }: TopologyInstance): Want =>
  call(caller, `forget/${Hostname}`, `forget/${Hostname}/${Port}`, because);

/** Orchestrator may discover a new read replica before its settings exclude it. */
const readers = ({ config }: Input, facts: Facts, observed: Observed, caller: Caller): readonly Want[] => {
  const addresses = facts.roles.kind === 'known' ? readerAddresses(config, facts) : [];
  return instancesIn(observed)
    .filter(({ Key }) => addresses.includes(Key.Hostname))
    .map((server) => forget(caller, 'it is a read replica, which its own agent repoints', server));
};

/** It may have discovered a standby before the secret said that there is one. A dead server may be a member that awaits its recovery. */
const outsiders = (own: readonly string[], observed: Observed, caller: Caller): readonly Want[] =>
  instancesIn(observed)
    .filter(({ Key, IsLastCheckValid }) => IsLastCheckValid && !own.includes(Key.Hostname))
    .map((server) => forget(caller, "it is no member, and may be a standby's", server));

/** Pure. No stages without raft: a single server has no failover. */
export const leaderStages = (
  input: Input,
  facts: Facts,
  observed: Observed,
  secrets: OrchestratorSecrets | undefined,
): readonly DesiredStage[] => {
  if (input.config.cluster.expected === 1 || secrets === undefined || isReader(input.config, facts))
    return [];
  const { service } = input;
  const elsewhere = notLeading(facts, observed);
  const own = ownAddresses(facts);
  type Wants = (caller: Caller) => readonly Want[];
  const pause: Wants = (caller) => pauseWants(caller, facts, observed);
  const lead: Wants = (caller) => placement(input, facts, observed, caller);
  const stage = (part: string, leading: Wants, following: Wants = () => []): DesiredStage => {
    const name = `${service}/${part}`;
    const caller = { stage: name, ...leaderEndpoint(input, facts, observed, secrets) };
    const wants = elsewhere === undefined ? leading(caller) : following(caller);
    const timeoutMs = input.config.services[service]?.stage.timeoutMs ?? 300_000;
    return {
      ...sideStage({ service, name, timeoutMs }, wants),
      shouldRun: {
        run: elsewhere === undefined || wants.length > 0,
        because: elsewhere ?? "this host is raft's leader",
      },
    };
  };
  return [
    // A recovery that is not acknowledged blocks the next one.
    { ...stage('recoveries', (caller) => recoveries(input, facts, observed, caller)), movesRoles: true },
    stage('placement', lead, lead),
    stage('candidates', (caller) => candidates(input, facts, observed, caller)),
    stage('discovery', (caller) => discovery(input, facts, observed, caller)),
    { ...stage('voters', (caller) => voters(input, facts, observed, caller)), movesRoles: true },
    ...(input.config.cluster.readReplicas
      ? [stage('readers', (caller) => readers(input, facts, observed, caller))]
      : []),
    ...(own ? [stage('outsiders', (caller) => outsiders(own, observed, caller))] : []),
    // Followers do this too, because the leader's agent may be dead.
    stage('pause', pause, pause),
  ];
};
