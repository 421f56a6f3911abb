/** A timed run that stores binary logs, and leaves to others what it cannot do. */
import { afterEach, expect, it, vi } from 'vitest';
import { binlogCatalog, listLogs, writeEnd } from '../../../../../src/backup/mysql/binlogs/catalog.ts';
import { removeEntry } from '../../../../../src/backup/mysql/full/catalog.ts';
import {
  type BackupHostState,
  isTurnNow,
  publishHostState,
} from '../../../../../src/backup/mysql/full/election.ts';
import {
  type LogsRun,
  storeAndAudit,
  storeInTurn,
} from '../../../../../src/backup/mysql/jobs/binlogs-scheduled.ts';
import type { ArchiveJobStatus } from '../../../../../src/model/archive-status.ts';
import { backups } from '../../../../support/data/backups.ts';
import { gtid } from '../../../../support/data/binlog.ts';
import { logServer } from '../../../../support/data/log-server.ts';

const made = backups();
const { incarnationId, catalog, signal, take, dated, start, hour } = made;
const server = logServer(made);
const logs = binlogCatalog(catalog.store, incarnationId);
const every = 60_000;
afterEach(() => vi.useRealTimers());

const runOf = (target: LogsRun['target']): LogsRun & { readonly notes: { now: ArchiveJobStatus } } => {
  const notes = {
    now: { v: 1, at: 0 } as ArchiveJobStatus,
    write: async (next: ArchiveJobStatus): Promise<void> => {
      notes.now = next;
    },
  };
  return { target, every, notes, signal };
};
const other = (is: BackupHostState) =>
  publishHostState(logs, { host: { instance: 'i-9', machineId: 'm' }, incarnationId }, is, signal);
const files = [['0-1-7', '0-1-8'], ['0-1-8']] as const;

it('stores what is new, and notes that nothing waits', async () => {
  await take();
  const run = runOf(server('0-1-8', ['0-1-4', '0-1-5', '0-1-8'], ['0-1-8']));
  expect(await storeInTurn(run)).toMatchObject({ logs: 1, position: '0-1-8' });
  expect(run.notes.now).toEqual({ v: 1, at: expect.any(Number), upTo: expect.any(Number) });
  expect(await storeInTurn(run)).toBeUndefined();
});

it('leaves logs that it lacks to a host that may have them, and stores the rest when there is none', async () => {
  await take();
  await writeEnd(logs, { position: gtid('0-1-5'), state: [], isEncrypted: true }, signal);
  const run = runOf(server('0-1-8', ...files));
  // Of two that could do it the writer is the second: it would have no turn after this one.
  await other('writer');
  expect(await storeInTurn(run)).toBeUndefined();
  expect(run.notes.now.rests).toBeGreaterThan(Date.now() + every);
  expect(run.notes.now.waiting?.position).toBe('0-1-8');
  await other('idle');
  const alone = runOf(run.target);
  expect(await storeInTurn(alone)).toMatchObject({ logs: 1, hole: { from: '0-1-5', to: '0-1-7' } });
  expect(alone.notes.now.hole).toMatchObject({ to: '0-1-7' });
});

it('finds a lost log within five minutes, and archives it again although it is not its turn', async () => {
  await take();
  const whole = () => server('0-1-8', ['0-1-4', '0-1-5', '0-1-6'], ['0-1-6', '0-1-7', '0-1-8'], ['0-1-8']);
  await storeInTurn(runOf(whole()));
  const [first] = await listLogs(logs, signal);
  await removeEntry(logs, first?.id ?? '', signal);
  const resting = {
    audited: Date.now() - 300_000,
    rests: Date.now() + every,
    obstacles: { at: Date.now(), found: [] },
  };
  const walk = async (target: LogsRun['target']) => {
    const run = runOf(target);
    run.notes.now = { ...run.notes.now, ...resting };
    await storeAndAudit(run);
    return run.notes.now.hole;
  };
  expect(await walk(server('0-1-8', ['0-1-8']))).toMatchObject({ from: '0-1-5', to: '0-1-6' });
  expect(await walk(whole())).toBeUndefined();
});

it("forgets a gap in the first run after another host's backup beyond it", async () => {
  await take(-1);
  const run = runOf(server('0-1-8', ...files));
  run.notes.now = { ...run.notes.now, obstacles: { at: Date.now(), found: [] } };
  await storeAndAudit(run);
  expect(run.notes.now.hole).toMatchObject({ to: '0-1-7' });
  await take(1, { position: '0-1-8' });
  await storeAndAudit(run);
  expect(run.notes.now.hole).toBeUndefined();
});

it('archives the logs after a gap on the second attempt: the other hosts have the same gap', async () => {
  await take();
  await other('writer');
  const run = runOf(server('0-1-8', ...files));
  expect(await storeInTurn(run)).toBeUndefined();
  run.notes.now = { ...run.notes.now, rests: 0 };
  expect(await storeInTurn(run)).toMatchObject({ logs: 1, hole: { from: '0-1-5', to: '0-1-7' } });
  expect(run.notes.now.left).toBeUndefined();
});

it('notes what waits from the first backup on, though nothing was ever stored', async () => {
  const behind = server('0-1-8', ...files);
  const idle = (): ReturnType<typeof runOf> => {
    const run = runOf(behind);
    run.notes.now = { ...run.notes.now, rests: Date.now() + every };
    return run;
  };
  const before = idle();
  const after = idle();
  const all = idle();
  await storeInTurn(before);
  expect(before.notes.now.waiting).toBeUndefined();
  await take();
  await storeInTurn(after);
  expect(after.notes.now.waiting?.position).toBe('0-1-8');
  await take(1, { position: '0-1-8' });
  await storeInTurn(all);
  expect(all.notes.now.waiting).toBeUndefined();
});

it('notes up to when all is stored, which is the newest backup at first', async () => {
  const tenDays = 240;
  const { id } = await take(-tenDays);
  dated(id, -tenDays);
  const begun = start - tenDays * hour;
  const target = server('0-1-8', ['0-1-4', '0-1-5', '0-1-8'], ['0-1-8']);
  let during: number | undefined;
  const run = runOf({
    ...target,
    keys: async () => {
      during = run.notes.now.upTo;
      vi.setSystemTime(Date.now() + 2 * hour);
      return target.keys();
    },
  });
  const idle = { ...runOf(target), every };
  idle.notes.now = { ...idle.notes.now, rests: Date.now() + every };
  await storeInTurn(idle);
  expect(idle.notes.now.upTo).toBe(begun);

  vi.useFakeTimers({ toFake: ['Date'] });
  const began = Date.now();
  expect(await storeInTurn(run)).toMatchObject({ logs: 1 });
  expect(during).toBe(begun);
  // What was written while it stored them may still wait.
  expect(run.notes.now).toMatchObject({ at: began + 2 * hour, upTo: began });

  // That is seen also by a host whose server has something new at each look.
  const { since = 0 } = idle.notes.now.waiting ?? {};
  const later = runOf(server('0-1-9', ['0-1-4', '0-1-5', '0-1-9'], ['0-1-9']));
  later.notes.now = { ...idle.notes.now, rests: Date.now() + every };
  await storeInTurn(later);
  expect(later.notes.now).toMatchObject({ upTo: since, waiting: { position: '0-1-9' } });
});

it('keeps the turn during a long upload', async () => {
  await take();
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const host = { instance: 'i-0', machineId: 'm' };
  const turns: boolean[] = [];
  const target = server('0-1-8', ['0-1-4', '0-1-8'], ['0-1-8']);
  const keys: typeof target.keys = async () => {
    vi.advanceTimersByTime(every);
    const isTurn = async (): Promise<boolean> => {
      turns.push((await isTurnNow(logs, { host, incarnationId }, 'replica', every, signal)).isTurn);
      return turns.at(-1) === true;
    };
    for (const until = Date.now() + 20_000; (await isTurn()) && Date.now() < until;);
    return target.keys();
  };
  expect(await storeInTurn(runOf({ ...target, keys }))).toMatchObject({ logs: 1 });
  expect(turns.at(-1)).toBe(false);
});

it('leaves archiving to other hosts after a failure', async () => {
  await take();
  await other('writer');
  const silent = { keys: () => Promise.reject(new Error('the secret is silent')) };
  const run = runOf({ ...server('0-1-8', ['0-1-4', '0-1-8'], ['0-1-8']), ...silent });
  await expect(storeInTurn(run)).rejects.toThrow('silent');
  expect(await storeInTurn(run)).toBeUndefined();
});
