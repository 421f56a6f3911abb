/** Answers `/peer`, where the other agents ask for this one's status (the trust rule in docs/internals/protocol.md). */
import { epochAsked } from '../../failover/lease/renewals-granted.ts';
import { serverReport } from '../../failover/role/server-report.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { challengeHeader, requestHeader, sealedType } from '../../providers/peers/exchange.ts';
import { nonceShape, signatureHeader, wakeHeader } from '../../providers/peers/sign.ts';
import { withServing } from '../status/own-status.ts';
import { Replays } from './replays.ts';
import { type Answer, json, type Route, type RouteRequest } from './server.ts';
import type { OwnView, PeerKey } from './view-port.ts';

const starting: Answer = {
  status: 503,
  body: 'this agent has not read its identity and the role record yet\n',
};
const wakeReason = 'a peer has a new status';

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

interface Exchange extends RouteRequest {
  readonly view: OwnView;
  readonly replays: Replays;
  readonly key: PeerKey;
  readonly nonce: string;
  /** The epoch whose lease is to be renewed. */
  readonly epoch: number | undefined;
}

const answerSigned = async (exchange: Exchange, signature: string): Promise<Answer> => {
  const { view, replays, key, nonce, epoch, query, from = '' } = exchange;
  const request = key.verify(query, signature);
  if (request === undefined) return { status: 403, body: 'the request is not signed with a known key\n' };
  const isNew =
    epoch !== undefined && request.to === view.ownStatus()?.instance
      ? replays.acceptRenewal(nonce, request.challenge, request.asker)
      : replays.accept(nonce, request.challenge);
  if (!isNew) return unauthorized('a new nonce and the current challenge are needed\n');
  view.olderAgents?.update();
  if (query.get('wake') === 'yes') view.wake(wakeReason);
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

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** The fields that release 0.2.0 had, and `signs`, by which an agent knows that its signature was lost on the way. */
const olderFields =
  words(`v signs instance address cluster incarnation ageMs digest stableForMs record acknowledged voters lastProofMs
  closedEpochs holder paused failedSwitchover effects governor about serving`);
const olderServerFields =
  words(`dialect server adopted givesCopies noCopies rebuilds dataBytes lacksSince watchedSince version blank
  executed readOnly replicatesFrom lagSeconds received halted awaitsData restoring`);

const only = (fields: object, names: ReadonlySet<string>): object =>
  Object.fromEntries(Object.entries(fields).filter(([name]) => names.has(name)));

const asOfOlderRelease = (status: PeerStatus): object => ({
  ...only(status, olderFields),
  services: Object.fromEntries(
    Object.entries(status.services).map(([name, fields]) => [
      name,
      serverReport.decode(fields).dialect === undefined ? fields : only(fields, olderServerFields),
    ]),
  ),
});

/** For an agent of an older release, or for anybody in a cluster that one has formed. The answer is signed, but not encrypted. */
const answerUnsigned = async (exchange: Exchange): Promise<Answer> => {
  const { view, replays, key, nonce, epoch, query, header, from = '' } = exchange;
  const isAgent = (await view.olderAgents?.mayAskFrom(from)) === true;
  if (!isAgent && view.olderAgents?.answersAnybody?.() !== true)
    return unauthorized('only agents are answered here: ask for /peer at api.listen on this host\n');
  if (key.isWake(nonce, header(wakeHeader) ?? '') && replays.accept(nonce)) view.wake(wakeReason);
  const whole = await readStatus(view, looks(query), isAgent ? epoch : undefined);
  if (whole === undefined) return starting;
  const status = isAgent ? whole : asOfOlderRelease(whole);
  const answer = json(200, status);
  return { ...answer, headers: { [signatureHeader]: key.sign(answer.body, nonce) } };
};

export const peerStatusRoute = (view: OwnView): Route => {
  const replays = new Replays();
  const answerOf: Route = (ask) => {
    const key = view.peerKey();
    if (key === undefined) return { status: 503, body: 'this agent has no key yet\n' };
    const nonce = ask.query.get('nonce') ?? '';
    if (!nonceShape.test(nonce)) return { status: 400, body: 'a nonce of 32 hex digits is needed\n' };
    const exchange = { ...ask, view, replays, key, nonce, epoch: epochAsked(ask.query.get('lease')) };
    const signature = ask.header(requestHeader);
    return signature === undefined ? answerUnsigned(exchange) : answerSigned(exchange, signature);
  };
  return async (ask) => {
    const answer = await answerOf(ask);
    return ask.header(requestHeader) === undefined
      ? answer
      : { ...answer, headers: { ...answer.headers, [challengeHeader]: replays.challenge } };
  };
};

/** `/peer` for this host's users. It signs nothing, wakes nobody and renews no lease. */
export const localStatusRoute =
  (view: OwnView): Route =>
  async ({ query }) => {
    const status = await readStatus(view, looks(query));
    return status === undefined ? starting : json(200, status);
  };
