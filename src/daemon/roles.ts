/** Connects the roles' loop to the daemon: to the failover hooks, the log, and the cycles. */

import type { StatusBoard } from '../engine/cycle/snapshot.ts';
import type { RoleLoop, RoleLoopHooks } from '../engine/roles/loop.ts';
import type { Wakeups } from '../host/clock/wakeups.ts';
import { Slots } from '../lib/slots.ts';
import type { Log } from '../model/log.ts';
import { isConverged } from '../model/plan.ts';
import type { JournaledEvent } from '../operations/hooks/inbox/journal.ts';
import type { InboxWatch } from '../operations/hooks/inbox/watch.ts';
import { explain } from './explain.ts';

export interface HookIntakeDeps {
  readonly log: Log;
  readonly inbox: Pick<InboxWatch, 'ensure'>;
  readonly journal: () => Promise<readonly JournaledEvent[]>;
  readonly roleLoop: Pick<RoleLoop, 'hooked'>;
}

/** Returns the function that journals the hook events: when one comes, and before each cycle. On a full disk they stay in the inbox for its next call. */
export const hookIntakeOf = ({ log, inbox, journal, roleLoop }: HookIntakeDeps): (() => Promise<void>) => {
  const take = async (): Promise<void> => {
    inbox.ensure();
    try {
      const events = await journal();
      for (const { id, values, invalid, phase } of events)
        log.info({ id, values, invalid }, `failover hook: ${phase}`);
      if (events.length > 0) roleLoop.hooked();
    } catch (error) {
      log.error(explain(error).fields, `failover events stay in the inbox: ${explain(error).message}`);
    }
  };
  const turn = new Slots(1);
  return () => turn.run(take);
};

export interface RoleHooksDeps {
  readonly log: Log;
  readonly board: Pick<StatusBoard, 'unconverge'>;
  readonly wakeups: Pick<Wakeups, 'wakeAlone'>;
}

export const roleHooksOf = ({ log, board, wakeups }: RoleHooksDeps): RoleLoopHooks => ({
  passed: ({ outcome, readMs, ms }) => {
    const steps = outcome.stages.flatMap(({ done }) => done);
    const waits = outcome.stages.filter(({ result }) => result === 'waiting').map(({ reason }) => reason);
    if (!isConverged(outcome)) board.unconverge();
    if (outcome.changed) log.info({ readMs, ms, steps, waits }, 'role change in progress');
    else log.debug({ readMs, ms, waits }, 'the role is unchanged');
  },
  failed: (error) =>
    log.error(explain(error).fields, `a pass of the roles failed: ${explain(error).message}`),
  outdated: (because) => wakeups.wakeAlone(because),
});
