/** Which binary logs a host adds to those that are stored. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  binlogCatalog,
  listLogs,
  readEnd,
  writeEnd,
} from '../../../../../src/backup/mysql/binlogs/catalog.ts';
import { parsePoint, showPoint } from '../../../../../src/backup/mysql/binlogs/point.ts';
import type { Keys } from '../../../../../src/backup/mysql/codec/key.ts';
import { archiveNewLogs } from '../../../../../src/backup/mysql/jobs/binlogs-now.ts';
import {
  archiveEligibility,
  backupEligibility,
  refuseErrantReplica,
} from '../../../../../src/backup/mysql/jobs/eligibility.ts';
import { Secret } from '../../../../../src/model/secret.ts';
import { backups } from '../../../../support/data/backups.ts';
import { gtid } from '../../../../support/data/binlog.ts';
import { logServer, mysqlLogServer } from '../../../../support/data/log-server.ts';

const made = backups();
const { dated, incarnationId, catalog, signal, take } = made;
const server = logServer(made);
const logs = binlogCatalog(catalog.store, incarnationId);

const endNow = async (): Promise<string> => {
  const end = await readEnd(logs, signal);
  return end === undefined ? '' : showPoint(end.position);
};

it('resumes at the end of the archive', async () => {
  await take();
  const target = server('0-1-9', ['0-1-3', '0-1-4', '0-1-5', '0-1-6'], ['0-1-6', '0-1-7'], ['0-1-7']);
  expect(await archiveNewLogs(target, signal)).toMatchObject({ logs: 2, position: '0-1-7' });
  expect(await archiveNewLogs(target, signal)).toMatchObject({ logs: 0, position: '0-1-7' });
});

it('keeps a log that is stored once more in the same second', async () => {
  await take();
  vi.setSystemTime(Date.now());
  onTestFinished(() => void vi.useRealTimers());
  const target = server('0-1-7', ['0-1-4', '0-1-6'], ['0-1-6', '0-1-7'], ['0-1-7']);
  await archiveNewLogs(target, signal);
  await writeEnd(logs, { position: gtid('0-1-6'), state: [], isEncrypted: true }, signal);
  expect(await archiveNewLogs(target, signal)).toMatchObject({ logs: 1 });
  expect(await listLogs(logs, signal)).toHaveLength(3);
});

it('begins at the newest backup: servers may have removed what an older one needs', async () => {
  dated((await take(0, { position: '0-1-3' })).id, 0);
  dated((await take(1, { position: '0-1-7' })).id, 1);
  const target = server('0-1-9', ['0-1-6', '0-1-7', '0-1-8'], ['0-1-8', '0-1-9'], ['0-1-9']);
  expect(await archiveNewLogs(target, signal)).toEqual(
    expect.not.objectContaining({ hole: expect.anything() }),
  );
  expect(await endNow()).toBe('0-1-9');
});

it('adds nothing from a server that is behind, whoever wrote since', async () => {
  await take();
  const end = { position: gtid('0-1-9'), state: [gtid('0-2-8'), gtid('0-1-9')], isEncrypted: true };
  await writeEnd(logs, end, signal);
  const behind = server('0-1-4,0-2-7', ['0-1-3', '0-1-4', '0-2-5', '0-2-7'], ['0-2-7']);
  expect(await archiveNewLogs(behind, signal)).toMatchObject({ logs: 0 });
  expect(await endNow()).toBe('0-1-9');
  // What a lost server had written beyond 0-2-7 is no part of this history.
  const other = server('0-1-4,0-2-7,0-3-8', ['0-1-4', '0-2-5', '0-2-7', '0-3-8'], ['0-3-8']);
  expect(await archiveNewLogs(other, signal)).toMatchObject({ logs: 1, position: '0-3-8' });
  expect(await endNow()).toBe('0-3-8');
});

it('archives nothing after a backup that the secret cannot decrypt, until there is a new backup', async () => {
  const { id } = await take();
  const target = server('0-1-8', ['0-1-4', '0-1-6'], ['0-1-6', '0-1-7'], ['0-1-7']);
  const [next, last] = ['2', '3'].map((version) => new Secret('s/backup', version, `text ${version}`));
  const store = (keys: Keys) => archiveNewLogs({ ...target, keys: async () => keys }, signal);
  await expect(store({ secret: next })).rejects.toMatchObject({
    exit: 'refused',
    message: expect.stringContaining(`backup ${id}, the base for the binary logs, opens neither`),
    remedy: expect.stringMatching(/"backup-encryption-before".*agent backup now/),
  });
  expect(await endNow()).toBe('');
  expect(await store({ secret: next, former: made.secret })).toMatchObject({ logs: 2 });
  await writeEnd(logs, { position: gtid('0-1-6'), state: [], isEncrypted: true }, signal);
  await expect(store({ secret: last, former: next })).rejects.toMatchObject({
    remedy: 'make a new backup: agent backup now',
  });
  await take(1, { key: last });
  expect(await store({ secret: last, former: next })).toMatchObject({ logs: 1 });
});

describe('of MySQL', () => {
  const [writer = '', one = '', two = '', three = ''] = [1, 2, 3, 4].map(
    (n) => `${String(n).repeat(8)}-1111-1111-1111-111111111111`,
  );
  const mysql = mysqlLogServer(made);
  const written = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, n) => `${writer}:${from + n}`);
  const endAt = (text: string) => {
    const position = parsePoint(text) ?? gtid('');
    return writeEnd(logs, { position, state: [position], isEncrypted: true }, signal);
  };

  it('are left to other hosts if a replica has errant transactions', async () => {
    await endAt(`${writer}:1-5`);
    const replica = mysql(one, [`${writer}:1-6,${one}:1`]);
    expect(await archiveEligibility(replica)).toEqual({
      is: 'idle',
      because: `this replica has transactions of its own that no host has archived: ${one}:1`,
    });
    await expect(refuseErrantReplica(replica)).rejects.toThrow(`that no host has archived: ${one}:1`);
    // It was the writer before, and that is stored.
    await endAt(`${writer}:1-5,${one}:1`);
    expect(await archiveEligibility(replica)).toEqual({ is: 'replica' });
  });

  it('do not block backups on a replica if the archive cannot be read', async () => {
    const replica = mysql(one, [`${writer}:1-6,${one}:1`]);
    const { settings } = replica;
    const read = () => Promise.reject(new Error('denied'));
    const blind = {
      ...replica,
      settings: { ...settings, logs: 60_000 },
      catalog: { ...catalog, store: { ...catalog.store, read } },
    };
    await expect(archiveEligibility(blind)).rejects.toThrow('denied');
    expect(await backupEligibility(blind)).toEqual({ is: 'replica' });
  });

  it('report a gap if they do not connect to the logs that another host archived', async () => {
    await take(0, { position: `${writer}:1-2` });
    const apart = mysql(
      one,
      [`${writer}:1-2`, `${one}:1`, ...written(3, 4)],
      [`${writer}:1-4,${one}:1`, ...written(5, 6)],
      [`${writer}:1-6,${one}:1`],
    );
    expect(await archiveNewLogs(apart, signal)).toEqual(
      expect.not.objectContaining({ hole: expect.anything() }),
    );
    const other = mysql(two, [`${writer}:1-5`, ...written(6, 8)], [`${writer}:1-8`]);
    expect(await archiveNewLogs(other, signal)).toMatchObject({
      logs: 1,
      hole: { from: `${writer}:1-6,${one}:1`, to: `${writer}:1-8` },
    });
    const whole = mysql(three, [`${writer}:1-2`, ...written(3, 9)], [`${writer}:1-9`]);
    await endAt(`${writer}:1-6,${one}:1`);
    expect(await archiveNewLogs(whole, signal)).toEqual(
      expect.not.objectContaining({ hole: expect.anything() }),
    );
  });
});
