/**
 * Switches over, and leaves the in-sync set, before this host shuts down. hostkeel.shutdown.service asks for that, and systemd
 * stops neither the agent nor the servers until it has the answer.
 */

import type { Facts } from '../../model/facts.ts';
import { shutdownStep } from '../../operations/switchover/announced.ts';
import type { Parts } from '../parts.ts';
import type { Notices } from './notices.ts';
import { beforeStop, leavingMs } from './planned-stop.ts';
import type { Switchover } from './switchover.ts';
import type { SwitchoverRequester } from './switchover-requester.ts';

export interface ShutdownDeps extends Parts<'clock' | 'wakeups'> {
  readonly notices: Pick<Notices, 'shutDown'>;
  readonly switchover: Pick<Switchover, 'target'>;
  readonly requester: Pick<SwitchoverRequester, 'request'>;
  /** The facts of the newest pass. */
  readonly facts: () => Facts | undefined;
}

/** Deadlines for starting a switchover, for finishing one that has started, and for all; ms since the shutdown began. */
export const patienceMs = { asking: 20_000, begun: 45_000, all: 52_000 };
/** Hosts that are shut down together get their signals this far apart, ms. */
const togetherMs = 2_000;
const pollMs = 500;

/** Waits until the host may shut down. Uses the facts of each pass, because whole cycles are slow while other hosts are going down. */
const awaitSwitchover = async (deps: ShutdownDeps, start: number): Promise<string> => {
  const { clock, switchover, requester, wakeups } = deps;
  let limit = patienceMs.asking;
  let hindrance = 'the other voters were not read in time';
  for (let elapsed = 0; elapsed < limit; elapsed = clock.now().mono - start) {
    const facts = deps.facts();
    const step = facts !== undefined && (facts.peersAsked ?? 0) >= start ? shutdownStep(facts) : undefined;
    if (switchover.target !== undefined) {
      limit = patienceMs.begun;
      hindrance = `the switchover to ${switchover.target} has not ended`;
    } else if (step?.kind === 'go') return step.because;
    else if (step?.kind === 'wait') hindrance = step.because;
    else if (step !== undefined && elapsed >= togetherMs)
      void requester
        .request({ cause: 'shutdown', occasion: start, because: 'this host shuts down' })
        .then((requested) => {
          hindrance = requested?.against || hindrance;
        });
    wakeups.wake('this host shuts down');
    await clock.sleep(pollMs);
  }
  return `gave up waiting for a switchover: ${hindrance}`;
};

/** Resolves when the shutdown may proceed, with the reason. */
export const beforeShutdown = async (deps: ShutdownDeps): Promise<string> => {
  const start = deps.clock.now().mono;
  deps.notices.shutDown();
  const facts = deps.facts();
  if (facts === undefined) return 'the agent has not seen the cluster yet';
  const first = shutdownStep(facts);
  // A replica is woken by every switchover, so it need not read again. The primary's last reading may be half a minute old.
  const isReplica = first.kind === 'go' && facts.lease?.kind !== 'held';
  const because = isReplica ? first.because : await awaitSwitchover(deps, start);
  // The agent may be stopped before its server.
  await beforeStop(deps, Math.min(leavingMs, start + patienceMs.all - deps.clock.now().mono));
  return because;
};
