/** The executor that closes the clients' sessions before a planned step (the session rule in docs/internals/protocol.md). */

import type { Clock } from '../../../host/clock/port.ts';
import type { Poolers } from '../../../host/sessions/poolers.ts';
import type { CloseSessions } from '../../../host/sessions/port.ts';
import { ProviderError } from '../../../model/errors.ts';
import type { Executors } from '../executor.ts';

export interface SessionPorts {
  readonly clock: Clock;
  readonly closeSessions: CloseSessions;
  readonly poolers?: Pick<Poolers, 'drain'> | undefined;
}

export const sessionExecutors = (ports: SessionPorts): Pick<Executors, 'sessions.close'> => ({
  'sessions.close': async (step, { signal }) => {
    if (step.afterMs !== undefined) await ports.clock.sleep(step.afterMs, signal);
    if (step.protocol === 'postgresql') await ports.poolers?.drain(signal);
    if (step.onlyPoolers) return { changed: true };
    await ports.closeSessions(step, signal).catch((error: unknown) => {
      if (step.attempt === undefined || !(error instanceof ProviderError)) throw error;
    });
    return { changed: true };
  },
});
