/** Puts an error into the words and fields of a log entry. Pure. */
import { messageOf } from '../lib/message.ts';
import { OperatorError } from '../model/errors.ts';

export const explain = (error: unknown): { readonly message: string; readonly fields: object } => {
  if (error instanceof OperatorError) return { message: error.message, fields: { remedy: error.remedy } };
  return { message: messageOf(error), fields: { err: error } };
};
