/** Plans the data that a rewound cluster begins with. The backups from before earlier rewinds count, so that a rewind can be undone. */

import { beginText } from '../../../config/begin.ts';
import { showMoment } from '../../../lib/moment.ts';
import { OperatorError } from '../../../model/errors.ts';
import { descendsFrom, lineageOf } from '../../../model/rewind.ts';
import type { RewindRequest } from '../../backups.ts';
import { binlogCatalog } from '../binlogs/catalog.ts';
import type { LogKind, Transaction } from '../binlogs/kind.ts';
import { cutter } from '../binlogs/moment.ts';
import { type Dated, type Plan, type RestorePlanRequest, readReplayRoute } from '../binlogs/plan.ts';
import { planTo } from '../binlogs/plan-to.ts';
import type { Keys } from '../codec/key.ts';
import type { Zstd } from '../codec/zstd.ts';
import { type BackupCatalog, type CatalogEntry, pick } from './catalog.ts';
import type { IncarnationId } from './manifest.ts';
import { openBackup } from './open.ts';

type RewindPlanRequest = RestorePlanRequest & Pick<RewindRequest, 'to'>;

/** The newest incarnation of this cluster's lineage that has a backup from before the moment; else the present one. */
const incarnationToRestore = (
  listing: readonly CatalogEntry[],
  { to, incarnationId }: RewindPlanRequest,
): IncarnationId => {
  const moment = to === 'latest' ? Number.POSITIVE_INFINITY : to.moment;
  const fitting = listing
    .flatMap(({ manifest, problem }) => (problem === undefined ? (manifest ?? []) : []))
    .filter(
      ({ incarnation, ended }) =>
        descendsFrom(incarnationId.incarnation, incarnation) && Date.parse(ended) <= moment,
    )
    .toSorted((a, b) => lineageOf(a.incarnation).rewinds - lineageOf(b.incarnation).rewinds);
  return { ...incarnationId, incarnation: (fitting.at(-1) ?? incarnationId).incarnation };
};

/** The cluster is down while it restores, so what is known to fail is refused. */
const refuseFailed = (listing: readonly CatalogEntry[], { manifest, whole }: Plan): void => {
  const { failed, replayStops } = listing.find(({ id }) => id === manifest.id)?.verification ?? {};
  if (failed !== undefined)
    throw new OperatorError(
      'refused',
      `backup ${manifest.id} has failed its verification: ${failed}`,
      `name another with --from, or fix the cause and run agent backup verify ${manifest.id}`,
    );
  if (replayStops !== undefined && whole > Date.parse(replayStops.at))
    throw new OperatorError(
      'refused',
      `backup ${manifest.id}: ${replayStops.because}`,
      `choose a time up to ${showMoment(Date.parse(replayStops.at))}`,
    );
};

/** `begin`: the same plan, written as `backup.begin`. */
export const planRewind = async (
  catalog: BackupCatalog,
  listing: readonly CatalogEntry[],
  request: RewindPlanRequest,
  signal: AbortSignal,
): Promise<Plan & { readonly begin: string }> => {
  const { id, to } = request;
  const incarnationId =
    id === undefined ? incarnationToRestore(listing, request) : pick(listing, id, catalog.store.where);
  const plan = await planTo(catalog, listing, { id, to, incarnationId }, signal);
  refuseFailed(listing, plan);
  return { ...plan, begin: beginText(plan.manifest.id, to) };
};

export interface GivenUp {
  readonly first: Transaction;
  readonly transactions: number;
  /** When the last one was written, ms since 1970. */
  readonly until: number;
}

/** The archived transactions from `moment` on. Reads the log in which that lies. Undefined if there are none. */
export const givenUpBy = async (
  { store }: BackupCatalog,
  backup: Dated,
  moment: number,
  options: Keys & { readonly kind: LogKind; readonly zstd: Zstd; readonly signal: AbortSignal },
): Promise<GivenUp | undefined> => {
  const { steps, reach } = await readReplayRoute(store, backup, options.signal);
  for (const step of steps.filter(({ log }) => Date.parse(log.last) >= moment)) {
    const { cut, each } = cutter(step, moment);
    const scan = options.kind.scan(each, step.log.before);
    for await (const piece of await openBackup(binlogCatalog(store, backup.manifest), step.log, options))
      scan.feed(piece);
    if (cut.end !== undefined && reach !== undefined)
      return { first: cut.end, transactions: reach.position.number - cut.end.number + 1, until: reach.at };
  }
  return undefined;
};
