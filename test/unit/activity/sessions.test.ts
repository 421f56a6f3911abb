/** How sessions are ordered into chains, and shown. */
import { expect, it } from 'vitest';
import { type MetadataLock, metadataWaits } from '../../../src/activity/mysql/metadata-locks.ts';
import type { Session } from '../../../src/activity/sessions.ts';
import { sessionsReport } from '../../../src/activity/sessions-report.ts';
import { sessionsText } from '../../../src/activity/sessions-text.ts';
import { plain } from '../../../src/lib/style.ts';

const session = (id: number, more: Partial<Session> = {}): Session => ({
  id: `${id}`,
  kind: 'client',
  user: 'app',
  state: 'idle',
  blockedBy: [],
  ...more,
});

const waiter = (id: number, ...blockers: readonly number[]): Session =>
  session(id, { state: 'active', wait: { kind: 'lock', on: 'a row' }, blockedBy: blockers.map(String) });

const reportOf = (sessions: readonly Session[], isWhole = false, hasStatements = true) =>
  sessionsReport(
    { server: 'mysql', maxConnections: 151, sessions },
    { host: 'orders-1', hasStatements, isWhole },
  );

const tree = (sessions: readonly Session[], isWhole = false): readonly string[] =>
  reportOf(sessions, isWhole).sessions.map(
    ({ id, depth = 0, blocks }) => `${' '.repeat(depth)}${id}:${blocks}`,
  );

const textOf = (sessions: readonly Session[], hasStatements = true): string =>
  sessionsText(reportOf(sessions, false, hasStatements), plain, {
    ending: (id) => `end ${id}`,
    statementWidth: 80,
  });

it('puts the root that blocks most first, and each waiter below the blocker that waits for nothing', () => {
  const sessions = [
    waiter(5, 4),
    session(4),
    waiter(3, 2, 1),
    waiter(2, 1),
    waiter(6, 3),
    session(1),
    session(9),
  ];
  expect(tree(sessions)).toEqual(['1:3', ' 3:1', '  6:0', ' 2:0', '4:1', ' 5:0']);
});

it('shows each session of a deadlock once, and a waiter whose blocker has gone', () => {
  expect(tree([waiter(7, 1), waiter(1, 2), waiter(2, 1), waiter(3, 99)])).toEqual([
    '1:2',
    ' 7:0',
    ' 2:0',
    '3:0',
  ]);
});

it('shortens a crowd without hiding another chain, and takes a chain of 5,000', () => {
  const crowd = Array.from({ length: 5_000 }, (_, n) => waiter(10 + n, 1));
  const report = reportOf([session(1), ...crowd, session(2), waiter(3, 2)]);
  expect(report.sessions.map(({ id }) => id)).toEqual(['1', '10', '11', '12', '13', '2', '3']);
  expect(report).toMatchObject({ omitted: 4_996, counts: { connections: 5_003, waitingForLock: 5_001 } });
  const queue = Array.from({ length: 5_000 }, (_, n) => waiter(2 + n, 1 + n));
  expect(reportOf([session(1), ...queue], true).sessions.at(-1)).toMatchObject({ id: '5001', depth: 5_000 });
});

it('counts the connections of each client, the largest first', () => {
  const storm = [2, 3, 4].map((id) =>
    session(id, { client: '10.0.0.9', state: id === 2 ? 'active' : 'idle' }),
  );
  expect(reportOf([session(1), ...storm, session(5, { kind: 'server' })]).clients).toEqual([
    { user: 'app', client: '10.0.0.9', connections: 3, active: 1 },
    { user: 'app', connections: 1, active: 0 },
  ]);
});

it("keeps a client's texts from controlling the terminal", () => {
  const hostile = 'a\u001b[2J\nb\u009b\u202e';
  const wait = { kind: 'lock', on: hostile } as const;
  const fields = { user: hostile, database: hostile, application: hostile, statement: hostile, wait };
  const text = textOf([session(1, { state: 'active', ...fields })]);
  expect(text).toContain('a?[2J b??');
  expect(text.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202e]/u);
});

it('says that a blocker is a guess, and why there are no statements', () => {
  const root = session(1, { state: 'idle in transaction', transactionMs: 300_000 });
  const text = textOf([root, { ...waiter(2, 1), isBlockerGuessed: true }], false);
  expect(text).toContain('Session 1, which began its work 5m ago, probably blocks 1 session.');
  expect(text).toMatch(/^\? 2 /m);
  expect(text).toContain('Statements are shown only to root');
});

const lock = (owner: string, type: string, isGranted = false, name = 't'): MetadataLock => ({
  ...{ objectType: 'TABLE', schema: 'app' },
  ...{ owner, type, isGranted, name },
});

it('a metadata lock waits for the holders that conflict with it, or else for a stronger request', () => {
  const blockers = (...locks: readonly MetadataLock[]) =>
    Object.fromEntries([...metadataWaits(locks)].map(([owner, wait]) => [owner, wait.blockers]));
  const reads = lock('reader', 'SHARED_READ', true);
  expect(
    blockers(
      reads,
      lock('alter', 'EXCLUSIVE'),
      lock('late', 'SHARED_READ'),
      lock('other', 'EXCLUSIVE', true, 'u'),
    ),
  ).toEqual({
    alter: ['reader'],
    late: ['alter'],
  });
  expect(blockers(reads, lock('dump', 'SHARED_READ_ONLY', true), lock('writer', 'SHARED_WRITE'))).toEqual({
    writer: ['dump'],
  });
});
