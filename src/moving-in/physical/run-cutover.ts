/** `agent cutover` between a physical standby and its source. It only checks and orders: the agent does the rest, by one claim. */

import { again, poll } from '../../lib/poll.ts';
import { OperatorError } from '../../model/errors.ts';
import type { ServerState, Survey } from '../../services/postgresql/cluster/observed.ts';
import { showPosition, spansOf } from '../../services/postgresql/cluster/position.ts';
import { inProtocol } from '../../services/postgresql/cluster/reports.ts';
import { primaryIn } from '../../services/postgresql/standby/link.ts';
import type { CutoverOptions } from '../options.ts';
import { type Outcome, requirePrimary, withoutSourceObjections } from '../options.ts';
import { finishMs, ordersTo, unfinished } from '../order.ts';
import type { CutoverReport } from '../report.ts';
import { positionObjections, successorObjections, writeObjections } from './objections.ts';
import type { Sides } from './open.ts';
import { openSides } from './open.ts';

type Job = (options: CutoverOptions, sides: Sides, own: ServerState) => Promise<Outcome>;

const pollMs = 200;
/** For the standby to catch up before and after a demotion, ms. */
const limitMs = { lag: 5_000, catchUp: 30_000 };

const isWritable = ({ readOnly, standbyNames, acknowledgers }: ServerState): boolean =>
  !readOnly && (standbyNames === '' || acknowledgers > 0);

/** Returns the server once it has its new role. */
const carryOut = async (options: CutoverOptions, sides: Sides, standby: boolean): Promise<ServerState> => {
  const orders = ordersTo(sides.service, options);
  try {
    await orders.leave({ standby });
    return await poll({ everyMs: pollMs, withinMs: finishMs, signal: options.signal }, async (isOver) => {
      const own = await sides.server();
      if (own !== undefined && (standby ? own.leads !== undefined : isWritable(own))) return own;
      if (!isOver()) return again;
      throw unfinished(standby);
    });
  } finally {
    await orders.withdraw();
  }
};

const cutOver = async (options: CutoverOptions, sides: Sides, own: ServerState): Promise<Outcome> => {
  if (!options.goes) return { result: 'planned', position: own.executed };
  const { executed } = await carryOut(options, sides, false);
  return { result: 'done', position: showPosition(spansOf(executed)?.slice(0, -1) ?? []) };
};

/** A lost server of the source must not prolong the time without writes. */
const isTelling = (survey: Survey): boolean =>
  primaryIn(survey) !== undefined && survey.servers.length > survey.failures.length;

const fromLiveSource: Job = async (options, sides) => {
  const { waitMs, doing, signal } = options;
  const began = performance.now();
  let said = '';
  return poll<Outcome | typeof again>({ everyMs: pollMs, signal }, async () => {
    const survey = await sides.survey(isTelling);
    const own = await sides.server();
    if (own?.leads === undefined)
      return {
        result: 'refused',
        reasons: [{ because: 'this server is no longer the primary', remedy: 'agent status' }],
      };
    const writes = writeObjections(survey);
    const reasons = writes.length > 0 ? writes : positionObjections(own, survey);
    if (reasons.length === 0) return cutOver(options, sides, own);
    if (performance.now() - began >= waitMs + (writes.length > 0 ? 0 : limitMs.catchUp))
      return { result: 'refused', reasons };
    const line = `waiting: ${writes[0]?.because ?? 'the last WAL arrives'}`;
    if (line !== said) doing(line);
    said = line;
    return again;
  });
};

const fromLostSource: Job = async (options, sides, own) => {
  const reasons = (await sides.alive()).map((host) => ({
    because: `the source ${host} answers`,
    remedy: 'cut over without --source-gone, or shut that host down',
  }));
  if (reasons.length > 0) return { result: 'refused', reasons };
  const { seenAt, missingBytes } = options.overview.source ?? {};
  const givenUp = { seenAt, missingBytes };
  return { ...(await cutOver(options, sides, own)), givenUp };
};

const toStandby: Job = async (options, sides, own) => {
  const { overview, signal, goes } = options;
  const unready = await poll({ everyMs: pollMs, withinMs: limitMs.lag, signal }, async (isOver) => {
    const isLast = isOver();
    const found = successorObjections(own, await sides.survey(isTelling));
    return found.length === 0 || isLast ? found : again;
  });
  const reasons = [...unready, ...withoutSourceObjections(overview)];
  if (reasons.length > 0) return { result: 'refused', reasons };
  if (goes) await carryOut(options, sides, true);
  return { result: goes ? 'done' : 'planned' };
};

export const runCutover = async (options: CutoverOptions): Promise<CutoverReport> => {
  const { action, overview, isGone } = options;
  if (action === 'check')
    throw new OperatorError(
      'refused',
      "a physical standby has its source's very pages, so there is nothing to compare",
      'to see whether it could take over: agent cutover',
    );
  requirePrimary(overview);
  const sides = await openSides(options);
  const own = await sides.server();
  requirePrimary(overview, own !== undefined && !inProtocol(own).readOnly);
  const isDone = own === undefined || own.readOnly === (action === 'demote');
  const job = action === 'demote' ? toStandby : isGone ? fromLostSource : fromLiveSource;
  return {
    schema: 'hostkeel/cutover/1',
    action,
    ...(isDone ? { result: 'unchanged' } : await job(options, sides, own)),
  };
};
