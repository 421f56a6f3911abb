/** The checks before a cutover or a demotion, and the order by which the agent carries it out. */
import { readingStart } from '../../backup/mysql/table/definition.ts';
import type { SqlEndpoint } from '../../host/sql/port.ts';
import { again, poll } from '../../lib/poll.ts';
import { type CutoverOrder, orderMs } from '../../model/cutover-order.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Objection } from '../../model/switchover.ts';
import { eventsQuestion, readEvents } from '../../services/mysql/contents/events.ts';
import { qualified } from '../../services/mysql/contents/names.ts';
import type { ServerState } from '../../services/mysql/observed.ts';
import { executedIn, executedQuery } from '../../services/mysql/source/observe.ts';
import type { SourceSurvey } from '../../services/mysql/source/observed.ts';
import { texts } from '../../services/mysql/source/statements.ts';
import { finishMs, type Orders, unfinished } from '../order.ts';
import {
  positionObjections,
  positionOf,
  stallObjections,
  successorObjections,
  writeObjections,
} from './objections.ts';
import type { Sides } from './open.ts';

const pollMs = 100;

/** How long the source must not commit, if some of its accounts could despite read_only, ms. */
const quietMs = 2_000;

/** How long a standby may take to catch up with a read-only source, unless the operator waits longer, ms. */
const catchUpMs = 30_000;

/** A source cluster's primary speaks for all of it. Waiting for a dead member would prolong the time without writes. */
const worthAsking = ({ endpoints }: Sides, { servers }: SourceSurvey): Sides['endpoints'] =>
  servers.some(({ readOnly, leads }) => leads || !readOnly)
    ? endpoints.filter(({ host }) => servers.some((one) => one.host === host))
    : endpoints;

/** Empty once the source is read-only, and this server has exactly its transactions. */
export const untilArrived = async (
  sides: Sides,
  waitMs: number,
  doing: (line: string) => void,
  hasPrivilegedWriters = false,
): Promise<readonly Objection[]> => {
  const began = performance.now();
  let stillSince = began;
  let said = '';
  let before = '';
  let asked = sides.endpoints;
  return poll({ everyMs: pollMs, signal: sides.ctx.signal }, async () => {
    const own = await sides.server();
    if (!own.leads) return [{ because: 'this server is no longer the primary', remedy: 'agent status' }];
    const survey = await sides.survey(asked);
    asked = own.standby?.ownAccounts ? asked : worthAsking(sides, survey);
    const writes = [...stallObjections(own), ...writeObjections(own, survey)];
    const found = writes.length > 0 ? writes : positionObjections(sides.dialect, own, survey);
    // read_only does not stop privileged accounts, so the position has to stand still as well.
    if (positionOf(survey) !== before) stillSince = performance.now();
    else if (found.length === 0 && (!hasPrivilegedWriters || performance.now() - stillSince >= quietMs))
      return [];
    before = writes.length > 0 ? '' : positionOf(survey);
    if (performance.now() - began >= (writes.length > 0 ? waitMs : waitMs + catchUpMs))
      return found.length > 0
        ? found
        : [{ because: 'the source still commits', remedy: 'stop its privileged writers and its events' }];
    const line = `waiting: ${writes[0]?.because ?? 'the last transactions arrive'}`;
    if (line !== said) doing(line);
    said = line;
    return again;
  });
};

type Events = NonNullable<CutoverOrder['events']>;

/** Replication does not carry whether an event is enabled. The cutover notes it, and the agent then sets each status. */
export const eventStatuses = async ({ sql, ctx, here }: Sides, source: SqlEndpoint): Promise<Events> => {
  const questions = texts(readingStart, eventsQuestion);
  const [[, theirs = []], [, ours = []]] = await Promise.all([
    sql.query(source, questions, ctx),
    here(questions),
  ]);
  const statuses = new Map(readEvents(theirs, []).all.map((event) => [qualified(event), event.enabled]));
  return readEvents(ours, []).all.flatMap((event) => {
    const enabled = statuses.get(qualified(event));
    return enabled === undefined ? [] : { id: event.id, enabled };
  });
};

/** Rejects once the server is fenced. */
const stillPrimary = async (sides: Sides): Promise<ServerState> => {
  const own = await sides.server();
  if (own.readOnly)
    throw new OperatorError('unavailable', 'this server is no longer the primary', 'agent status');
  return own;
};

/** The position from which another server would replicate on. */
const lastPosition = async ({ here, dialect: { name } }: Sides): Promise<string> => {
  const question = name === 'mariadb' ? 'SELECT @@global.gtid_binlog_pos AS executed' : executedQuery(name);
  return executedIn((await here(texts(question)))[0]);
};

/**
 * Orders the cutover, and returns the last position that came from the source once the server is writable. An order holds for one
 * position, so it is renewed while the applier works.
 */
export const cutOver = (
  sides: Sides,
  orders: Orders,
  isGone: boolean,
  events: Events = [],
): Promise<string> => {
  let ordered: { readonly executed: string; readonly position: string; readonly at: number } | undefined;
  let waitsSince = performance.now();
  return poll({ everyMs: pollMs, signal: sides.ctx.signal }, async () => {
    const { standby, leads, executed } = await stillPrimary(sides);
    if (standby === undefined && !leads) return ordered?.position ?? lastPosition(sides);
    const link = standby?.link;
    if (!isGone && link?.io === 'stopped' && link.sql === 'stopped' && link.received !== 'applied')
      throw new OperatorError(
        'failed',
        `replication from the source has stopped: ${link.error}`,
        'agent status',
      );
    const at = performance.now();
    // One transaction of the source may take any time to apply.
    const applies = link?.io === 'stopped' && link.sql === 'running' && link.received === 'pending';
    if (applies) waitsSince = at;
    if (at - waitsSince >= finishMs) throw unfinished(false);
    if (executed === ordered?.executed && at - ordered.at < orderMs / 3) return again;
    const position = await lastPosition(sides);
    // Both were read before the cutover's transaction only if the table is still there afterwards.
    if ((await sides.server()).standby === undefined) return again;
    ordered = { executed, position, at };
    await orders.leave({ standby: false, executed, isGone, events });
    return again;
  }).finally(orders.withdraw);
};

/** How far the other cluster may be behind at a demotion, ms. */
const successorLagMs = 5_000;

/** Empty once the other cluster has `before`, this server's position. A demotion for one that cannot cut over leaves no writable cluster. */
export const untilSuccessorReady = (sides: Sides, before: string): Promise<readonly Objection[]> =>
  poll({ everyMs: pollMs, withinMs: successorLagMs, signal: sides.ctx.signal }, async (isOver) => {
    const isLast = isOver();
    const survey = await sides.survey();
    const found = successorObjections(
      sides.dialect,
      { before, after: (await sides.server()).executed },
      survey,
    );
    return found.length === 0 || isLast ? found : again;
  });

/** Orders the demotion, and returns once the server is read-only. */
export const demote = async (sides: Sides, orders: Orders): Promise<void> => {
  try {
    await orders.leave({ standby: true });
    await poll({ everyMs: pollMs, withinMs: finishMs, signal: sides.ctx.signal }, async (isOver) => {
      const { standby } = await stillPrimary(sides);
      if (standby?.takesWrites === false) return undefined;
      if (isOver()) throw unfinished(true);
      return again;
    });
  } finally {
    await orders.withdraw();
  }
};
