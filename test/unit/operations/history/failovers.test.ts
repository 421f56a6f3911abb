/** What `agent failovers` shows: hooks, epochs and effects of one failover in one block, in order. */
import { describe, expect, it } from 'vitest';
import type { EpochReport } from '../../../../src/operations/history/epochs.ts';
import {
  failoversJson,
  failoversText,
  groupFailovers,
} from '../../../../src/operations/history/failovers.ts';
import type { ShownEvent } from '../../../../src/operations/history/timeline.ts';
import { takeoverVeto } from '../../../../src/operations/hooks/events/veto.ts';
import {
  epochs,
  event,
  first,
  hooks,
  pastTen,
  recovery,
  second,
  successor,
} from '../../status/reports/failover-sample.ts';

const text = (...args: Parameters<typeof groupFailovers>): readonly string[] =>
  failoversText(groupFailovers(...args), epochs({ epochs: args[1] ?? [] })).split('\n');

describe('hooks', () => {
  it('are one block a recovery, in order, timed from the first sign', () => {
    expect(text(hooks)).toEqual([
      'u1  DeadMaster  orders  10.0.0.1:3306 → 10.0.0.2:3306',
      '  2026-01-02T10:00:02.000Z    +0.0s  hook detection: DeadMaster of 10.0.0.1:3306',
      '  2026-01-02T10:00:02.050Z    +0.1s  hook pre: DeadMaster of 10.0.0.1:3306',
      '  2026-01-02T10:00:03.100Z    +1.1s  hook post-master: DeadMaster of 10.0.0.1:3306 → 10.0.0.2:3306',
      '  2026-01-02T10:00:03.150Z    +1.1s  hook post: DeadMaster of 10.0.0.1:3306 → 10.0.0.2:3306',
    ]);
  });

  it('that moved no primary get one line, before the failover', () => {
    const noise = Array.from({ length: 16 }, (_, n) =>
      event(pastTen(60_000 + n), 'detection', { ...recovery, RECOVERY_UID: `n${n}` }),
    );
    const lines = text([...hooks, ...noise], [second]);
    expect(lines[0]).toMatch(
      /^Orchestrator has called 16 hooks that moved no primary, .* agent failovers --hooks$/,
    );
    expect(lines.slice(2)).toEqual(text(hooks, [second]));
    const all = groupFailovers([...hooks, ...noise], [second]);
    expect(failoversText(all, epochs(), { allHooks: true }).match(/^n\d+ /gm)).toHaveLength(16);
    expect(failoversJson(all).failovers).toHaveLength(17);
  });

  it('of a recovery without a successor are shown while its server is the primary', () => {
    const stuck = (host: string) =>
      event(pastTen(60_000), 'pre', { ...recovery, RECOVERY_UID: 'stuck', FAILED_HOST: host });
    expect(text([...hooks, stuck('10.0.0.2')], [second]).at(-1)).toContain('hook pre');
    expect(text([...hooks, stuck('10.0.0.1')], [second])[0]).toContain('1 hook that moved no primary');
  });

  it('that are repeated before a recovery are counted', () => {
    const again = [0, 500].map((ms) =>
      event(pastTen(ms), 'detection', { ...recovery, RECOVERY_UID: `d${ms}` }),
    );
    expect(text([...again, ...hooks]).filter((line) => line.includes('hook detection'))).toEqual([
      expect.stringMatching(/\(3 times\)$/),
    ]);
  });

  it('a detection stands alone when no recovery of the same server followed soon', () => {
    const lone = event(pastTen(0), 'detection', { ...recovery, RECOVERY_UID: 'd0', FAILED_HOST: '10.0.0.9' });
    const early = event(pastTen(-600_001), 'detection', { ...recovery, RECOVERY_UID: 'd1' });
    const late = event(pastTen(60_000), 'detection', { ...recovery, RECOVERY_UID: 'd2' });
    const uids = groupFailovers([early, lone, ...hooks.slice(1), late]).map((f) => [f.uid, f.events.length]);
    expect(uids).toEqual([
      ['d1', 1],
      ['d0', 1],
      ['u1', 3],
      ['d2', 1],
    ]);
  });

  const asTakeover = (one: ShownEvent): ShownEvent => ({
    ...one,
    values: { ...one.values, COMMAND: 'graceful-master-takeover' },
  });

  it('of a takeover are not joined to an earlier detection', () => {
    const unrelated = event(pastTen(-79_000), 'detection', { ...recovery, RECOVERY_UID: 'd0' });
    const found = groupFailovers([unrelated, ...hooks.map(asTakeover)]);
    expect(found.map(({ uid, events }) => [uid, events.length])).toEqual([
      ['d0', 1],
      ['u1', 4],
    ]);
  });

  it('of a vetoed takeover stand alone before a failover, and name no successor', () => {
    const asked = event(pastTen(0), 'pre-graceful', { ...recovery, ...successor, RECOVERY_UID: '' });
    expect(text([{ ...asked, veto: takeoverVeto(asked) ?? '' }, ...hooks], [second])[0]).toMatch(
      /1 hook that moved no primary, .* for vetoed takeover; to list them/,
    );
  });

  it('a planned takeover begins with the hook that has no UID yet', () => {
    const planned = event(pastTen(0), 'pre-graceful', { ...recovery, ...successor, RECOVERY_UID: '' });
    const [one, ...more] = groupFailovers([planned, ...hooks.slice(1).map(asTakeover)]);
    expect([one?.uid, one?.events.map((e) => e.phase), more]).toEqual([
      'u1',
      ['pre-graceful', 'pre', 'post-master', 'post'],
      [],
    ]);
  });

  it('without a UID stand alone, and say what was wrong with their values', () => {
    const broken = { invalid: ['the file is not JSON'] };
    expect(
      text([
        event(1_000, 'take-master', { FAILED_HOST: 'a:3306', SUCCESSOR_HOST: 'b:3306' }),
        event(2_000, 'unknown', {}, broken),
      ]),
    ).toEqual([
      'unknown  a:3306 → b:3306',
      '  1970-01-01T00:00:01.000Z    +0.0s  hook take-master: failure of a:3306 → b:3306',
      '',
      'unknown',
      '  1970-01-01T00:00:02.000Z    +0.0s  hook unknown: invalid: the file is not JSON',
    ]);
  });

  it('show who vetoed, and hide unprintable values and placeholders', () => {
    const values = { ...recovery, FAILURE_TYPE: '\u001b[2J', SUCCESSOR_HOST: '{successorHost}' };
    expect(text([event(1_000, 'pre', values, { veto: 'ada: new disks' })])).toEqual([
      'u1  unknown  orders  10.0.0.1:3306',
      '  1970-01-01T00:00:01.000Z    +0.0s  hook pre: failure of 10.0.0.1:3306; stopped by a declared maintenance: ada: new disks',
    ]);
  });

  it('are reported as absent if none ran', () => {
    expect(failoversText([], epochs({ epochs: [] }))).toBe('no failover hook was called on this host');
  });
});

describe('an epoch', () => {
  it('is part of the recovery that it was claimed by', () => {
    const [one, two, ...more] = groupFailovers(hooks, [first, second]);
    expect([one?.epoch, one?.type, two?.epoch, two?.uid, more]).toEqual([1, 'first epoch', 2, 'u1', []]);
    expect(two?.timeline.map(({ what }) => what)).toEqual([
      'lost',
      'hook detection',
      'hook pre',
      'hook post-master',
      'hook post',
      'claimed',
      'acknowledged by a majority',
      'fence wait',
      'opened',
      'open',
      'tag i-1',
      'action dns',
      'acknowledge u1',
    ]);
    expect(two?.timeline.at(-1)?.afterMs).toBe(10_400);
  });

  it('whose hooks ran elsewhere has a block of its own, found by the UID', () => {
    expect(groupFailovers([], [second])).toMatchObject([
      {
        uid: 'u1',
        epoch: 2,
        successor: '10.0.0.2',
        events: [],
        timeline: [{ what: 'claimed', afterMs: 0 }, {}, {}, {}, {}, {}, {}, {}],
      },
    ]);
  });

  const told = (epoch: EpochReport): readonly string[] =>
    failoversText(groupFailovers([], [epoch]), epochs({ epochs: [epoch] }))
      .split('\n')
      .map((line) => line.replace(/^ {2}\S+ +\+/, '+'));

  it('begins with the loss on each host: the UID of the recovery says when', () => {
    const recoveryUid = `${pastTen(2_050)}123456:7671e6b8`;
    expect(told({ ...second, recoveryUid })[1]).toBe(
      '+0.0s  primary lost: Orchestrator sees the primary dead: recovery of i-1 (10.0.0.1)',
    );
    const unreachable = { ...recovery, RECOVERY_UID: 'd0', FAILURE_TYPE: 'UnreachableMaster' };
    const [all] = groupFailovers([event(pastTen(500), 'detection', unreachable), ...hooks], [second]);
    expect(all?.timeline.find(({ what }) => what === 'lost')?.at).toBe(pastTen(2_000));
    const planned = told({ ...second, recoveryUid, takeover: true, reason: 'takeover from i-1 (10.0.0.1)' });
    expect(planned[1]).toMatch(/^\+0\.0s {2}claimed: /);
  });

  it('shows when the fence wait began, and when clients could connect', () => {
    const lines = told(second).join('\n');
    expect(lines).toContain(
      '\n+0.2s  claim acknowledged by a majority\n+0.2s  fence wait: the previous primary is not known to be fenced',
    );
    expect(lines).toContain('\n+7.5s  writable: /primary is 200\n');
    const proved = { ...second, opened: { previousClosed: 'ack', at: '2026-01-02T10:00:03.700Z' } } as const;
    expect(told(proved).join('\n')).not.toContain('fence wait');
  });

  it('names who did what elsewhere, and where the hooks are reported', () => {
    const effects = second.effects.map((effect) => ({
      ...effect,
      by: effect.name.startsWith('acknowledge u') ? 'i-3' : 'i-2',
    }));
    const lines = told({ ...second, effects });
    expect(lines).toContain('+7.7s  tag i-1: done (i-2)');
    expect(lines.slice(-2)).toEqual([
      '+9.0s  recovery u1 acknowledged in Orchestrator (i-3)',
      "  hooks run on Orchestrator's raft leader, which was i-3: agent failovers there shows them",
    ]);
    const here = failoversText(groupFailovers(hooks, [{ ...second, effects }]), epochs());
    expect(here).not.toContain('hooks run on');
  });

  const { opened: _, ...unopened } = second;

  it('that is not active says who acknowledged it and for what this host waits', () => {
    const known = epochs({
      epochs: [first, unopened],
      waiting: 'waits until the lease is over: 4s are left',
    });
    expect(
      failoversText(groupFailovers([], [{ ...unopened, effects: [] }]), known)
        .split('\n')
        .at(-1),
    ).toBe(
      '  not active yet: acknowledged by i-2, i-3; this host waits until the lease is over: 4s are left',
    );
  });

  it('that a later one overtook is shown as never activated', () => {
    const third = { ...second, epoch: 3, recoveryUid: 'u2' };
    const known = epochs({ epochs: [unopened, third] });
    expect(failoversText(groupFailovers([], known.epochs), known)).toContain('\n  never activated\n');
  });
});

describe("this host's server", () => {
  const trouble = { because: 'it has transactions that the writer i-1 lacks: 0-2-7', remedy: 'look at them' };

  it('that was refused its role is reported last, with what to do about it', () => {
    const known = epochs({ trouble });
    expect(
      failoversText(groupFailovers([], [first]), known)
        .split('\n')
        .slice(-3),
    ).toEqual([
      '',
      "this host's server: it has transactions that the writer i-1 lacks: 0-2-7",
      '  remedy: look at them',
    ]);
    expect(failoversJson([], known)).toMatchObject({ record: { trouble } });
  });

  it('that has a role is not mentioned', () => {
    expect(failoversText(groupFailovers([], [first]), epochs())).not.toContain("this host's server");
    expect(failoversJson([], epochs()).record).not.toHaveProperty('trouble');
  });
});

describe('what is not known', () => {
  it('is said: no agent, or a record that cannot be read', () => {
    expect(failoversText(groupFailovers(hooks))).toContain(
      '\n\nthe record: no agent runs here: only the hooks of this host are shown',
    );
    expect(failoversText([], epochs({ unread: 'throttled' }))).toContain('\n\nthe record: throttled');
    expect(failoversJson([])).toEqual({ schema: 'hostkeel/failovers/1', failovers: [] });
    expect(failoversJson([], epochs({ unread: 'throttled' }))).toMatchObject({
      record: { unread: 'throttled' },
    });
  });
});
