/** systemd hears READY once, after a converged cycle or a reload. */
import { describe, expect, it } from 'vitest';
import { reloadPatienceMs, Supervision } from '../../../../src/daemon/systemd/notify.ts';
import { enforcement } from '../../../../src/model/lease.ts';

const setUp = (watchdogMs: number) => {
  const sent: (readonly string[])[] = [];
  let mono = 0;
  const clock = { now: () => ({ wall: 0, mono }), sleep: () => Promise.resolve() };
  const supervision = new Supervision((lines) => sent.push(lines), clock, watchdogMs);
  return { sent, supervision, advance: (ms: number) => (mono += ms) };
};

const fed = (ms: number) => ['WATCHDOG=1', `WATCHDOG_USEC=${ms * 1_000}`];

describe('supervision', () => {
  it('says for whom it waits and asks for more time until the first converged cycle', () => {
    const { sent, supervision } = setUp(0);
    supervision.cycle('waiting for i-1', false);
    supervision.tick(1000);
    supervision.cycle('converged', true);
    supervision.tick(1000);
    supervision.cycle('converged', true);
    expect(sent).toEqual([
      ['STATUS=waiting for i-1'],
      ['EXTEND_TIMEOUT_USEC=30000000'],
      ['STATUS=converged', 'READY=1'],
      ['STATUS=converged'],
    ]);
  });

  it('feeds the watchdog after STOPPING, which turns it off', () => {
    const { sent, supervision } = setUp(30_000);
    supervision.stopping();
    expect(sent).toEqual([['STOPPING=1', 'STATUS=stopping', ...fed(30_000)]]);
  });

  it('ends the start for a reload that has waited long enough, counted from the first one', () => {
    const { sent, supervision, advance } = setUp(0);
    const tickAfter = (ms: number) => {
      advance(ms);
      supervision.tick(Number.POSITIVE_INFINITY);
      return sent.splice(0).flat();
    };
    const extended = ['EXTEND_TIMEOUT_USEC=30000000'];
    expect(tickAfter(3_600_000)).toEqual(extended);
    supervision.awaited();
    expect(tickAfter(reloadPatienceMs - 1)).toEqual(extended);
    supervision.awaited();
    expect(tickAfter(1)).toEqual(['READY=1']);
    expect(supervision.missesReloads).toBe(true);
    expect(tickAfter(2_000)).toEqual([]);
    expect(supervision.missesReloads).toBe(false);
    supervision.cycle('converged', true);
    expect(sent).toEqual([['STATUS=converged']]);
  });

  it('says within a cycle what is done, each thing once and in one line', () => {
    const { sent, supervision } = setUp(0);
    supervision.status('working: install');
    supervision.status('working: install');
    supervision.status('working: run SQL: SELECT 1;\n  SELECT 2');
    supervision.cycle('converged', true);
    supervision.status('converged');
    expect(sent).toEqual([
      ['STATUS=working: install'],
      ['STATUS=working: run SQL: SELECT 1; SELECT 2'],
      ['STATUS=converged', 'READY=1'],
    ]);
  });

  it('extends the start five times a second, because a daemon-reload forgets it, and calms down once ready', () => {
    const watched = setUp(2_000);
    expect(watched.supervision.tickMs).toBe(200);
    watched.supervision.cycle('waiting', false);
    expect(watched.supervision.tickMs).toBe(200);
    watched.supervision.cycle('converged', true);
    expect(watched.supervision.tickMs).toBe(enforcement.watchdogMs / 4);
    watched.supervision.cycle('waiting', false);
    expect(watched.supervision.tickMs).toBe(enforcement.watchdogMs / 4);
    const unwatched = setUp(0);
    unwatched.supervision.cycle('converged', true);
    expect(unwatched.supervision.tickMs).toBe(enforcement.watchdogMs / 4);
  });

  it('feeds the watchdog in one message with an extension, which moves the end of both', () => {
    const { sent, supervision } = setUp(2_000);
    supervision.tick(1000);
    expect(sent).toEqual([['EXTEND_TIMEOUT_USEC=30000000', ...fed(2_000)]]);
  });

  it('shortens the watchdog with a lease, and never lets it reach beyond the time of the kill', () => {
    const { sent, supervision, advance } = setUp(30_000);
    supervision.cycle('converged', true);
    let killAt: number | undefined = 3_700;
    supervision.watch(() => killAt);
    supervision.leaseChanged();
    supervision.leaseChanged();
    for (const ms of [3_000, 800]) {
      advance(ms);
      supervision.tick(60_000);
    }
    killAt = undefined;
    supervision.leaseChanged();
    expect(sent.slice(1)).toEqual([fed(1_500), fed(700), fed(0.001), fed(30_000)]);
    const unwatched = setUp(0);
    unwatched.supervision.watch(() => 3_700);
    unwatched.supervision.leaseChanged();
    expect(unwatched.sent).toEqual([]);
  });

  it('stops feeding the watchdog when the loop hangs', () => {
    const { sent, supervision, advance } = setUp(2000);
    supervision.cycle('converged', true);
    advance(900);
    supervision.tick(1000);
    advance(200);
    supervision.tick(1000);
    expect(sent.slice(1)).toEqual([fed(2_000)]);
    supervision.turned();
    supervision.tick(1000);
    expect(sent.slice(1)).toEqual([fed(2_000), fed(2_000)]);
  });
});
