/**
 * Gives a profile of Pulsar the defaults of its cluster. The profile itself only sees further options, and further keys in the
 * secret. No server gets its first settings before the origin is decided.
 */

import { isCheck } from '../../../cluster/reports/pulsar-checks.ts';
import type { BaseFacts, Check, Profile, ProfileInput } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { PulsarOrigin } from '../../../model/roles.ts';
import type { Want } from '../../../model/want.ts';
import { heading } from '../../common/desired-files.ts';
import { refuse } from '../../common/desired-steps.ts';
import type { Home } from '../security/material.ts';
import { securityReport } from '../security/observed.ts';
import { secretKeys, tls, tokens } from '../security/options.ts';
import { acceptsOn, hasTls, links, type Posture, postureIn } from '../security/posture.ts';
import { foundersOf } from '../zookeeper/members.ts';
import { serversOf, serversOption } from '../zookeeper/servers.ts';
import { dueChanges, type Outlook } from './change-over.ts';
import {
  conflictsOf,
  defaultOptions,
  isMember,
  takesDefault,
  takesDefaultTokens,
  withDefaultOptions,
} from './default-options.ts';
import { changingOver, deciding, hasEnsemble, heldWhilePaused, remembering, watching } from './desired.ts';
import type { Finding, Subject } from './observe.ts';
import { newOrigin, originNote, originReport, recordedIn, unrecorded } from './origin.ts';
import { evaluateDefaults } from './verdicts.ts';

type Input = ProfileInput<object>;

export interface SeenOrigin {
  /** Absent while it is not decided. */
  readonly origin?: PulsarOrigin | undefined;
  /** What this service proposes, if it is one that decides. */
  readonly finding?: Finding | undefined;
  /** Of the host's first server, while a change is due. */
  readonly outlook?: Outlook | undefined;
}

const is = ({ service, config }: Input, test: typeof isMember): boolean => {
  const own = config.services[service];
  return own !== undefined && test(own);
};

/** One service speaks for its host. */
const isFirst = ({ service, config }: Input, { state }: BaseFacts): boolean =>
  Object.entries(config.services).find(([name, one]) => isMember(one) && name in state.stages)?.[0] ===
  service;

/** A host that has lost its state opens nothing only because the record cannot be read. */
const originOfPosture = (input: Input, posture: Posture): PulsarOrigin => {
  const hasDefaultTls = is(input, takesDefault) && hasTls(posture);
  const isClosed =
    hasDefaultTls && links.some((link) => link !== 'tokens' && acceptsOn(posture, link) === 'secure');
  if (isClosed || (is(input, takesDefaultTokens) && acceptsOn(posture, 'tokens') === 'secure'))
    return { ...newOrigin(undefined, 1), changes: ['settings', 'servers', 'clients'] };
  return hasDefaultTls ? newOrigin(undefined, 1) : unrecorded;
};

export const keptOrigin = (service: string, { roles, state }: Pick<BaseFacts, 'roles' | 'state'>) =>
  recordedIn(lastKnown(roles)?.value) ?? originNote(service).read(state).origin;

/** `settings`: the text of the service's file, if the agent has written it. */
const decidedOrigin = (input: Input, base: BaseFacts, settings: string | undefined) => {
  const record = lastKnown(base.roles)?.value;
  const kept = keptOrigin(input.service, base);
  if (kept !== undefined) return kept;
  if (record?.slots?.length) return unrecorded;
  if (settings === undefined || !is(input, isMember)) return undefined;
  return record === undefined ? originOfPosture(input, postureIn(settings)) : unrecorded;
};

const find = async (input: Input, subject: Subject): Promise<Finding | undefined> => {
  const { service, config, base } = subject;
  if (!is(input, isMember)) return undefined;
  const { founding, joining } = await import('./observe.ts');
  const { profile, options } = config.services[service] ?? {};
  if (!hasEnsemble(input))
    return joining(subject, serversOf(serversOption.parse(options?.['zookeeper']), config, base, []).servers);
  const founders = foundersOf(lastKnown(base.roles)?.value);
  return profile === 'zookeeper' && founders !== undefined ? founding(subject, founders) : undefined;
};

const look = async (input: Input, subject: Subject, origin: PulsarOrigin): Promise<Outlook | undefined> => {
  const due = isFirst(input, subject.base) ? dueChanges(input.config, origin) : [];
  return due.length === 0 ? undefined : (await import('./outlook.ts')).outlookOf(subject, due);
};

const withDefaults = <O extends object>(input: ProfileInput<O>, origin = unrecorded): ProfileInput<O> => {
  const own = input.config.services[input.service];
  const added = own === undefined ? {} : defaultOptions(own, input.config, origin);
  const given = {
    origin,
    ...('tls' in added && { tls: tls.parse(added['tls']) }),
    ...('tokens' in added && { tokens: tokens.parse(added['tokens']) }),
  };
  return {
    ...input,
    config: withDefaultOptions(input.config, origin),
    options: { ...input.options, ...given },
  };
};

/** An edit does not take TLS or tokens away unasked. */
const conflicting = ({ service, config }: Input): readonly Want[] =>
  conflictsOf(service, config)
    .slice(0, 1)
    .map((conflict) => ({
      ...refuse(
        `the options of ${service} do not fit the cluster's default TLS and tokens: ${conflict}`,
        'change that; or give every server the option tls, and the broker the option tokens, which may be off',
      ),
      exit: 'config',
    }));

/** The origin, and the arguments of a check with its defaults. */
export const byOrigin = async <O extends object>(
  homeOf: (options: O) => Home,
  [input, base, ports, ctx]: Parameters<Check<O>>,
) => {
  // A file that cannot be read is not a new host's.
  const text = await ports.files.read(homeOf(input.options).config).catch(() => heading);
  const origin = decidedOrigin(input, base, text?.startsWith(heading) ? text : undefined);
  const seeded = (await import('./seed.ts')).withSeeds(base, origin);
  const given: Parameters<Check<O>> = [withDefaults(input, origin), seeded, ports, ctx];
  const subject = { ...input, libraries: homeOf(input.options).libraries, base: seeded, ports, ctx };
  return { origin, given, subject };
};

export const withOrigin = <O extends object, Seen extends object>(
  profile: Profile<O, Seen>,
  homeOf: (options: O) => Home,
): Profile<O, Seen & SeenOrigin> => {
  const prepare = (...asked: Parameters<Check<O>>) => byOrigin(homeOf, asked);
  const { cluster } = profile;
  return {
    ...profile,
    needs: {
      ...profile.needs,
      secretKeys: (input) => {
        const more = [
          ...(is(input, takesDefault) ? secretKeys.own : []),
          ...(is(input, takesDefaultTokens) ? secretKeys.tokens : []),
        ];
        const own = profile.needs?.secretKeys?.(input) ?? [];
        return input.config.secrets.provider === 'none' ? own : [...own, ...more];
      },
    },
    observe: async (input, base, ports, ctx) => {
      const { origin, given, subject } = await prepare(input, base, ports, ctx);
      const [seen, finding, outlook] = await Promise.all([
        profile.observe(...given),
        origin === undefined ? find(input, subject) : undefined,
        origin && look(input, subject, origin),
      ]);
      return { ...seen, origin, finding, outlook };
    },
    desired: (input, facts, seen) => {
      const { origin, finding, outlook } = seen;
      const given = withDefaults(input, origin);
      const stages = profile.desired(given, facts, seen);
      const instead = (wants: readonly Want[]) => stages.slice(0, 1).map((stage) => ({ ...stage, wants }));
      if (finding !== undefined) {
        const refusal = stages[0]?.wants.find(({ kind }) => kind === 'refuse');
        return instead(refusal ? [refusal] : deciding(input, facts, finding));
      }
      const conflicts = given.config === input.config ? [] : conflicting(given);
      if (conflicts.length > 0) return instead(conflicts);
      return [
        ...heldWhilePaused(given, facts, seen, stages),
        ...remembering(input, facts),
        ...watching(input.service, facts, outlook),
        ...(origin && isFirst(input, facts) ? changingOver(input, facts, origin, outlook) : []),
      ];
    },
    publish: (input, seen, facts) => ({
      // Without a report, the others would take it for plain.
      ...(seen.origin === undefined &&
        is(input, isMember) && {
          ...originReport.write({ forming: true }),
          ...securityReport.write({ security: { postures: [], settled: false, plainClients: [] } }),
        }),
      ...(seen.outlook &&
        originReport.write({ outsiders: seen.outlook.outsiders, watchEnds: seen.outlook.watch?.ends })),
      ...profile.publish(withDefaults(input, seen.origin), seen, facts),
    }),
    check: async (input, base, ports, ctx, seen) => {
      const { origin, given, subject } = await prepare(input, base, ports, ctx);
      const verdicts = await profile.check(...given, seen);
      if (origin === undefined || !isFirst(input, base) || verdicts.some((one) => isCheck(one, 'drained')))
        return verdicts;
      const outlook = seen?.outlook ?? (await look(input, subject, origin));
      const own = evaluateDefaults(input.config, origin, base, outlook);
      return [...verdicts, ...own.map((one) => ({ service: input.service, ...one, durationMs: 0 }))];
    },
    ...(cluster && {
      cluster: async (...asked: Parameters<Check<O>>) => cluster(...(await prepare(...asked)).given),
    }),
  };
};
