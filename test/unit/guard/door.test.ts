/** The step that makes a server writable: when it is built, planned and carried out. */
import { expect, it } from 'vitest';
import { withLease } from '../../../src/guard/door.ts';
import type { LeaseView } from '../../../src/model/lease.ts';
import { waitFor } from '../../../src/services/common/wants.ts';
import { living, told } from '../../support/builders/mysql-stages.ts';
import { EngineHost } from '../../support/engine/host.ts';
import { stage } from '../../support/engine/wants.ts';

const file = { path: '/role.conf', mode: 0o640, owner: 'root', group: 'root', content: ['marked'] };

/** A host whose lease has 2 s left, by a decision that holds for `decidedMs`. */
const prepared = (change: Partial<LeaseView> = {}, decidedMs = 3_000) => {
  const host = new EngineHost();
  const at = host.clock.now();
  const held = { kind: 'held', epoch: 1, start: 'a', end: at.mono + 2_000, because: '' } as const;
  const wants = withLease(living('i-1', { at, lease: { ...held, ...change } as LeaseView }), {
    ...{ stage: 's', subject: 'open', epoch: 1, start: 'a', notAfter: at.mono + decidedMs, because: '' },
    ...{ target: { socket: '/s' }, file, statements: [['OPEN']], until: waitFor('local', '', [], '') },
  });
  const deadlines: number[] = [];
  Object.assign(host.sql, {
    query: async (_: unknown, __: unknown, { deadlineMs }: { deadlineMs: number }) => {
      deadlines.push(deadlineMs);
      return [];
    },
  });
  const effects = async () => ({ deadlines, file: await host.files.read(file.path) });
  return { host, wants, effects, ofRoles: { ...stage('s', wants), movesRoles: true as const } };
};

const none = { deadlines: [], file: undefined };

it.each([
  ['none', { kind: 'none' }],
  ["another epoch's", { epoch: 2 }],
  ["another start's", { start: 'b' }],
  ['nearly over', { end: 0 }],
] as const)('is not built if the lease is %s', (_, change) => {
  expect(told(prepared(change).wants)).toEqual(['wait until a lease for epoch 1 is held']);
});

it.each([
  ['lease', 3_000, 2_000],
  ['decision', 1_500, 1_500],
])('waits for the server until the %s ends', async (_, decidedMs, deadlineMs) => {
  const { host, ofRoles, effects } = prepared({}, decidedMs);
  await host.pass([ofRoles]);
  expect(await effects()).toEqual({ deadlines: [deadlineMs], file: 'marked' });
});

it('does nothing in a pass that has stalled until the end of the lease', async () => {
  const { host, ofRoles, effects } = prepared();
  const plan = await host.plan([ofRoles]);
  host.clock.advance(2_000);
  expect((await host.apply(plan)).stages).toMatchObject([{ result: 'failed', exit: 'tempfail' }]);
  expect(await effects()).toEqual(none);
});

it('sends no statement if its file has taken the rest of the lease', async () => {
  const { host, ofRoles, effects } = prepared();
  host.files.write = async () => {
    host.clock.advance(2_000);
    return { wrote: true };
  };
  expect((await host.pass([ofRoles])).stages).toMatchObject([{ result: 'failed', exit: 'tempfail' }]);
  expect((await effects()).deadlines).toEqual([]);
});

it('is refused in a stage of the general cycle', async () => {
  const { host, wants, effects } = prepared();
  expect((await host.pass([stage('s', wants)])).stages).toMatchObject([{ result: 'failed', exit: 'bug' }]);
  expect(await effects()).toEqual(none);
});

it('so is a fence', async () => {
  const server = { unit: 'db.service', start: 'a', socket: '/s', closing: [] };
  const step = { ...server, id: 's/close', kind: 'server.close', withinMs: 1_000, because: '' } as const;
  const { stages } = await new EngineHost().pass([stage('s', [{ kind: 'do', step }])]);
  expect(stages).toMatchObject([{ result: 'failed', exit: 'bug' }]);
});
