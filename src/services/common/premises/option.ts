/** The option `waive`, and what it does to settings that break a premise. Pure. */
import * as z from 'zod';
import { type BreachName, type BrokenPremise, breaches } from '../../../model/premise.ts';
import { docPage } from '../../../model/remedies.ts';

/** Only a rebuild ends a difference. */
const waivable = Object.keys(breaches).filter((name) => name !== 'differing-data') as BreachName[];

export const waiveOption = z
  .array(z.enum(waivable))
  .optional()
  .describe(
    `the broken premises whose losses you accept: they neither degrade the cluster nor keep it from forming (${docPage('premises')})`,
  );

export interface Waiving {
  readonly waive?: readonly string[] | undefined;
}

export const withWaivers = (
  broken: readonly BrokenPremise[],
  { waive = [] }: Waiving,
): readonly BrokenPremise[] =>
  broken.map((one) => (waive.includes(one.name) ? { ...one, waived: true } : one));

const unwaived = (broken: readonly BrokenPremise[], options: Waiving): readonly BrokenPremise[] =>
  withWaivers(broken, options).filter(({ waived }) => !waived);

const waiverOf = (broken: readonly BrokenPremise[], { waive = [] }: Waiving): string =>
  `waive: [${[...new Set([...waive, ...broken.map(({ name }) => name)])].join(', ')}]`;

/** `configured`: the premises that the option `settings` breaks. */
export const settingsAdvice = (configured: readonly BrokenPremise[], options: Waiving): readonly string[] =>
  unwaived(configured, options).map(
    (one) =>
      `settings: ${one.because}. A failover can then lose commits, and a new cluster forms only with ${waiverOf([one], options)} (${docPage('premises')})`,
  );

/** Why an empty cluster does not form with these settings; undefined if it does. */
export const formingRefusal = (configured: readonly BrokenPremise[], options: Waiving) => {
  const broken = unwaived(configured, options);
  if (broken.length === 0) return undefined;
  return {
    because: `a failover could lose commits with these settings: ${broken.map(({ because }) => because).join('; ')}`,
    remedy: `remove that from settings, or accept the loss with the option ${waiverOf(broken, options)}; then: systemctl reload --no-block hostkeel`,
  };
};
