/**
 * Finds single topics that a broker cannot read or write, while it serves others. Its statistics only name suspects, since a
 * consumer may be slow, absent or throttled. A suspect is stuck if the broker itself cannot read its next entry, or if a
 * read or a write that it has begun does not advance.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Fields, isFields, parseJson } from '../../lib/json.ts';
import { messageOf } from '../../lib/message.ts';
import { ProviderError } from '../../model/errors.ts';
import { type Judgement, judge } from '../common/judgement.ts';
import { isBarred } from './token.ts';
import { type Position, type Suspect, standingIn, suspectsIn } from './topic-stats.ts';

/** Asks one broker below /admin/v2/. */
export type Admin = (
  method: 'GET' | 'HEAD',
  path: string,
  limits: { readonly ms: number; readonly maxBytes: number },
) => Promise<{ readonly status: number; readonly body: string }>;

export interface Stuck extends Suspect {
  readonly because: string;
}

export type Topics =
  | { readonly kind: 'asked'; readonly stuck: readonly Stuck[]; readonly untried: number }
  | { readonly kind: 'barred' }
  | { readonly kind: 'none'; readonly because: string };

/** Suspects of one broker that are tried in one check. */
export const mostTried = 10;
/** Enough for some twenty thousand topics. */
const statsLimits = { ms: 2_000, maxBytes: 32 * 1024 ** 2 };
/** Longer than a broker waits for one bookie before it asks another. */
export const patienceMs = 4_000;
const entryLimits = { ms: patienceMs, maxBytes: 256 * 1024 };

const pathOf = ({ topic }: Suspect): string =>
  topic.replace('://', '/').split('/').map(encodeURIComponent).join('/');

/** Undefined if the topic has gone, or has moved to another broker. Throws if the broker does not tell. */
const statsOf = async (admin: Admin, suspect: Suspect, which: string): Promise<Fields | undefined> => {
  const { status, body } = await admin('GET', `${pathOf(suspect)}/${which}`, statsLimits);
  if (status === 404 || status === 307) return undefined;
  const stats = status === 200 ? parseJson(body) : undefined;
  if (!isFields(stats)) throw new Error(`it tells no statistics of ${suspect.topic}: HTTP ${status}`);
  return stats;
};

/** Why the broker cannot read the entry; undefined if it can. With HEAD the message stays on the broker. */
const troubleReading = async (
  admin: Admin,
  suspect: Suspect,
  { ledger, entry }: Position,
): Promise<string | undefined> => {
  const path = `${pathOf(suspect)}/ledger/${ledger}/entry/${entry}`;
  try {
    const head = await admin('HEAD', path, entryLimits);
    if (head.status === 404) return `the broker does not find entry ${ledger}:${entry}`;
    if (isBarred(head.status)) throw new Error(`it does not let the agent read ${suspect.topic}`);
    if (head.status < 500) return undefined;
    // It also fails on entries that it has read and cannot unpack, such as encrypted ones.
    const { status, body } = await admin('GET', path, entryLimits);
    const [, words] = /ManagedLedgerException[\w$]*: ([^\\"]{1,120})/.exec(status < 500 ? '' : body) ?? [];
    return words && `the broker cannot read entry ${ledger}:${entry}: ${words}`;
  } catch (error) {
    if (!(error instanceof ProviderError) || error.fault !== 'timeout') throw error;
    return `the broker does not read entry ${ledger}:${entry} within ${patienceMs / 1000} s`;
  }
};

/** Why it is stuck; undefined if it is not. */
const troubleOf = async (
  admin: Admin,
  suspect: Suspect,
  wait: (ms: number) => Promise<unknown>,
): Promise<string | undefined> => {
  const standing = async () => standingIn((await statsOf(admin, suspect, 'internalStats')) ?? {}, suspect);
  const first = await standing();
  if (first === undefined) return undefined;
  const mayHang = first.isPending && suspect.isAwaited;
  const [unreadable] = await Promise.all([
    first.next && troubleReading(admin, suspect, first.next),
    mayHang && wait(patienceMs),
  ]);
  if (unreadable === undefined && !mayHang) return undefined;
  const second = await standing();
  if (second?.mark !== first.mark) return undefined;
  if (unreadable !== undefined || !second.isPending) return unreadable;
  if (first.next === undefined) return `its writes have not advanced for ${patienceMs / 1000} s`;
  // Behind an open transaction a broker keeps reading, and rightly delivers nothing.
  const transactions = Number((await statsOf(admin, suspect, 'stats'))?.['ongoingTxnCount']);
  return transactions > 0
    ? undefined
    : `its read at ${first.mark} has not advanced for ${patienceMs / 1000} s`;
};

/** Those with a waiting client come first. Another `seed` begins at another one. */
const chosen = (suspects: readonly Suspect[], seed: number): readonly Suspect[] =>
  [true, false]
    .map((awaited) => suspects.filter(({ isAwaited }) => isAwaited === awaited))
    .flatMap((some) => [...some.slice(seed % some.length), ...some.slice(0, seed % some.length)])
    .slice(0, mostTried);

/** Never throws. */
export const askTopics = async (
  admin: Admin,
  seed: number,
  wait: (ms: number) => Promise<unknown> = sleep,
): Promise<Topics> => {
  try {
    const { status, body } = await admin('GET', 'broker-stats/topics', statsLimits);
    if (isBarred(status)) return { kind: 'barred' };
    // It is empty until the broker has first gathered them.
    const stats = status === 200 ? parseJson(body || '{}') : undefined;
    if (!isFields(stats)) return { kind: 'none', because: `it tells no statistics: HTTP ${status}` };
    const suspects = suspectsIn(stats);
    const tried = chosen(suspects, seed);
    const found = await Promise.allSettled(
      tried.map(async (suspect): Promise<readonly Stuck[]> => {
        const because = await troubleOf(admin, suspect, wait);
        return because === undefined ? [] : [{ ...suspect, because }];
      }),
    );
    const stuck = found.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
    const failed = found.find((one) => one.status === 'rejected');
    if (stuck.length === 0 && failed !== undefined)
      return { kind: 'none', because: messageOf(failed.reason) };
    return { kind: 'asked', stuck, untried: suspects.length - tried.length };
  } catch (error) {
    return { kind: 'none', because: messageOf(error) };
  }
};

/** By broker. */
export const askAllTopics = async (
  names: readonly string[],
  adminOf: (name: string) => Admin | undefined,
  seed: number,
): Promise<ReadonlyMap<string, Topics>> => {
  const asked = names.map(async (name): Promise<readonly [string, Topics]> => {
    const admin = adminOf(name);
    const because = 'ZooKeeper does not tell its address';
    return [name, admin === undefined ? { kind: 'none', because } : await askTopics(admin, seed)];
  });
  return new Map(await Promise.all(asked));
};

const remedy =
  'unload it: pulsar-admin topics unload TOPIC; if it stays unreadable, that ledger is lost or its bookies are down';

const lineOf = ({ topic, subscription, because }: Stuck): string =>
  `${topic}${subscription === undefined ? '' : `, subscription ${subscription}`}: ${because}`;

/**
 * `brokers`: by name; undefined if ZooKeeper does not tell them. `barred`: why one would not let the agent in. `cause`: a fault of
 * another service that holds them up. Pure.
 */
export const judgeTopics = (
  brokers: ReadonlyMap<string, Topics> | undefined,
  { barred, cause }: { readonly barred: string; readonly cause?: string | undefined },
): Judgement => {
  const say = judge(
    'topics',
    'write',
    'no topic with a backlog or pending writes is stuck',
    'anything of other topics, or of the last minute',
  );
  if (brokers === undefined) return say('unknown', 'not told', 'ZooKeeper does not tell who the brokers are');
  const asked = [...brokers.values()].filter((one) => one.kind === 'asked');
  const stuck = [...new Map(asked.flatMap((one) => one.stuck).map((one) => [one.topic, one])).values()];
  const lines = stuck.slice(0, 3).map(lineOf).join('; ');
  if (stuck.length > 0 && cause !== undefined)
    return say('unknown', 'held up by others', `${cause}; ${lines}`);
  if (stuck.length > 0) return say('fail', `${stuck.length} stuck`, `${lines}; ${remedy}`);
  const silent = [...brokers].flatMap(([name, one]) =>
    one.kind === 'asked' ? [] : [`${name}: ${one.kind === 'barred' ? barred : one.because}`],
  );
  if (silent.length > 0 || asked.length === 0)
    return say('unknown', 'not told', silent.join('; ') || 'ZooKeeper lists no broker');
  const untried = asked.reduce((sum, one) => sum + one.untried, 0);
  const rest = untried === 0 ? '' : `; ${untried} more stood still, and are left to later checks`;
  return say('pass', 'none stuck', `each broker was asked from this host${rest}`);
};
