/** One look at the target, and what it comes to for the other hosts. */

import { beforeEach, expect, it } from 'vitest';
import { publishHostState } from '../../../../../src/backup/mysql/full/election.ts';
import { pollBackupTarget } from '../../../../../src/backup/mysql/full/poll.ts';
import type { SourceEligibility } from '../../../../../src/backup/mysql/servers/source.ts';
import type { BackupJobStatus } from '../../../../../src/model/backup-status.ts';
import { firstNotes } from '../../../../../src/model/backup-status.ts';
import { unseen } from '../../../../../src/model/job-status.ts';
import { backups } from '../../../../support/data/backups.ts';

const { host, incarnationId, catalog, signal } = backups();
const minute = 60_000;
const writer: SourceEligibility = { is: 'writer', hasReaders: true };
const notes = {
  now: firstNotes(0),
  write: async (next: BackupJobStatus): Promise<void> => {
    notes.now = next;
  },
};
const look = (part: SourceEligibility, by = notes) =>
  pollBackupTarget(catalog, by, { host, incarnationId }, part, signal);

beforeEach(() => {
  notes.now = firstNotes(Date.now());
});

it('publishes no status if the local disk is not writable, so that other hosts do not wait', async () => {
  const write = () => Promise.reject(new Error('ENOSPC'));
  await expect(look({ is: 'replica' }, { ...notes, write })).rejects.toThrow('ENOSPC');
  expect(await catalog.store.list(catalog.folder, signal)).toEqual([]);
});

it('gives replicas time to report before the primary is backed up', async () => {
  const alone = { is: 'writer', hasReaders: false } as const;
  expect(await look(alone)).toMatchObject({ isTurn: true });
  expect(await look(writer)).toMatchObject({ isTurn: false });
  expect(notes.now).toMatchObject({
    alone: expect.any(Number),
    idle: expect.stringContaining('prefer a replica'),
  });
  const after = async (waited: number, heard: number): Promise<boolean> => {
    const now = Date.now();
    notes.now = { ...firstNotes(now - heard * minute), alone: now - waited * minute };
    return (await look(writer)).isTurn;
  };
  expect([await after(30, 15), await after(45, 15)]).toEqual([false, true]);
  expect(notes.now.idle).toBeUndefined();
  // The host was off meanwhile.
  expect(await after(600, 500)).toBe(false);
});

it('restarts that wait once a replica has reported', async () => {
  notes.now = { ...notes.now, alone: Date.now() - 60 * minute };
  await publishHostState(
    catalog,
    { host: { instance: 'i-2', machineId: 'm' }, incarnationId },
    'replica',
    signal,
  );
  expect((await look(writer)).isTurn).toBe(false);
  expect(notes.now.alone).toBeUndefined();
});

it('clears a poll error after a successful poll, and records why the server is not backed up', async () => {
  notes.now = unseen(notes.now, 'the target is silent', Date.now());
  await look({ is: 'idle', because: 'replication does not run' });
  expect(notes.now).toEqual({
    v: 1,
    since: expect.any(Number),
    at: expect.any(Number),
    idle: 'replication does not run',
  });
});
