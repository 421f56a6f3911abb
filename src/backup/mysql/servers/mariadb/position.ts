/**
 * Sets the GTID position in copied data. Without it, a copy of a primary starts replicating from the oldest binary log, and
 * loses rows without an error.
 */

import { join } from 'node:path';
import { readFile, rm } from '../../../../host/files/guarded.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { unlessStill } from '../../../runner/unless-still.ts';
import { runConfined } from '../confined.ts';
import { notStopped, writeForServer } from '../own-server.ts';
import { type MariadbPrograms, mariadbPrograms } from './programs.ts';
import { appliedIn } from './recover.ts';
import { serverOn } from './scratch-server.ts';

const gtid = /^\d+-\d+-\d+$/;

const partsOf = (text: string): readonly string[] => {
  const parts = text.split(',').map((part) => part.trim());
  const wrong = parts.find((part) => !gtid.test(part));
  if (wrong === undefined) return parts;
  throw new OperatorError(
    'failed',
    `"${wrong}" is not a GTID, so the position of the copy is unknown`,
    'copy from a server that replicates by GTID',
  );
};

const serverOf = (part: string): string => part.slice(0, part.lastIndexOf('-'));
const domainOf = (part: string): string => part.slice(0, part.indexOf('-'));
const numberOf = (part: string): number => Number(part.slice(part.lastIndexOf('-') + 1));

/** gtid_binlog_state of the source. The primary may have changed while the data was read. */
export interface SourceStates {
  /** Before the copy began: all of it is in the copy. */
  readonly before: string;
  /** After the copy. Numbers grow by one in each domain, so every GTID not above the position is in the copy. */
  readonly after: string;
}

/** The gtid_binlog_state of the copied data. A domain's last entry counts as its newest, so `position` goes last. */
export const stateAt = ({ before, after }: SourceStates, position: string): string => {
  const newest = partsOf(position);
  const reached = new Map(newest.map((part) => [domainOf(part), numberOf(part)]));
  const within = (after === '' ? [] : partsOf(after)).filter(
    (part) => numberOf(part) <= (reached.get(domainOf(part)) ?? 0),
  );
  const known = [...(before === '' ? [] : partsOf(before)), ...within];
  const servers = new Map(known.map((part) => [serverOf(part), part]));
  for (const part of newest) servers.delete(serverOf(part));
  return [...servers.values(), ...newest].join(',');
};

/** In each domain, the later of the two. */
const furthest = (position: string, applied: readonly string[]): string => {
  const domains = Map.groupBy([...partsOf(position), ...applied], domainOf);
  return [...domains.values()]
    .map((parts) => parts.reduce((one, other) => (numberOf(other) > numberOf(one) ? other : one)))
    .join(',');
};

export interface PositionInput extends SourceStates {
  /** Prepared data that no server uses yet. The server runs as its owner. */
  readonly directory: string;
  /** The data's own record overrides it where that is further. */
  readonly position: string;
  /** Statements to run first. They leave no trace in a binary log. */
  readonly first?: readonly string[];
  readonly signal: AbortSignal;
  readonly programs?: MariadbPrograms;
  /** How long the server may stand still. */
  readonly patienceMs?: number;
}

const isSame = (a: string, b: string): boolean =>
  a.split(',').toSorted().join(',') === b.split(',').toSorted().join(',');

/**
 * Starts a server that writes the position: no network, read-only, no replication. The last statement shuts it down. After a
 * failed statement it skips the rest, and runs until it is stopped. Success is judged by the position that it reports.
 */
export const setPosition = async (input: PositionInput): Promise<void> => {
  const { directory, signal } = input;
  const position = furthest(input.position, await appliedIn(directory));
  const { server } = input.programs ?? mariadbPrograms;
  const state = stateAt(input, position);
  const statements = join(directory, 'position.sql');
  const answer = join(directory, 'position.txt');
  await rm(answer, { force: true });
  await writeForServer(
    statements,
    `${(input.first ?? []).map((statement) => `${statement};\n`).join('')}RESET MASTER;
SET GLOBAL gtid_binlog_state = '${state}';
SET GLOBAL gtid_slave_pos = '${position}';
SELECT @@global.gtid_slave_pos, @@global.gtid_binlog_state INTO OUTFILE '${answer}' FIELDS TERMINATED BY ' ';
SHUTDOWN;
`,
  );
  const own = ['socket', 'pid-file'].map((name) => `--${name}=${join(directory, `s.${name}`)}`);
  const argv = [
    ...(await serverOn(directory, server)),
    ...own,
    '--skip-networking',
    '--skip-slave-start',
    '--read-only=ON',
    '--log-bin=binlog',
    '--server-id=1',
    '--ignore-db-dirs=lost+found',
    `--init-file=${statements}`,
  ];
  const run = (still: AbortSignal) => runConfined(directory, argv, AbortSignal.any([signal, still]));
  await unlessStill(run, notStopped, input.patienceMs);
  const [found = '', has = ''] = (await readFile(answer, 'utf8').catch(() => '')).trim().split(' ');
  for (const path of [statements, answer]) await rm(path, { force: true });
  if (isSame(found, position) && isSame(has, state)) return;
  throw new OperatorError(
    'failed',
    `the copy should be at GTID position ${position}, but the server reports "${found}"`,
    'no action needed: the agent copies the data again',
  );
};
