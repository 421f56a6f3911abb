/** How soon the roles' loop looks again while clients wait for a primary. */
import { expect, it } from 'vitest';
import { Pace } from '../../../../src/engine/roles/pace.ts';
import type { Outcome, Plan } from '../../../../src/model/plan.ts';
import { agentConfig } from '../../../support/builders/daemon.ts';
import { living } from '../../../support/builders/mysql-stages.ts';

const outage = { epoch: 1, since: 0, cause: 'down', causeSince: 0 } as const;

it.each([
  ["this host's own server", 'local', 100],
  ['another host', 'barrier', 300],
] as const)('a pass that waits for %s (%s) is repeated after %d ms', (_, scope, ms) => {
  const facts = {
    ...living('i-2', { election: { elects: 'first', hasSeenPrimary: true, outage } }),
    at: { wall: 0, mono: 60_000 },
  };
  const plan = { stages: [{ stop: { kind: 'wait', scope } }] } as unknown as Plan;
  const outcome = { changed: false, stages: [{ result: 'waiting' }] } as unknown as Outcome;
  const pace = new Pace();
  pace.see(facts);
  expect(pace.passed({ facts, plan, outcome, wasWoken: false }, agentConfig().timing, 60_000)).toBe(ms);
});
