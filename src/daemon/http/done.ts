/** Turns the result of a control request into an HTTP answer. */
import { OperatorError } from '../../model/errors.ts';
import { type Answer, json } from './server.ts';

/** An OperatorError becomes a 503 with the message, remedy and exit code that the command itself would give. */
export const done = async (make: () => Promise<unknown>): Promise<Answer> => {
  try {
    return json(200, await make());
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    const { message, remedy, exit } = error;
    return json(503, { error: message, remedy, exit });
  }
};
