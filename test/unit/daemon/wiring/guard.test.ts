/** A closing by the guard is noted only in the place of the very opening that it ended; a kill only hits that start. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { withFencedNote } from '../../../../src/daemon/wiring/guard.ts';
import { serverKiller } from '../../../../src/guard/fence/kill.ts';
import type { Processes } from '../../../../src/host/processes/port.ts';
import * as starts from '../../../../src/host/units/kill-start.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { UnitState } from '../../../../src/model/units.ts';
import * as by from '../../../support/builders/mysql.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { guardedServer } from '../../../support/fakes/guard.ts';
import { FakeUnits } from '../../../support/fakes/units.ts';

describe('the note of a fencing', () => {
  const { epoch, start, note } = guardedServer();
  const closed = { epoch, start, note, since: 5, because: 'over' };
  const noted = (phase: string, more = {}) => ({
    ...emptyState,
    notes: { 'mysql.opening': { epoch, start, phase, ...more } },
  });

  it('replaces the note of the activation, with its reason', () => {
    expect(withFencedNote(closed)(noted('open')).notes).toEqual({
      'mysql.opening': { epoch, start, phase: 'closed', since: 5, because: 'over' },
    });
  });

  it('does not replace a newer note, or that of another activation', () => {
    for (const state of [noted('opening'), noted('open', { start: 'start-2' }), noted('open', { epoch: 4 })])
      expect(withFencedNote(closed)(state)).toBe(state);
    expect(withFencedNote(closed)(emptyState)).toBe(emptyState);
  });
});

describe('the kill', () => {
  const limits = { signal: new AbortController().signal, deadlineMs: 300 };
  const setUp = (invocation: string | undefined, code = 0, state: Partial<UnitState> = {}) => {
    const ran: (readonly string[])[] = [];
    const units = new FakeUnits(new FakeClock());
    units.states = async () => {
      if (invocation === undefined) throw new Error('systemd is silent');
      return [by.unit({ invocation, ...state })];
    };
    const processes: Processes = {
      run: async (argv) => {
        ran.push(argv);
        return { code, signal: null, stdout: '', stderr: code === 0 ? '' : 'no such unit', timedOut: false };
      },
      runTransient: () => Promise.reject(new Error('not here')),
    };
    return { ran, kill: () => serverKiller(units, processes)(guardedServer(), limits) };
  };
  const sent = [['systemctl', 'kill', '--signal=KILL', '--', 'mariadb.service']];

  it('is sent to the server that was guarded, also when its start cannot be read', async () => {
    for (const invocation of ['start-1', '', undefined]) {
      const { ran, kill } = setUp(invocation);
      await kill();
      expect(ran).toEqual(sent);
    }
  });

  it('spares a server that has restarted, and so is read-only', async () => {
    const { ran, kill } = setUp('start-2');
    await kill();
    expect(ran).toEqual([]);
  });

  it('spares the next start also while systemd is silent', async () => {
    const link = vi.spyOn(starts, 'runningStart').mockReturnValue('start-2');
    onTestFinished(() => link.mockRestore());
    const { ran, kill } = setUp(undefined);
    await kill();
    expect(ran).toEqual([]);
  });

  it('spares a stopped server, even if systemd is about to restart it', async () => {
    for (const state of [{ active: 'failed' }, { active: 'activating', sub: 'auto-restart' }] as const) {
      const { ran, kill } = setUp('start-1', 0, state);
      await kill();
      expect(ran).toEqual([]);
    }
  });

  it('says when it could not be sent', async () => {
    await expect(setUp('start-1', 1).kill()).rejects.toThrow(
      'systemctl kill mariadb.service: exit code 1: no such unit',
    );
  });
});
