/**
 * Adds `instance_metadata` to a profile. The rule is a drop-in of its own, which systemd applies to a running unit when it
 * reloads. So it never restarts a server.
 */

import { dirname } from 'node:path';
import { serviceReport } from '../../cluster/reports/service.ts';
import type { Profile, ProfileInput } from '../../engine/profile/profile.ts';
import type { Facts } from '../../model/facts.ts';
import { denyMetadata, type MetadataDecision, metadataDropIn } from '../../model/instance-metadata.ts';
import { isUnobserved } from '../../model/report.ts';
import type { DesiredStage, FileWant } from '../../model/want.ts';
import { textFile } from './desired-files.ts';
import { earlierIn } from './observe.ts';

export interface MetadataRules<Options, Observed> {
  /** The unit of the server, if there is one. */
  readonly unit: (input: ProfileInput<Options>, observed: Observed) => string | undefined;
  /** Other units that run the server's programs, and get its rule. */
  readonly helpers?: (input: ProfileInput<Options>) => readonly string[];
  /** Only the option denies access. */
  readonly isOptIn?: true;
  /** Whether access is denied without the option; undefined while that is not known. `isNew`: no earlier release ran the service. */
  readonly denies?: (input: ProfileInput<Options>, facts: Facts, isNew: boolean) => boolean | undefined;
  /** The feature that is switched on and needs the IAM role. */
  readonly feature?: (input: ProfileInput<Options>, facts: Facts, observed: Observed) => string | undefined;
}

type Seen<Observed> = Observed & { readonly hasMetadataDropIn?: true };

const lines = {
  deny: denyMetadata,
  allow:
    '# It may reach the instance metadata. Without a new filter, a running unit would keep its old one.\nIPAccounting=yes',
};

const dropInOf = (unit: string, { access }: MetadataDecision): FileWant => ({
  ...textFile(
    metadataDropIn(unit),
    `[Service]\n${lines[access]}\n`,
    `it ${access === 'deny' ? 'may not' : 'may'} reach the instance metadata`,
  ),
  lasting: true,
});

/** Beside the unit's other files, so that systemd reads all in one reload, before the first start. */
const withDropIn = (stage: DesiredStage, decision: MetadataDecision): DesiredStage => {
  const { unit } = decision;
  const at = stage.wants.findIndex((want) =>
    want.kind === 'file'
      ? ['/etc', '/run'].some((top) => want.path.startsWith(`${top}/systemd/system/${unit}`))
      : want.kind === 'unit' && want.name === unit && want.running,
  );
  return at < 0 ? stage : { ...stage, wants: stage.wants.toSpliced(at, 0, dropInOf(unit, decision)) };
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
  const decide = (input: Input, facts: Facts, seen: Seen<Observed>): MetadataDecision | undefined => {
    const unit = unitOf(input, seen);
    const option = optionOf(input);
    if (unit === undefined) return undefined;
    if (option !== undefined) return { unit, access: option, by: 'option' };
    const feature = rules.feature?.(input, facts, seen);
    if (feature !== undefined) return { unit, access: 'allow', by: 'feature', feature };
    const denies = deniesByDefault(input, facts, seen, unit);
    return denies === undefined ? undefined : { unit, access: denies ? 'deny' : 'allow', by: 'default' };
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
      const earlier = earlierIn<{ readonly hasMetadataDropIn?: true }>(base);
      const exists = earlier
        ? earlier.hasMetadataDropIn
        : unit !== undefined && (await ports.files.exists(metadataDropIn(unit)).catch(() => false));
      return exists ? { ...seen, hasMetadataDropIn: true } : seen;
    },
    desired: (input, facts, seen) => {
      const stages = profile.desired(input, facts, seen);
      const decision = decide(input, facts, seen);
      if (decision === undefined) return stages;
      const hasFile =
        decision.access === 'deny' ||
        seen.hasMetadataDropIn ||
        deniesByDefault(input, facts, seen, decision.unit);
      const decisions = [decision, ...(rules.helpers?.(input) ?? []).map((unit) => ({ ...decision, unit }))];
      return stages.map((stage) =>
        hasFile && stage.name === input.service ? decisions.reduce(withDropIn, stage) : stage,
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
