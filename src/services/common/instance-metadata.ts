/**
 * Adds `instance_metadata` to a profile. The rule is a drop-in of its own, which systemd applies to a running unit when it
 * reloads. So it never restarts a server.
 */

import { dirname } from 'node:path';
import type { Profile, ProfileInput, ServicePorts } from '../../engine/profile/profile.ts';
import type { CallContext } from '../../model/call.ts';
import type { Facts } from '../../model/facts.ts';
import {
  credentialsUnit,
  denyMetadata,
  type MetadataDecision,
  type MetadataFirewallSeen,
  metadataDropIn,
  metadataFirewall,
  repositoryEndpoint,
} from '../../model/instance-metadata.ts';
import { isUnobserved } from '../../model/report.ts';
import type { DesiredStage, FileWant } from '../../model/want.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { textFile } from './desired-files.ts';
import { earlierIn, within } from './observe.ts';

export interface MetadataRules<Options, Observed> {
  /** The unit of the server, if there is one. */
  readonly unit: (input: ProfileInput<Options>, observed: Observed) => string | undefined;
  /** The user that runs it. */
  readonly user: (input: ProfileInput<Options>) => string;
  /** For a member's server: whether the cluster lets local users take the role; undefined while that is not known. */
  readonly usersHaveRole?: (input: ProfileInput<Options>, facts: Facts) => boolean | undefined;
  /** Whether the server archives to S3 by the role, so that the agent can give it narrower credentials. */
  readonly hasRepository?: (input: ProfileInput<Options>, facts: Facts) => boolean;
  /** Whether it gets those without the option; undefined while that is not known. */
  readonly confines?: (input: ProfileInput<Options>, facts: Facts, observed: Observed) => boolean | undefined;
  /** Other units that run the server's programs, and get its rule. */
  readonly helpers?: (input: ProfileInput<Options>) => readonly string[];
  /** Only the option denies access. */
  readonly isOptIn?: true;
  /** Whether access is denied without the option; undefined while that is not known. `isNew`: no earlier release ran the service. */
  readonly denies?: (input: ProfileInput<Options>, facts: Facts, isNew: boolean) => boolean | undefined;
  /** The feature that is switched on and needs the IAM role. */
  readonly feature?: (input: ProfileInput<Options>, facts: Facts, observed: Observed) => string | undefined;
}

interface Own {
  readonly hasMetadataDropIn?: true;
  readonly metadataFirewall?: MetadataFirewallSeen;
}
type Seen<Observed> = Observed & Own;

const allowing =
  '# It may reach the instance metadata. Without a new filter, a running unit would keep its old one.\nIPAccounting=yes';

const dropInOf = (unit: string, denies: boolean): FileWant => ({
  ...textFile(
    metadataDropIn(unit),
    `[Service]\n${denies ? denyMetadata : allowing}\n`,
    denies ? 'it may not reach the instance metadata' : 'its unit does not filter the instance metadata',
  ),
  lasting: true,
});

/** Beside the unit's other files, so that systemd reads all in one reload, before the first start. */
const withDropIn = (stage: DesiredStage, unit: string, denies: boolean): DesiredStage => {
  const at = stage.wants.findIndex((want) =>
    want.kind === 'file'
      ? ['/etc', '/run'].some((top) => want.path.startsWith(`${top}/systemd/system/${unit}`))
      : want.kind === 'unit' && want.name === unit && want.running,
  );
  return at < 0 ? stage : { ...stage, wants: stage.wants.toSpliced(at, 0, dropInOf(unit, denies)) };
};

const observeFirewall = async (
  mayNeedRules: boolean,
  { files, lines }: ServicePorts,
  ctx: CallContext,
): Promise<MetadataFirewallSeen | undefined> => {
  const hasRules = await files.exists(metadataFirewall.rules);
  const passwd = hasRules || mayNeedRules ? await files.text('/etc/passwd') : undefined;
  if (passwd === undefined) return undefined;
  const users = [...passwd.matchAll(/^([^:\n]+):[^:\n]*:(\d+):/gm)];
  const question = { ...repositoryEndpoint, line: '', until: '' };
  return {
    hasRules,
    hasCredentialsUnit: await files.exists(credentialsUnit.repositories),
    isOpen: hasRules && (await lines.ask(question, within(ctx, 200))).kind === 'answer',
    uids: Object.fromEntries(users.map(([, name, uid]) => [name, Number(uid)])),
  };
};

/** For a service whose record has no origin. A host that joins takes after the members that have observed theirs. */
const isNewService = (service: string, unit: string, { state, peers }: Facts, seen: Seen<object>): boolean =>
  seen.hasMetadataDropIn === true ||
  (state.loaded[unit] === undefined &&
    peers.every(
      ({ status }) => isUnobserved(status, service) || serviceReport.anyAge(status, service).deniesMetadata,
    ));

export const withMetadataRules = <Options, Observed extends object>(
  profile: Profile<Options, Observed>,
  rules: MetadataRules<NoInfer<Options>, NoInfer<Observed>>,
): Profile<Options, Seen<Observed>> => {
  type Input = ProfileInput<Options>;
  const unitOf = (input: Input, seen: Observed) =>
    input.config.foreground === undefined ? rules.unit(input, seen) : undefined;
  const optionOf = ({ service, config }: Input) => config.services[service]?.instanceMetadata;
  const accessOf = (
    input: Input,
    facts: Facts,
    seen: Seen<Observed>,
  ): Pick<MetadataDecision, 'access' | 'by' | 'feature'> => {
    const option = optionOf(input);
    const denial = rules.hasRepository?.(input, facts) ? 'repository' : 'deny';
    if (option !== undefined) return { access: option === 'deny' ? denial : option, by: 'option' };
    const feature = rules.feature?.(input, facts, seen);
    if (feature !== undefined) return { access: 'allow', by: 'feature', feature };
    const denies =
      denial === 'repository'
        ? rules.confines?.(input, facts, seen)
        : deniesByDefault(input, facts, seen, unitOf(input, seen) ?? '');
    return { access: denies === undefined ? undefined : denies ? denial : 'allow', by: 'default' };
  };
  const decide = (input: Input, facts: Facts, seen: Seen<Observed>): MetadataDecision | undefined => {
    if (input.config.foreground !== undefined) return undefined;
    const usersHaveRole = rules.usersHaveRole === undefined || rules.usersHaveRole(input, facts);
    return {
      unit: unitOf(input, seen),
      user: rules.user(input),
      ...accessOf(input, facts, seen),
      others: usersHaveRole === undefined ? undefined : usersHaveRole ? 'allow' : 'deny',
      firewall: seen.metadataFirewall,
    };
  };
  const deniesByDefault = (input: Input, facts: Facts, seen: Seen<Observed>, unit: string) => {
    if (rules.isOptIn) return false;
    const isNew = isNewService(input.service, unit, facts, seen);
    return rules.denies === undefined ? isNew : rules.denies(input, facts, isNew);
  };
  const { leaves } = profile;
  return {
    ...profile,
    instanceMetadata: decide,
    mainUnit: rules.unit,
    advise: (input) => [
      ...(profile.advise?.(input) ?? []),
      ...(input.config.foreground !== undefined && optionOf(input) === 'deny'
        ? ['agent up does not enforce instance_metadata: deny: run the service under systemd with agent once']
        : []),
    ],
    observe: async (input, base, ports, ctx) => {
      const seen = await profile.observe(input, base, ports, ctx);
      const unit = unitOf(input, seen);
      const earlier = earlierIn<Own>(base);
      const exists = earlier
        ? earlier.hasMetadataDropIn
        : unit !== undefined && (await ports.files.exists(metadataDropIn(unit)).catch(() => false));
      const { foreground, host } = input.config;
      const mayNeedRules = (rules.usersHaveRole ?? host.instanceMetadata) !== undefined;
      const firewall =
        earlier || foreground
          ? earlier?.metadataFirewall
          : await observeFirewall(mayNeedRules, ports, ctx).catch(() => undefined);
      return {
        ...seen,
        ...(exists && { hasMetadataDropIn: true }),
        ...(firewall && { metadataFirewall: firewall }),
      };
    },
    desired: (input, facts, seen) => {
      const stages = profile.desired(input, facts, seen);
      const { unit, access } = decide(input, facts, seen) ?? {};
      if (unit === undefined || access === undefined) return stages;
      const denies = access === 'deny';
      if (!denies && !seen.hasMetadataDropIn && !deniesByDefault(input, facts, seen, unit)) return stages;
      const units = [unit, ...(rules.helpers?.(input) ?? [])];
      return stages.map((stage) =>
        stage.name === input.service
          ? units.reduce((all, one) => withDropIn(all, one, denies), stage)
          : stage,
      );
    },
    publish: (input, seen, facts) => {
      const unit = rules.denies === undefined ? unitOf(input, seen) : undefined;
      const denies = unit !== undefined && deniesByDefault(input, facts, seen, unit);
      return {
        ...profile.publish(input, seen, facts),
        ...(denies && serviceReport.write({ deniesMetadata: true })),
      };
    },
    ...(leaves && {
      leaves: (input: Input) => {
        const own = leaves(input);
        const hasNone = rules.isOptIn && optionOf(input) !== 'deny';
        const paths = hasNone ? [] : own.units.slice(0, 1).map(metadataDropIn);
        return {
          ...own,
          files: [...(own.files ?? []), ...paths],
          folders: [...(own.folders ?? []), ...paths.map((path) => dirname(path))],
        };
      },
    }),
  };
};
