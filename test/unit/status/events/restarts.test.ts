/** Why a process ended, from what systemd has logged and what a fence has noted. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { markFenced, readFenceMark } from '../../../../src/host/events/fence-marks.ts';
import type { Processes } from '../../../../src/host/processes/port.ts';
import { endBeforeBy } from '../../../../src/host/units/ends.ts';
import { type ClusterEvent, decodeEvents, mergeEvents } from '../../../../src/model/event.ts';
import type { FenceMark, UnitEnd, UnitState } from '../../../../src/model/units.ts';
import { agentStart, allHostsLost, serviceStart } from '../../../../src/status/events/restarts.ts';

const entry = (invocation: string, boot: string, seconds: number, more: object = {}) => ({
  INVOCATION_ID: invocation,
  _BOOT_ID: boot,
  __REALTIME_TIMESTAMP: `${seconds * 1e6}`,
  ...more,
});
const inOrder = { MESSAGE_ID: '7ad2d189f7e94e70a38c781354912448' };
const limits = { signal: new AbortController().signal, deadlineMs: 1_000 };

/** `lastLines`: of the unit in the boot before. */
const endIn = (bySystemd: readonly object[], lastLines: readonly object[] = []) => {
  const run = async (argv: readonly string[]) => ({
    stdout: (argv.includes('_PID=1') ? bySystemd : lastLines).map((one) => JSON.stringify(one)).join('\n'),
  });
  return endBeforeBy({ run } as unknown as Processes)('hostkeel.service', 'now', limits);
};

describe("the agent's start", () => {
  it.each([
    ['watchdog', 'a', { UNIT_RESULT: 'watchdog' }],
    ['out-of-memory', 'a', { UNIT_RESULT: 'oom-kill' }],
    ['crash', 'a', { UNIT_RESULT: 'exit-code' }],
    ['stopped', 'a', inOrder],
    ['reboot', 'b', inOrder],
    ['host-lost', 'b', {}],
    [undefined, 'a', {}],
  ])('has the cause %s', async (cause, boot, fields) => {
    const older = entry('older', 'a', 1, { UNIT_RESULT: 'timeout' });
    const end = await endIn([
      older,
      entry('last', 'a', 2, fields),
      entry('last', 'a', 3),
      entry('now', boot, 9),
    ]);
    expect(agentStart('1', end).cause).toBe(cause);
  });

  it('knows of a power loss when the journal has dropped the previous start, and of none at the first boot', async () => {
    const start = [entry('now', 'b', 9)];
    expect(agentStart('1', await endIn(start, [entry('', 'a', 7)]))).toMatchObject({
      cause: 'host-lost',
      downSince: 7_000,
    });
    expect(agentStart('1', await endIn(start))).toEqual({ summary: 'the agent started (1)' });
  });
});

it('waits for a journal that has yet to store the start', async () => {
  const stored = [entry('last', 'a', 2)];
  const run = async (argv: readonly string[]) => {
    if (argv.includes('--sync')) stored.push(entry('last', 'a', 3, inOrder), entry('now', 'a', 4));
    return { stdout: stored.map((one) => JSON.stringify(one)).join('\n') };
  };
  const end = await endBeforeBy({ run } as unknown as Processes)('db.service', 'now', limits);
  expect(end).toMatchObject({ result: 'success', invocation: 'last' });
});

describe("a server's start", () => {
  const causeAfter = (result: string, fence?: FenceMark, cold = 'a', ended = 'last') => {
    const end: UnitEnd = { result, at: 0, isBeforeBoot: false, invocation: ended };
    const unit = { name: 'db.service', restarts: cold === 'a' ? 1 : 0 } as UnitState;
    const before = { cold: 'a', hot: '', invocation: 'last' };
    return serviceStart({ unit, loaded: { cold, hot: '', invocation: 'now' }, before, end, fence }).cause;
  };
  const planned = { start: 'last', by: 'stop', cause: 'switchover' } as const;

  it('tells a switchover and a fence from a crash', () => {
    expect(causeAfter('success', planned)).toBe('switchover');
    expect(causeAfter('signal', { start: 'last', by: 'kill', cause: 'unattended' })).toBe('fence');
    expect(causeAfter('success', { start: 'last', by: 'kill', cause: 'unattended' })).toBe('fence');
    expect(causeAfter('signal')).toBe('crash');
    expect(causeAfter('success', undefined, 'b')).toBe('settings');
  });

  it('names the switchover if the agent, for a pending restart, has replaced the process that systemd started first', () => {
    expect(causeAfter('success', planned, 'b', 'between')).toBe('switchover');
    expect(causeAfter('exit-code', planned, 'b', 'between')).toBe('crash');
    expect(causeAfter('success', { ...planned, start: 'older' }, 'b', 'between')).toBe('settings');
  });

  it('names the switchover also if the stop was too slow and ended in a kill', () => {
    const runtime = mkdtempSync(join(tmpdir(), 'hostkeel-marks-'));
    onTestFinished(() => rmSync(runtime, { recursive: true }));
    const server = { unit: 'db.service', start: 'last' };
    markFenced(runtime, server, { by: 'stop', cause: 'switchover' });
    markFenced(runtime, server, { by: 'kill', cause: 'fence' });
    markFenced(runtime, server, { by: 'stop', cause: 'fence' });
    expect(causeAfter('signal', readFenceMark(runtime, server.unit))).toBe('switchover');
  });

  it('blames no fence of another process, nor one that met a crash', () => {
    expect(causeAfter('success', { ...planned, start: 'older' })).toBe('stopped');
    expect(causeAfter('exit-code', planned)).toBe('crash');
  });
});

const lost = (instance: string, downSince: number, at: number): ClusterEvent => ({
  id: `agent/${instance}`,
  kind: 'restart',
  summary: 'the agent started',
  cause: 'host-lost',
  instance,
  downSince,
  at,
});

it('a power loss of all hosts is one event, and one host after the other is none', () => {
  const hosts = ['a', 'b', 'c'];
  const together = [lost('a', 10, 50), lost('b', 12, 60), lost('c', 11, 90)];
  expect(allHostsLost(together, hosts)).toMatchObject([{ cause: 'all-hosts-lost', downSince: 12 }]);
  expect(allHostsLost(together.slice(0, 2), hosts)).toEqual([]);
  expect(allHostsLost([lost('a', 10, 50), lost('b', 12, 60), lost('c', 70, 90)], hosts)).toEqual([]);
});

it('an event keeps its cause beside a copy without one', () => {
  const event = lost('a', 10, 50);
  const older = decodeEvents([{ ...event, cause: undefined, downSince: undefined }]);
  expect(mergeEvents(older, decodeEvents([event]), older)).toEqual([event]);
});
