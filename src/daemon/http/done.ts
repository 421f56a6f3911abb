/** The answer to an order. */
import { OperatorError } from '../../model/errors.ts';
import { type Answer, json } from './server.ts';

/** What cannot be done answers as the command would that did it itself. */
export const done = async (make: () => Promise<unknown>): Promise<Answer> => {
  try {
    return json(200, await make());
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    const { message, remedy, exit } = error;
    return json(503, { error: message, remedy, exit });
  }
};
