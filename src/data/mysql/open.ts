/**
 * Opens copied data once, closed and without network. The server puts it in order then, and forgets whom the other one followed and
 * by which password: it would go on with that at its first start.
 */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { leftOutByClone } from '../../model/copy.ts';
import { OperatorError } from '../../model/errors.ts';
import { asOwnerOf } from '../own-server.ts';
import { runTool } from '../tool.ts';
import type { Donor } from './donor.ts';
import type { MysqlPrograms } from './programs.ts';
import { writeForServer } from './server-file.ts';

export interface OpenInput {
  readonly data: string;
  /** An own directory of the data's user. */
  readonly scratch: string;
  readonly donor: Donor;
  readonly signal: AbortSignal;
  readonly programs: MysqlPrograms;
}

/** Who a server is, and what somebody set on it for good: neither is for another one. */
const notShared = ['auto.cnf', 'mysqld-auto.cnf'];

/** NULL, as MySQL writes it into a file. */
const nothing = '\\N';

const lacks = (what: string, remedy: string): OperatorError =>
  new OperatorError('failed', `the copy lacks ${what}`, remedy);

/** Answers gtid_executed of the copy. */
export const openOnce = async ({ data, scratch, donor, signal, programs }: OpenInput): Promise<string> => {
  const [statements, answer] = [join(scratch, 'open.sql'), join(scratch, 'position.txt')];
  await rm(answer, { force: true });
  await writeForServer(
    statements,
    `RESET REPLICA ALL;
SELECT GTID_SUBSET('${donor.executed}', @@global.gtid_executed), (${leftOutByClone.replaceAll('\n', ' ')}), REPLACE(@@global.gtid_executed, '\\n', '') INTO OUTFILE '${answer}';
SHUTDOWN;
`,
  );
  const args = [
    '--no-defaults',
    `--datadir=${data}`,
    `--tmpdir=${scratch}`,
    ...donor.layout,
    `--socket=${join(scratch, 's.sock')}`,
    `--pid-file=${join(scratch, 'pid')}`,
    `--relay-log=${join(scratch, 'relay')}`,
    '--skip-networking',
    '--skip-log-bin',
    '--gtid-mode=ON',
    '--enforce-gtid-consistency=ON',
    '--skip-replica-start',
    '--event-scheduler=OFF',
    '--loose-mysqlx=OFF',
    '--read-only=ON',
    '--super-read-only=ON',
    `--secure-file-priv=${scratch}`,
    `--init-file=${statements}`,
  ];
  await runTool([...(await asOwnerOf(scratch)), ...programs.server(args)], signal);
  const [hasAll, leftOut, executed = ''] = (await readFile(answer, 'utf8').catch(() => ''))
    .trim()
    .split('\t');
  if (hasAll !== '1')
    throw lacks(
      'something of what the other server had when it began',
      'nothing is to be done: it is copied anew',
    );
  if (leftOut !== nothing)
    throw lacks(`${leftOut}: MySQL copies only InnoDB's tables`, 'make it one of InnoDB on the writer');
  await Promise.all(notShared.map((name) => rm(join(data, name), { force: true })));
  return executed;
};
