/**
 * Lets a new member start from the newest backup if the primary's binary logs continue from it. No other server then has to
 * give a copy. Each pass checks that again during the fetch, and once more before the backup is used, because the primary may
 * have changed. If the backup is rejected, the reason is noted and the member gets a copy instead. Pure.
 */

import { showMoment } from '../../../../lib/moment.ts';
import { showDuration, showSize } from '../../../../lib/quantity.ts';
import type { CopyProgress, JoiningBackup } from '../../../../model/copy.ts';
import type { Facts } from '../../../../model/facts.ts';
import { peerStatus } from '../../../../model/peer.ts';
import { knownClaim } from '../../../../protocol/record/epochs.ts';
import { backoffLeft } from '../../desired/backoff.ts';
import type { Dialect } from '../../dialect/dialect.ts';
import { parseBinlogState, unnamedIn } from '../../gtid/mariadb-state.ts';
import { rebuildNote } from '../../notes.ts';
import type { CopyState, LogReach, Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { donorReportOf } from '../report.ts';
import type { CopyAttempts } from './scratch.ts';
import { copyNoteOf, type DatadirInput } from './scratch.ts';
import { longLogs, type Seed } from './seed.ts';

/**
 * How long the binary logs after a backup must still be kept, in ms. If a member has no data after a day, the primary waits
 * for it and purges none (logs-needed.ts).
 */
const marginMs = 86_400_000;

/** The maximum age of the backup, in ms. Replaying more than a day and a half of logs takes longer than a copy. */
const oldestMs = 1.5 * 86_400_000;

/** Why a backup was rejected for the current data directory; undefined while none was. */
export const refusedBackup = (facts: Facts, service: string): string | undefined =>
  copyNoteOf(facts, service).without;

const attemptsOf = (facts: Facts, service: string): { readonly count: number; readonly at: number } => {
  const { tries = 0, tried = 0 } = copyNoteOf(facts, service);
  return { count: tries, at: tried };
};

export const noteRefusal = (
  { facts, stage }: Pick<DatadirInput, 'facts' | 'stage'>,
  because: string,
): CopyAttempts => {
  const tries = attemptsOf(facts, stage).count + 1;
  return { ...copyNoteOf(facts, stage), without: because, tries, tried: facts.at.wall };
};

/**
 * Prefers the newest backup to `seed`, the source that would be used otherwise. A rebuilt server gets a copy, because the
 * backup may be of its own faulty data. After a failed backup a copy is used; if there is no donor, the backup is tried
 * again.
 */
export const orBackup = (
  { service, options }: Pick<Input, 'service' | 'options'>,
  facts: Facts,
  { source, hasNewerSeries }: Observed,
  seed: Seed,
): Seed => {
  const logs = source?.kind === 'known' ? source.value : 'whole';
  const isRebuilt = rebuildNote(service).read(facts.state).of !== undefined;
  if ((logs === 'whole' && !hasNewerSeries) || isRebuilt || options.backup === undefined) return seed;
  const isRefused = refusedBackup(facts, service) !== undefined;
  if (isRefused && (seed.kind !== 'wait' || backoffLeft(attemptsOf(facts, service), facts) > 0)) return seed;
  return {
    kind: 'backup',
    because: {
      whole: 'a newer series may refuse statements in the binary logs of the primary',
      long: longLogs,
      cut: 'the binary logs of the primary no longer reach back to the first transaction',
    }[logs],
  };
};

/** Whether the primary changed during the backup. MariaDB only: MySQL's data records every GTID that it contains. */
const hasMoved = ({ name }: Pick<Dialect, 'name'>, own: string, primaryGtids: string): boolean => {
  const states = [parseBinlogState(own), parseBinlogState(primaryGtids)] as const;
  return (
    name === 'mariadb' && states[0] !== undefined && unnamedIn(states[0], states[1] ?? new Map()).length > 0
  );
};

/** Why a replica cannot catch up from this backup; undefined when it can. */
export const whyCannotCatchUp = (
  dialect: Pick<Dialect, 'name' | 'behind' | 'errant'>,
  { position, before, made, began, spareBytes }: JoiningBackup,
  { gone, executed, expiry, logBytes }: LogReach,
): string | undefined => {
  const missing = dialect.behind(position, gone);
  const all = [position, before].filter((gtids) => gtids !== '').join(',');
  const errant = dialect.errant(all, executed);
  if (missing === undefined || errant === undefined)
    return `its position ${position} cannot be compared with that of the primary`;
  if (errant.length > 0) return `it has ${errant[0]}, which the primary lacks`;
  if (hasMoved(dialect, all, executed)) return 'the primary changed while the backup was made';
  if (missing > 0) return 'the primary has purged the binary logs that follow it';
  if (began - made > oldestMs)
    return `it is ${showDuration(began - made)} old, and a new member needs a backup from the last ${showDuration(oldestMs)}: agent backup now`;
  // The logs need space twice: as relay logs, which may arrive faster than they are applied, and as its own binary logs.
  if (spareBytes < 2 * logBytes)
    return `there is no room for the binary logs of the primary beside its data (twice ${showSize(logBytes)}): give this host a larger disk`;
  const left = made + expiry * 1_000 - began;
  if (expiry === 0 || left >= marginMs) return undefined;
  return `it is too old: binary logs expire after ${showDuration(expiry * 1_000)}, and a day is reserved for the restore`;
};

/** The allowed clock skew between two hosts, in ms. */
const skewMs = 60_000;

/** Rejects a backup that began (`made`) before the primary's agent started to watch its server without a break. */
const unwatched = (
  { facts, stage }: Pick<DatadirInput, 'facts' | 'stage'>,
  made: number,
): JoiningVerdict | undefined => {
  const primary = knownClaim(facts)?.holder.instance;
  const { executed, watchedSince: since } = donorReportOf(peerStatus(facts, primary), stage);
  if (executed === undefined || since === undefined)
    return {
      kind: 'wait',
      because: `the agent of ${primary ?? 'the primary'} reports no status for its server`,
    };
  if (since + skewMs <= made) return undefined;
  const from = `the agent of ${primary} has watched its server without a break only since ${showMoment(since)}`;
  return { kind: 'drop', because: `${from}, and the backup started before that` };
};

/** A fetch without progress for this long is dropped (a lost network disk, say), since others can give the data; in ms. */
const stillMs = 600_000;

const isFetchStalled = ({ at }: Facts, { phase, movedAt = at.wall }: CopyProgress): boolean =>
  ['connecting', 'receiving'].includes(phase) && at.wall - movedAt >= stillMs;

export type JoiningVerdict = { readonly kind: 'drop' | 'wait'; readonly because: string };

/** Whether to drop the backup or to wait. Undefined while it is being fetched, and once it may be used. */
export const evaluateJoining = (
  input: Pick<DatadirInput, 'dialect' | 'reach' | 'facts' | 'stage'>,
  { runs, progress }: CopyState,
): JoiningVerdict | undefined => {
  const { dialect, reach, facts } = input;
  const { joining, phase, from, because = 'the transfer was interrupted' } = progress ?? {};
  if (!runs && (phase !== 'done' || joining === undefined)) return { kind: 'drop', because };
  if (progress !== undefined && runs && isFetchStalled(facts, progress))
    return { kind: 'drop', because: `${from}: no progress for ${showDuration(stillMs)}` };
  if (joining !== undefined && reach?.kind === 'known') {
    const nowhere = whyCannotCatchUp(dialect, joining, reach.value);
    if (nowhere !== undefined) return { kind: 'drop', because: `${from}: ${nowhere}` };
    const doubt = unwatched(input, joining.made);
    if (doubt?.kind === 'drop') return { kind: 'drop', because: `${from}: ${doubt.because}` };
    return runs ? undefined : doubt;
  }
  if (runs) return undefined;
  return {
    kind: 'wait',
    because: reach?.kind === 'unknown' ? reach.because : 'the primary has not been queried yet',
  };
};
