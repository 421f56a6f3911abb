/** The check `declared`. A finding counts on the primary, where it is corrected. Pure. */
import { reloadAgent } from '../../../model/remedies.ts';
import { type CheckVerdict, defineCheck } from '../check-verdict.ts';
import type { Difference } from './difference.ts';
import type { NamedUser } from './options.ts';

const say = defineCheck(
  'declared',
  'self',
  'databases and users as declared',
  'that clients have the password',
);

const shown = 5;

export const some = (texts: readonly string[]): string =>
  `${texts.slice(0, shown).join('; ')}${texts.length > shown ? `; and ${texts.length - shown} more` : ''}`;

/** A change that waits only warns: a rollout of the configuration that stops at an unhealthy host would never end. */
const warningOf = (changes: readonly Difference[]): CheckVerdict['warning'] => {
  const waiting = changes.flatMap(({ subject, objection }) =>
    objection ? [`a change of ${subject} waits: ${objection}`] : [],
  );
  if (waiting.length === 0) return undefined;
  return {
    kind: 'security',
    because: some(waiting),
    remedy: `give all members the same configuration and secret, and on each: ${reloadAgent}`,
  };
};

export const notSeen = (because: string): CheckVerdict => say('unknown', 'not seen', because);

/** A difference that no cycle corrects. */
export const needsOperator = (found: string, remedy: string): CheckVerdict => ({
  ...say('degraded', found, remedy),
  remedy,
});

interface Findings {
  readonly isWritable: boolean;
  readonly changes: readonly Difference[];
  /** The users whose password the secret lacks. */
  readonly keyless: readonly NamedUser[];
  /** Grants on tables that do not exist. */
  readonly waiting: readonly { readonly user: string; readonly table: string }[];
  readonly warning?: CheckVerdict['warning'];
}

export const verdictOn = (findings: Findings): CheckVerdict => {
  const { isWritable, changes, keyless, waiting } = findings;
  const found =
    some([
      ...keyless.map(({ name }) => `the password of ${name} is not known`),
      ...changes.map(({ because }) => because),
      ...waiting.map(({ user, table }) => `a grant of ${user} waits for the table ${table}`),
    ]) || 'as declared';
  if (!isWritable) return say('pass', found, 'only the writable primary changes them');
  const warning = warningOf(changes) ?? findings.warning;
  const isDue = keyless.length > 0 || changes.some(({ objection }) => objection === undefined);
  const verdict = isDue
    ? say('degraded', found, 'the next cycle corrects it, or agent status says why not')
    : say('pass', found, warning?.because ?? 'the server was asked');
  return { ...verdict, ...(warning && { warning }) };
};
