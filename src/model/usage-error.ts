/** A wrong call: exit code 64. Pure. */
import { OperatorError } from './errors.ts';

export class UsageError extends OperatorError {
  /** `verb` undefined: the call as a whole is wrong. */
  constructor(message: string, verb?: string) {
    super('usage', message, verb === undefined ? 'see "agent help"' : `see "agent help ${verb}"`);
    this.name = 'UsageError';
  }
}
