/** Adds the watch over premises to the profile of a replicated database. */
import type { BaseFacts, Profile, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Facts } from '../../../model/facts.ts';
import type { BrokenPremise } from '../../../model/premise.ts';
import type { ServerWatch } from '../../../model/server-watch.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { earlierIn, within } from '../observe.ts';
import { settingsAdvice, type Waiving } from './option.ts';
import { type Findings, type Part, premisesStages, publishPremises } from './state.ts';

export interface PremiseWatch<Options, Observed, Answers> {
  /** Asks the server. Undefined if it has not answered this pass; may reject. */
  readonly read: (
    input: ProfileInput<Options>,
    base: BaseFacts,
    ports: ServicePorts,
    observed: Observed,
    ctx: CallContext,
  ) => Promise<Answers | undefined>;
  /** Pure. */
  readonly examine: (
    input: ProfileInput<Options>,
    facts: Facts,
    seen: { readonly observed: Observed; readonly answers: Answers },
    part: Part,
  ) => Findings;
  /** What to ask a writable server between the cycles, so that a broken premise is seen within seconds. Pure. */
  readonly between: (
    input: ProfileInput<Options>,
    observed: Observed,
  ) => Omit<ServerWatch, 'name'> | undefined;
  /** The stages that end what the agent can end by itself. Pure. */
  readonly mend?: (input: ProfileInput<Options>, facts: Facts, answers: Answers) => readonly DesiredStage[];
  /** The premises that the option `settings` breaks. Pure. */
  readonly configured: (options: Options) => readonly BrokenPremise[];
  readonly isComparable: boolean;
}

const readMs = 1_000;

export const withPremises = <Options extends Waiving, Observed extends object, Answers>(
  profile: Profile<Options, Observed>,
  watch: PremiseWatch<Options, Observed, Answers>,
): Profile<Options, Observed & { readonly premises?: Answers | undefined }> => {
  /** By the agent's SQL client. A reading that fails leaves the last one in force. */
  const lastAnswers = new WeakMap<object, Answers>();
  const { primary } = profile;
  return {
    ...profile,
    ...(primary && {
      primary: {
        ...primary,
        watches: (input, facts, observed) => {
          const own = watch.between(input, observed);
          return [
            ...(primary.watches?.(input, facts, observed) ?? []),
            ...(own ? [{ name: 'premises', ...own }] : []),
          ];
        },
      },
    }),
    advise: (input) => [
      ...(profile.advise?.(input) ?? []),
      ...settingsAdvice(watch.configured(input.options), input.options),
    ],
    observe: async (input, base, ports, ctx) => {
      const observed = await profile.observe(input, base, ports, ctx);
      // Clients wait for a pass that has an earlier one.
      if (earlierIn(base) === undefined || !lastAnswers.has(ports.sql)) {
        const answers = await watch
          .read(input, base, ports, observed, within(ctx, readMs))
          .catch(() => undefined);
        if (answers !== undefined) lastAnswers.set(ports.sql, answers);
      }
      return { ...observed, premises: lastAnswers.get(ports.sql) };
    },
    publish: (input, observed, facts) => {
      const published = profile.publish(input, observed, facts);
      const { premises: answers } = observed;
      const findings = (part: Part) =>
        answers === undefined ? undefined : watch.examine(input, facts, { observed, answers }, part);
      const server = serverReport.decode(published);
      return {
        ...published,
        ...publishPremises(input, facts, { server, findings, isComparable: watch.isComparable }),
      };
    },
    desired: (input, facts, observed) => [
      ...profile.desired(input, facts, observed),
      ...premisesStages(input, facts),
      ...((observed.premises && watch.mend?.(input, facts, observed.premises)) ?? []),
    ],
  };
};
