/** The loop survives everything a turn can do, and speaks only when there is something to say. */
import { describe, expect, it } from 'vitest';
import { Loop, type LoopDeps } from '../../../src/daemon/loop.ts';
import { Supervision } from '../../../src/daemon/systemd/notify.ts';
import { type Snapshot, StatusBoard } from '../../../src/engine/cycle/snapshot.ts';
import type { Progress } from '../../../src/engine/pass-deps.ts';
import type { Clock } from '../../../src/host/clock/port.ts';
import { Wakeups } from '../../../src/host/clock/wakeups.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import type { StageResult } from '../../../src/model/plan.ts';

const stage = (result: StageResult['result'], reason: string): StageResult => ({
  name: 'web',
  service: 'web',
  required: true,
  result,
  reason,
  exit: result === 'failed' ? 'failed' : 'ok',
  durationMs: 1,
  done: [],
  waitingFor: [],
  pending: [],
});

const snapshot = (result: StageResult['result'], reason: string): Snapshot =>
  ({
    at: { wall: 0, mono: 0 },
    facts: { at: { wall: 0, mono: 0 } },
    plan: { stages: [] },
    outcome: { changed: false, stages: [stage(result, reason)] },
    durationMs: 3,
    converged: result === 'completed',
  }) as unknown as Snapshot;

/** Runs as many turns as there are answers, then stops. */
const turns = async (
  answers: readonly ((progress: Progress | undefined) => Snapshot)[],
  takeHooks: LoopDeps['takeHooks'] = async () => undefined,
  ended: LoopDeps['ended'] = async () => undefined,
) => {
  const said: string[] = [];
  const slept: number[] = [];
  const notified: string[] = [];
  const stop = new AbortController();
  let turn = 0;
  const clock: Clock = {
    now: () => ({ wall: 0, mono: 0 }),
    sleep: async (ms) => {
      slept.push(ms);
      if (turn >= answers.length) stop.abort();
    },
  };
  const log = (level: string) => (_fields: object, message: string) => said.push(`${level} ${message}`);
  const board = new StatusBoard(clock.now());
  const loop = new Loop({
    clock,
    log: { debug: () => undefined, info: log('info'), warn: log('warn'), error: log('error') },
    board,
    wakeups: new Wakeups(clock),
    supervision: new Supervision((lines) => notified.push(...lines), clock, 0),
    random: () => 0.5,
    sentence: (outcome) => outcome.stages.map((s) => `${s.name} ${s.result}`).join(),
    present: () => ({
      config: { timing: { cycleMs: 30_000, formingCycleMs: 5_000 } } as AgentConfig,
      cycle: {
        run: async (_signal, progress) => {
          turn += 1;
          const answer = answers[turn - 1];
          if (answer === undefined) throw new Error('one turn too many');
          return answer(progress);
        },
      },
    }),
    takeHooks,
    ended,
  });
  await loop.run(stop.signal);
  return { said, slept, notified, board };
};

describe('the loop', () => {
  it('does what follows each cycle, and goes on when that fails', async () => {
    const after: string[] = [];
    const ended = async ({ outcome }: Snapshot) => {
      after.push(outcome.stages.map((s) => s.reason).join());
      throw new Error('/run is full');
    };
    const cycles = [() => snapshot('completed', 'one'), () => snapshot('completed', 'two')];
    const { said } = await turns(cycles, undefined, ended);
    expect(after).toEqual(['one', 'two']);
    expect(said.filter((line) => line === 'error after the cycle: /run is full')).toHaveLength(2);
    expect(said).toContain('info web completed');
  });

  it('shows systemd what a long cycle does and waits for, and logs only its end', async () => {
    const { said, notified } = await turns([
      (progress) => {
        progress?.doing('web: install package web');
        progress?.passed(snapshot('completed', 'as wanted').outcome);
        progress?.passed(snapshot('waiting', 'for i-2').outcome);
        return snapshot('completed', 'as wanted');
      },
    ]);
    expect(notified).toEqual([
      'STATUS=working: web: install package web',
      'STATUS=web waiting',
      'STATUS=web completed',
      'READY=1',
    ]);
    expect(said).toEqual(['info web completed']);
  });

  it('runs a cycle at the instant at which a wait may be over, or soon if that came during the last', async () => {
    const waiting =
      (due: number, mono = 0) =>
      () =>
        ({
          ...snapshot('waiting', 'every previous primary is fenced'),
          facts: { at: { mono } },
          plan: { stages: [{ stop: { kind: 'wait', due } }] },
        }) as unknown as Snapshot;
    const { slept } = await turns([waiting(123), waiting(60_000), waiting(0), waiting(-1, -5)]);
    expect(slept).toEqual([123, 5_000, 5_000, 250]);
  });

  it('logs a summary once, until something changes', async () => {
    const good = () => snapshot('completed', '');
    const { said, slept, board } = await turns([good, good, good]);
    expect(said).toEqual(['info web completed']);
    expect(slept).toEqual([30_000, 30_000, 30_000]);
    expect(board.cycles).toBe(3);
  });

  it('cycles faster while the cluster forms, and reports to systemd what it waits for', async () => {
    const { slept, notified } = await turns([
      () => snapshot('waiting', 'i-2'),
      () => snapshot('completed', ''),
    ]);
    expect(slept).toEqual([5_000, 30_000]);
    expect(notified).toEqual(['STATUS=web waiting', 'STATUS=web completed', 'READY=1']);
  });

  it('does not hurry during a change of primary, but does not rest either', async () => {
    const moving = (): Snapshot => ({ ...snapshot('completed', ''), urgent: true });
    expect((await turns([moving, moving])).slept).toEqual([5_000, 5_000]);
  });

  it('says why a stage failed', async () => {
    const { said } = await turns([() => snapshot('failed', 'disk is full')]);
    expect(said).toEqual(['info web failed', 'warn web: disk is full']);
  });

  it('goes on after a cycle that threw', async () => {
    const { said, notified } = await turns([
      () => {
        throw new OperatorError('unavailable', 'metadata does not answer', 'check the hop limit');
      },
      () => snapshot('completed', ''),
    ]);
    expect(said).toEqual(['error cycle failed: metadata does not answer', 'info web completed']);
    expect(notified).toContain('READY=1');
  });

  it('journals hook events before each cycle', async () => {
    const did: string[] = [];
    const cycle = (): Snapshot => {
      did.push('cycle');
      return snapshot('completed', '');
    };
    await turns([cycle, cycle], async () => void did.push('hooks'));
    expect(did).toEqual(['hooks', 'cycle', 'hooks', 'cycle']);
  });
});
