/** How far the primary has come with closing its clients' sessions (the session rule in docs/internals/protocol.md). Pure. */
import * as z from 'zod';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';

export const sessionsNote = declareNote(
  'agent.sessions',
  "The primary closes its clients' sessions before a planned step",
  {
    id: field.text('of the switchover, or of the change of durability'),
    phase: z
      .enum(['holding', 'closing', 'closed'])
      .describe('routers are to hold new connections; the one attempt has begun; it is over'),
    epoch: z.number().exactOptional().describe('which a change of durability ends'),
    since: z.number().exactOptional().describe('when that change entered the phase, Unix ms'),
  },
);
