/** Executors for calls to services and to the role store: SQL, API calls, create-only entries, and the agent's own notes. */

import type { Http, HttpAnswer } from '../../../host/http/port.ts';
import type { WhileRefusing } from '../../../host/nftables/port.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { showDuration } from '../../../lib/quantity.ts';
import { OperatorError, ProviderError } from '../../../model/errors.ts';
import { withNotes } from '../../../model/note.ts';
import type { StepOf } from '../../../model/step.ts';
import type { Cloud } from '../../../providers/cloud/port.ts';
import type { RoleStore } from '../../../providers/role-store/port.ts';
import { isDoubt, isSameClaim } from '../create-entry.ts';
import { type Executor, type Executors, type StepContext, within } from '../executor.ts';
import { withRenamed } from '../rename.ts';

/** ms for one step of SQL, all its statements together. */
const SQL_MS = 60_000;
/** ms for one create, its retries included. */
const STORE_MS = 15_000;
/** ms for one call to the cloud, its retries included. */
const CLOUD_MS = 10_000;
/** Characters of an answer that go into a message. */
const MAX_BODY = 200;

const means = ({ accept }: StepOf<'api.call'>, answer: HttpAnswer): boolean =>
  accept.some(({ status, bodyIncludes }) => status === answer.status && answer.body.includes(bodyIncludes));

const calling =
  (http: Http): Executor<'api.call'> =>
  async (step, context) => {
    const { method, url, auth, bearer, headers, trust, body, timeoutMs } = step;
    const request = {
      method,
      url,
      ...(auth === undefined ? {} : { auth }),
      ...(bearer && { bearer }),
      ...(headers && { headers }),
      ...(trust && { trust }),
      ...(body === undefined ? {} : { body }),
    };
    const answer = await http.request(request, within(context, timeoutMs));
    if (answer.status >= 200 && answer.status < 300) return { changed: true };
    if (means(step, answer)) return { changed: false };
    throw new OperatorError(
      'unavailable',
      `${method} ${url} answered ${answer.status}: ${answer.body.trim().slice(0, MAX_BODY)}`,
      'look at the log of the service that answers there',
    );
  };

/** After an uncertain create, or `exists`, reads the entry to see whether it is ours. */
const creating =
  (store: () => RoleStore): Executor<'store.create'> =>
  async ({ key, value, contested }, context) => {
    const created = await store()
      .create(key, value, within(context, STORE_MS))
      .catch((error: unknown) => {
        if (isDoubt(error)) return 'exists' as const;
        throw error;
      });
    if (created === 'created') return { changed: true };
    const present = await store().get(key, within(context, STORE_MS));
    // Counts as changed: this step may have created the entry, and the last reading of the record lacks it.
    if (present !== undefined && (contested || isSameClaim(key, present, value))) return { changed: true };
    throw new OperatorError(
      'tempfail',
      present === undefined
        ? `${key} was not created: the role store gave no clear answer`
        : `${key} is taken by ${present}`,
      'no action needed: the agent reads the role store and decides again',
    );
  };

/** ms that the step may take. Computed right before it begins, because earlier steps have used up time. */
export const leftFor = (
  { notAfter }: StepOf<'sql.run' | 'server.activate'>,
  { mono }: StepContext,
): number => {
  if (notAfter === undefined) return SQL_MS;
  const left = notAfter - mono();
  if (left > 0) return Math.min(SQL_MS, left);
  throw new OperatorError(
    'tempfail',
    `the lease expired ${showDuration(Math.ceil(-left))} ago: nothing was run`,
    'no action needed: the agent decides again once it has a new lease',
  );
};

const running =
  (sql: Sql, whileRefusing?: WhileRefusing): Executor<'sql.run'> =>
  async (step, context) => {
    const { target, statements, attemptMs, lostServer } = step;
    const limits = within(context, attemptMs ?? leftFor(step, context));
    const query = () => sql.query(target, statements, limits);
    await (whileRefusing && lostServer ? whileRefusing(lostServer, query) : query()).catch(
      (error: unknown) => {
        if (attemptMs === undefined || !(error instanceof ProviderError)) throw error;
      },
    );
    return { changed: true };
  };

export interface CallPorts {
  readonly sql: Sql;
  /** Absent where no server runs, as in an image. */
  readonly whileRefusing?: WhileRefusing;
  readonly http: Http;
  readonly cloud: Pick<Cloud, 'tag' | 'release' | 'prolong'>;
  /** The store below the present incarnation's prefix; throws an OperatorError while that is not known. */
  readonly store: () => RoleStore;
}

export const callExecutors = ({
  sql,
  whileRefusing,
  http,
  cloud,
  store,
}: CallPorts): Pick<
  Executors,
  'sql.run' | 'api.call' | 'cloud.tag' | 'cloud.prolong' | 'cloud.release' | 'store.create' | 'state.note'
> => ({
  'sql.run': running(sql, whileRefusing),
  'api.call': calling(http),
  'cloud.tag': async ({ instance, region, key, value }, context) => {
    const member = region === undefined ? { instance } : { instance, region };
    await cloud.tag(member, { key, value }, within(context, CLOUD_MS));
    return { changed: true };
  },
  'cloud.prolong': async ({ hook, again, ...member }, context) => {
    await cloud.prolong(member, { name: hook, ...(again && { again }) }, within(context, CLOUD_MS));
    return { changed: true };
  },
  'cloud.release': async ({ hook, again, ...member }, context) => {
    await cloud.release(member, { name: hook, ...(again && { again }) }, within(context, CLOUD_MS));
    return { changed: true };
  },
  'store.create': creating(store),
  'state.note': async ({ patch, notes, renamed }) => ({
    changed: true,
    record: (state) => {
      const noted = withNotes({ ...state, ...patch }, notes);
      return renamed === undefined ? noted : withRenamed(noted, renamed);
    },
  }),
});
