/** When a former primary may take its journal's silence for a proof that no commit was cancelled. The real driver runs in the model. */
import { expect, it } from 'vitest';
import { lastStartOf } from '../../../../src/services/postgresql/cluster/returned.ts';
import { calm } from '../../../support/failover/model/commits/liveness.ts';
import { lookOf } from '../../../support/failover/model/look.ts';
import { passOf } from '../../../support/failover/model/postgresql/look.ts';
import type { Node } from '../../../support/failover/model/postgresql/server.ts';
import { PostgresqlWorld } from '../../../support/failover/model/postgresql/world.ts';
import { stepMs } from '../../../support/failover/model/world.ts';

const setting = {
  seed: 1,
  count: 3,
  spares: 0,
  dialect: 'postgresql',
  durability: 'lossless',
  picks: 'any',
  roleStore: 'ssm',
} as const;

type Event = 'logs' | 'hides' | 'restarts' | 'sends nothing';

/** The primary goes through these events, is cut off and replaced, and returns. `logsLater`: its settings by then. */
const isWatchedAfter = (events: readonly Event[], logsLater: boolean): boolean | undefined => {
  const world = new PostgresqlWorld({ ...setting, elects: 'first' });
  const [old, ...replicas] = world.nodes as readonly [Node, ...Node[]];
  const log = (logsWarnings: boolean) => {
    world.flaw = { server: (state) => ({ ...state, logsWarnings }) };
  };
  calm(world);
  world.run(10_000);
  for (const event of events) {
    if (event === 'restarts') {
      Object.assign(old.server, { up: false, open: false });
      old.pg.recovery = { until: world.now, hasLittleToReplay: true };
    } else if (event === 'sends nothing')
      for (const { db } of replicas) db.starvedUntil = Number.POSITIVE_INFINITY;
    else log(event === 'logs');
    world.run(5_000);
  }
  expect(world.writer).toBe(old);
  for (const { index } of replicas) world.cut.add(`0-${index}`);
  calm(world);
  world.run(20_000);
  log(logsLater);
  world.cut.clear();
  for (let waited = 0; waited < 20_000; waited += stepMs) {
    const { input, facts, observed } = passOf(world, old, lookOf(world, old));
    const last = lastStartOf(input, facts, observed);
    if (last !== undefined) return last.isWatched;
    world.run(stepMs);
  }
  return undefined;
};

it.each<[string, readonly Event[], boolean, boolean]>([
  ['it has logged there from its promotion on', ['logs', 'restarts'], true, true],
  ['only an earlier start has logged there', ['logs', 'restarts', 'hides', 'restarts'], true, false],
  ['it has begun to log there after its promotion', ['hides', 'restarts', 'logs'], true, false],
  ['it has hidden its warnings for a while', ['logs', 'restarts', 'hides', 'logs'], true, false],
  ["its settings have changed since the agent's last look", ['logs', 'restarts'], false, false],
  ['an agent without that note has promoted it', ['logs'], true, false],
  ['the successor also lacks WAL of an earlier start', ['logs', 'sends nothing', 'restarts'], true, false],
])('if %s (%j, %s), the journal counts: %s', { timeout: 60_000 }, (_, events, logsLater, counts) =>
  expect(isWatchedAfter(events, logsLater)).toBe(counts),
);
