/** The premises of a PostgreSQL cluster (docs/premises.md). */
import { knownVoters } from '../../../protocol/record/voters/listed.ts';
import type { PremiseWatch } from '../../common/premises/index.ts';
import { hasFoundCancels } from '../cluster/cancelled-commits.ts';
import { serverOf } from '../cluster/reports.ts';
import type { Observed } from '../observed.ts';
import type { PostgresqlOptions } from '../options.ts';
import { socketOf } from '../places.ts';
import { hastySubscriptions, loweredCommits, outsideStandbys, unloggedTables } from './findings.ts';
import { type Answers, briefQuestions, readPremises } from './observe.ts';
import { brokenByHiding, brokenBySettings } from './settings.ts';
import { subscriptionStages } from './subscriptions.ts';

export const postgresqlPremises: PremiseWatch<
  PostgresqlOptions,
  Observed,
  Answers & { readonly cancels: boolean }
> = {
  read: async (input, { at }, { sql }, observed, ctx) =>
    serverOf(observed) && {
      ...(await readPremises(sql, input, at.mono, ctx)),
      cancels: hasFoundCancels(input),
    },
  examine: ({ service, options }, { roles }, { answers }, part) => {
    const hiding = brokenByHiding(answers.hiding, options);
    if (part.kind === 'replica') return { broken: hiding };
    const always = [...hiding, ...unloggedTables(service, answers)];
    if (part.claim.lossless === undefined) return { broken: always };
    const voters = knownVoters({ roles });
    return {
      broken: [
        ...outsideStandbys(answers, voters),
        ...loweredCommits(service, answers),
        ...hastySubscriptions(service, answers),
        ...always,
      ],
      cancels: answers.cancels,
    };
  },
  between: (input, observed) =>
    serverOf(observed)?.readOnly === false
      ? { target: { socket: socketOf(input), database: 'postgres' }, queries: briefQuestions }
      : undefined,
  mend: subscriptionStages,
  configured: brokenBySettings,
  isComparable: false,
};
