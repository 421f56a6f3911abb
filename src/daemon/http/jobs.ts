/**
 * Commands between members: `/relay` on the socket sends a message to `/job` of another agent. That answers only a member's address
 * with the peer key. A replay does no harm, because a job starts once, and only soon after its greeting.
 */
import type { Http } from '../../host/http/port.ts';
import { answerMessage } from '../../host/jobs/answer.ts';
import type { Spool } from '../../host/jobs/start.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Member } from '../../model/membership.ts';
import { lastKnown } from '../../model/reading.ts';
import { noChallenge, randomId, requestHeader, sealedType } from '../../providers/peers/exchange.ts';
import { limits } from './limits.ts';
import { type Answer, controlRoute, type Route, type Routes, withConcurrencyLimit } from './server.ts';
import type { OwnView } from './view-port.ts';

const requestsAtOnce = 32;

const membersOf = (view: OwnView): readonly Member[] => {
  const members = view.snapshot()?.facts.members;
  return (members && lastKnown(members)?.value.members) ?? [];
};

export const jobRoutes = (view: OwnView, spool: Omit<Spool, 'access'>): Routes['get'] =>
  withConcurrencyLimit(requestsAtOnce, {
    '/job': async ({ query, header, from = '' }): Promise<Answer> => {
      const key = view.peerKey();
      const self = view.ownStatus()?.instance;
      const members = membersOf(view);
      if (key === undefined || self === undefined || members.length === 0)
        return { status: 503, body: 'this agent is starting\n' };
      const request = key.verify(query, header(requestHeader) ?? '');
      const message = query.get('job');
      const isMember = members.some(
        ({ address, machine }) => machine === undefined && address === from.replace(/^::ffff:/, ''),
      );
      if (request?.to !== self || message === null || !isMember)
        return { status: 403, body: 'only members are answered here\n' };
      const answer = await answerMessage({ ...spool, access: 'peer' }, message, async () => ({
        agent: 'running',
      }));
      return { status: 200, type: sealedType, body: request.seal(answer) };
    },
  });

const refusals: { readonly [status: number]: string } = {
  200: 'its answer is encrypted with another key',
  403: 'its agent has another key, or does not know this host as a member',
  503: 'its agent is starting, or busy',
};

const unavailable = (because: string): OperatorError =>
  new OperatorError('unavailable', because, 'run it on that host, or with --group');

export const relayRoute = (view: OwnView, http: Http, port: number): Route =>
  controlRoute(async (asked) => {
    const key = view.peerKey();
    const to = asked.get('to') ?? '';
    const address = membersOf(view).find(({ id }) => id === to)?.address;
    if (key === undefined || address === undefined)
      throw unavailable("this host's agent does not know the peer key or that address yet");
    // Without a `nonce`, the request is worth nothing at `/peer`.
    const query = new URLSearchParams({ job: asked.get('message') ?? '' });
    const request = { query, asker: randomId(), challenge: noChallenge, to };
    const shownAs = `http://${address}:${port}/job`;
    const { status, body } = await http
      .request(
        {
          method: 'GET',
          url: `${shownAs}?${query}`,
          shownAs,
          headers: { [requestHeader]: key.signRequest(request) },
          maxBytes: 65_536,
        },
        { signal: new AbortController().signal, deadlineMs: limits.answerMs },
      )
      .catch((error: unknown) =>
        Promise.reject(error instanceof OperatorError ? unavailable(error.message) : error),
      );
    const message = status === 200 ? key.openAnswer(body, request) : undefined;
    if (message === undefined) throw unavailable(refusals[status] ?? `its agent answered ${status}`);
    return { message };
  });
