/** Sends one message to `agent remote` on a host, and returns its answer. It cancels nothing. */
import { again, poll } from '../../lib/poll.ts';
import { ProviderError } from '../../model/errors.ts';
import { lookDocumentName } from '../aws/look.ts';
import type { Cloud, Invocation } from '../port.ts';
import { brief } from '../text.ts';

const comment = 'hostkeel: a command with --group';
const deliverySeconds = 30;
const answerMs = 45_000;
/** Of a shell that does not find the program. */
const notFound = 127;

const unanswered = (because: string): ProviderError =>
  new ProviderError('unreachable', because, 'agent doctor --fleet');

/** SSM cuts output short, so an answer counts only with its last word. */
const answerIn = (output: string): string | undefined => /^([\w-]+) end$/m.exec(output)?.[1];

const untilEnded = (cloud: Cloud, command: string, signal: AbortSignal): Promise<Invocation> =>
  poll(
    {
      everyMs: (attempts) => Math.min(1_000, 250 + attempts * 50),
      isDelayed: true,
      withinMs: answerMs,
      signal,
    },
    async (isLate) => {
      const [one] = await cloud.invocations(command);
      if (one !== undefined && one.state !== 'pending' && one.state !== 'running') return one;
      if (isLate()) throw unanswered('it does not answer through SSM');
      return again;
    },
  );

/** `looks`: a caller who may not run scripts tries the group's look-only document. */
export const exchangeThrough = (cloud: Cloud, group: string, looks: boolean) => {
  let isLookOnly = false;
  const send = async (id: string, request: string): Promise<string | undefined> => {
    if (isLookOnly)
      return cloud.send(
        [id],
        { document: lookDocumentName(group), parameters: { request: [request] }, comment },
        deliverySeconds,
      );
    try {
      return await cloud.send(
        [id],
        { script: `/usr/bin/agent remote root 'r${request}'`, seconds: 120, comment },
        deliverySeconds,
      );
    } catch (error) {
      if (!looks || !(error instanceof ProviderError) || error.fault !== 'denied') throw error;
      isLookOnly = true;
      return send(id, request);
    }
  };
  return async (id: string, message: string, signal: AbortSignal): Promise<string> => {
    const command = await send(id, message);
    if (command === undefined) throw unanswered('SSM refuses it: it is not online');
    const { output, state, detail, code } = await untilEnded(cloud, command, signal);
    if (state !== 'ended') throw unanswered(`SSM reports ${brief(detail)}`);
    if (code === notFound)
      throw new ProviderError(
        'invalid',
        'it has no agent that takes commands with --group',
        'install this release there; until then, use agent fleet run',
      );
    const { stdout, stderr } =
      answerIn(output) === undefined ? await cloud.output(command, id) : { stdout: output, stderr: '' };
    const answer = answerIn(stdout);
    if (answer === undefined)
      throw unanswered(brief(stderr) || `it ended without an answer (${brief(detail)})`);
    return answer;
  };
};
