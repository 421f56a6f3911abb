/**
 * The daemon's one reader of the other agents. It keeps the newest answer of each, whichever request has brought it. While it follows
 * them, one request to each is always open (the news rule in docs/internals/protocol.md).
 */
import type { Clock } from '../../host/clock/port.ts';
import type { CallContext } from '../../model/call.ts';
import { defaultTerms } from '../../model/lease.ts';
import { holdMs, type News, newsId, type PeerAnswer } from '../../model/peer.ts';
import type { Voter } from '../../model/roles.ts';
import type { SecretBundle } from '../../model/secret.ts';
import type { PeerQuestion, Peers } from '../../providers/peers/port.ts';

/** Timeout for an answer, ms. Agents answer from memory, and a host without power never answers. */
export const peerMs = holdMs + 1_000;

/** Whom to ask, and how. */
export interface Asking {
  readonly client: Peers;
  readonly peers: readonly Voter[];
  readonly key: SecretBundle;
}

export interface Following {
  readonly signal: AbortSignal;
  /** A peer has news, has stopped answering, or answers again. */
  readonly onNews: () => void;
}

interface Heard {
  readonly answer: PeerAnswer;
  /** Absent: no answer, or an agent that cannot be followed. */
  readonly news: News | undefined;
  /** The answer was made between these two, ms since boot. */
  readonly notBefore: number;
  readonly at: number;
}

const nameOf = ({ instance, address }: Voter): string => `${instance} ${address}`;

/** Requests overlap, and an older status must never follow a newer one. */
const replaces = (now: Heard, before: Heard): boolean => {
  if (before.answer.status === undefined) return true;
  if (now.news === undefined || now.news.run !== before.news?.run) return now.notBefore >= before.at;
  const ahead = now.news.number - before.news.number;
  return ahead > 0 || (ahead === 0 && now.notBefore >= before.notBefore);
};

const differs = (now: Heard, before: Heard | undefined): boolean =>
  (now.answer.status === undefined) !== (before?.answer.status === undefined) ||
  (now.news && newsId(now.news)) !== (before?.news && newsId(before.news));

/** The ages in a status count from when it was made. */
export const aged = ({ answer, at }: Pick<Heard, 'answer' | 'at'>, now: number): PeerAnswer => {
  const { status } = answer;
  if (status === undefined) return answer;
  const { ageMs, lastProofMs } = status;
  const ages = {
    ...(ageMs !== undefined && { ageMs: ageMs + now - at }),
    ...(lastProofMs !== undefined && { lastProofMs: lastProofMs + now - at }),
  };
  return { ...answer, heardAt: at, status: { ...status, ...ages } };
};

export class PeerReader {
  readonly #clock: Clock;
  readonly #heard = new Map<string, Heard>();
  readonly #followed = new Set<string>();
  #asking: Asking | undefined;
  #following: Following | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The newest answer of each, and an instant before all of them were made, ms since boot. */
  newest(peers: readonly Voter[]): { readonly peers: readonly PeerAnswer[]; readonly peersAsked: number } {
    const now = this.#clock.now().mono;
    const all = peers.map((peer) => ({ peer, heard: this.#heard.get(nameOf(peer)) }));
    return {
      peers: all.map(({ peer, heard }) =>
        heard ? aged(heard, now) : { ...peer, because: 'it was not asked yet' },
      ),
      peersAsked: Math.min(now, ...all.flatMap(({ heard }) => (heard?.answer.status ? heard.notBefore : []))),
    };
  }

  /** The entries of the role store that have come with those answers. */
  entries(peers: readonly Voter[]): readonly NonNullable<News['record']>[] {
    return peers.flatMap((peer) => this.#heard.get(nameOf(peer))?.news?.record ?? []);
  }

  /** Asks now. Returns the answers to these requests, as soon as they are `enough`. Rejects only if the caller aborts. */
  async ask(
    asking: Asking,
    {
      wake,
      enough,
    }: { readonly wake: boolean; readonly enough?: (answers: readonly PeerAnswer[]) => boolean },
    ctx: CallContext,
  ): Promise<readonly PeerAnswer[]> {
    const answers: PeerAnswer[] = [];
    const early = Promise.withResolvers<void>();
    const limits = { signal: ctx.signal, deadlineMs: Math.min(ctx.deadlineMs, peerMs) };
    const all = asking.peers.map(async (peer) => {
      answers.push(await this.#askOne(asking, peer, { wake, after: '' }, limits));
      if (enough?.(answers)) early.resolve();
    });
    await Promise.race([Promise.all(all), early.promise]);
    return [...answers];
  }

  /** Keeps a request open to each of these, and to no other, until the signal aborts. */
  follow(asking: Asking, following: Following): void {
    this.#asking = asking;
    this.#following = following;
    const names = new Set(asking.peers.map(nameOf));
    for (const name of this.#heard.keys()) if (!names.has(name)) this.#heard.delete(name);
    for (const peer of asking.peers.filter((one) => !this.#followed.has(nameOf(one)))) {
      this.#followed.add(nameOf(peer));
      void this.#keepAsking(peer, following.signal).finally(() => this.#followed.delete(nameOf(peer)));
    }
  }

  /** For a wake-up: it comes from an agent that cannot be followed, or has just started. */
  askAgain(): void {
    const asking = this.#asking;
    const following = this.#following;
    if (asking === undefined || following === undefined) return;
    const limits = { signal: following.signal, deadlineMs: peerMs };
    const askUntilKept = async (peer: Voter): Promise<void> => {
      const answer = await this.#askOne(asking, peer, { wake: false, after: '' }, limits);
      const kept = this.#heard.get(nameOf(peer));
      if (answer.status === undefined) return;
      // Without news, nothing tells which of two answers that overlap is the newer one.
      if (kept?.answer !== answer && kept?.news === undefined) return askUntilKept(peer);
      following.onNews();
    };
    for (const peer of asking.peers) askUntilKept(peer).catch(() => undefined);
  }

  /** Never rejects. */
  async #keepAsking(peer: Voter, signal: AbortSignal): Promise<void> {
    const name = nameOf(peer);
    while (!signal.aborted && this.#asking?.peers.some((one) => nameOf(one) === name)) {
      const began = this.#clock.now().mono;
      const { news } = this.#heard.get(name) ?? {};
      const question = { wake: false, follows: true, after: news ? newsId(news) : '' } as const;
      const hasFailed = await this.#askOne(this.#asking, peer, question, { signal, deadlineMs: peerMs }).then(
        () => false,
        () => true,
      );
      if (!hasFailed && this.#heard.get(name)?.news !== undefined) continue;
      await this.#clock
        .sleep(Math.max(0, began + holdMs - this.#clock.now().mono), signal)
        .catch(() => undefined);
    }
  }

  async #askOne(
    { client, key }: Asking,
    peer: Voter,
    question: PeerQuestion,
    ctx: CallContext,
  ): Promise<PeerAnswer> {
    const asked = this.#clock.now().mono;
    const [whole = { ...peer, because: 'it was not asked' }] = await client.ask([peer], key, question, ctx);
    const { news, ...status } = whole.status ?? {};
    const answer = whole.status ? { ...whole, status: status as typeof whole.status } : whole;
    const at = this.#clock.now().mono;
    const heldMs = Math.floor((news?.heldMs ?? 0) * (1 - defaultTerms.drift));
    const heard = { answer, news, notBefore: Math.min(at, asked + heldMs), at };
    const before = this.#heard.get(nameOf(peer));
    if (before !== undefined && !replaces(heard, before)) return answer;
    this.#heard.set(nameOf(peer), heard);
    if (differs(heard, before)) this.#following?.onNews();
    return answer;
  }
}
