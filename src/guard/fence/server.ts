/**
 * Fences a writable server (the fencing rule in docs/internals/protocol.md): by its driver, and at the deadline by a kill, after
 * which it boots read-only. The listeners return 503 before the first step.
 */
import type { Clock } from '../../host/clock/port.ts';
import { budget, type Limits, withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import type { Fenceable } from '../../model/lease.ts';
import type { FenceDriver } from './port.ts';

export interface FencePorts {
  readonly clock: Clock;
  readonly fence: FenceDriver;
  /** Sends SIGKILL to the unit, unless it has restarted meanwhile. Rejects if the signal could not be sent. */
  readonly kill: (server: Fenceable, limits: Limits) => Promise<void>;
}

export interface FenceResult {
  /** `nothing`: neither worked, so fencing must be tried again. */
  readonly by: 'read_only' | 'stop' | 'kill' | 'nothing';
  /**
   * The server was seen writable before the first step. Otherwise somebody else may have made it read-only on purpose, and the
   * reactivation rule applies.
   */
  readonly wasOpen: boolean;
  /** Why the earlier steps failed; empty if the first ones succeeded. */
  readonly because: string;
  readonly ms: number;
}

/** The part of the deadline reserved for the kill, ms. */
const killMs = 300;

/** A signal that never aborts: fencing goes on even if the agent is stopping. */
const always = (): AbortSignal => new AbortController().signal;

/** Fences the server: by read_only, or else by a kill. Returns within `withinMs` whatever hangs, but always has the time for a kill. */
export const fenceServer = async (
  server: Fenceable,
  ports: FencePorts,
  withinMs: number,
): Promise<FenceResult> => {
  const { clock, fence, kill } = ports;
  const started = clock.now().mono;
  const ms = (): number => clock.now().mono - started;
  const limits = { signal: always(), deadlineMs: Math.max(0, withinMs - killMs) };
  let wasOpen = false;
  try {
    const left = budget(limits, () => clock.now().mono);
    await withDeadline(limits, async () => {
      await fence.close(server, left, () => {
        wasOpen = true;
      });
    });
    return { by: server.stop && wasOpen ? 'stop' : 'read_only', wasOpen, because: '', ms: ms() };
  } catch (error) {
    const because = messageOf(error);
    const last = { signal: always(), deadlineMs: killMs };
    try {
      await withDeadline(last, (signal) => kill(server, { ...last, signal }));
      return { by: 'kill', wasOpen, because, ms: ms() };
    } catch (second) {
      return { by: 'nothing', wasOpen, because: `${because}; ${messageOf(second)}`, ms: ms() };
    }
  }
};
