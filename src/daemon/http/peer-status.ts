/** Answers `/peer`, where the other agents ask for this one's status (the trust rule in docs/internals/protocol.md). */

import type { PeerStatus } from '../../model/peer.ts';
import { epochAsked } from '../../protocol/lease/renewals-granted.ts';
import { challengeHeader, nonceShape, requestHeader, sealedType } from '../../providers/peers/exchange.ts';
import { withServing } from '../status/own-status.ts';
import { Replays } from './replays.ts';
import { type Answer, json, type Route, type RouteRequest } from './server.ts';
import type { OwnView } from './view-port.ts';

const starting: Answer = {
  status: 503,
  body: 'this agent has not read its identity and the role record yet\n',
};

const unauthorized = (body: string): Answer => ({
  status: 401,
  headers: { 'www-authenticate': 'Hostkeel' },
  body,
});

const looks = (query: URLSearchParams): boolean => query.get('look') === 'yes';

/** Reads the status, and notes the renewal for `epoch` if the status grants it. */
const readStatus = async (view: OwnView, look: boolean, epoch?: number): Promise<PeerStatus | undefined> => {
  // Await this before the status is read: a lease renewal must be current when it is noted.
  const [serving] = look ? await Promise.all([view.serving(), view.probeProcesses?.()]) : [];
  const status = view.ownStatus();
  if (status === undefined) return undefined;
  if (epoch !== undefined && epoch >= status.acknowledged) view.proved(epoch);
  return { ...(serving === undefined ? status : withServing(status, serving)), signs: true };
};

const answerSigned = async (
  view: OwnView,
  replays: Replays,
  { query, from = '' }: RouteRequest,
  signature: string,
): Promise<Answer> => {
  const key = view.peerKey();
  if (key === undefined) return { status: 503, body: 'this agent has no key yet\n' };
  const nonce = query.get('nonce') ?? '';
  if (!nonceShape.test(nonce)) return { status: 400, body: 'a nonce of 32 hex digits is needed\n' };
  const epoch = epochAsked(query.get('lease'));
  const request = key.verify(query, signature);
  if (request === undefined) return { status: 403, body: 'the request is not signed with a known key\n' };
  const isNew =
    epoch !== undefined && request.to === view.ownStatus()?.instance
      ? replays.acceptRenewal(nonce, request.challenge, request.asker)
      : replays.accept(nonce, request.challenge);
  if (!isNew) return unauthorized('a new nonce and the current challenge are needed\n');
  if (query.get('wake') === 'yes') view.wake('a peer has a new status');
  const digest = query.get('events');
  const events = digest === null ? undefined : await view.eventsForPeer?.(digest);
  const after = query.get('after');
  const heldMs = after === null ? undefined : await view.news?.after(after, from);
  // Taken first: a status may be newer than its number, and never older.
  const news = heldMs === undefined ? undefined : view.news?.latest(heldMs);
  const status = await readStatus(view, looks(query), epoch);
  if (status === undefined) return starting;
  const reasons = looks(query) ? view.reasons?.() : undefined;
  const alerts = epoch === undefined ? view.alerts?.() : undefined;
  const body = request.seal(JSON.stringify({ ...status, reasons, alerts, events, news }));
  return { status: 200, type: sealedType, body, authenticated: true };
};

export const peerStatusRoute = (view: OwnView): Route => {
  const replays = new Replays();
  return async (ask) => {
    const signature = ask.header(requestHeader);
    if (signature === undefined)
      return unauthorized('only agents are answered here: ask for /peer at api.listen on this host\n');
    const answer = await answerSigned(view, replays, ask, signature);
    return { ...answer, headers: { ...answer.headers, [challengeHeader]: replays.challenge } };
  };
};

/** `/peer` for this host's users. It signs nothing, wakes nobody and renews no lease. */
export const localStatusRoute =
  (view: OwnView): Route =>
  async ({ query }) => {
    const status = await readStatus(view, looks(query));
    return status === undefined ? starting : json(200, status);
  };
