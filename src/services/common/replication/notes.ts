/** The agent's notes about its server's role. Pure. */

import * as z from 'zod';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { AgentState } from '../../../model/state.ts';
import type { ActivationNote } from '../../../protocol/terms/types.ts';
/** Epochs start again in each incarnation, so a note of another one says nothing. */
export const epochFields = (meaning: string) => ({
  epoch: field.number(meaning),
  incarnation: field.text('to which the epoch belongs'),
});

export const openingNote = declareNote('<service>.opening', 'The activation of this server as the primary', {
  epoch: field.number('in which it is activated'),
  start: field.text("systemd's id of the server's start"),
  phase: z
    .enum(['opening', 'open', 'closed'])
    .describe('before it is writable, after that, and after the agent has fenced it'),
  since: z.number().exactOptional().describe('when the guard fenced it, Unix ms'),
  because: z.string().exactOptional().describe('why the guard did'),
});

export const witnessNote = declareNote(
  '<service>.witness',
  'The replica holds every commit that it acknowledged',
  {
    ...epochFields('in which it does'),
    voters: field.number('the number of the list of voters in force then'),
    marks: z
      .array(z.string())
      .describe('of its relay log or data; while one of them stays, nothing received since is lost'),
    needs: field.text('what the primary had then, which includes all that the replica acknowledged before'),
  },
);

export const unattachedNote = declareNote(
  '<service>.unattached',
  "The server was the primary, and has not replicated since; the note outlives the server's repair",
  epochFields('which it held'),
);

export const lostStateNote = declareNote(
  '<service>.lost-state',
  'The agent has lost its state, and has not heard the in-sync sets that it may have stored',
  epochFields('the highest when it began again'),
);

export const resigningNote = declareNote(
  '<service>.resigning',
  'The primary has tried to become read-only for a switchover',
  {
    id: field.text('of the switchover'),
  },
);

export const activationIn = (
  state: Pick<AgentState, 'notes'>,
  service: string,
): ActivationNote | undefined => {
  const noted = openingNote(service).whole(state);
  return noted && { epoch: noted.epoch, start: noted.start, phase: noted.phase };
};

export const inIncarnation = <T extends object>({ members }: BaseFacts, note: T) => ({
  ...note,
  incarnation: lastKnown(members)?.value.incarnation ?? '',
});

/** Undefined unless the note is whole, and of this incarnation. */
export const currentNote = <T extends { readonly incarnation: string }>(
  { state, members }: BaseFacts,
  note: { whole(state: AgentState): T | undefined },
): T | undefined => {
  const noted = note.whole(state);
  return noted?.incarnation === lastKnown(members)?.value.incarnation ? noted : undefined;
};

export const hasNoState = ({ recordRead, acknowledged }: AgentState): boolean =>
  recordRead === undefined && acknowledged === undefined;

/** Whether this agent may have stored a newer in-sync set than it has. */
export const mayHaveForgotten = (facts: BaseFacts, service: string): boolean =>
  hasNoState(facts.state) || currentNote(facts, lostStateNote(service)) !== undefined;

/** Whether this host has not replicated since it was the primary. */
export const isUnattached = (facts: BaseFacts, service: string): boolean =>
  currentNote(facts, unattachedNote(service)) !== undefined;
