/** What the daemon is joined from, as small as a test needs it: a configuration, a service, a finished cycle. */
import type { Snapshot } from '../../../src/engine/cycle/snapshot.ts';
import type { BoundService } from '../../../src/engine/profile/bind.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import type { Outcome, Plan, PlannedStage } from '../../../src/model/plan.ts';
import { at, facts, outcomeOf, result } from '../../unit/status/reports/sample.ts';
import { clusterConfig, defaultConfig } from './config.ts';

export const agentConfig = (over: Partial<AgentConfig> = {}): AgentConfig => ({
  ...defaultConfig,
  cluster: clusterConfig({ provider: 'static', expected: 3, incarnation: 'first' }),
  secrets: { provider: 'file', credentials: '/etc/hostkeel/secret.json' },
  roles: { provider: 'file', path: '/srv/roles' },
  api: { listen: '127.0.0.1:0', peerListen: '127.0.0.1:0' },
  timing: { ...defaultConfig.timing, reloadTimeoutMs: 1_000, startTimeoutMs: 1_000, stopTimeoutMs: 1_000 },
  ...over,
});

/** A service that wants nothing and sees nothing. */
export const boundService = (name: string, over: Partial<BoundService> = {}): BoundService => ({
  name,
  profile: name,
  tags: [],
  observe: async () => ({ saw: name }),
  desired: () => [],
  publish: () => ({}),
  instanceMetadata: () => undefined,
  mainUnit: () => undefined,
  leftToDrain: () => undefined,
  launchCondition: () => undefined,
  serverDisk: () => undefined,
  watches: () => undefined,
  readings: () => undefined,
  flowControl: () => undefined,
  commitWaits: () => undefined,
  check: async () => [],
  cluster: async () => [],
  findCoordinator: () => undefined,
  arbiter: () => undefined,
  drains: false,
  isDrained: () => true,
  recovers: () => undefined,
  unblock: () => undefined,
  serverToGuard: () => undefined,
  isWritable: async () => undefined,
  decidePromotion: () => undefined,
  assessRebuild: () => undefined,
  errantFinder: () => undefined,
  donorCommand: () => undefined,
  drillSettings: () => ({}),
  probeRole: async () => undefined,
  ...over,
});

export const plannedStage = (name: string, over: Partial<PlannedStage> = {}): PlannedStage => ({
  name,
  service: name.split('/')[0] ?? name,
  dependsOn: [],
  required: true,
  timeoutMs: 60_000,
  steps: [],
  skips: [],
  pending: [],
  diffs: [],
  ...over,
});

export const planOf = (...stages: readonly PlannedStage[]): Plan => ({ stages });

/** A cycle that ended well, unless the outcome says otherwise. */
export const snapshotOf = (
  outcome: Outcome = outcomeOf(result('mysql')),
  over: Partial<Snapshot> = {},
): Snapshot => ({
  at,
  facts: facts(),
  plan: planOf(...outcome.stages.map((s) => plannedStage(s.name))),
  outcome,
  verdicts: [],
  durationMs: 500,
  converged: outcome.stages.every((s) => s.result === 'completed'),
  urgent: false,
  ...over,
});
