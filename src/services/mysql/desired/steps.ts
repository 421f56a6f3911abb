/** Builders for wants that are one step each, with ids that stay the same from plan to plan. */
import type { Text } from '../../../model/secret.ts';
import type { DoWant } from '../../../model/want.ts';

import { write as writeFact } from '../../common/desired-steps.ts';

export { command, create, effected, note } from '../../common/replication/steps.ts';
export { evenFull, evenPaused, refuse, waitFor } from '../../common/wants.ts';

export const sql = (
  stage: string,
  subject: string,
  socket: string,
  statements: readonly Text[],
  because: string,
): DoWant => ({
  kind: 'do',
  step: { id: `${stage}/sql.run/${subject}`, kind: 'sql.run', target: { socket }, statements, because },
});

/** Sets a deadline, in ms since boot, after which the statements are not started. */
export const notAfter = (want: DoWant, at: number): DoWant =>
  want.step.kind === 'sql.run' ? { ...want, step: { ...want.step, notAfter: at } } : want;

/** Writes a file that records a fact, and that all may read. */
export const write = (stage: string, path: string, owner: string, content: string, because: string): DoWant =>
  writeFact(stage, path, owner, content, because, 0o644);

/** The command line that runs `argv` in a unit of its own, which outlives the agent. */
export const detached = (
  unit: string,
  what: string,
  properties: readonly string[],
  argv: readonly string[],
) => [
  ...['/usr/bin/systemd-run', '--collect', '--quiet', `--unit=${unit}`, `--description=hostkeel: ${what}`],
  ...properties.map((property) => `--property=${property}`),
  '--',
  ...argv,
];
