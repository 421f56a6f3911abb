/** Wakes the loop when the answer to a service's watched queries changes. It decides nothing. */
import type { ServicePorts } from '../engine/profile/profile.ts';
import type { Clock } from '../host/clock/port.ts';
import type { Wakeups } from '../host/clock/wakeups.ts';
import { repeat } from '../lib/poll.ts';
import { ProviderError } from '../model/errors.ts';
import type { ServerWatch } from '../model/server-watch.ts';
import type { RunningAgent } from './agent.ts';

export interface ServerWatchDeps {
  readonly clock: Clock;
  readonly agent: Pick<RunningAgent, 'facts' | 'assembled'>;
  readonly service: Pick<ServicePorts, 'sql'>;
  readonly wakeups: Pick<Wakeups, 'wake'>;
}

const everyMs = 1_500;
/** A query that hangs keeps its connection on the server, so it is repeated less often, ms. */
const afterTimeoutMs = 15_000;

const watchesOf = ({ facts, assembled }: ServerWatchDeps['agent']): readonly ServerWatch[] => {
  const found = assembled?.services.find(({ guards, name }) => guards && facts?.observed[name] !== undefined);
  return (facts && found?.watches?.(facts)) ?? [];
};

export const watchServer = async (deps: ServerWatchDeps, signal: AbortSignal): Promise<void> => {
  const { clock, agent, service, wakeups } = deps;
  const answers = new Map<string, string>();
  const notBefore = new Map<string, number>();
  const look = async ({ name, target, queries }: ServerWatch): Promise<void> => {
    if (clock.now().mono < (notBefore.get(name) ?? 0)) return;
    const statements = queries.map((query) => [query]);
    try {
      const answer = JSON.stringify(
        await service.sql.query(target, statements, { signal, deadlineMs: everyMs }),
      );
      if (answer !== answers.get(name)) wakeups.wake(`its server's ${name} have changed`);
      answers.set(name, answer);
    } catch (error) {
      const hangs = error instanceof ProviderError && error.fault === 'timeout';
      if (hangs) notBefore.set(name, clock.now().mono + afterTimeoutMs);
    }
  };
  await repeat({ everyMs, signal, clock }, () => Promise.all(watchesOf(agent).map(look)));
};
