/**
 * Binds a profile to its options. The rest of the agent sees a service only in this form, with the profile's types erased.
 */

import type { ProfileSchema } from '../../config/profiles.ts';
import { profileOf } from '../../config/profiles.ts';
import type { UnblockRequest } from '../../model/arbiter.ts';
import type { BackupSettings } from '../../model/backup.ts';
import type { CallContext } from '../../model/call.ts';
import type { Clone } from '../../model/clone.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { DnsName } from '../../model/dns.ts';
import type { DrillSettings } from '../../model/drill.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import type { Footprint } from '../../model/footprint.ts';
import type { LoadedTree } from '../../model/in-force.ts';
import type { Guarded } from '../../model/lease.ts';
import { unitNameOf } from '../../model/program.ts';
import type { Published } from '../../model/report.ts';
import type { Repository } from '../../model/repository.ts';
import type { DataPlaces } from '../../model/root-replacement.ts';
import type { SqlAccess, SqlHost } from '../../model/sql-access.ts';
import type { SqlClient } from '../../model/sql-client.ts';
import type { FindErrant } from '../../model/switchover.ts';
import type { Serving, Verdict } from '../../model/verdict.ts';
import type { DesiredStage, PackageWant, WaitWant } from '../../model/want.ts';
import type { BaseFacts, EffectiveOptions, Offer, Profile, ProfileInput, ServicePorts } from './profile.ts';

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

/** The operations of a profile's optional groups, which profile.ts describes. Each returns undefined if the service lacks it. */
type Operations = ReturnType<typeof bindOperations<unknown, unknown>>;

export interface BoundService extends Operations {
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

  /** Set if the service has a primary, so that its server on this host may need the guard. */
  readonly guards?: true;

  /** Asks the server whether it is writable. Undefined if the service has no primary. */
  isWritable(ports: ServicePorts, ctx: CallContext): Promise<boolean | undefined>;
  /** Checks whether the arbiter has stopped listening. Undefined unless the service is an arbiter. */
  readonly isDown?: (ports: ServicePorts, ctx: CallContext) => Promise<boolean> | undefined;
  /** The service holds data that other hosts need, and drains it before this host leaves. */
  readonly drains: boolean;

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
) => {
  const { leader, arbiter, primary, data } = profile;
  const bind =
    <More extends unknown[], Answer>(
      operation:
        | ((input: ProfileInput<Options>, facts: Facts, observed: Observed, ...more: More) => Answer)
        | undefined,
    ) =>
    (facts: Facts, ...more: More): Answer | undefined =>
      operation?.(at(facts), facts, own(facts), ...more);
  return {
    findCoordinator: bind(leader?.findCoordinator),
    instanceMetadata: bind(profile.instanceMetadata),
    mainUnit: (facts: Facts) => profile.mainUnit?.(at(facts), own(facts)),
    arbiter: bind(arbiter?.viewCluster),
    unblock: (facts: Facts, request: UnblockRequest, ports: ServicePorts, ctx: CallContext) =>
      arbiter?.unblock(at(facts), facts, request, ports, ctx),
    isDrained: (facts: Facts) => bind(data?.isDrained)(facts) ?? true,
    leftToDrain: bind(data?.leftToDrain),
    launchCondition: bind(data?.launchCondition),
    recovers: bind(data?.recovers),
    donorCommand: bind(data?.donorCommand),
    decidePromotion: bind(primary?.decidePromotion),
    assessRebuild: bind(primary?.assessRebuild),
    errantFinder: bind(primary?.errantFinder),
    serverToGuard: bind(primary?.guard.serverToGuard),
    serverDisk: bind(primary?.serverDisk),
    watches: bind(primary?.watches),
    readings: bind(primary?.readings),
    flowControl: bind(primary?.flowControl),
    commitWaits: bind(primary?.commitWaits),
    drillSettings: (facts: Facts): DrillSettings => ({
      ...bind(primary?.drillSettings)(facts),
      ...bind(arbiter?.drillSettings)(facts),
    }),
  };
};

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
