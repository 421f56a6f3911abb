/** What a timed backup notes when it fails, and which server it may read. */

import { expect, it } from 'vitest';
import { makeDue } from '../../../../../src/backup/mysql/jobs/backup-scheduled.ts';
import type { Target } from '../../../../../src/backup/mysql/jobs/target.ts';
import type { SourceEligibility } from '../../../../../src/backup/mysql/servers/source.ts';
import type { BackupJobStatus } from '../../../../../src/model/backup-status.ts';
import { firstNotes } from '../../../../../src/model/backup-status.ts';
import { OperatorError } from '../../../../../src/model/errors.ts';
import { backups } from '../../../../support/data/backups.ts';
import { AnsweringSql } from '../../../../support/fakes/answering-sql.ts';

const { host, hour, incarnationId, catalog, signal, top } = backups();

/** A server that takes the writes and has a reader of its binary log; the secret is silent. */
const attempt = async (
  part: SourceEligibility,
  silence = new Error('the secret is silent'),
): Promise<BackupJobStatus> => {
  const notes = {
    now: firstNotes(Date.now()),
    write: async (next: BackupJobStatus): Promise<void> => {
      notes.now = next;
    },
  };
  const schedule = { every: 24 * hour };
  const target: Partial<Target> = {
    settings: { target: { kind: 'directory', path: top }, schedule, server: { socket: '/s', datadir: '/d' } },
    catalog,
    host,
    ctx: { signal, deadlineMs: 1_000 },
    sql: new AnsweringSql()
      .on('AS version', [{ version: '10.11-MariaDB', closed: 0, followers: 1 }])
      .on('AS state', [{ state: '0-1-7' }]),
    secret: () => Promise.reject(silence),
  };
  const paths = { root: top, state: top, runtime: top } as Parameters<typeof makeDue>[0]['paths'];
  const run = { paths, env: {}, signal, every: schedule, notes, target: target as Target };
  await expect(makeDue(run, { host, incarnationId }, part)).rejects.toThrow();
  return notes.now;
};

it('backs up the primary in its turn, but not a replica that was promoted since', async () => {
  expect((await attempt({ is: 'writer', hasReaders: true })).failed?.because).toBe('the secret is silent');
  expect((await attempt({ is: 'replica' })).failed?.because).toContain('is the primary');
});

it('leaves the next one to others after a failure', async () => {
  const look = await attempt({ is: 'replica' });
  expect(look.making).toBeUndefined();
  expect((look.rests ?? 0) - (look.failed?.at ?? 0)).toBe(3 * hour);
});

it('retries at the next poll if the server was only busy, as with a clone for a new member', async () => {
  const busy = new OperatorError('tempfail', 'the server is being copied already', 'run it again later');
  const look = await attempt({ is: 'writer', hasReaders: true }, busy);
  expect(Object.keys(look).toSorted()).toEqual(['at', 'since', 'v']);
});
