/** Builders for wants that are one step each, with ids that stay the same from plan to plan. Pure. */

import type { NoteWrites } from '../../model/note.ts';
import type { StepOf } from '../../model/step.ts';
import type { DoWant, WaitWant } from '../../model/want.ts';
import type { RecordEntry } from '../../protocol/record/entries.ts';
import { waitFor } from './wants.ts';

export { refuse, waitFor } from './wants.ts';

/** Writes a file that records a fact. A rollback of the stage must not restore an older version of it. */
export const write = (
  stage: string,
  path: string,
  owner: string,
  content: string,
  because: string,
  mode = 0o640,
): DoWant => ({
  kind: 'do',
  step: {
    id: `${stage}/file.write/${path}`,
    kind: 'file.write',
    path,
    mode,
    owner,
    group: owner,
    content: [content],
    lasting: true,
    because,
  },
});

/** Each note replaces the note with the same key. */
export const note = (stage: string, notes: NoteWrites, because: string): StepOf<'state.note'> => ({
  id: `${stage}/state.note/${Object.keys(notes).join()}`,
  kind: 'state.note',
  patch: {},
  notes,
  because,
});

/** Creates an entry in the role store and reads it back. Another host may be first, so only the stored value counts. */
export const create = (
  stage: string,
  { key, value }: RecordEntry,
  because: string,
): readonly (DoWant | WaitWant)[] => [
  {
    kind: 'do',
    step: { id: `${stage}/store.create/${key}`, kind: 'store.create', key, value, contested: true, because },
  },
  waitFor('local', `${key} is read back`, ['the role store'], 'another host may have been first'),
];
