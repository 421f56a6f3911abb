/** Queries the other members' agents in parallel, so that one that does not answer does not affect the other answers. */
import { codeOf } from '../../host/files/errors.ts';
import type { Http, HttpAnswer } from '../../host/http/port.ts';
import { budget, DeadlineExceeded, withDeadline } from '../../lib/deadline.ts';
import { runningMs } from '../../lib/running.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { SecretBundle } from '../../model/secret.ts';
import {
  challengeHeader,
  noChallenge,
  nonceShape,
  openAnswer,
  type PeerRequest,
  randomId,
  requestHeader,
  sealedType,
  signRequest,
} from './exchange.ts';
import type { PeerQuestion, Peers } from './port.ts';
import { decodeStatus } from './status.ts';

/** An asking process, and the newest challenge that it has from each address. */
export interface Asker {
  readonly id: string;
  readonly challenges: Map<string, string>;
}

export const newAsker = (): Asker => ({ id: randomId(), challenges: new Map() });

export interface HttpPeersOptions {
  readonly http: Http;
  /** Where every agent's peer listener is. */
  readonly port: number;
  readonly asker?: Asker;
}

interface Question extends PeerQuestion {
  readonly peer: { readonly instance: string; readonly address: string };
  readonly key: SecretBundle;
}

const maxBytes = 1024 * 1024;

interface Exchange {
  readonly request: PeerRequest;
  readonly answer: HttpAnswer;
}

const send = async (
  { http, port, asker }: Required<HttpPeersOptions>,
  { peer, key, wake, lease, look, events, after }: Question,
  ctx: CallContext,
): Promise<Exchange> => {
  const query = new URLSearchParams({
    nonce: randomId(),
    ...(lease !== undefined && { lease: String(lease) }),
    ...(look && { look: 'yes' }),
    ...(events !== undefined && { events }),
    ...(after !== undefined && { after }),
    ...(wake && { wake: 'yes' }),
  });
  const challenge = asker.challenges.get(peer.address) ?? noChallenge;
  const request = { query, asker: asker.id, challenge, to: peer.instance };
  const headers = { [requestHeader]: signRequest(request, key) };
  const url = `http://${peer.address}:${port}/peer?${query}`;
  // An operator's status query also tests the network path to the peer, so it gets a new connection.
  const answer = await http.request({ method: 'GET', url, headers, maxBytes, repeats: look !== true }, ctx);
  const next = answer.headers[challengeHeader] ?? '';
  if (nonceShape.test(next)) asker.challenges.set(peer.address, next);
  return { request, answer };
};

const sameSecret = 'do both read the same version of the secret?';

const statusOf = (
  { request, answer }: Exchange,
  key: SecretBundle,
): PeerStatus | { readonly because: string } => {
  if (answer.status === 403) return { because: `its agent has another key: ${sameSecret}` };
  if (answer.status !== 200) return { because: `its agent answered ${answer.status}` };
  if (answer.headers['content-type'] !== sealedType) return { because: 'its answer is not encrypted' };
  const body = openAnswer(answer.body, request, key);
  return body === undefined
    ? { because: `its answer is signed with another key: ${sameSecret}` }
    : decodeStatus(body);
};

const askOne = async (
  options: Required<HttpPeersOptions>,
  question: Question,
  ctx: CallContext,
): Promise<PeerAnswer> => {
  const { peer, key } = question;
  const unanswered = (because: string): PeerAnswer => ({ ...peer, because });
  const left = budget(ctx, () => Math.round(performance.now()));
  const first = await send(options, question, ctx);
  // The refusal has brought the current challenge.
  const status = statusOf(first.answer.status === 401 ? await send(options, question, left()) : first, key);
  if ('because' in status) return unanswered(status.because);
  // A replacement that was given this address answers with its own instance id.
  if (status.instance !== peer.instance) return unanswered(`its address answers as ${status.instance}`);
  return { ...peer, status };
};

/**
 * How long to wait for a peer that timed out last time, in ms. Otherwise a host without power would slow every pass. A live
 * agent answers from memory. The request itself keeps its full deadline, so that a slow peer is noticed again.
 */
const unreachableWaitMs = 300;
/** The same for a pass, after two timeouts in a row. */
const goneMs = 30;

/** The errors for a host without power, once ARP has given up. A host that refuses the connection is up. */
const absent = new Set(['EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH']);

const isUnreachable = (error: ProviderError): boolean =>
  error.fault === 'timeout' || absent.has(codeOf(error.cause));

/** Rejects only if the caller aborts. A peer that does not answer gets a `because` instead of a status. */
export const createHttpPeers = ({ http, port, asker = newAsker() }: HttpPeersOptions): Peers => {
  /** For each instance, how many requests in a row it has not answered in time, and since when. */
  const unanswered = new Map<string, { readonly misses: number; readonly since: number }>();
  const unreachable = (instance: string): Pick<PeerAnswer, 'unreachable' | 'unreachableMs'> => {
    const before = unanswered.get(instance);
    return { unreachable: true, ...(before && { unreachableMs: Math.round(runningMs() - before.since) }) };
  };
  const askInFull = async (question: Question, ctx: CallContext): Promise<PeerAnswer> => {
    const { instance, address } = question.peer;
    try {
      const answer = await askOne({ http, port, asker }, question, ctx);
      unanswered.delete(instance);
      return answer;
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof ProviderError)) throw error;
      const silence = isUnreachable(error) && unreachable(instance);
      const { misses = 0, since = runningMs() } = unanswered.get(instance) ?? {};
      if (silence) unanswered.set(instance, { misses: misses + 1, since });
      else unanswered.delete(instance);
      const isRefused = codeOf(error.cause) === 'ECONNREFUSED';
      return {
        instance,
        address,
        because: error.message,
        ...(isRefused && { isRefused }),
        ...silence,
      };
    }
  };
  const askBriefly = async (question: Question, ctx: CallContext): Promise<PeerAnswer> => {
    const { instance, address } = question.peer;
    const misses = unanswered.get(instance)?.misses ?? 0;
    const isPass = question.lease === undefined && question.look === undefined;
    const asked = askInFull(question, ctx);
    if (misses === 0 || question.follows) return asked;
    const waitMs = isPass && misses > 1 ? goneMs : unreachableWaitMs;
    // It may reject after the caller has stopped waiting for it.
    asked.catch(() => undefined);
    try {
      return await withDeadline({ ...ctx, deadlineMs: Math.min(ctx.deadlineMs, waitMs) }, () => asked);
    } catch (error) {
      if (!(error instanceof DeadlineExceeded)) throw error;
      return {
        instance,
        address,
        because: 'its agent is unreachable: it has not answered in time',
        ...unreachable(instance),
      };
    }
  };
  return {
    async ask(peers, key, question, ctx) {
      ctx.signal.throwIfAborted();
      return Promise.all(peers.map((peer) => askBriefly({ ...question, peer, key }, ctx)));
    },
  };
};
