/** Holds status and the verdicts of a round of the fault soak to the premise that its trouble breaks, if any. */

import type { Overview } from '../../src/model/overview.ts';
import type { LossVerdict } from '../../src/protocol/record/verdict.ts';
import type { Fault } from './fault-kinds.ts';

type Trouble = Omit<Fault, 'begin'> | undefined;

/** What is wrong with the forecast before the fault; undefined if nothing is. */
export const forecastFault = (
  {
    survives,
    failsOver,
    brokenPremises = [],
    sentence,
  }: Pick<Overview, 'survives' | 'failsOver' | 'brokenPremises' | 'sentence'>,
  trouble: Trouble,
): string | undefined => {
  const named = brokenPremises.map(({ name }) => name).join();
  if (named !== (trouble?.breaks ?? ''))
    return `status names the broken premises [${named}], not [${trouble?.breaks ?? ''}]: ${sentence}`;
  if (trouble?.isApplication !== true) return undefined;
  const isRight = trouble.breaks === undefined ? survives === true : survives === false && failsOver === true;
  return isRight ? undefined : `with ${trouble.name}, status says: ${sentence}`;
};

/** The same for the verdict on the round's first change of primary. `hasCancelled`: a client has cancelled a commit in that round. */
export const verdictFault = (
  verdict: LossVerdict | undefined,
  trouble: Trouble,
  hasCancelled = false,
): string | undefined => {
  if (verdict === undefined) return undefined;
  const { kind, because, broken = [], onlyIfCancelled } = verdict;
  const isRight =
    trouble?.breaks === undefined
      ? kind === 'nothing-lost' || onlyIfCancelled !== undefined || (hasCancelled && broken.length === 0)
      : kind !== 'nothing-lost' && broken.some(({ name }) => name === trouble.breaks);
  return isRight ? undefined : `the verdict is ${kind}: ${because}`;
};
