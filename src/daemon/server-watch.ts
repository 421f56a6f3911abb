/** Wakes the loop when the answer to a service's watched query changes. It decides nothing. */
import type { ServicePorts } from '../engine/profile/profile.ts';
import type { Clock } from '../host/clock/port.ts';
import type { Wakeups } from '../host/clock/wakeups.ts';
import { repeat } from '../lib/poll.ts';
import type { RunningAgent } from './agent.ts';

export interface ServerWatchDeps {
  readonly clock: Clock;
  readonly agent: Pick<RunningAgent, 'facts' | 'assembled'>;
  readonly service: Pick<ServicePorts, 'sql'>;
  readonly wakeups: Pick<Wakeups, 'wake'>;
}

const everyMs = 1_500;

const look = async (
  { agent, service }: ServerWatchDeps,
  signal: AbortSignal,
): Promise<string | undefined> => {
  const { facts, assembled } = agent;
  const found = assembled?.services.find(({ guards, name }) => guards && facts?.observed[name] !== undefined);
  const watch = facts && found?.watch?.(facts);
  return (
    watch &&
    JSON.stringify(await service.sql.query(watch.target, [[watch.query]], { signal, deadlineMs: everyMs }))
  );
};

export const watchServer = async (deps: ServerWatchDeps, signal: AbortSignal): Promise<void> => {
  let before: string | undefined;
  await repeat({ everyMs, signal, clock: deps.clock }, async () => {
    const now = await look(deps, signal).catch(() => before);
    if (now !== undefined && now !== before) deps.wakeups.wake("its server's state has changed");
    before = now;
  });
};
