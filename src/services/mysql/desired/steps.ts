/** Builders for wants that are one step each, with ids that stay the same from plan to plan. */
import type { Text } from '../../../model/secret.ts';
import type { DoWant } from '../../../model/want.ts';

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

/** Writes a file that records a fact. A rollback of the stage must not restore an older version of it. */
export const write = (
  stage: string,
  path: string,
  owner: string,
  content: string,
  because: string,
): DoWant => ({
  kind: 'do',
  step: {
    id: `${stage}/file.write/${path}`,
    kind: 'file.write',
    path,
    mode: 0o644,
    owner,
    group: owner,
    content: [content],
    lasting: true,
    because,
  },
});
