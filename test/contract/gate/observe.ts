/** Plays a lease's life on a gate, and notes after each step whether a client gets through. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Gate } from '../../../src/guard/gate/port.ts';

export const port = 5_999;
const rule = { ports: [port], adminPort: 6_000, replicas: [{ address: '127.0.0.2', port: 40_000 }] };
const longMs = 600_000;

export interface Kernel {
  readonly gate: (writer: 'agent' | 'keeper') => Gate;
  readonly passes: () => Promise<boolean>;
  readonly flush: () => void;
}

export const observe = async ({ gate, passes, flush }: Kernel) => {
  const agent = gate('agent');
  const keeper = gate('keeper');
  const after = (step: () => unknown): Promise<boolean> => Promise.resolve(step()).then(passes);
  const late = async (): Promise<void> => {
    const timer = agent.start(50);
    await sleep(100);
    agent.write(rule, timer);
  };
  return {
    'no rule is read at first': agent.read() === undefined,
    'a timer alone shuts nothing': await after(() => agent.start(longMs)),
    'a rule without a renewal': await after(() => agent.write(rule)),
    'the rule is read': agent.read(),
    'a renewal': await after(() => agent.write(rule, agent.start(longMs))),
    'a round without a renewal': await after(() => agent.write(rule)),
    'a renewal that is written late': await after(late),
    "the keeper's renewal": await after(() => keeper.write(rule, keeper.start(longMs))),
    "a late one of the agent beside the keeper's": await after(late),
    'a fence': await after(() => agent.shut(rule)),
    'a flushed ruleset': await after(flush),
    'the next round': await after(() => agent.write(rule)),
    'a lifted gate': await after(() => agent.lift()),
    'no port is read then': agent.read()?.ports,
  };
};
