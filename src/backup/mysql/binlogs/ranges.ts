/** The time ranges that a point-in-time restore can reach, according to the manifests and verifications. Pure. */
import type { RestorableRange } from '../../../model/backup.ts';
import type { CatalogEntry } from '../full/catalog.ts';
import { hasFailed } from '../full/verification.ts';
import { type Archive, type Dated, replayRouteIn } from './plan.ts';
import { showPoint } from './point.ts';

type Backup = Dated & Pick<CatalogEntry, 'verification'>;

interface Span {
  readonly from: number;
  readonly to: number;
  readonly stops?: string;
}

/** The time range that one backup covers. Undefined if no log leads beyond the backup. */
const spanOf = (archive: Archive, backup: Backup, all: readonly Backup[]): Span | undefined => {
  const from = Math.ceil(Date.parse(backup.manifest.ended) / 1_000) * 1_000;
  const { reach, missing } = replayRouteIn(archive, backup);
  const to = Math.max(from, reach?.at ?? 0);
  // A transaction that stopped the replay from one backup stops it from any earlier one.
  const [stop] = all
    .filter(({ at }) => at >= backup.at)
    .flatMap(({ verification }) => verification?.replayStops ?? [])
    .toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
  if (stop !== undefined)
    return { from, to: Math.max(from, Math.min(to, Date.parse(stop.at))), stops: stop.because };
  if (missing !== undefined)
    return { from, to, stops: `the binary logs up to ${showPoint(missing)} are missing or damaged` };
  return reach === undefined || reach.end < from ? undefined : { from, to };
};

/** `backups`: the complete ones of one incarnation, the oldest first. */
export const rangesOf = (archive: Archive, backups: readonly Backup[]): readonly RestorableRange[] => {
  const spans: Span[] = [];
  for (const backup of backups.filter((one) => !hasFailed(one))) {
    const last = spans.at(-1);
    const isCovered =
      last !== undefined && last.stops === undefined && last.to >= Date.parse(backup.manifest.ended);
    const span = isCovered ? undefined : spanOf(archive, backup, backups);
    if (span === undefined) continue;
    if (last === undefined || span.from > last.to) spans.push(span);
    else if (span.to >= last.to) spans[spans.length - 1] = { ...span, from: last.from };
  }
  const iso = (ms: number): string => new Date(ms).toISOString();
  return spans.map(({ from, to, ...rest }) => ({ from: iso(from), to: iso(to), ...rest }));
};
