/** All that the daemon does again and again, by name. A loop that fails ends the daemon. */

import type { Guard } from '../guard/guard.ts';
import type { RunningAgent } from './agent.ts';
import type { Alerts } from './alerts/alerts.ts';
import type { BacklogWatch } from './backlog-watch.ts';
import type { CloudWatchSender } from './cloudwatch.ts';
import type { DepartureDeps } from './departure.ts';
import { watchDeparture } from './departure.ts';
import type { DiskWatch } from './disk/watch.ts';
import type { Events } from './events/events.ts';
import type { Loop } from './loop.ts';
import type { Notices } from './operations/notices.ts';
import type { TerminationSwitchover } from './operations/switchover-on-termination.ts';
import type { Upgrade } from './operations/upgrade.ts';
import type { Parts } from './parts.ts';
import type { ReplicaWatchDeps } from './replica-watch.ts';
import { watchReplicas } from './replica-watch.ts';
import type { ConfigurationWatch } from './rollout/watch.ts';
import { type ServerWatchDeps, watchServer } from './server-watch.ts';
import type { VolumeWatch } from './volumes/watch.ts';

type Loops = { readonly [name: string]: (signal: AbortSignal) => Promise<void> | undefined };

export interface LoopParts
  extends Parts<'log' | 'board'>,
    DepartureDeps,
    Pick<ServerWatchDeps, 'service'>,
    Pick<ReplicaWatchDeps, 'answers' | 'serving'> {
  readonly agent: RunningAgent;
  readonly cycles: Loop;
  readonly roles: (signal: AbortSignal) => Promise<void>;
  readonly guard: Guard;
  /** Learns who the host is, and binds its services. */
  readonly assemble?: (signal: AbortSignal) => Promise<unknown>;
  readonly answerProbe?: (signal: AbortSignal) => Promise<void>;
  readonly holdAnswers?: (signal: AbortSignal) => Promise<void>;
  readonly ticks: (signal: AbortSignal) => undefined;
  readonly upgrade: Upgrade;
  readonly alerts: Alerts;
  readonly cloudWatch: CloudWatchSender;
  readonly events: Events;
  readonly volumes?: VolumeWatch;
  readonly disk: DiskWatch;
  readonly backlog: BacklogWatch;
  readonly configured: ConfigurationWatch;
  readonly notices: Notices;
  readonly termination: TerminationSwitchover;
}

/** Runs until the signal has aborted, and the last cycle has ended. `stopping` is called then. */
export const runLoops = async (
  parts: LoopParts,
  signal: AbortSignal,
  stopping: () => void,
): Promise<void> => {
  const { log, agent, board, cycles, guard, upgrade, alerts, volumes, notices, termination } = parts;
  const start = (loops: Loops, until: AbortSignal): Promise<unknown> =>
    Promise.all(
      Object.entries(loops).map(([loop, run]) =>
        run(until)?.catch((err: unknown) => {
          log.error({ err, loop }, `the daemon's loop for ${loop} has failed`);
          throw err;
        }),
      ),
    );
  const afterCycles = new AbortController();
  const afterGuard = new AbortController();
  const { writeProbe, leaseChecks, renewals, writableWatch } = guard.begin();

  void start({ "systemd's watchdog": parts.ticks }, afterGuard.signal);
  // The server stays guarded while the last cycle ends.
  const guarding = start(
    {
      'the write probe': writeProbe,
      'checks of the lease': leaseChecks,
      'renewals of the lease': renewals,
      'a server that becomes writable': writableWatch,
      'held answers': (until) => parts.holdAnswers?.(until),
    },
    afterCycles.signal,
  );
  // Nothing waits for these to end.
  void start(
    {
      "an upgrade's switchover": (until) => upgrade.watch(board, until),
      notifications: (until) => alerts.run(until),
      'metrics for CloudWatch': (until) => parts.cloudWatch.run(until),
      events: (until) => parts.events.run(until),
      "the replicas' state": (until) => watchReplicas(parts, until),
      "the server's state": (until) => watchServer(parts, until),
      "the server's disk": (until) => parts.disk.run(until),
      'the backlog': (until) => parts.backlog.run(until),
      'the stored configuration': (until) => parts.configured.run(until),
      "the probe of the metadata's rules": (until) => parts.answerProbe?.(until),
      'growing volumes': (until) => volumes?.run(until),
      'departure from the group': (until) => watchDeparture(parts, until),
      "the cloud's notices": (until) =>
        notices.watch(() => agent.facts && termination.check(agent.facts), until),
    },
    signal,
  );
  try {
    // A cycle begins by loading AWS's clients, which an inherited lease has no time for. It also reports a failed assembly.
    if (guard.view.kind === 'held' || guard.mayLapse)
      await parts.assemble?.(signal).then(
        () => guard.renew(),
        () => undefined,
      );
    await start({ roles: parts.roles, cycles: (until) => cycles.run(until) }, signal);
  } finally {
    stopping();
    afterCycles.abort();
    await guarding;
    await guard.end();
    afterGuard.abort();
  }
};
