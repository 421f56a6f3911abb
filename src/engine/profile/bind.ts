/**
 * Binds a profile to its options. The rest of the agent sees a service only in this form, with the profile's types erased.
 */

import type { HookCondition } from '../../cluster/lifecycle/hook-wait.ts';
import type { Coordination } from '../../cluster/restarts/governor.ts';
import type { ProfileSchema } from '../../config/profiles.ts';
import { profileOf } from '../../config/profiles.ts';
import type { ArbiterView, Unblocked, UnblockRequest } from '../../model/arbiter.ts';
import type { BackupSettings } from '../../model/backup.ts';
import type { CallContext } from '../../model/call.ts';
import type { Clone } from '../../model/clone.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { DnsName } from '../../model/dns.ts';
import type { DrillSettings } from '../../model/drill.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import type { FlowControl } from '../../model/flow-control.ts';
import type { Footprint } from '../../model/footprint.ts';
import type { LoadedTree } from '../../model/in-force.ts';
import type { MetadataDecision } from '../../model/instance-metadata.ts';
import type { Guarded, GuardedView } from '../../model/lease.ts';
import type { NoteWrites } from '../../model/note.ts';
import { unitNameOf } from '../../model/program.ts';
import type { PromotionDecision, PromotionRequest } from '../../model/promotion.ts';
import type { Reading } from '../../model/reading.ts';
import type { RebuildView } from '../../model/rebuild.ts';
import type { Published } from '../../model/report.ts';
import type { Repository } from '../../model/repository.ts';
import type { DataPlaces } from '../../model/root-replacement.ts';
import type { ServerDisk } from '../../model/server-disk.ts';
import type { ServerWatch } from '../../model/server-watch.ts';
import type { SqlAccess, SqlHost } from '../../model/sql-access.ts';
import type { SqlClient } from '../../model/sql-client.ts';
import type { FindErrant, SwitchoverPlan, TakeoverAnswer } from '../../model/switchover.ts';
import type { Serving, Verdict } from '../../model/verdict.ts';
import type { DesiredStage, PackageWant, WaitWant } from '../../model/want.ts';
import type { BaseFacts, EffectiveOptions, Offer, Profile, ServicePorts } from './profile.ts';

/** A stage of its own for options that must wait, so that the wait blocks none of the service's stages. */
const heldStage = (service: string, wait: WaitWant): DesiredStage => ({
  name: `${service}/place`,
  service,
  dependsOn: [],
  required: false,
  timeoutMs: 300_000,
  shouldRun: { run: true, because: 'the configuration has it' },
  prerequisites: [],
  wants: [wait],
});

/** The commands of a service without a cluster, such as tasks and initdb, would not stay below `--root`. */
const onlyOnHost = (stage: DesiredStage): DesiredStage => ({
  ...stage,
  alone: true,
  wants: stage.wants.map((want) =>
    want.kind === 'do' && want.step.kind !== 'state.note' ? { ...want, onHost: true } : want,
  ),
});

export interface BoundService {
  readonly name: string;
  readonly profile: string;
  /** Reads the service's state on this host. The result goes into `facts.observed`. */
  observe(base: BaseFacts, ports: ServicePorts, ctx: CallContext): Promise<unknown>;
  /** Computes the desired state as stages. */
  desired(facts: Facts): readonly DesiredStage[];
  /** Builds the service's status for peers. */
  publish(facts: Facts): Published;
  /** Runs the health checks. `seen`: what `observe` has just returned, if it is still current. */
  check(base: BaseFacts, ports: ServicePorts, ctx: CallContext, seen?: unknown): Promise<readonly Verdict[]>;
  /** Runs the cluster-wide checks; empty if the service has none. */
  cluster(base: BaseFacts, ports: ServicePorts, ctx: CallContext): Promise<readonly Verdict[]>;
  /** Finds the agent that coordinates restarts. Undefined if the service elects no leader. */
  findCoordinator(facts: Facts): Coordination | undefined;
  /** Returns the arbiter's view of the cluster. Undefined unless the service is an arbiter. */
  arbiter(facts: Facts): Reading<ArbiterView> | undefined;
  /** Whether the service recovers from lost hosts by itself now; undefined when it has no such recovery. */
  recovers(facts: Facts): Reading<boolean> | undefined;
  /** Asks the arbiter to perform a switchover. Undefined unless the service is an arbiter. */
  switchOver(
    facts: Facts,
    plan: SwitchoverPlan,
    ports: ServicePorts,
    ctx: CallContext,
  ): Promise<TakeoverAnswer> | undefined;
  /** Ends something that keeps the arbiter from a recovery. Undefined unless the service is an arbiter. */
  unblock(
    facts: Facts,
    request: UnblockRequest,
    ports: ServicePorts,
    ctx: CallContext,
  ): Promise<Unblocked> | undefined;
  /** Decides whether an operator may promote this host. Undefined if the service has no primary. */
  decidePromotion(facts: Facts, request: PromotionRequest): PromotionDecision | undefined;
  /** Decides whether this host may be rebuilt, and reports a rebuild's progress. Undefined if the service has no primary. */
  assessRebuild(facts: Facts): RebuildView | undefined;
  /** Returns the function that finds errant transactions. Undefined if the service has no primary. */
  errantFinder(facts: Facts): FindErrant | undefined;
  /** The program that sends a copy of the service's data; undefined when there is no data to send. */
  donorCommand(facts: Facts): readonly string[] | undefined;
  /** Set if the service has a primary, so that its server on this host may need the guard. */
  readonly guards?: true;
  /** Returns the server that the guard must watch. Undefined if no server here is writable or about to be. */
  serverToGuard(facts: Facts, opened?: number): GuardedView;
  /** Says where the server writes. Undefined if the service has no primary. */
  serverDisk?(facts: Facts): ServerDisk | undefined;
  /** Says how to ask the server for its backlog, and how to delay its commits. Undefined if the service has no primary. */
  flowControl?(facts: Facts): FlowControl | undefined;
  /** Says what to ask the server between the cycles, if anything. */
  watches?(facts: Facts): readonly ServerWatch[] | undefined;
  /** Returns the readings that must outlive the boot, if any. */
  readings?(facts: Facts): NoteWrites | undefined;
  /** Asks the server whether it is writable. Undefined if the service has no primary. */
  isWritable(ports: ServicePorts, ctx: CallContext): Promise<boolean | undefined>;
  /** Checks whether the arbiter has stopped listening. Undefined unless the service is an arbiter. */
  readonly isDown?: (ports: ServicePorts, ctx: CallContext) => Promise<boolean> | undefined;
  /** The service holds data that other hosts need, and drains it before this host leaves. */
  readonly drains: boolean;
  /** Whether no other host needs this host's data any more. */
  isDrained(facts: Facts): boolean;
  /** How much they have yet to copy. */
  leftToDrain?(facts: Facts): number | undefined;
  /** What the launch hook waits for besides this host's health. */
  launchCondition?(facts: Facts): HookCondition | undefined;
  /** Whether the server may reach the instance metadata; undefined without a server. */
  instanceMetadata?(facts: Facts): MetadataDecision | undefined;
  /** The unit of its server or program, if it has one. */
  mainUnit?(facts: Facts): string | undefined;
  readonly logUnits?: readonly string[];
  /** Finds the client that `agent sql` runs. Undefined without a database. */
  readonly sqlClient?: (ports: ServicePorts, ctx: CallContext) => Promise<SqlClient | undefined>;
  readonly sqlAccess?: (
    host: SqlHost,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<SqlAccess | undefined>;
  /** Another Auto Scaling group whose members the service reads. */
  readonly group?: string | undefined;
  /** The keys of the secret that the service reads. */
  readonly secretKeys?: readonly string[];
  /** Names of the tags that the service sets on members. */
  readonly tags: readonly string[];
  /** The DNS name that the service points at its primary, if any. */
  readonly dnsName?: DnsName | undefined;
  /** The package that the service needs from outside the distribution, if any. */
  readonly package?: PackageWant | undefined;
  /** What it leaves on a host besides its rendered files; undefined for the services of a cluster. */
  readonly footprint?: Footprint | undefined;
  /** The file with the authorities by which clients verify it. */
  readonly authority?: string | undefined;
  /** The files that it has read, and reads again only after a reload. */
  readonly loaded?: () => readonly LoadedTree[];
  /** Where its data is; undefined for a service without data, and for a described one. */
  readonly places?: DataPlaces | undefined;
  /** The backup settings, if the service's data is backed up. */
  readonly backup?: BackupSettings | undefined;
  /** Set if the service begins with the backups of another. */
  readonly clone?: Clone | undefined;
  /** The pgBackRest repository, if the service has one. */
  readonly repository?: Repository | undefined;
  /** Returns the settings that `agent drill` needs; empty if the service takes no part in a failover. */
  drillSettings(facts: Facts): DrillSettings;
  /** Asks the server whether it is the primary or a replica. Undefined if the service has no primary. */
  probeRole(base: BaseFacts, ports: ServicePorts, ctx: CallContext): Promise<Serving | undefined>;
}

/** A profile as the registry holds it: the types of its options and its observation are hidden. */
export interface AnyProfile extends ProfileSchema {
  /** Services of this profile elect a leader, whose agent coordinates the cluster's restarts. */
  readonly elects: boolean;
  /** Finds a writable server of this profile on the host, regardless of the configuration; undefined when there is none. */
  findUnmanagedServer(ports: ServicePorts, ctx: CallContext): Promise<Guarded | undefined>;
  offer(service: string, config: AgentConfig): Offer | undefined;
  bind(service: string, config: AgentConfig, offers?: readonly Offer[]): BoundService;
}

/** The options in effect for each observation. After a reload, the last observation is still evaluated with its own options. */
const optionsByObservation = new WeakMap<object, EffectiveOptions<unknown>>();

/** Binds the operations of a profile's optional groups. `at` and `own` find its input and its observation in a pass's facts. */
const bindOperations = <Options, Observed>(
  profile: Profile<Options, Observed>,
  at: (facts: Facts) => EffectiveOptions<Options>['input'],
  own: (facts: Facts) => Observed,
) =>
  ({
    findCoordinator: (facts) => profile.leader?.findCoordinator(at(facts), facts, own(facts)),
    instanceMetadata: (facts) => profile.instanceMetadata?.(at(facts), facts, own(facts)),
    mainUnit: (facts) => profile.mainUnit?.(at(facts), own(facts)),
    arbiter: (facts) => profile.arbiter?.viewCluster(at(facts), facts, own(facts)),
    isDrained: (facts) => profile.data?.isDrained?.(at(facts), facts, own(facts)) ?? true,
    leftToDrain: (facts) => profile.data?.leftToDrain?.(at(facts), facts, own(facts)),
    launchCondition: (facts) => profile.data?.launchCondition?.(at(facts), facts, own(facts)),
    recovers: (facts) => profile.data?.recovers?.(at(facts), facts, own(facts)),
    switchOver: (facts, plan, ports, ctx) => profile.arbiter?.switchOver(at(facts), facts, plan, ports, ctx),
    unblock: (facts, request, ports, ctx) => profile.arbiter?.unblock(at(facts), facts, request, ports, ctx),
    decidePromotion: (facts, request) =>
      profile.primary?.decidePromotion(at(facts), facts, own(facts), request),
    assessRebuild: (facts) => profile.primary?.assessRebuild(at(facts), facts, own(facts)),
    donorCommand: (facts) => profile.data?.donorCommand?.(at(facts), facts, own(facts)),
    errantFinder: (facts) => profile.primary?.errantFinder(at(facts), facts, own(facts)),
    serverToGuard: (facts, opened) =>
      profile.primary?.guard.serverToGuard(at(facts), facts, own(facts), opened),
    serverDisk: (facts) => profile.primary?.serverDisk(at(facts), facts, own(facts)),
    watches: (facts) => profile.primary?.watches?.(at(facts), facts, own(facts)),
    readings: (facts) => profile.primary?.readings?.(at(facts), facts, own(facts)),
    flowControl: (facts) => profile.primary?.flowControl(at(facts), facts, own(facts)),
    drillSettings: (facts) => ({
      ...profile.primary?.drillSettings(at(facts), facts, own(facts)),
      ...profile.arbiter?.drillSettings(at(facts), facts, own(facts)),
    }),
  }) satisfies Partial<BoundService>;

const bound = <Options, Observed>(
  profile: Profile<Options, Observed>,
  whole: EffectiveOptions<Options>,
): BoundService => {
  const { service } = whole.input;
  let latest: EffectiveOptions<Options> | undefined;
  const settle = async (base: BaseFacts, ports: ServicePorts, ctx: CallContext) => {
    const now = await profile.primary?.guard
      .readEffectiveOptions(whole.input, base, ports, ctx)
      .catch(() => latest);
    latest = now ?? whole;
    return latest.input;
  };
  const settled = async (base: BaseFacts, ports: ServicePorts, ctx: CallContext) =>
    latest?.input ?? settle(base, ports, ctx);
  // Only this profile wrote this value, under this very name.
  const own = (facts: Facts): Observed => facts.observed[service] as Observed;
  const by = (facts: Facts): EffectiveOptions<Options> =>
    (optionsByObservation.get(facts.observed[service] as object) as EffectiveOptions<Options> | undefined) ??
    whole;
  const at = (facts: Facts) => by(facts).input;
  const footprint = profile.leaves?.(whole.input);
  return {
    name: service,
    profile: profile.name,
    group: profile.needs?.group?.(whole.input),
    secretKeys: profile.needs?.secretKeys?.(whole.input) ?? [],
    tags: profile.needs?.tags?.(whole.input) ?? [],
    dnsName: profile.needs?.dnsName?.(whole.input),
    package: profile.needs?.package?.(whole.input),
    authority: profile.authority?.(whole.input),
    footprint,
    logUnits: profile.logUnits?.(whole.input) ?? footprint?.units ?? [unitNameOf(profile.name)],
    sqlClient: async (ports, ctx) => profile.sqlClient?.(whole.input, ports, ctx),
    sqlAccess: async (host, ports, ctx) => profile.sqlAccess?.(whole.input, host, ports, ctx),
    loaded: () => profile.loaded?.(whole.input) ?? [],
    places: profile.data?.places?.(whole.input),
    backup: profile.data?.backup?.(whole.input),
    clone: profile.data?.clone?.(whole.input),
    repository: profile.data?.repository?.(whole.input),
    drains: profile.data?.isDrained !== undefined,
    observe: async (base, ports, ctx) => {
      const seen = await profile.observe(
        await (base.earlier === undefined ? settle : settled)(base, ports, ctx),
        base,
        ports,
        ctx,
      );
      if (profile.primary !== undefined) optionsByObservation.set(seen as object, latest ?? whole);
      return seen;
    },
    desired: (facts) => {
      const { input, held } = by(facts);
      const wanted = profile.desired(input, facts, own(facts));
      const stages = profile.alone === true ? wanted.map(onlyOnHost) : wanted;
      return held === undefined ? stages : [...stages, heldStage(service, held)];
    },
    publish: (facts) => profile.publish(at(facts), own(facts), facts),
    check: async (base, ports, ctx, seen) =>
      profile.check(await settled(base, ports, ctx), base, ports, ctx, seen as Observed | undefined),
    cluster: async (base, ports, ctx) => profile.cluster?.(whole.input, base, ports, ctx) ?? [],
    ...bindOperations(profile, at, own),
    ...(profile.primary === undefined ? {} : { guards: true as const }),
    isWritable: async (ports, ctx) => profile.primary?.isWritable((latest ?? whole).input, ports, ctx),
    isDown: (ports, ctx) => profile.arbiter?.isDown?.(whole.input, ports, ctx),
    probeRole: async (base, ports, ctx) =>
      profile.primary?.probeRole(await settled(base, ports, ctx), base, ports, ctx),
  };
};

/** Closes over a profile's own types, so that the registry needs no `any`. */
export const binder = <Options, Observed>(profile: Profile<Options, Observed>): AnyProfile => ({
  name: profile.name,
  summary: profile.summary,
  options: profile.options,
  templating: profile.templating,
  votes: profile.votes === true,
  alone: profile.alone === true,
  elects: profile.leader !== undefined,
  ...(profile.inapplicable && { inapplicable: profile.inapplicable }),
  // The caller parsed the options with this profile's own schema.
  validate: (given) => profile.validate({ ...given, options: given.options as Options }),
  advise: (given) => profile.advise?.({ ...given, options: given.options as Options }) ?? [],
  suspends: (given) => profile.suspends?.({ ...given, options: given.options as Options }) ?? [],
  secretKeys: (given) => profile.needs?.secretKeys?.({ ...given, options: given.options as Options }) ?? [],
  listens: (given) => profile.listens?.({ ...given, options: given.options as Options }) ?? [],
  leaves: (given) => profile.leaves?.({ ...given, options: given.options as Options }),
  render: ({ service, options, config, specimen }) =>
    profile.render({ service, options: options as Options, config }, specimen),
  findUnmanagedServer: async (ports, ctx) => profile.primary?.guard.findUnmanagedServer(ports, ctx),
  offer(service, config) {
    if (profile.offer === undefined) return undefined;
    const options = profile.options.parse(config.services[service]?.options ?? {});
    return { service, environment: profile.offer({ service, options, config }) };
  },
  bind(service, config, offers = []) {
    const options = profile.options.parse(config.services[service]?.options ?? {});
    return bound(profile, { input: { service, options, config, offers } });
  },
});

/** Whether any service of the cluster elects a leader, on any host: all hosts must coordinate restarts the same way. */
export const hasLeader = (config: AgentConfig, profiles: readonly AnyProfile[]): boolean =>
  Object.values(config.services).some(({ profile }) => profiles.some((p) => p.name === profile && p.elects));

/** The errant-transaction finder of the service that has a primary. Without such a service nothing can be compared. */
export const errantOf = (services: readonly BoundService[], facts: Facts): FindErrant =>
  services.map((service) => service.errantFinder(facts)).find((found) => found !== undefined) ??
  (() => undefined);

const offersTo = (service: string, config: AgentConfig, profiles: readonly AnyProfile[]): readonly Offer[] =>
  (config.services[service]?.dependsOn ?? []).flatMap(
    (name) => profileOf(profiles, config.services[name])?.offer(name, config) ?? [],
  );

/** The services of a configuration, in the order in which it lists them. */
export const bindServices = (
  config: AgentConfig,
  profiles: readonly AnyProfile[],
  selected: readonly string[],
): readonly BoundService[] =>
  selected.map((service) => {
    const wanted = config.services[service]?.profile ?? '';
    const profile = profileOf(profiles, config.services[service]);
    if (profile === undefined) {
      throw new OperatorError(
        'config',
        `service ${service}: there is no profile "${wanted}"`,
        `use one of: ${profiles.map((p) => p.name).join(', ')}`,
      );
    }
    return profile.bind(service, config, offersTo(service, config, profiles));
  });
