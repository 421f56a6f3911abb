/** When the newest backup is to be proved, on which host, and what that host notes. */
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  type BackupHostStatus,
  exchangeHostStates,
  isTurn,
  publishHostState,
} from '../../../../../src/backup/mysql/full/election.ts';
import {
  isTurnToVerify,
  isVerifyDue,
  readVerifyState,
  verifyCatalog,
  writeLastVerified,
} from '../../../../../src/backup/mysql/full/verify-election.ts';
import {
  afterVerifyPoll,
  firstVerifyNotes,
  interrupted,
  isResting,
  verifyFailed,
} from '../../../../../src/backup/mysql/full/verify-notes.ts';
import { backups } from '../../../../support/data/backups.ts';

const { host, hour, ids, incarnationId, catalog, signal, take, top } = backups();
const day = 24 * hour;
const proofs = verifyCatalog(catalog, incarnationId);

it('is due once verification is enabled, and then one interval after the last', async () => {
  const first = await readVerifyState(proofs, signal);
  expect(first).toEqual({ wanted: expect.any(Number) });
  expect(isVerifyDue(first, 7 * day, Date.now())).toBe(true);
  await writeLastVerified(proofs, 'b-1', signal);
  const next = await readVerifyState(proofs, signal);
  expect(next).toEqual({ ...first, proved: { id: 'b-1', at: expect.any(Number) } });
  const at = next.proved?.at ?? 0;
  expect([6, 7].map((days) => isVerifyDue(next, 7 * day, at + days * day))).toEqual([false, true]);
});

it('counts for all hosts from when the first one wanted it', async () => {
  await readVerifyState(proofs, signal);
  const long = new Date(Date.now() - 9 * day);
  utimesSync(join(top, proofs.folder, 'wanted.json'), long, long);
  const { wanted = 0 } = await readVerifyState(proofs, signal);
  const now = Date.now();
  expect(afterVerifyPoll(firstVerifyNotes(now), { wanted }, now, undefined, now).since).toBe(long.getTime());
});

it('rotates among hosts, so that one that cannot verify does not block the others', () => {
  const now = 1_000 * day;
  const hosts = ['a', 'b', 'c'];
  const words: readonly BackupHostStatus[] = hosts.map((name) => ({ host: name, is: 'replica', at: now }));
  const turns = [0, 1, 2, 3].map((days) => {
    const later = words.map((word) => ({ ...word, at: now + days * day }));
    return hosts.filter((name) => isTurn(name, later, now + days * day, hour, day)).join();
  });
  expect(turns.slice(0, 3).toSorted()).toEqual(hosts);
  expect(turns[3]).toBe(turns[0]);
});

describe('the shared verification state', () => {
  const candidate = { host, incarnationId };

  it('keeps two living groups of one name apart', async () => {
    const other = { ...incarnationId, incarnation: 'two' };
    await writeLastVerified(proofs, 'b-1', signal);
    await publishHostState(proofs, candidate, 'making', signal);
    expect((await readVerifyState(verifyCatalog(catalog, other), signal)).proved).toBeUndefined();
    const turn = await isTurnToVerify(
      verifyCatalog(catalog, other),
      { host: { ...host, instance: 'i-2' }, incarnationId: other },
      'replica',
      signal,
    );
    expect(turn.isTurn).toBe(true);
  });

  it('does not affect the backup election, and is not listed as a backup', async () => {
    const { id } = await take();
    await readVerifyState(proofs, signal);
    await writeLastVerified(proofs, id, signal);
    await publishHostState(proofs, { host: { ...host, instance: 'i-2' }, incarnationId }, 'making', signal);
    const seen = await exchangeHostStates(catalog, candidate, 'replica', signal);
    expect([seen.isTurn, seen.newest?.manifest.id]).toEqual([true, id]);
    expect(await ids()).toEqual([id]);
  });

  it('is ignored when it is damaged', async () => {
    mkdirSync(join(top, proofs.folder), { recursive: true });
    writeFileSync(join(top, proofs.folder, 'proved.json'), '{"v": 1, "id"');
    expect(await readVerifyState(proofs, signal)).toEqual({ wanted: expect.any(Number) });
  });
});

describe('a host', () => {
  const now = 1_000 * day;
  const proving = { id: 'b-1', at: now - hour, scratch: '/srv' };

  it('counts a killed verification as failed, and leaves the next to other hosts for a day', () => {
    const next = interrupted({ ...firstVerifyNotes(now), proving }, now);
    expect(next.failed).toEqual({ id: 'b-1', at: now, because: 'it was interrupted' });
    expect(next.proving).toBeUndefined();
    expect([now, now + day - 1, now + day].map((at) => isResting(next, at))).toEqual([true, true, false]);
    // The clock was far ahead then.
    expect(isResting(next, now - 9 * day)).toBe(false);
  });

  it('clears its failure once another host has verified a backup', () => {
    const failed = verifyFailed({ ...firstVerifyNotes(now), proving }, 'no room', now);
    const see = (at: number) =>
      afterVerifyPoll(failed, { proved: { id: 'b-2', at } }, now, undefined, now + hour);
    expect(see(now - 2 * hour)).toMatchObject({ failed: { because: 'no room' }, rests: now + day });
    const mended = see(now);
    expect(mended.failed ?? mended.rests).toBeUndefined();
    expect(mended.proved).toEqual({ id: 'b-2', at: now + hour });
  });
});
