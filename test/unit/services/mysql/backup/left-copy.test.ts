/** What a killed backup of MySQL left: seen by its note, ended on the server, then removed. */
import { describe, expect, it } from 'vitest';
import type { Row } from '../../../../../src/host/sql/port.ts';
import { copyNoteFile, decodeCopyNote } from '../../../../../src/model/backup-copy.ts';
import { observeLeftCopy } from '../../../../../src/services/mysql/backup/observe.ts';
import { mysqlProfile } from '../../../../../src/services/mysql/index.ts';
import type { LeftCopy } from '../../../../../src/services/mysql/observed.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, statementsOf, stepOf, told } from '../../../../support/builders/mysql-stages.ts';
import { AnsweringSql } from '../../../../support/fakes/answering-sql.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };
const directory = '/var/tmp/hostkeel-backup-1';
const notePath = `/var/lib/hostkeel/${copyNoteFile}`;

const look = (
  note: string | undefined,
  boot = 'now',
  alive = true,
  said: readonly Row[] | Error = [{ id: 5 }],
) => {
  const files = new FakeFiles(new FakeClock());
  if (note !== undefined) files.put(notePath, note);
  if (alive) files.put('/proc/77/stat', '77 (a) b) S 1 77 77 0 -1 0 9 0 0 0 1 1 0 0 20 0 7 0 4711 1000 9\n');
  const sql = new AnsweringSql().on(directory, said);
  return observeLeftCopy({ files, sql }, '/s', boot, ctx);
};
const note = JSON.stringify({ v: 1, directory, pid: 77, boot: 'now' });

describe('a copy that was begun for a backup', () => {
  it('is a leftover once its process is gone or the host has rebooted', async () => {
    expect(await look(undefined)).toBeUndefined();
    expect(await look(note)).toBeUndefined();
    const left = { directory, filledBy: 5 };
    expect(await look(note, 'now', false)).toEqual(left);
    expect(await look(note, 'later')).toEqual(left);
  });

  it('knows its process by the start time, since boot ids differ within a container and pids are reused', async () => {
    const startedAt = (started: string) => JSON.stringify({ ...JSON.parse(note), started });
    expect(await look(startedAt('4711'), 'of the sandbox')).toBeUndefined();
    expect(await look(startedAt('4000'))).toBeDefined();
    expect(await look(startedAt('4711'), 'now', false)).toBeDefined();
  });

  it('stays while the server may still write it', async () => {
    const answers = (said: string) => look(note, 'later', false, new Error(said));
    expect(await answers('root at /s: no answer within 1500 ms')).toBeUndefined();
    expect(await answers('cannot log in as root at /s: ER_CON_COUNT_ERROR 1040: …')).toBeUndefined();
    expect(await answers('cannot log in as root at /s: ECONNREFUSED: …')).toEqual({ directory });
    expect(await answers('root at /s: SELECT …: ER_NO_SUCH_TABLE 1146: …')).toEqual({ directory });
    expect(await answers('cannot log in as root at /s: ENOENT: …')).toEqual({ directory });
  });

  it('is not taken from a damaged note', () => {
    for (const text of ['', '{"v":1', '{"v":2}', JSON.stringify({ v: 1, directory: 'x', pid: 1, boot: '' })])
      expect(decodeCopyNote(text)).toBeUndefined();
  });

  const wants = (leftCopy?: LeftCopy) =>
    mysqlProfile
      .desired(inputOf(), by.facts(), { ...by.observed(), ...(leftCopy && { leftCopy }) })
      .find(({ name }) => name === 'mysql/left-copy')?.wants ?? [];

  it('is removed once the server has ended it', () => {
    expect(wants()).toEqual([]);
    const filled = wants({ directory, filledBy: 5 });
    expect(statementsOf(filled, 'end-copy')).toEqual(['KILL 5']);
    const end = 'wait until the server has stopped copying';
    expect(told(filled).at(-1)).toBe(end);
    expect(told(wants({ directory, filledBy: 0 }))).toEqual([end]);
    const step = stepOf(wants({ directory }), 'rm-copy');
    expect(step.kind === 'command.run' && step.argv.slice(-2)).toEqual([directory, notePath]);
  });
});
