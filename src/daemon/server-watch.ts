/** Wakes the loop when the answer to a service's watched queries changes. It decides nothing. */

import type { ServicePorts } from '../engine/profile/profile.ts';
import { repeat } from '../lib/poll.ts';
import { hasFault } from '../model/errors.ts';
import type { ServerWatch } from '../model/server-watch.ts';
import type { RunningAgent } from './agent.ts';
import { observedDatabase, type Parts } from './parts.ts';

export interface ServerWatchDeps extends Parts<'clock' | 'wakeups'> {
  readonly agent: Pick<RunningAgent, 'facts' | 'assembled'>;
  readonly service: Pick<ServicePorts, 'sql'>;
}

const everyMs = 1_500;
/** A query that hangs keeps its connection on the server, so it is repeated less often, ms. */
const afterTimeoutMs = 15_000;

const watchesOf = (agent: ServerWatchDeps['agent']): readonly ServerWatch[] =>
  (agent.facts && observedDatabase(agent)?.watches?.(agent.facts)) ?? [];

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
      const hangs = hasFault(error, 'timeout');
      if (hangs) notBefore.set(name, clock.now().mono + afterTimeoutMs);
    }
  };
  await repeat({ everyMs, signal, clock }, () => Promise.all(watchesOf(agent).map(look)));
};
