/** Plans a restore to `latest`, a GTID or a time. An unreachable target is refused here, before the restore begins. */
import { OperatorError } from '../../../model/errors.ts';
import type { Store } from '../../store/port.ts';
import { chooseStart } from '../full/begin.ts';
import { type BackupCatalog, type CatalogEntry, newest, pick, restorableManifests } from '../full/catalog.ts';
import { begunAt } from '../full/election.ts';
import { belongsToIncarnation, type IncarnationId, type Manifest } from '../full/manifest.ts';
import { hasFailed } from '../full/verification.ts';
import { type Gtid, isSameWriter } from '../servers/mariadb/gtid.ts';
import { binlogCatalog, listLogs, readEnd } from './catalog.ts';
import {
  archiveGapText,
  type Dated,
  dated,
  mostOlder,
  type Plan,
  planFor,
  type ReplayRoute,
  type RestorePlanRequest,
  readReplayRoute,
  refuse,
} from './plan.ts';
import {
  gtidsIn,
  hasGtid,
  isExecuted,
  isSamePoint,
  isUpTo,
  type Point,
  parsePoint,
  showPoint,
} from './point.ts';
import type { Step } from './route.ts';
import type { RestoreGoal } from './to.ts';

/**
 * When the first backup in the GTID history of `last` was stored; 0 for the first history. A RESET of the binary logs starts a new
 * history, in which the same GTIDs mean other transactions.
 */
const beginOf = async (store: Store, last: Dated, signal: AbortSignal): Promise<number> => {
  const logs = binlogCatalog(store, last.manifest);
  const end = await readEnd(logs, signal);
  if (end === undefined) return 0;
  const position = parsePoint(last.manifest.position);
  const newestLog = (await listLogs(logs, signal)).at(-1);
  // The next run that stores logs records a RESET. Until then, it shows in transactions that the primary lacks.
  const isReset =
    last.manifest.fromWriter &&
    begunAt(last) > (newestLog?.at ?? 0) &&
    position !== undefined &&
    !isUpTo(end.position, position);
  // All backups of that history may be damaged.
  return isReset ? last.at : Math.min(last.at, end.since ?? 0);
};

interface History {
  /** The restorable backups of this incarnation that share the history of its newest one, newest first. */
  readonly whole: readonly Manifest[];
  /** The newest backup from before that history. */
  readonly before: Manifest | undefined;
}

const newestHistory = async (
  store: Store,
  listing: readonly CatalogEntry[],
  incarnationId: IncarnationId,
  signal: AbortSignal,
): Promise<History> => {
  const last = newest(listing, incarnationId, store.where);
  const begin = await beginOf(store, dated(listing, last), signal);
  const own = restorableManifests(listing, incarnationId).own.toReversed();
  return {
    whole: own.filter((one) => dated(listing, one).at >= begin),
    before: own.find((one) => dated(listing, one).at < begin),
  };
};

/** Plans to restore everything that is stored, as `begin: latest` does. */
const planLatest = async (
  catalog: BackupCatalog,
  listing: readonly CatalogEntry[],
  { id, incarnationId }: RestorePlanRequest,
  signal: AbortSignal,
): Promise<Plan> => {
  const { where } = catalog.store;
  const manifest = id === undefined ? newest(listing, incarnationId, where) : undefined;
  const own = listing.filter(
    (one) => one.manifest !== undefined && belongsToIncarnation(one.manifest, incarnationId),
  );
  const start = await chooseStart(
    catalog,
    manifest === undefined ? listing : own,
    // An id of "latest" given by the user would select the newest backup of any incarnation.
    { which: id === undefined ? 'latest' : pick(listing, id, where).id },
    signal,
  );
  if (start === undefined) throw new Error('a backup that was found is gone from the same list');
  const { steps, isCut } = start;
  return { manifest: start.manifest, steps, isCut, whole: Number.POSITIVE_INFINITY };
};

const isFrom = (first: Point, gtid: Gtid): boolean =>
  gtidsIn(first).some((one) => isSameWriter(one, gtid) && one.number <= gtid.number);

/** Whether this part of a log has the transaction. */
const isIn = ({ log, after, upTo }: Step, wanted: Point): boolean =>
  isUpTo(wanted, upTo) &&
  !(after !== undefined && isUpTo(wanted, after)) &&
  // In MariaDB, the sequence number alone does not say which server wrote the transaction.
  gtidsIn(wanted).every((gtid) =>
    log.runs.some(({ first, last }) => hasGtid([last], gtid) && isFrom(first, gtid)),
  );

interface Tried {
  readonly manifest: Manifest;
  readonly way: ReplayRoute;
}

/** Only the operator knows which of two transactions with the same GTID is meant. */
const orBefore = ({ before }: History): string =>
  before === undefined
    ? ''
    : `; for the transaction that had this GTID before the binary logs were reset, use --from ${before.id}, or an older backup`;

const refuseEarly = (gtid: string, { id, position }: Manifest, history: History): never =>
  refuse(
    `backup ${id} has ${gtid} already, and goes up to ${position}`,
    `name a later transaction, an older backup with --from, or restore the backup alone: agent restore --from ${id} --into DIR${orBefore(history)}`,
  );

const refuseLate = (gtid: string, { manifest, way }: Tried, history: History): never => {
  const reached = way.reach === undefined ? manifest.position : showPoint(way.reach.position);
  return refuse(
    `${gtid} is not in the archive: backup ${manifest.id} and its binary logs go up to ${reached || 'no transaction'}${archiveGapText(way)}`,
    `restore everything archived with --to latest; for newer transactions, first run agent backup logs on a replica${orBefore(history)}`,
  );
};

const names = { mariadb: ['MariaDB', '0-1-4711'], mysql: ['MySQL', 'SERVER_UUID:4711'] } as const;

const refuseKind = (gtid: string, { id, dialect }: Manifest): never => {
  const [server, example] = names[dialect];
  return refuse(
    `${gtid} is not a ${server} GTID, but backup ${id} is from ${server}`,
    `name one such as --to ${example}`,
  );
};

/** The newest backup that does not have the transaction yet, and the logs up to the one that has it. */
const planThrough = async (
  catalog: BackupCatalog,
  listing: readonly CatalogEntry[],
  { gtid, id, incarnationId }: RestorePlanRequest & { readonly gtid: string },
  signal: AbortSignal,
): Promise<Plan> => {
  const history =
    id === undefined
      ? await newestHistory(catalog.store, listing, incarnationId, signal)
      : { whole: [pick(listing, id, catalog.store.where)], before: undefined };
  const { whole } = history;
  const [last] = whole;
  if (last === undefined) throw new Error('a backup that was found is gone from the same list');
  const wanted = parsePoint(gtid);
  if (wanted === undefined || isExecuted(wanted) !== (last.dialect === 'mysql'))
    return refuseKind(gtid, last);
  const exact = whole.find(({ position }) => isSamePoint(parsePoint(position), wanted));
  if (exact !== undefined) return { manifest: exact, steps: [], whole: Number.POSITIVE_INFINITY };
  const earlier = whole.filter(({ position }) => {
    const end = parsePoint(position);
    return end === undefined || !isUpTo(wanted, end);
  });
  const tried: Tried[] = [];
  for (const manifest of earlier.slice(0, 1 + mostOlder)) {
    const way = await readReplayRoute(catalog.store, dated(listing, manifest), signal);
    const end = way.steps.findIndex((step) => isIn(step, wanted));
    const steps = way.steps.slice(0, end + 1);
    if (end >= 0) return { manifest, steps, whole: Number.POSITIVE_INFINITY };
    tried.push({ manifest, way });
  }
  const [first] = tried;
  return first === undefined
    ? refuseEarly(gtid, whole.at(-1) ?? last, history)
    : refuseLate(gtid, first, history);
};

export const planTo = async (
  catalog: BackupCatalog,
  listing: readonly CatalogEntry[],
  { to, ...request }: RestorePlanRequest & { readonly to: RestoreGoal },
  signal: AbortSignal,
): Promise<Plan> => {
  if (to === 'latest') return planLatest(catalog, listing, request, signal);
  const planAmong = (some: readonly CatalogEntry[]): Promise<Plan> =>
    'gtid' in to
      ? planThrough(catalog, some, { ...request, ...to }, signal)
      : planFor(catalog.store, some, { ...request, ...to }, signal);
  const plan = await planAmong(listing);
  if (request.id !== undefined || !listing.some((one) => one.id === plan.manifest.id && hasFailed(one)))
    return plan;
  // A backup that has failed its verification is the last resort.
  return planAmong(listing.filter((one) => !hasFailed(one))).catch((error: unknown) => {
    if (error instanceof OperatorError) return plan;
    throw error;
  });
};
