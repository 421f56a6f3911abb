/** Profile `orchestrator`: a raft group of Orchestrator nodes that watch the MySQL servers and fail them over. */

import { raftReport } from '../../cluster/reports/raft.ts';
import type { Profile } from '../../engine/profile/profile.ts';
import { unknown } from '../../model/reading.ts';
import type { Published } from '../../model/report.ts';
import { isReader } from '../../protocol/record/readers.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { clientLoginsReport } from '../mysql/accounts/published.ts';
import { arbiter } from './arbiter.ts';
import { check } from './check.ts';
import { coordination } from './coordination.ts';
import { desired, packageWant, render } from './desired.ts';
import { settingsProblems } from './desired-settings.ts';
import { presentedBy, publishTls } from './desired-tls.ts';
import { drill } from './drill.ts';
import { isDown, type Observed, observe } from './observe.ts';
import { type OrchestratorOptions, optionsSchema } from './options.ts';
import { ownOrphans } from './orphans.ts';
import { paths } from './paths.ts';
import { unblock } from './unblock.ts';
import { contradictions, patternProblems } from './validate.ts';

/** The state of raft as this host sees it, for the other agents. No secrets. */
export const publish = (observed: Observed): Published => {
  const { raft, version, token } = observed;
  return {
    ...serviceReport.write({ version: version.kind === 'known' ? version.value : null }),
    ...publishTls(observed),
    ...clientLoginsReport.write({
      logins: { presents: presentedBy(observed), current: observed.isCurrent === true },
    }),
    ...raftReport.write({
      token: token.kind === 'known' ? token.value : null,
      orphans: ownOrphans(observed),
      admitsLaunching: true,
      raft:
        raft.kind === 'unknown'
          ? { known: false, because: raft.because }
          : {
              known: true,
              state: raft.value.State,
              leader: raft.value.Leader,
              quorum: raft.value.IsPartOfQuorum && raft.value.Healthy,
              peers: raft.value.Peers ?? [],
            },
    }),
  };
};

export const orchestratorProfile: Profile<OrchestratorOptions, Observed> = {
  name: 'orchestrator',
  summary: 'Orchestrator under raft: detects dead MySQL masters, picks successors, calls the failover hook',
  options: optionsSchema,
  votes: true,
  validate: (input) => [
    ...contradictions(input),
    ...settingsProblems(
      input.options,
      Object.entries(input.config.services).find(([, { profile }]) => profile === 'mysql')?.[0],
    ),
    ...patternProblems(input.options),
  ],
  render,
  listens: ({ options }) => [options.http_port, options.raft_port],
  logUnits: () => [paths.unit],
  observe,
  desired,
  publish: ({ config, options }, observed, facts) =>
    isReader(config, facts)
      ? {
          ...publish({ ...observed, raft: unknown('this host is a read replica') }),
          ...serviceReport.write({ spare: true }),
        }
      : {
          ...publish(observed),
          ...raftReport.write({ vetoesSwitchover: options.hooks.veto.graceful || undefined }),
        },
  check,
  needs: {
    secretKeys: () => ['orchestrator', 'orchestrator-api', 'replication'],
    package: ({ options }) => packageWant(options),
  },
  leader: { findCoordinator: coordination },
  arbiter: { viewCluster: arbiter, isDown, unblock, drillSettings: drill },
};
