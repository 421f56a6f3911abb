/** Tools whose exit codes lie: what they left decides. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../../../../lab/apt.ts';
import { backUpMariadb } from '../../../../../../src/backup/mysql/servers/mariadb/back-up.ts';
import { setPosition, stateAt } from '../../../../../../src/backup/mysql/servers/mariadb/position.ts';
import {
  prepareMemory,
  removeBackupToolFiles,
  unpackMariadb,
} from '../../../../../../src/backup/mysql/servers/mariadb/restore.ts';
import { endOf } from '../../../../../../src/backup/mysql/servers/own-server.ts';

const top = mkdtempSync(join(tmpdir(), 'hk-data-'));
afterAll(() => rmSync(top, { recursive: true, force: true }));
const { signal } = new AbortController();

let serial = 0;
const fresh = (): string => {
  serial += 1;
  const directory = join(top, String(serial));
  mkdirSync(directory);
  return directory;
};

/** All three programs are this script. */
const scripted = (script: string) => {
  const program = join(fresh(), 'program');
  writeFileSync(program, `#!/bin/sh\n${script}\n`);
  chmodSync(program, 0o755);
  return { backup: program, stream: program, server: program };
};

const share = { workers: 4, streams: 4, memoryBytes: 2 ** 30 };

const unpack = (script: string, directory: string) =>
  unpackMariadb(Readable.from(['data']), directory, {
    share,
    signal,
    programs: scripted(`cat >/dev/null; cd "$3"; ${script}`),
  });

describe('a backup', () => {
  const backUp = (script: string) =>
    backUpMariadb({ socket: '/s', scratch: '/t', signal, programs: scripted(script) });

  it('reports its position once it is complete', async () => {
    const backup = backUp(`echo data; echo "GTID of the last change '0-1-565'" >&2`);
    expect(await text(backup.output)).toBe('data\n');
    expect(backup.position()).toBe('0-1-565');
  });

  it('without a position says what is missing', async () => {
    const backup = backUp('echo data');
    await text(backup.output);
    expect(() => backup.position()).toThrow('did not report the GTID position');
  });
});

describe('what is unpacked', () => {
  const whole =
    'touch xtrabackup_info; printf "binlog.000004\\t597\\t0-1-2,1-1-7\\n" > xtrabackup_binlog_info';

  it('returns its position', async () => {
    expect(await unpack(whole, fresh())).toBe('0-1-2,1-1-7');
  });

  it('is read by the later names of its files, too', async () => {
    expect(await unpack(whole.replaceAll('xtrabackup', 'mariadb_backup'), fresh())).toBe('0-1-2,1-1-7');
  });

  it.each(['true', whole.replace('touch xtrabackup_info;', '')])(
    'is refused when the file is missing that is sent last, whatever the exit code: %s',
    async (script) => {
      await expect(unpack(script, fresh())).rejects.toThrow('is incomplete: it has no xtrabackup_info');
    },
  );

  it('is refused when one thread of mbstream could not create its file, and the others went on', async () => {
    await ensurePackages(['mariadb-backup']);
    const cwd = fresh();
    const files = ['ibdata1', 'xtrabackup_binlog_info', 'xtrabackup_info'];
    for (const name of files) writeFileSync(join(cwd, name), 'rows');
    const stream = (...names: string[]) =>
      Readable.from([execFileSync('mbstream', ['-c', ...names], { cwd })]);
    await unpackMariadb(stream(...files), fresh(), { share, signal });
    // It makes only one level of directories.
    mkdirSync(join(cwd, 'a/b'), { recursive: true });
    writeFileSync(join(cwd, 'a/b/orders.ibd'), 'rows');
    const unpacking = unpackMariadb(stream('a/b/orders.ibd', ...files), fresh(), { share, signal });
    await expect(unpacking).rejects.toThrow(/^mbstream: .*(Can't create|failed)/);
  }, 300_000);

  it.each([
    [0, 100],
    [50, 400],
    [5_000, 1_024],
  ])('with %i MiB of redo log is prepared in %i MiB', (redo, memory) => {
    expect(prepareMemory(redo * 2 ** 20, share)).toBe(memory * 2 ** 20);
  });

  it('needs an empty directory', async () => {
    const directory = fresh();
    writeFileSync(join(directory, 'ibdata1'), '');
    await expect(unpack(whole, directory)).rejects.toThrow('is not empty');
  });

  it('keeps nothing of the tools in the end', async () => {
    const directory = fresh();
    await unpack(`${whole}; touch backup-my.cnf ibdata1`, directory);
    await removeBackupToolFiles(directory);
    expect(readdirSync(directory)).toEqual(['ibdata1']);
  });
});

describe('the position of a copy', () => {
  it.each([
    ['', '0-1-5', '0-1-5'],
    ['0-1-3,0-2-4', '0-2-9', '0-1-3,0-2-9'],
    ['0-2-4,0-1-5', '0-2-4', '0-1-5,0-2-4'],
    ['0-1-3,1-1-8', '0-3-4,1-1-8', '0-1-3,0-3-4,1-1-8'],
  ])('after "%s", at %s, is %s: the newest of a domain comes last', (before, position, state) => {
    expect(stateAt({ before, after: before }, position)).toBe(state);
  });

  it.each([
    ['the writes moved', '0-1-100', '0-1-150,0-2-220', '0-2-200', '0-1-150,0-2-200'],
    ['they came back after it was made', '0-1-100', '0-2-200,0-1-260', '0-2-200', '0-1-100,0-2-200'],
    ['a server wrote for the first time, and later', '0-1-100', '0-1-100,0-2-300', '0-1-100', '0-1-100'],
    ['another domain is new', '0-1-100', '0-1-100,1-1-7', '0-1-100', '0-1-100'],
  ])('knows what it has of a server where %s', (_, before, after, position, state) => {
    expect(stateAt({ before, after }, position)).toBe(state);
  });

  it('must not be empty, or contain anything that could end a statement', () => {
    expect(() => stateAt({ before: '', after: '' }, '')).toThrow('is not a GTID');
    expect(() => stateAt({ before: "0-1-1'; DROP", after: '' }, '0-1-1')).toThrow('is not a GTID');
    expect(() => stateAt({ before: '', after: "0-1-1'; DROP" }, '0-1-1')).toThrow('is not a GTID');
  });

  it.each([
    ['says nothing', 'true'],
    ['has another', 'echo "0-1-4 0-1-4" > "$out"'],
  ])('is not taken from a server that %s and exits with 0', async (_, script) => {
    const input = { directory: fresh(), before: '', after: '', position: '0-1-5', signal };
    const programs = scripted(`out=position.txt; ${script}`);
    await expect(setPosition({ ...input, programs })).rejects.toThrow('should be at GTID position 0-1-5');
  });

  it('times out if the server does not exit: it skips SHUTDOWN after a failed statement', async () => {
    const input = { directory: fresh(), before: '', after: '', position: '0-1-5' };
    const own = { signal, programs: scripted('exec sleep 600'), patienceMs: 50 };
    await expect(setPosition({ ...input, ...own })).rejects.toThrow('neither read nor written');
  });

  it('waits for a server that writes for longer than it may stand still', async () => {
    const input = { directory: fresh(), before: '', after: '', position: '0-1-5', signal, patienceMs: 2_000 };
    const write = 'dd if=/dev/zero of=pages bs=1M count=5 conv=fsync status=none; sleep 0.3';
    const programs = scripted(`for n in $(seq 10); do ${write}; done; echo 0-1-5 0-1-5 >position.txt`);
    await expect(setPosition({ ...input, programs })).resolves.toBeUndefined();
  });

  it('times out with MySQL too', async () => {
    await endOf({ ended: Promise.resolve() }, 600_000);
    await expect(endOf({ ended: new Promise(() => undefined) }, 50)).rejects.toThrow('does not stop');
  });
});
