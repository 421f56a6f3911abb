/** The lines of a unit's journal that name the cause of its end, fit for a report. Pure. */
import type { AgentConfig } from './config.ts';
import type { Facts } from './facts.ts';
import { lastKnown } from './reading.ts';
import { Secret, withoutSecrets } from './secret.ts';

/** Enough lines to find the cause in front of a few Java stack traces. */
export const journalLines = 200;

/** systemd's own lines only say that the process ended. The cause is in the process's lines before them. */
const bySystemd = (unit: string, line: string): boolean =>
  line.startsWith(`${unit}: `) || /^(Starting|Started|Stopping|Stopped|Failed to start) /.test(line);

const isFrame = (line: string): boolean => /^\s+(at |\.\.\. \d+ more)/.test(line);

/** Picks out error lines from the rest of a server's last output, such as stack traces and shutdown notes. */
const isComplaint = (line: string): boolean =>
  /\b(error|fatal|exception|panic)\b|Exception\b|Error:/i.test(line) && !/^\s*at /.test(line);

/** Quotes the first errors of the last lines: the first names the cause, and later ones its consequences. */
export const journalExcerpt = (
  unit: string,
  journal: readonly string[],
  secrets: readonly Secret[],
): string => {
  const last = journal.filter((line) => !isFrame(line)).slice(-15);
  const own = last.filter((line) => !bySystemd(unit, line));
  const complaints = own.filter(isComplaint);
  const excerpt = complaints.length > 0 ? complaints.slice(0, 3) : (own.length > 0 ? own : last).slice(-3);
  if (excerpt.length === 0) return 'its journal is empty';
  return `its journal ends: ${withoutSecrets(excerpt.join(' / '), secrets).replaceAll(/\p{Cc}/gu, ' ')}`;
};

/** What a program may have been given, and so may print. Every user of the host can read the agent's reports. */
export const givenSecrets = (
  { services }: Pick<AgentConfig, 'services'>,
  facts: Pick<Facts, 'secrets'> | undefined,
): readonly Secret[] => [
  ...Object.values((facts && lastKnown(facts.secrets))?.value.credentials ?? {}).map(
    ({ password }) => password,
  ),
  ...Object.values(services)
    .flatMap(({ fileEnvironment = {} }) => Object.values(fileEnvironment).flat())
    .filter((part) => part instanceof Secret),
];
