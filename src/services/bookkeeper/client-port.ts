/**
 * Probes a bookie's client port with a disk space request in the client protocol (BookkeeperProtocol.proto). The HTTP port
 * may answer while the client port is unreachable. Pure: builds the request and evaluates the response.
 */
import type { LineAnswer, LineQuestion } from '../../host/line/port.ts';
import { type Judgement, judge } from '../common/judgement.ts';

/** Field 1, the header: version 3, operation 8 (GET_BOOKIE_INFO), transaction 1. Field 105: total and free space. */
const question = [0x0a, 6, 0x08, 3, 0x10, 8, 0x18, 1, 0xca, 0x06, 2, 0x08, 3];

export const askInfo = (): Pick<LineQuestion, 'line' | 'encoding' | 'packet'> => ({
  line: Buffer.from([0, 0, 0, question.length, ...question]).toString('latin1'),
  encoding: 'latin1',
  packet: true,
});

const statusField = 2;
const unauthorised = 502;

/** The status field of a response. Throws a RangeError if the bytes are not a response. */
const statusIn = (bytes: Buffer): number => {
  let at = 4;
  const number = (): number => {
    let value = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = bytes.readUInt8(at);
      at += 1;
      value += (byte % 128) * weight;
      if (byte < 128) return value;
    }
  };
  for (;;) {
    const tag = number();
    const value = number();
    if (tag === statusField * 8) return value;
    // An embedded message; `value` is its length.
    if (tag % 8 === 2) at += value;
  }
};

const silence: { readonly [kind: string]: string } = {
  refused: 'nothing listens',
  closed: 'it hangs up without a word',
  silent: 'the port is open, and its process does not answer',
  unconnected: 'no connection comes about',
};

export const judgeClientPort = (answer: LineAnswer, port: number): Judgement => {
  const expected = `a client is answered on port ${port}`;
  const say = judge('listen', 'listen', expected, 'that it takes writes, nor that others reach it');
  if (answer.kind === 'unreachable') return say('unknown', 'not reached', answer.because);
  if (answer.kind !== 'answer')
    return say('fail', 'no answer', silence[answer.kind] ?? 'its answer is cut off');
  try {
    const status = statusIn(Buffer.from(answer.text, 'latin1'));
    if (status === 0) return say('pass', 'it answers', 'it was asked how much room it has');
    return status === unauthorised
      ? say('pass', 'it answers', 'it wants a login')
      : say('fail', `status ${status}`, 'it refuses to say how much room it has');
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return say('fail', 'another service', `what listens on port ${port} is no bookie`);
  }
};
