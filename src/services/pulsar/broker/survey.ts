/** Asks a broker about the topics that it has loaded: which are stuck, over a quota that blocks, or have too many gaps. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Fields, isFields, parseJson } from '../../../lib/json.ts';
import { messageOf } from '../../../lib/message.ts';
import { type Gaps, readGaps } from './acknowledgements.ts';
import { type IsBlocked, tryQuotas } from './quotas.ts';
import {
  type Admin,
  mostTried,
  pathOf,
  type Stuck,
  statsLimits,
  type Topics,
  trySuspects,
} from './stuck-topics.ts';
import { isAccessDenied } from './token.ts';
import { type Choice, policyTopicsIn, rotated } from './topic-stats.ts';

/** The first opens the compacted ledger, and the second the newest other one. */
const questions = ['internalStats', 'lastMessageId'];

/**
 * Finds namespaces whose topic of policies has lost a ledger. Once that topic is compacted it has no backlog, so its statistics
 * raise no suspicion.
 * Returns one attempt for each topic that is tried. A broker closes a reader that has failed, so topics without one come early.
 */
const tryPolicyTopics = (
  admin: Admin,
  stats: Fields,
  { seed, again }: Choice,
): readonly Promise<readonly Stuck[]>[] => {
  const all = rotated(policyTopicsIn(stats), seed);
  const ordered = new Set([
    ...all.filter(({ topic }) => again.includes(topic)),
    ...all.filter(({ isRead }) => !isRead),
    ...all,
  ]);
  return [...ordered].slice(0, mostTried).map(async ({ topic }) => {
    const answers = await Promise.all(
      questions.map((question) => admin('GET', `${pathOf({ topic })}/${question}`, statsLimits)),
    );
    const isLost = answers.some(
      ({ status, body }) => status === 500 && body.includes('No such ledger exists on Metadata Server'),
    );
    return isLost
      ? [{ topic, isAwaited: true, isLost, because: 'one of their ledgers no longer exists' }]
      : [];
  });
};

export interface Survey {
  readonly topics: Topics;
  readonly quotas: Topics;
  /** Absent if the broker did not tell. */
  readonly gaps?: Gaps | undefined;
}

export type SurveyPart = 'topics' | 'quotas';

export interface Surveyed {
  /** Undefined if the broker's address is unknown. */
  readonly admin: Admin | undefined;
  readonly isBlocked: IsBlocked;
}

const settle = async ({ attempts, untried }: ReturnType<typeof trySuspects>): Promise<Topics> => {
  const found = await Promise.allSettled(attempts);
  const stuck = found.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
  const failed = found.find((one) => one.status === 'rejected');
  return stuck.length === 0 && failed !== undefined
    ? { kind: 'none', because: messageOf(failed.reason) }
    : { kind: 'asked', stuck, untried };
};

const both = (answer: Topics): Survey => ({ topics: answer, quotas: answer });

/** Finds a broker's stuck and blocked topics. Never throws. */
export const survey = async (
  { admin, isBlocked }: Surveyed,
  choice: Choice,
  wait: (ms: number) => Promise<unknown> = sleep,
): Promise<Survey> => {
  if (admin === undefined)
    return both({ kind: 'none', because: 'its address could not be read from ZooKeeper' });
  try {
    const { status, body } = await admin('GET', 'broker-stats/topics', statsLimits);
    if (isAccessDenied(status)) return both({ kind: 'barred' });
    // It is empty until the broker has first gathered them.
    const stats = status === 200 ? parseJson(body || '{}') : undefined;
    if (!isFields(stats))
      return both({ kind: 'none', because: `the broker returns no statistics: HTTP ${status}` });
    const { attempts, untried } = trySuspects(admin, stats, choice, wait);
    const [topics, quotas, gaps] = await Promise.all([
      settle({ attempts: [...attempts, ...tryPolicyTopics(admin, stats, choice)], untried }),
      settle(tryQuotas(admin, isBlocked, stats, choice)),
      readGaps(admin, stats),
    ]);
    return { topics, quotas, gaps };
  } catch (error) {
    return both({ kind: 'none', because: messageOf(error) });
  }
};

/** A broker gathers its statistics once a minute, and cycles may come every second, ms. */
const keptMs = 20_000;

/** Caches the last survey of a broker. A finding is checked again, and lasts until the broker shows that it is fixed. */
export class Surveyor {
  readonly #last = new Map<
    string,
    { readonly start: string; readonly mono: number; readonly survey: Survey }
  >();

  /** `start`: differs for each process of the broker. */
  async take(
    { name, start }: { readonly name: string; readonly start: string },
    broker: Surveyed,
    { mono, wall }: { readonly mono: number; readonly wall: number },
  ): Promise<Survey> {
    const kept = this.#last.get(name);
    const last = kept?.start === start ? kept : undefined;
    if (last !== undefined && mono - last.mono < keptMs) return last.survey;
    const findings = (part: SurveyPart): readonly string[] => {
      const before = last?.survey[part];
      return before?.kind === 'asked' ? before.stuck.map(({ topic }) => topic) : [];
    };
    const fresh = await survey(broker, { seed: wall, again: [...findings('topics'), ...findings('quotas')] });
    const newest = (part: SurveyPart): Topics =>
      last !== undefined && fresh[part].kind === 'none' && findings(part).length > 0
        ? last.survey[part]
        : fresh[part];
    const merged = {
      topics: newest('topics'),
      quotas: newest('quotas'),
      gaps: fresh.gaps ?? last?.survey.gaps,
    };
    this.#last.set(name, { start, mono, survey: merged });
    return merged;
  }
}
