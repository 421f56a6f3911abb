/** What a member notes of a failed run, and whom the primary then gives the turn. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import * as catalog from '../../../../src/backup/pgbackrest/catalog.ts';
import { backUpMember } from '../../../../src/backup/pgbackrest/jobs/backup-member.ts';
import type { OpenRepository } from '../../../../src/backup/pgbackrest/jobs/open.ts';
import { carriedOver } from '../../../../src/backup/pgbackrest/members.ts';
import * as standby from '../../../../src/backup/pgbackrest/standby.ts';
import * as take from '../../../../src/backup/pgbackrest/take.ts';
import * as job from '../../../../src/backup/runner/job.ts';
import * as tool from '../../../../src/backup/runner/tool.ts';
import { backupsReport, publishBackups } from '../../../../src/cluster/reports/backups.ts';
import { type BackupJobStatus, firstNotes } from '../../../../src/model/backup-status.ts';
import { turnAmong } from '../../../../src/operations/members/backup-turn.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';

const oldPrimary = '10.0.0.1';
const newPrimary = '10.0.0.2';
const open = {
  service: 'db',
  repository: { target: { kind: 'directory', path: '/srv/backups' }, folder: 'pgbackrest/db/repo1' },
  paths: { state: '/nonexistent' },
  signal: new AbortController().signal,
  members: async () => ({ self: 'a', peers: new Map([['p', { backupBy: 'a' }]]) }),
} as unknown as OpenRepository;

let source: standby.Source | undefined;
let notes: BackupJobStatus[];

beforeEach(() => {
  source = { host: oldPrimary, port: '5432' };
  notes = [];
  const write = async (next: object) => void notes.push(next as BackupJobStatus);
  vi.spyOn(job, 'runJob').mockImplementation((_, { first }, work) =>
    work({ now: first(0), write }, undefined as never),
  );
  vi.spyOn(standby, 'sourceOf').mockImplementation(async () => source);
  vi.spyOn(take, 'isPrimary').mockResolvedValue(false);
  vi.spyOn(take, 'askServer').mockResolvedValue('');
  vi.spyOn(take, 'openRepositoryCatalog').mockResolvedValue({ hasStanza: false, backups: [] });
});
afterEach(() => void vi.restoreAllMocks());

const failsWith = (words: string) =>
  expect(backUpMember(open, { wanted: 'due', here: false }, () => undefined)).rejects.toThrow(words);

const turnUnder = (replicatesFrom: string, note = notes.at(-1)) => {
  const published = { ...serverReport.decode({}), ...backupsReport.decode(publishBackups(note, undefined)) };
  return turnAmong(new Map([['a', { ...published, streams: true, backsUp: true, replicatesFrom }]]), 0);
};

it('a replica that loses its primary while it looks what is due has its turn with the next', async () => {
  vi.spyOn(take, 'dueHere').mockImplementation(async () => {
    source = undefined;
    throw new Error('recovery is in progress');
  });
  await failsWith('recovery is in progress');
  expect(turnUnder(newPrimary)).toEqual({ replica: 'a' });
});

it('a primary that is stopped while it looks what is due has its turn as a replica', async () => {
  source = undefined;
  vi.spyOn(take, 'isPrimary').mockResolvedValue(true);
  vi.spyOn(take, 'dueHere').mockRejectedValue(new Error('the database system is shutting down'));
  await failsWith('shutting down');
  expect(turnUnder(newPrimary)).toEqual({ replica: 'a' });
});

it('a replica that cannot read the repository gives up its turn with that primary', async () => {
  vi.spyOn(take, 'openRepositoryCatalog').mockRejectedValue(new Error('there is no directory'));
  await failsWith('there is no directory');
  expect(turnUnder(oldPrimary)).toEqual({ because: 'a has failed: there is no directory' });
});

it('a run that was killed counts only with the primary that it went through', async () => {
  vi.spyOn(take, 'dueHere').mockResolvedValue('full');
  vi.spyOn(standby, 'needServer').mockRejectedValue(new Error('killed'));
  await failsWith('killed');
  // A kill leaves the note with which the backup began.
  const next = carriedOver(notes[0] as BackupJobStatus, firstNotes(Date.now()), false);
  expect(turnUnder(oldPrimary, next)).toEqual({ because: 'a has failed: it was interrupted' });
  expect(turnUnder(newPrimary, next)).toEqual({ replica: 'a' });
});

it.each([true, false])(
  'no backup is tried, and none fails, before the server has restarted with backups (primary: %s)',
  async (leads) => {
    vi.spyOn(take, 'isPrimary').mockResolvedValue(leads);
    vi.spyOn(take, 'askServer').mockImplementation(async (_, sql) =>
      sql === 'SHOW archive_mode' ? 'off' : '',
    );
    vi.spyOn(take, 'dueHere').mockResolvedValue('full');
    vi.spyOn(catalog, 'readRepositoryCatalog').mockResolvedValue({ hasStanza: false, backups: [] });
    vi.spyOn(standby, 'needServer').mockResolvedValue();
    vi.spyOn(take, 'takeBackup').mockRejectedValue(new Error('archive_mode must be enabled'));
    await backUpMember(open, { wanted: 'due', here: false }, () => undefined);
    expect(notes).toMatchObject([{ idle: expect.stringContaining('has yet to restart with backups') }]);
  },
);

describe('a primary none of whose replicas streams', () => {
  const standsIn = async (hasStanza: boolean, peer: object = {}) => {
    source = undefined;
    const stored = { hasStanza, backups: [] };
    vi.spyOn(take, 'isPrimary').mockResolvedValue(true);
    vi.spyOn(take, 'openRepositoryCatalog').mockResolvedValue(stored);
    vi.spyOn(take, 'dueHere').mockResolvedValue('full');
    const backups = vi.spyOn(take, 'takeBackup').mockResolvedValue(stored);
    const restarts = vi.spyOn(tool, 'runTool').mockResolvedValue(undefined as never);
    const members = async () => ({ self: 'p', peers: new Map([['a', { streams: false, ...peer }]]) });
    const primary = { ...open, members, report: () => ({}) } as unknown as OpenRepository;
    await backUpMember(primary, { wanted: 'due', here: false }, () => undefined);
    return { backups: backups.mock.calls.length, restarts: restarts.mock.calls.length };
  };

  it('leaves the first backup of a forming cluster to a replica', async () => {
    expect(await standsIn(false)).toEqual({ backups: 0, restarts: 0 });
    expect(notes).toMatchObject([{ idle: 'the first backup waits for a replica' }]);
  });

  it("makes a later one, and leaves pgBackRest's server to a replica that has come back meanwhile", async () => {
    expect(await standsIn(true)).toEqual({ backups: 1, restarts: 0 });
  });

  it('restarts that server if a replica has failed', async () => {
    const failedBackup = { at: 1, because: 'unable to check pg2' };
    expect(await standsIn(true, { failedBackup })).toEqual({ backups: 1, restarts: 1 });
  });
});
