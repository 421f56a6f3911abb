/** A cluster that is being rewound has no database for a while, and nobody has to mend that. Pure. */

import { lastKnown } from '../../model/reading.ts';
import { noAction } from '../../model/remedies.ts';
import { lineageOf, rewindIn } from '../../model/rewind.ts';
import { lastActivated } from '../../protocol/record/epochs.ts';
import type { Finding } from './causes.ts';
import type { ClusterEvaluation, OverviewInput } from './input.ts';

/** From the order until the next incarnation has its first primary. */
const isRewinding = ({ facts }: OverviewInput): boolean => {
  const record = lastKnown(facts.roles)?.value;
  if (record === undefined) return false;
  const { rewinds } = lineageOf(lastKnown(facts.members)?.value.incarnation ?? '');
  return rewindIn(record) !== undefined || (rewinds > 0 && lastActivated(record) === undefined);
};

/** The order is a pause, the servers are stopped, and one that waits for its copy has no accounts. */
const isExpected = ({ is = [], source }: Finding, service: string): boolean =>
  is.includes('cluster pause') || (source?.service === service && source.check?.check === 'login');

export const withRewind = (
  evaluation: ClusterEvaluation,
  input: OverviewInput,
  service: string,
): ClusterEvaluation => {
  if (!isRewinding(input)) return evaluation;
  const rewind: Finding = {
    severity: 'fail',
    because: 'a rewind is under way',
    remedy: noAction,
    is: ['rewind'],
  };
  return {
    ...evaluation,
    serves: false,
    sentence: 'It is being rewound: one host restores the backup, and the others then copy it.',
    problems: [rewind, ...evaluation.problems],
    arrange: (findings) =>
      findings.map((one) => (isExpected(one, service) ? { ...one, after: ['rewind'] } : one)),
  };
};
