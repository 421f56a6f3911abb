/** Builders for the steps of the protocol that touch no server: entries of the record, and the agent's notes. Pure. */

import type { NoteWrites } from '../../../model/note.ts';
import type { AgentState, EffectRef } from '../../../model/state.ts';
import type { DoWant, Want } from '../../../model/want.ts';
import type { RecordEntry } from '../../../protocol/record/entries.ts';
import { waitFor } from '../wants.ts';

export const create = (
  stage: string,
  { key, value }: RecordEntry,
  because: string,
  contested = false,
): DoWant => ({
  kind: 'do',
  step: {
    id: `${stage}/store.create/${key}`,
    kind: 'store.create',
    key,
    value,
    because,
    ...(contested ? { contested } : {}),
  },
});

export const note = (
  stage: string,
  subject: string,
  content: {
    readonly patch?: Partial<Pick<AgentState, 'acknowledged' | 'recordRead' | 'closed'>>;
    readonly notes?: NoteWrites;
  },
  because: string,
): DoWant => ({
  kind: 'do',
  step: { id: `${stage}/state.note/${subject}`, kind: 'state.note', patch: {}, ...content, because },
});

export const command = (
  stage: string,
  subject: string,
  argv: readonly string[],
  because: string,
  user?: string,
): DoWant => ({
  kind: 'do',
  step: {
    id: `${stage}/command.run/${subject}`,
    kind: 'command.run',
    argv,
    ...(user === undefined ? {} : { user }),
    timeoutMs: 120_000,
    because,
  },
});

/** Has the step's result noted for the failover timeline (the follow-up rule in docs/internals/protocol.md). */
export const effected = (want: DoWant, effect: EffectRef): DoWant => ({
  ...want,
  step: { ...want.step, effect },
});

export const readBack = (what: string): Want =>
  waitFor('local', `${what} is read back`, ['the role store'], 'only the stored value counts');
