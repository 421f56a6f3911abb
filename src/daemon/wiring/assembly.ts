/**
 * Builds a runnable cycle from a loaded configuration. The host's identity is read first, because it decides which services
 * run here and what the configuration's references resolve to.
 */

import type { LoadedConfig } from '../../config/load.ts';
import { selectServices } from '../../config/services.ts';
import { runChecks } from '../../engine/checks.ts';
import { Cycle } from '../../engine/cycle/cycle.ts';
import { Governor } from '../../engine/cycle/governor.ts';
import { Collector, type CollectPorts } from '../../engine/facts/collect.ts';
import type { Engine, OwnFacts } from '../../engine/pass-deps.ts';
import { type BoundService, bindServices, hasLeader } from '../../engine/profile/bind.ts';
import type { RoleLoop } from '../../engine/roles/loop.ts';
import type { Adapters } from '../../engine/wiring/adapters.ts';
import { groupsOf } from '../../engine/wiring/groups.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { type AgentConfig, hasPeers } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { Identity } from '../../model/membership.ts';
import { known, lastKnown } from '../../model/reading.ts';
import { afterRewind } from '../../model/rewind.ts';
import type { Rewind } from '../../model/roles.ts';
import { keepOne } from '../../model/secret.ts';
import { instancesIn, tagsIn } from '../../model/state.ts';
import { decodeRecord } from '../../protocol/record/entries.ts';
import { createCloud } from '../../providers/cloud/index.ts';
import type { CopyPlace } from '../../providers/copy-file.ts';
import { createPeers } from '../../providers/peers/index.ts';
import { createRoleStore, recordCopyOf } from '../../providers/role-store/index.ts';
import { observedStore } from '../../providers/role-store/observed.ts';
import type { RoleStore } from '../../providers/role-store/port.ts';
import { copyingSecrets } from '../../providers/secrets/copy.ts';
import { createSecrets } from '../../providers/secrets/index.ts';
import { profiles } from '../../services/index.ts';
import { metadataStages } from '../../services/metadata-firewall.ts';
import { recordingFootprints } from './footprints.ts';
import { type Copies, keptReadings } from './kept.ts';
import { awaitedStages } from './lifecycle-hooks.ts';
import { refusingWeakKeys } from './weak-keys.ts';

/** Whether the cluster has never formed. An unreachable or stale store proves nothing, so this host's saved state counts too. */
const isUnformed = ({ roles, state }: Facts): boolean => {
  if (roles.kind === 'unknown' || state.voters !== undefined || state.holders !== undefined) return false;
  return Object.values(roles.value).every((entries) => entries.length === 0);
};

/**
 * Stops a cluster from forming if its secret has a duplicate key. A cluster that has formed goes on with the last value, on
 * every host and in every release: an agent that refused it would lose its peers and its lease. `agent doctor` fails there.
 */
const refusingAmbiguity = (service: BoundService): BoundService => ({
  ...service,
  desired: (facts) => {
    const stages = service.desired(facts);
    const { name, duplicates } = lastKnown(facts.secrets)?.value ?? {};
    if (duplicates === undefined || !isUnformed(facts)) return stages;
    const missing = `a secret with each key once (in ${name}, ${duplicates.join('; ')})`;
    const needed = { missing, remedy: keepOne, exit: 'config' } as const;
    return stages.map((stage) => ({ ...stage, prerequisites: [needed, ...stage.prerequisites] }));
  },
});

export interface Assembly {
  readonly identity: Identity;
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly ports: CollectPorts;
  readonly collector: Collector;
  readonly governor: Governor;
  readonly cycle: Cycle;
}

export interface AssembleOptions {
  readonly adapters: Adapters;
  readonly loaded: LoadedConfig;
  readonly state: StateHolder;
  readonly recordCopy: CopyPlace;
  /** For a process that renews a lease. On a host with a replicated database, it starts from the copies. */
  readonly secretCopy?: CopyPlace | undefined;
  /**
   * Takes up a state that was saved for a new root volume, before the first reading. `rewind`: the one that this host had entered when
   * this process began. Readings of two incarnations never meet in one process.
   */
  readonly begin: (
    identity: Identity,
    services: readonly BoundService[],
  ) => Promise<{ readonly rewind: Rewind | undefined }>;
  readonly engine: (ports: CollectPorts, config: AgentConfig) => Engine;
  /** Called with each pass's facts. Returns whether the status shown to peers has changed. */
  readonly see: (facts: Facts, assembly: Assembly) => boolean;
  readonly own: () => OwnFacts;
  readonly startupMs?: number | undefined;
  readonly proofs: CollectPorts['proofs'];
  readonly news?: CollectPorts['news'];
  /** It outlives a reload. */
  readonly roleLoop?: RoleLoop;
  /** The assembly that a reload replaces. Its readings are kept. */
  readonly before: Assembly | undefined;
}

const identityDeadlineMs = 15_000;

const cloudOf = (config: AgentConfig, { adapters, state }: Pick<AssembleOptions, 'adapters' | 'state'>) =>
  createCloud(config, {
    http: adapters.http,
    clock: adapters.clock,
    aws: adapters.aws,
    machineId: adapters.machineId(),
    seen: () => instancesIn(state.now()),
    tagsSeen: (instance) => tagsIn(state.now(), instance),
  });

/** One store per incarnation: the adapter keeps its clients. */
const storesOf = (
  config: AgentConfig,
  { adapters }: AssembleOptions,
  region: string | undefined,
  copies: Copies,
) => {
  const stores = new Map<string, RoleStore>();
  return (incarnation: string): RoleStore =>
    stores.getOrInsertComputed(incarnation, () =>
      createRoleStore(config, incarnation, { ...adapters, region, copy: copies.record(incarnation) }),
    );
};

const portsOf = (
  config: AgentConfig,
  identity: Identity,
  options: AssembleOptions,
  copies: Copies,
  rewind: Rewind | undefined,
): CollectPorts => {
  const { adapters } = options;
  const { clock, aws, machine, http } = adapters;
  const cloud = cloudOf(config, options);
  const secrets = createSecrets(config, { clock, aws, http, region: identity.region, keys: copies.keys });
  return {
    clock,
    machine,
    cloud: {
      ...cloud,
      members: async (...asked) => afterRewind(await cloud.members(...asked), rewind),
    },
    secrets: copies.secret ? copyingSecrets(secrets, copies.secret) : secrets,
    store: storesOf(config, options, identity.region, copies),
    decode: decodeRecord,
    peers: createPeers(config, { http }),
    proofs: options.proofs,
    news: options.news,
    service: { ...adapters, units: adapters.seenUnits, groups: groupsOf(adapters) },
  };
};

/** Includes services that run on other hosts, because `agent check` queries them from any host. */
const secretKeysOf = (config: AgentConfig): readonly string[] =>
  bindServices(config, profiles, Object.keys(config.services)).flatMap(({ secretKeys = [] }) => secretKeys);

/** Rejects with a ProviderError while the host's identity cannot be read, and with ConfigProblems for a bad reference. */
export const assemble = async (options: AssembleOptions, signal: AbortSignal): Promise<Assembly> => {
  const { adapters, loaded, state } = options;
  const ctx = { signal, deadlineMs: identityDeadlineMs };
  const identity = await cloudOf(loaded.config, options).identify(ctx);
  const host = await adapters.machine.facts(loaded.config.host.memoryBytes);
  const config = loaded.resolve(identity, host);
  const services = bindServices(config, profiles, selectServices(config, identity.tags));
  const keeps = options.secretCopy !== undefined && hasPeers(config) && services.some(({ guards }) => guards);
  const copies: Copies = {
    record: (incarnation) => recordCopyOf(config, incarnation, options.recordCopy, host.bootId),
    secret: keeps && config.secrets.provider === 'aws-secrets-manager' ? options.secretCopy : undefined,
    keys: secretKeysOf(config),
  };
  const { rewind } = await options.begin(identity, services);
  const ports = portsOf(config, identity, options, copies, rewind);
  const before = options.before?.collector;
  const readings = keeps && before === undefined ? await keptReadings(config, state.now(), copies, ctx) : {};
  const kept = keeps ? { ...readings, identity: known(identity, adapters.clock.now()) } : undefined;
  const collector = new Collector(ports, config, state.now(), before, kept);
  const store = (incarnation: string): RoleStore =>
    observedStore(ports.store(incarnation), (entry) => collector.record.confirmed(entry, incarnation));
  const engine = recordingFootprints(options.engine({ ...ports, store }, config), {
    config,
    services,
    state,
    ports: ports.service,
  });
  const governor = new Governor(services, {
    intervalMs: config.timing.restartIntervalMs,
    tickets: !hasLeader(config, profiles),
  });
  const cycle = new Cycle(
    {
      clock: adapters.clock,
      config,
      services: services.map(refusingAmbiguity).map(refusingWeakKeys(config)),
      collector,
      engine,
      governor,
      awaited: (facts) => [
        ...metadataStages(config, services, facts),
        ...awaitedStages(config, services, facts, governor.status),
      ],
      check: (base, ctx, seen) => runChecks(services, base, ports.service, ctx, seen),
      see: (facts) => options.see(facts, assembly),
      own: options.own,
      startupMs: options.startupMs,
      forgetHostReadings: adapters.forgetUnits,
    },
    options.roleLoop,
  );
  const assembly: Assembly = { identity, config, services, ports, collector, governor, cycle };
  return assembly;
};
