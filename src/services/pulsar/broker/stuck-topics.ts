/**
 * Finds single topics that a broker cannot read or write, while it serves others. Its statistics only name suspects, since a
 * consumer may be slow, absent or throttled. A suspect is stuck if the broker itself cannot read its next entry, or if a
 * read or a write that it has begun does not advance.
 */
import { type Fields, isFields, parseJson } from '../../../lib/json.ts';
import { ProviderError } from '../../../model/errors.ts';
import { isAccessDenied } from './token.ts';
import { type Choice, type Position, progressIn, rotated, type Suspect, suspectsIn } from './topic-stats.ts';

/** Asks one broker below /admin/v2/. */
export type Admin = (
  method: 'GET' | 'HEAD',
  path: string,
  limits: { readonly ms: number; readonly maxBytes: number },
) => Promise<{ readonly status: number; readonly body: string; readonly location?: string }>;

export interface Stuck extends Suspect {
  readonly because: string;
  /** ZooKeeper does not know one of its ledgers, so waiting will not help. */
  readonly isLost?: true;
}

export type Topics =
  | { readonly kind: 'asked'; readonly stuck: readonly Stuck[]; readonly untried: number }
  | { readonly kind: 'barred' }
  | { readonly kind: 'none'; readonly because: string };

/** Suspects of one broker that are tried in one check. */
export const mostTried = 10;
/** Enough for some twenty thousand topics. */
export const statsLimits = { ms: 2_000, maxBytes: 32 * 1024 ** 2 };
/** Longer than a broker waits for one bookie before it asks another. */
export const patienceMs = 4_000;
const entryLimits = { ms: patienceMs, maxBytes: 256 * 1024 };

/** Undefined unless the broker answers with an object. */
export const fieldsAt = async (
  admin: Admin,
  path: string,
  limits: Parameters<Admin>[2],
): Promise<Fields | undefined> => {
  const answer = await admin('GET', path, limits).catch(() => undefined);
  const json = answer?.status === 200 ? parseJson(answer.body) : undefined;
  return isFields(json) ? json : undefined;
};

export const pathOf = ({ topic }: Pick<Suspect, 'topic'>): string =>
  topic.replace('://', '/').split('/').map(encodeURIComponent).join('/');

/** Reads a topic's statistics. Undefined if the topic is gone or has moved to another broker. Throws on any other failure. */
export const statsOf = async (
  admin: Admin,
  suspect: Pick<Suspect, 'topic'>,
  which: string,
): Promise<Fields | undefined> => {
  const { status, body } = await admin('GET', `${pathOf(suspect)}/${which}`, statsLimits);
  if (status === 404 || status === 307) return undefined;
  const stats = status === 200 ? parseJson(body) : undefined;
  if (!isFields(stats))
    throw new Error(`the broker returns no statistics of ${suspect.topic}: HTTP ${status}`);
  return stats;
};

/** Why the broker cannot read the entry; undefined if it can. With HEAD the message stays on the broker. */
const whyUnreadable = async (
  admin: Admin,
  suspect: Suspect,
  { ledger, entry }: Position,
): Promise<string | undefined> => {
  const path = `${pathOf(suspect)}/ledger/${ledger}/entry/${entry}`;
  try {
    const head = await admin('HEAD', path, entryLimits);
    if (head.status === 404) return `the broker does not find entry ${ledger}:${entry}`;
    if (isAccessDenied(head.status)) throw new Error(`it does not let the agent read ${suspect.topic}`);
    if (head.status < 500) return undefined;
    // It also fails on entries that it has read and cannot unpack, such as encrypted ones.
    const { status, body } = await admin('GET', path, entryLimits);
    const [, cause] = /ManagedLedgerException[\w$]*: ([^\\"]{1,120})/.exec(status < 500 ? '' : body) ?? [];
    return cause && `the broker cannot read entry ${ledger}:${entry}: ${cause}`;
  } catch (error) {
    if (!(error instanceof ProviderError) || error.fault !== 'timeout') throw error;
    return `the broker does not read entry ${ledger}:${entry} within ${patienceMs / 1000} s`;
  }
};

/** Why it is stuck; undefined if it is not. */
const whyStuck = async (
  admin: Admin,
  suspect: Suspect,
  wait: (ms: number) => Promise<unknown>,
): Promise<string | undefined> => {
  const readProgress = async () =>
    progressIn((await statsOf(admin, suspect, 'internalStats')) ?? {}, suspect);
  const first = await readProgress();
  if (first === undefined) return undefined;
  const mayHang = first.isPending && suspect.isAwaited;
  const [unreadable] = await Promise.all([
    first.next && whyUnreadable(admin, suspect, first.next),
    mayHang && wait(patienceMs),
  ]);
  if (unreadable === undefined && !mayHang) return undefined;
  const second = await readProgress();
  if (second?.mark !== first.mark) return undefined;
  if (unreadable !== undefined || !second.isPending) return unreadable;
  if (first.next === undefined) return `its writes have not advanced for ${patienceMs / 1000} s`;
  // Behind an open transaction a broker keeps reading, and rightly delivers nothing.
  const transactions = Number((await statsOf(admin, suspect, 'stats'))?.['ongoingTxnCount']);
  return transactions > 0
    ? undefined
    : `its read at ${first.mark} has not advanced for ${patienceMs / 1000} s`;
};

/**
 * Returns one attempt for each suspect that is tried. The topics of `again` come first, then those with a waiting client. Another
 * `seed` begins at another one.
 */
export const trySuspects = (
  admin: Admin,
  stats: Fields,
  { seed, again }: Choice,
  wait: (ms: number) => Promise<unknown>,
) => {
  const suspects = suspectsIn(stats);
  const ranks = Map.groupBy(suspects, ({ topic, isAwaited }) =>
    again.includes(topic) ? 'again' : isAwaited,
  );
  const attempts = (['again', true, false] as const)
    .map((rank) => ranks.get(rank) ?? [])
    .flatMap((some) => rotated(some, seed))
    .slice(0, mostTried)
    .map(async (suspect): Promise<readonly Stuck[]> => {
      const because = await whyStuck(admin, suspect, wait);
      return because === undefined ? [] : [{ ...suspect, because }];
    });
  return { attempts, untried: suspects.length - attempts.length };
};
