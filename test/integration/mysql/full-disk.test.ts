/** A real MariaDB on a disk without a free byte: its commits wait, and what the agent runs removes binary logs all the same. */
import { mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { diskFiles } from '../../../src/host/files/disk.ts';
import { runChild } from '../../../src/host/processes/child.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { known } from '../../../src/model/reading.ts';
import { logExpiryStages } from '../../../src/services/mysql/desired/log-expiry.ts';
import { observeOldLogs } from '../../../src/services/mysql/old-logs.ts';
import * as by from '../../support/builders/mysql.ts';
import { inputOf, living } from '../../support/builders/mysql-stages.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';

const top = mkdtempSync(join(tmpdir(), 'hk-full-'));
const limits = { signal: new AbortController().signal, deadlineMs: 60_000 };
const files = diskFiles({ root: '/', state: join(top, 'state') });
let server: Alone;

beforeAll(async () => {
  expect(await runChild(['mount', '-t', 'tmpfs', '-o', 'size=400m', 'tmpfs', top], limits)).toMatchObject({
    code: 0,
  });
  server = await startAlone(top);
}, 180_000);

afterAll(async () => {
  await server?.stop();
  // The log of the server is still open here.
  await runChild(['umount', '--lazy', top], limits);
  rmSync(top, { recursive: true, force: true });
});

/** What the agent wants now, carried out; `more`: what it sees of the disk. Answers the kinds of the steps. */
const bring = async (
  more: Partial<Awaited<ReturnType<typeof files.space>>> = {},
): Promise<readonly string[]> => {
  const { datadir, socket } = server;
  const logBase = join(datadir, 'binlog');
  const [space, entries] = await Promise.all([files.space(datadir), files.list(datadir)]);
  const told = { givesCopies: true, replicatesFrom: '10.0.0.1', lagSeconds: 0 };
  const facts = living('i-1', { peers: ['i-2', 'i-3'].map((id) => by.peer(id, {}, told)) });
  const observed = {
    ...by.observed('i-1', { server: by.server('i-1', { blank: false, logExpiry: 0, logBase }) }),
    datadir: known({ ...by.datadir({ ...space, ...more }), entries }, by.now),
    hasCopyTool: true,
    lacking: { 'i-2': by.now.wall, 'i-3': by.now.wall },
    ...(await observeOldLogs(files, { logBase }, by.now.wall)),
  };
  const steps = logExpiryStages(inputOf({ datadir, socket }), facts, observed)
    .flatMap(({ wants }) => wants)
    .flatMap((want) => (want.kind === 'do' && want.step.evenFull ? [want.step] : []));
  for (const step of steps) {
    if (step.kind === 'command.run') expect(await runChild(step.argv, limits)).toMatchObject({ code: 0 });
    if (step.kind === 'sql.run')
      await server.query(
        step.statements.map((text) => reveal(text)),
        AbortSignal.timeout(20_000),
      );
  }
  return steps.map(({ kind }) => kind);
};

it('gets room by the oldest binary logs', { timeout: 120_000 }, async () => {
  await server.query(['CREATE DATABASE shop', 'CREATE TABLE shop.t (a LONGBLOB)']);
  const write = "INSERT INTO shop.t VALUES (REPEAT('x', 4000000))";
  for (let i = 0; i < 3; i += 1) await server.query([write, 'FLUSH BINARY LOGS']);
  expect(await bring({ freeBytes: 2 ** 40, totalBytes: 2 ** 41 })).toEqual(['command.run']);

  await runChild(['dd', 'if=/dev/zero', `of=${join(top, 'filler')}`, 'bs=64k'], limits);
  const waits = server.query([write]).catch(() => undefined);
  expect((await files.space(top)).freeBytes).toBe(0);
  const [oldest = '', ...others] = (await files.list(server.datadir)).filter((name) =>
    /^binlog\.\d+$/.test(name),
  );
  const old = by.now.wall / 1_000 - 3_600;
  for (const name of [oldest, ...others.slice(0, -1)]) utimesSync(join(server.datadir, name), old, old);

  expect(await bring()).toEqual(['command.run', 'sql.run']);
  expect(await files.list(server.datadir)).not.toContain(oldest);
  expect((await files.space(top)).freeBytes).toBeGreaterThan(12e6);
  await server.stop();
  await waits;
});
