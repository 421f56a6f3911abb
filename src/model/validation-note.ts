/** The note that the step `settings.judge` writes. Pure. */
import * as z from 'zod';
import { field } from './fields.ts';
import { declareNote } from './note.ts';
export const validationNote = declareNote('<stage>.judged', "The server's verdict on settings", {
  lines: field.list('the settings that were validated'),
  said: field.list("the validator's errors and warnings"),
  known: z
    .array(z.string())
    .describe('the names among them that the running server knows; absent if it did not answer'),
});
