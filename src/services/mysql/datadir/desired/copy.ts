/**
 * Fills the scratch directory with a copy of another server's data, or with a backup. A separate unit does the work and
 * outlives the agent; a pass only watches it. An unfinished copy is removed and retried with a growing backoff. Pure.
 */

import { showDuration, showSize } from '../../../../lib/quantity.ts';
import { describeBegin } from '../../../../model/backup.ts';
import type { CopyProgress } from '../../../../model/copy.ts';
import type { Facts } from '../../../../model/facts.ts';
import { sourceBegin } from '../../../../model/source.ts';
import type { Want } from '../../../../model/want.ts';
import { lastActivated } from '../../../../protocol/record/epochs.ts';
import { stopUnit } from '../../../common/wants.ts';
import { backoffLeft, type Failures } from '../../desired/backoff.ts';
import { command, detached, note, waitFor } from '../../desired/steps.ts';
import { joinedNote } from '../../notes.ts';
import type { CopyState } from '../../observed.ts';
import { copyPackageWant, recipientCommand, recipientUnit } from '../copies.ts';
import { type InitRecord, isFetched, names } from '../marker.ts';
import { evaluateJoining, noteRefusal, refusedBackup } from './joining.ts';
import type { CopyAttempts } from './scratch.ts';
import {
  copyNote,
  copyNoteOf,
  type DatadirInput,
  identityOf,
  makeScratch,
  readBack,
  removeInterrupted,
  removeScratch,
  writeInit,
} from './scratch.ts';
import type { Seed } from './seed.ts';

/** The failed copies for the current data directory. */
export const failuresOf = (facts: Facts, service: string): Failures => {
  const { count, at, because = '' } = copyNoteOf(facts, service);
  return count !== undefined && at !== undefined ? { count, at, because } : { count: 0, at: 0, because: '' };
};

const noteCopies = ({ stage }: DatadirInput, noted: CopyAttempts, because: string): Want =>
  note(stage, 'copy', { notes: copyNote(stage).write(noted) }, because);

/** A suffix for messages about a copy: why no backup is used instead. */
const insteadOf = ({ facts, stage }: DatadirInput): string => {
  const refused = refusedBackup(facts, stage);
  return refused === undefined ? '' : `; not from a backup: ${refused}`;
};

/** Describes a copy's progress: `12 GiB of 40 GiB, 90 MiB/s, 5m left`. */
export const describeCopy = (progress: CopyProgress): string => {
  const { phase, bytes, total: expected, bytesPerSecond, doing } = progress;
  const total = Math.max(expected, bytes);
  if (phase === 'connecting') return 'connecting';
  if (phase === 'preparing' && doing !== undefined) return doing;
  if (phase !== 'receiving') return `all ${showSize(bytes)} received; preparing the data for the server`;
  const so = `${showSize(bytes)} of ${showSize(total)}`;
  if (bytesPerSecond === 0) return so;
  const left = Math.ceil((total - bytes) / bytesPerSecond) * 1_000;
  return `${so}, ${showSize(bytesPerSecond)}/s, ${showDuration(left)} left`;
};

const isOfBackup = ({ state: { init } }: DatadirInput): boolean =>
  init.kind === 'ok' && init.value.restored !== undefined;

const isOfSource = ({ beginning }: DatadirInput): boolean =>
  beginning?.kind === 'restore' && beginning.which === sourceBegin;

/** Notes that this server has just joined. The note is cleared once it has caught up. */
const noteJoined = (input: DatadirInput, because: string): Want => {
  const notes = joinedNote(input.stage).write({ server: identityOf(input) });
  return note(input.stage, 'joined', { notes }, because);
};

/** The next steps after a copy has succeeded. */
const afterCopy = (input: DatadirInput, next: Omit<InitRecord, 'v' | 'server'>, because: string) => [
  writeInit(input, { v: 1, server: identityOf(input), ...next }, because),
  ...(copyNote(input.stage).isEmpty(input.facts.state) ? [] : [noteCopies(input, {}, because)]),
  readBack('the copy is found'),
];

const isJoining = ({ state: { init } }: DatadirInput): boolean =>
  init.kind === 'ok' && init.value.phase === 'joining';

/**
 * Why the backup being fetched is no longer the right one; undefined while it is. `backup.begin` may have been corrected, or
 * another host may have become the primary. If that is not known now, the fetched data stays.
 */
const outdated = (input: DatadirInput): string | undefined => {
  const { state, beginning, facts } = input;
  const { init } = state;
  // All others were lost, and the cluster begins again.
  if (isJoining(input) && facts.roles.kind === 'known' && lastActivated(facts.roles.value) === undefined)
    return 'there is no longer a primary to replicate from';
  const fetched = init.kind === 'ok' && init.value.phase === 'copying' ? init.value.restored : undefined;
  if (fetched === undefined || beginning?.kind === 'wait') return undefined;
  if (beginning === undefined) return 'the cluster no longer starts from this backup';
  return beginning.which === fetched
    ? undefined
    : `backup.begin is ${beginning.which} now, and was ${fetched}`;
};

const dropBackup = (input: DatadirInput, runs: boolean, because: string): readonly Want[] => [
  ...(runs ? [stopUnit(input.stage, recipientUnit(input.stage), because)] : []),
  removeScratch(input, because),
  readBack('the backup is gone'),
];

const watch = (input: DatadirInput, copy: CopyState): readonly Want[] => {
  const { runs, progress } = copy;
  const other = outdated(input);
  if (other !== undefined) return dropBackup(input, runs, other);
  const verdict = isJoining(input) ? evaluateJoining(input, copy) : undefined;
  if (verdict?.kind === 'drop') {
    const { because } = verdict;
    // The refusal is noted first, so that after any interruption a copy is tried before another backup.
    return [noteCopies(input, noteRefusal(input, because), because), ...dropBackup(input, runs, because)];
  }
  // When all other hosts are gone, an operator must decide how to go on.
  if (verdict?.kind === 'wait' && input.beginning?.kind === 'wait') return input.beginning.wants;
  if (verdict?.kind === 'wait')
    return [
      waitFor(
        'barrier',
        'the primary reports whether its binary logs continue from the backup',
        ['the primary'],
        verdict.because,
      ),
    ];
  const isBackup = isOfBackup(input);
  const from =
    progress?.from ?? (isOfSource(input) ? 'the source' : isBackup ? 'a backup' : 'another server');
  const what = `the copy from ${from}`;
  if (runs) {
    const how = progress === undefined ? 'starting' : describeCopy(progress);
    return [waitFor('barrier', `${what} is complete`, [from], `${how}${insteadOf(input)}`)];
  }
  // A server with data may have come up meanwhile, or be unreachable. The fetched backup waits until that is known.
  if (isBackup && input.beginning?.kind === 'wait' && ['none', 'done'].includes(progress?.phase ?? ''))
    return input.beginning.wants;
  if (progress?.phase === 'none')
    return afterCopy(input, { phase: 'making', unpreceded: true }, 'there is no backup to begin with');
  if (progress?.phase === 'done') {
    const restored = isBackup ? { restored: progress.restored ?? from } : {};
    const because = `${what} is complete`;
    return [
      ...(isJoining(input) ? [noteJoined(input, because)] : []),
      ...afterCopy(input, { phase: 'moving', ...restored }, because),
    ];
  }
  const because = progress?.because ?? 'the transfer was interrupted';
  const noted = copyNoteOf(input.facts, input.stage);
  const { count } = failuresOf(input.facts, input.stage);
  return [
    noteCopies(input, { ...noted, count: count + 1, at: input.facts.at.wall, because }, because),
    removeScratch(input, `${what} failed: ${because}`),
    readBack('the partial copy is removed'),
  ];
};

/** Where the data comes from, and the command that fetches it. */
interface Source {
  readonly from: string;
  readonly take: readonly string[];
  /** What the init record in the data directory says about the copy. */
  readonly origin: Pick<InitRecord, 'phase' | 'restored'>;
  readonly because: string;
}

const sourceOf = ({ datadir, place, stage, beginning }: DatadirInput, seed: Seed): Source | undefined => {
  const scratch = `${datadir}/${names.scratch}`;
  if (beginning?.kind === 'restore') {
    const { which, because } = beginning;
    const from = describeBegin(which);
    const take = ['/usr/bin/agent', 'restore', '--begin', which, '--into', scratch];
    return { from, take, origin: { phase: 'copying', restored: which }, because };
  }
  if (seed.kind === 'backup') {
    const take = ['/usr/bin/agent', 'restore', '--join', '--into', scratch];
    return { from: describeBegin('latest'), take, origin: { phase: 'joining' }, because: seed.because };
  }
  if (seed.kind !== 'copy') return undefined;
  const { from, because } = seed;
  return {
    from: from.instance,
    take: recipientCommand(scratch, from, place, stage),
    origin: { phase: 'copying' },
    because,
  };
};

const begin = (input: DatadirInput, { from, take, origin, because }: Source): readonly Want[] => {
  const { stage, dialect } = input;
  const unit = recipientUnit(stage);
  const argv = detached(unit, `a copy from ${from}`, ['CPUWeight=50', 'Nice=5', 'OOMScoreAdjust=500'], take);
  return [
    ...(dialect.name === 'mariadb' ? [copyPackageWant('it is needed to copy the data')] : []),
    writeInit(input, { v: 1, server: identityOf(input), ...origin }, because),
    makeScratch(input, because),
    command(stage, 'copy', argv, because),
    waitFor('barrier', `the copy from ${from} is complete`, [from], `${because}${insteadOf(input)}`),
  ];
};

/**
 * Starts or watches a copy. Undefined when the directory is not to be filled with a copy. These waits do not hold up
 * Orchestrator: it may be needed for the failover that this server is waiting for.
 */
export const copyWants = (input: DatadirInput): readonly Want[] | undefined =>
  fillingWants(input)?.map((want) => (want.kind === 'wait' ? { ...want, apart: true } : want));

const fillingWants = (input: DatadirInput): readonly Want[] | undefined => {
  const { state, seed, beginning, copy, facts, stage } = input;
  if (isFetched(state.init) && state.scratch !== undefined) {
    if (copy?.kind === 'known') return watch(input, copy.value);
    return [
      waitFor(
        'local',
        'the state of the copy is read',
        [recipientUnit(stage)],
        copy?.because ?? 'the copy was started',
      ),
    ];
  }
  if (beginning?.kind === 'wait') return beginning.wants;
  const source = sourceOf(input, seed);
  if (source === undefined && seed.kind === 'wait')
    return [waitFor('barrier', seed.until, seed.for, `${seed.because}${insteadOf(input)}`)];
  if (source === undefined) return undefined;
  if (state.scratch !== undefined) return removeInterrupted(input);
  const failures = failuresOf(facts, stage);
  // The backoff applies to the source that failed, not to one that was corrected since.
  const left = outdated(input) === undefined ? backoffLeft(failures, facts) : 0;
  if (left === 0) return begin(input, source);
  const again = `${failures.because}; it is tried again in ${showDuration(left)}`;
  const until =
    beginning === undefined
      ? 'another server can provide a copy'
      : `the ${isOfSource(input) ? 'data' : 'backup'} is fetched`;
  const wait = waitFor('barrier', until, [source.from], again);
  // Another server's copy may fail for a passing reason. A backup or a source that is refused stays so.
  const remedy = 'agent status --watch # after you have corrected that; the agent tries again by itself';
  return [{ ...wait, due: facts.at.mono + left, ...(beginning !== undefined && { remedy }) }];
};
