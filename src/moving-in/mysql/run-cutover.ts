/** The jobs of `agent cutover`: what each requires, and what it reports. */
import { withSession } from '../../host/sql/mysql2.ts';
import { OperatorError } from '../../model/errors.ts';
import { runsEvents } from '../../services/mysql/contents/scheduler.ts';
import type { ServerState } from '../../services/mysql/observed.ts';
import { sortDifferences } from '../accept.ts';
import { comparisonObjections, forgetComparison, saveComparison, savedComparison } from '../comparison.ts';
import { type CutoverOptions, type Outcome, requirePrimary, withoutSourceObjections } from '../options.ts';
import { ordersTo } from '../order.ts';
import type { Comparison, CutoverReport, Difference } from '../report.ts';
import { privilegedWriters, readAccounts } from './accounts.ts';
import { compare, compareVariables, type Pair } from './compare.ts';
import { cutOver, demote, eventStatuses, untilArrived, untilSuccessorReady } from './cutover.ts';
import { leftBehind } from './left-behind.ts';
import { goneObjections, stallObjections } from './objections.ts';
import { openSides, reachSource, type Sides } from './open.ts';
import { variablesOn } from './variables.ts';
import { wayBackTo } from './way-back.ts';

type Job = (options: CutoverOptions, sides: Sides, own: ServerState) => Promise<Outcome>;

const pairOf = (sides: Sides, source: Pair['source']): Pair => ({
  dialect: sides.dialect,
  source,
  own: { socket: sides.options.socket },
  runsEvents: runsEvents(sides.dialect.name, sides.configured('event_scheduler')),
  signal: sides.ctx.signal,
});

const judged = (found: Comparison, { accepts }: CutoverOptions, { source }: Sides): Comparison => ({
  ...found,
  ...sortDifferences(found.differences, [...accepts, ...(source.accept ?? [])]),
});

/** A hostkeel cluster follows its successor, so its consumers go on. */
const stockOf = async (pair: Pair, { standby }: ServerState): Promise<readonly Difference[]> =>
  standby?.ownAccounts ? leftBehind(pair) : [];

const check: Job = async (options, sides, own) => {
  if (own.standby === undefined)
    throw new OperatorError('refused', 'this cluster is writable', 'run it on the primary of the standby');
  const { endpoint } = await reachSource(sides, own.standby.link?.host);
  const pair = pairOf(sides, endpoint);
  const compared = await compare(pair, options.doing);
  const found = { ...compared, differences: [...compared.differences, ...(await stockOf(pair, own))] };
  await saveComparison(options, found);
  return { result: 'done', comparison: judged(found, options, sides) };
};

/** What is quick to read is read anew: a setting that was added needs no second reading of all tables, and a new consumer is seen. */
const lastComparison = async (
  options: CutoverOptions,
  sides: Sides,
  own: ServerState,
  source: Pair['source'] | undefined,
) => {
  const saved = await savedComparison(options);
  if (saved === undefined || source === undefined || options.skipsCheck) return saved;
  const pair = pairOf(sides, source);
  const others = saved.differences.filter(({ kind }) => kind !== 'variable' && kind !== 'left-behind');
  return {
    ...saved,
    differences: [...(await compareVariables(pair)), ...others, ...(await stockOf(pair, own))],
  };
};

/** What a cutover needs to know of a source that is no hostkeel cluster. */
const askPlainSource = ({ dialect, ctx }: Sides, source: Pair['source']) =>
  withSession(source, ctx.signal, async (session) => {
    const variables = await variablesOn(session);
    const bindsAll = variables.get('super_read_only') === 'ON';
    const writers = bindsAll ? [] : privilegedWriters(await readAccounts(session, dialect.name));
    return { writers, version: variables.get('version') ?? '', isAurora: variables.has('aurora_version') };
  });

const fromLiveSource: Job = async (options, sides, own) => {
  const { standby, offersTls = false } = own;
  if (standby === undefined) return { result: 'unchanged' };
  // A source that does not answer is among the reasons below.
  const source = (await reachSource(sides, standby.link?.host).catch(() => undefined))?.endpoint;
  const found = await lastComparison(options, sides, own, source);
  const plain = standby.ownAccounts && source !== undefined ? await askPlainSource(sides, source) : undefined;
  const { writers = [], version = '', isAurora = false } = plain ?? {};
  const comparison = found && judged(found, options, sides);
  const about = { comparison, ...(writers.length > 0 && { privilegedWriters: writers }) };
  const unequal = options.skipsCheck ? [] : comparisonObjections(comparison);
  const waitMs = unequal.length > 0 ? 0 : options.waitMs;
  const reasons = [...unequal, ...(await untilArrived(sides, waitMs, options.doing, writers.length > 0))];
  if (reasons.length > 0) return { result: 'refused', reasons, ...about };
  if (!options.goes) return { result: 'planned', ...about };
  const events = plain && source ? await eventStatuses(sides, source) : [];
  const position = await cutOver(sides, ordersTo(sides.service, options), false, events);
  const wayBack = wayBackTo({
    dialect: sides.dialect.name,
    port: sides.options.port,
    offersTls,
    position,
    version,
    isAurora,
    address: options.overview.members.find(({ self }) => self)?.address ?? '',
    username: sides.endpoints[0]?.credential.username ?? '',
  });
  return { result: 'done', ...about, position, ...(standby.ownAccounts && { wayBack }) };
};

const fromLostSource: Job = async (options, sides, own) => {
  const { source } = options.overview;
  const { standby, executed } = own;
  if (standby === undefined) return { result: 'unchanged' };
  const reasons = [...stallObjections(own), ...goneObjections(await sides.survey())];
  if (reasons.length > 0) return { result: 'refused', reasons };
  const givenUp = {
    seenAt: source?.seenAt,
    missing: source?.missing,
    applierError: standby.link?.applierError || undefined,
  };
  return options.goes
    ? { result: 'done', givenUp, position: await cutOver(sides, ordersTo(sides.service, options), true) }
    : { result: 'planned', givenUp, position: executed };
};

const toStandby: Job = async (options, sides, own) => {
  const { goes, overview } = options;
  if (own.standby !== undefined || own.identity === undefined) return { result: 'unchanged' };
  const reasons = [
    ...stallObjections(own),
    ...(await untilSuccessorReady(sides, own.executed)),
    ...withoutSourceObjections(overview),
  ];
  if (reasons.length > 0) return { result: 'refused', reasons };
  if (goes) await demote(sides, ordersTo(sides.service, options));
  return { result: goes ? 'done' : 'planned' };
};

export const runCutover = async (options: CutoverOptions): Promise<CutoverReport> => {
  const { action, overview, isGone } = options;
  const sides = await openSides(options);
  const own = await sides.server();
  requirePrimary(overview, !own.readOnly);
  const cutover = isGone ? fromLostSource : fromLiveSource;
  const job = action === 'cutover' ? cutover : action === 'demote' ? toStandby : check;
  const report = await job(options, sides, own);
  if (action !== 'check' && report.result === 'done') await forgetComparison(options);
  return { schema: 'hostkeel/cutover/1', action, ...report };
};
