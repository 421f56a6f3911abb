/**
 * Decides what fills an empty data directory. A unit of its own reads the repository, and restores if `backup.begin` says
 * so. A new database is made only after it has answered that there is no backup. Pure.
 */
import { runtimeDirectory } from '../../../model/places.ts';
import { type BeginAnswer, backupUnitOf, beginEmpty, notesOf } from '../../../model/repository.ts';
import type { FileWant, Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { stoppedTimer, unitPathOf } from '../../common/desired-timer.ts';
import { fingerprintOf } from '../../common/fingerprint.ts';
import { absent, lasting, loadAndStart, waitFor } from '../../common/wants.ts';
import { commandUnit, timerFilesOf } from './desired-timers.ts';
import type { BackupsSeen } from './observe.ts';
import type { Backed } from './options.ts';

const unitOf = (service: string): string => `${backupUnitOf(service, 'begin')}.service`;
const notePath = (service: string, note: 'question' | 'answer'): string =>
  `${runtimeDirectory}/${notesOf(service)[note]}`;

/** An answer counts for as long as its run took, within these bounds in ms. Then the repository is asked again. */
const countsMs = { least: 30_000, most: 600_000 };

const isFresh = ({ began, ended }: BeginAnswer, now: number): boolean =>
  Math.abs(now - ended) < Math.min(Math.max(ended - began, countsMs.least), countsMs.most);

/** `begin`: the value of `agent restore --begin`. Absent: the repository is only asked whether it is empty. */
interface Beginning extends Pick<Backed, 'service' | 'server'> {
  readonly begin: string | undefined;
}

const unitFile = ({ service, begin, server }: Beginning): FileWant => {
  const command = `restore --service ${service} --begin "${begin ?? beginEmpty}" --into ${server.datadir}`;
  const text = commandUnit(
    `fill the empty data directory of ${service} from its backups`,
    command,
    'Type=exec\n',
  );
  return lasting(textFile(unitPathOf(unitOf(service)), text, 'the data directory is empty'));
};

/** The wants that hold back a new database. Empty when it may be made. `settings`: pgBackRest's file, if there is one. */
export const beginWants = (
  beginning: Beginning,
  settings: readonly FileWant[],
  seen: BackupsSeen,
  now: number,
): readonly Want[] => {
  const { service, begin } = beginning;
  const unit = unitOf(service);
  const file = unitFile(beginning);
  const asked = fingerprintOf([...settings, file]);
  const { unit: state, answer: last } = seen.begin ?? {};
  const answer = last?.asked === asked ? last : undefined;
  const until = begin === undefined ? 'the repository is read' : `${service} is restored (${begin})`;
  const failed = answer?.refusal === undefined ? '' : `the last try: ${answer.refusal.because}; `;
  const wait = waitFor('local', until, [unit], `${failed}see journalctl -u ${unit}`);
  if (state?.kind !== 'known' || !['inactive', 'failed'].includes(state.value.active)) return [wait];
  // Started again with the new data, a timer makes the first backup at once.
  const stopped = seen.timers.map((timer) => stoppedTimer(timerFilesOf(service, timer), 'there is no data'));
  if (answer !== undefined && isFresh(answer, now))
    return answer.refusal === undefined ? stopped : [{ kind: 'refuse', ...answer.refusal }];
  const because = 'the data directory is empty, and the repository may have backups';
  const question: FileWant = { ...file, path: notePath(service, 'question'), mode: 0o600, content: [asked] };
  return [...stopped, question, file, ...loadAndStart(service, unit, because), wait];
};

export const beginFiles = (service: string): readonly string[] => [
  notePath(service, 'answer'),
  notePath(service, 'question'),
  unitPathOf(unitOf(service)),
];

/** With data in place, an old answer must not count for the next time that the directory is empty. */
export const begunWants = (service: string): readonly Want[] =>
  beginFiles(service).map((path) => absent(path, 'the data directory is filled'));
