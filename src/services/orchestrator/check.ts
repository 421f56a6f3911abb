/** Runs the health checks of this host's Orchestrator. */

import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { CallContext } from '../../model/call.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import type { VotersEntry } from '../../model/roles.ts';
import type { Verdict } from '../../model/verdict.ts';
import { countedMembers } from '../../protocol/record/digest.ts';
import { clusterPause, describeClusterPause } from '../../protocol/record/pause.ts';
import { isReader } from '../../protocol/record/readers.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { type CheckVerdict, timed } from '../common/check-verdict.ts';
import { ownRecoveries } from './arbiter.ts';
import { type Observed, observe, withBlocked } from './observe.ts';
import type { Input } from './options.ts';
import { securityVerdicts } from './verdict-security.ts';
import {
  checkActive,
  checkApi,
  checkBlocked,
  checkEnabled,
  checkLast,
  checkLeader,
  checkPeers,
  checkProcess,
  checkQuorum,
  checkTopology,
  checkVersion,
} from './verdicts.ts';

const votersOf = (base: BaseFacts): Reading<VotersEntry> => {
  const record = lastKnown(base.roles);
  const entry = record === undefined ? undefined : newestVoters(record.value);
  if (record !== undefined && entry !== undefined) return known(entry, record.at);
  return unknown(
    base.roles.kind === 'unknown' ? base.roles.because : 'the role store holds no list of voters yet',
  );
};

/** The verdicts on one observation. Pure. */
export const evaluateAll = (
  input: Pick<Input, 'options' | 'config'>,
  base: BaseFacts,
  observed: Observed,
): readonly CheckVerdict[] => {
  const { options, config } = input;
  const list = lastKnown(base.members);
  const members =
    list === undefined
      ? unknown<never>('there is no member list')
      : known(
          countedMembers(list.value).filter(({ id }) => !isReader(config, base, id)),
          list.at,
        );
  const raft =
    config.cluster.expected === 1
      ? []
      : [
          checkQuorum(observed.raft),
          checkLeader(observed.raft),
          checkPeers(observed.raft, votersOf(base), options.raft_port),
        ];
  const pause = clusterPause(base.roles, base.at);
  const recoveries = ownRecoveries(input, base, observed.recoveries);
  return [
    checkProcess(observed.unit),
    checkApi(observed.instances, observed.version),
    ...raft,
    checkTopology(observed.instances, members),
    checkEnabled(observed.recoveriesEnabled, pause && describeClusterPause(pause)),
    checkActive(recoveries),
    checkLast(recoveries, observed.instances),
    checkBlocked(observed.blocked, lastKnown(observed.recoveries)?.value),
    checkVersion(observed.version),
    ...securityVerdicts(observed, base.at.wall),
  ];
};

export const check = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
  seen?: Observed,
): Promise<readonly Verdict[]> =>
  timed(input.service, async () => {
    if (isReader(input.config, base)) return [];
    const observed = seen ?? (await observe(input, base, ports, ctx));
    return evaluateAll(input, base, await withBlocked(input, base, ports, ctx, observed));
  });
