/**
 * Probes a bookie's client port with a disk space request. The HTTP port
 * may answer while the client port is unreachable. Pure: builds the request and evaluates the response.
 */

import type { LineAnswer } from '../../../host/tcp/port.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { withDelay } from '../../common/verdict-delay.ts';
import { definePulsarCheck } from '../define-check.ts';
import { asking, infoRequest, responseOf, statuses } from './protocol.ts';

export const askInfo = () => asking(infoRequest());

const noAnswerReasons: { readonly [kind: string]: string } = {
  refused: 'nothing listens',
  closed: 'it closes the connection without answering',
  silent: 'the port is open, and its process does not answer',
  unconnected: 'the connection times out',
};

export const evaluateClientPort = (answer: LineAnswer, port: number): CheckVerdict => {
  const expected = `a client is answered on port ${port}`;
  const say = definePulsarCheck(
    'listen',
    'listen',
    expected,
    'that it takes writes, nor that others reach it',
  );
  if (answer.kind === 'unreachable') return say('unknown', 'not reached', answer.because);
  if (answer.kind !== 'answer')
    return withDelay(
      say('fail', 'no answer', noAnswerReasons[answer.kind] ?? 'its answer is cut off'),
      answer.kind === 'silent' ? 'late' : undefined,
    );
  try {
    const { status } = responseOf(answer);
    if (status === statuses.ok) return say('pass', 'it answers', 'the bookie reported its free space');
    return status === statuses.unauthorised
      ? say('pass', 'it answers', 'the bookie requires authentication')
      : say('fail', `status ${status}`, 'the bookie refuses a request for its free space');
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return say('fail', 'another service', `what listens on port ${port} is not a bookie`);
  }
};
