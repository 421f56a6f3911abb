import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { openTask } from '../../../../src/backup/clone/task.ts';
import { runChild } from '../../../../src/host/processes/child.ts';

let runtime = '';
beforeEach(() => {
  runtime = mkdtempSync(join(tmpdir(), 'hostkeel-task-'));
});
afterEach(() => rmSync(runtime, { recursive: true }));

const path = () => join(runtime, 'mask.sql');
const open = (which = 'first') => openTask(path(), { runtime }, { service: 'db', which });
const client = (script: string) => (input: string) =>
  runChild(['sh', '-c', script], { input, signal: new AbortController().signal, deadlineMs: 10_000 });
const failing = client('echo "UPDATE t SET a = secret\nERROR 1146 (42S02) at line 1: no t" >&2; exit 1');

it('refuses a file that is missing or empty', async () => {
  await expect(open()).rejects.toThrow('no such file');
  writeFileSync(path(), '\n');
  await expect(open()).rejects.toThrow('is empty');
});

it('repeats a failure at once, until the file or the option changes', async () => {
  writeFileSync(path(), 'UPDATE t');
  const said = /has failed: ERROR 1146 \(42S02\) at line 1: no t$/;
  await expect((await open())?.run(failing)).rejects.toThrow(said);
  await expect(open()).rejects.toThrow(said);
  await expect(open('second')).resolves.toBeDefined();
  utimesSync(path(), 1, 1);
  await expect(open()).resolves.toBeDefined();
});

it.for(['kill -9 $$', 'echo "ERROR 2013 (HY000) at line 1: Lost connection to server" >&2; exit 1'])(
  'does not blame the file for %s',
  async (script) => {
    writeFileSync(path(), 'UPDATE t');
    await expect((await open())?.run(client(script))).rejects.toThrow('has failed');
    await expect(open()).resolves.toBeDefined();
  },
);
