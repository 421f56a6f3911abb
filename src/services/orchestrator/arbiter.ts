/**
 * Builds the raft leader's view of this cluster's recoveries and servers, which decides who may write (the claim and activation
 * rules in docs/internals/protocol.md). Pure. audit-recovery and all-instances come from the leader itself; raft-status comes
 * from this host.
 */

import type { ProfileInput } from '../../engine/profile/profile.ts';
import type {
  ArbiterView,
  RecoveryKind,
  SeenRecovery,
  SeenServer,
  ServerAddress,
} from '../../model/arbiter.ts';
import type { Facts } from '../../model/facts.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import { recordsNoTakeovers } from '../../protocol/arbiter/right.ts';
import { type InstanceKey, keyOf, type Recovery, type TopologyInstance } from './api.ts';
import type { Observed } from './observe.ts';
import type { OrchestratorOptions } from './options.ts';
import { ordersAbout } from './orders.ts';
import { orphansOf } from './orphans.ts';
import { raftLeader } from './raft-leader.ts';
import { withoutReplaced } from './replaced-recoveries.ts';
import { isSeenSince } from './stamps.ts';

/** Orchestrator writes "no server" as `{ Hostname: '', Port: 0 }`. */
const addressOf = ({ Hostname, Port }: InstanceKey): ServerAddress | undefined =>
  Hostname === '' || Port === 0 ? undefined : { host: Hostname, port: Port };

const sameServer = (a: ServerAddress, b: ServerAddress): boolean => a.host === b.host && a.port === b.port;

type Input = Pick<ProfileInput<OrchestratorOptions>, 'options' | 'config'>;

/** Identifies this cluster's servers: an Orchestrator may watch other clusters too. */
interface Cluster {
  readonly name: string;
  readonly addresses: ReadonlySet<string>;
  readonly port: number;
  /** Orchestrator cannot change read_only on them. */
  readonly noTakeovers: boolean;
}

const clusterOf = ({ options, config }: Input, facts: Pick<Facts, 'members' | 'roles'>): Cluster => ({
  name: config.cluster.name,
  port: options.mysql_port,
  noTakeovers: recordsNoTakeovers(lastKnown(facts.roles)?.value),
  addresses: new Set([
    ...(lastKnown(facts.members)?.value.members ?? []).flatMap((m) => m.address ?? []),
    ...(lastKnown(facts.roles)?.value.voters ?? []).flatMap((list) => list.members.map((v) => v.address)),
  ]),
});

const has = ({ addresses, port }: Cluster, server: ServerAddress | undefined): boolean =>
  server !== undefined && server.port === port && addresses.has(server.host);

const concerns = (cluster: Cluster, { AnalysisEntry, SuccessorKey }: Recovery): boolean =>
  AnalysisEntry.ClusterDetails.ClusterAlias === cluster.name ||
  has(cluster, addressOf(AnalysisEntry.AnalyzedInstanceKey)) ||
  has(cluster, addressOf(SuccessorKey));

/** The recoveries that concern this cluster. */
export const ownRecoveries = (
  input: Input,
  facts: Pick<Facts, 'members' | 'roles'>,
  recoveries: Reading<readonly Recovery[]>,
): Reading<readonly Recovery[]> => {
  if (recoveries.kind === 'unknown') return recoveries;
  const cluster = clusterOf(input, facts);
  return { ...recoveries, value: recoveries.value.filter((recovery) => concerns(cluster, recovery)) };
};

/**
 * The audit shows both a takeover and a crash as DeadMaster (recorded). The old master tells them apart: a takeover leaves
 * it alive and read-only. A crashed master that came back read-only looks the same, and is fenced just as well.
 */
const kindOf = ({ noTakeovers }: Cluster, analysis: string, failed: SeenServer | undefined): RecoveryKind => {
  if (analysis.includes('IntermediateMaster')) return 'intermediate';
  if (!analysis.startsWith('DeadMaster')) return 'other';
  return !noTakeovers && failed?.alive === true && failed.readOnly ? 'takeover' : 'master';
};

/**
 * A failed server counts as alive only if it was seen after its recovery began. While a check hangs, the previous one stays
 * valid (tested: 7 s after a power loss, 2 s after the recovery). A read-only old master is exempt: a takeover looks like a
 * crash, and Orchestrator may not have checked the master since it was made read-only.
 */
const isOutlived = (server: TopologyInstance, recoveries: readonly Recovery[]): boolean =>
  recoveries.some(
    ({ AnalysisEntry: { AnalyzedInstanceKey: failed, Analysis }, RecoveryStartTimestamp }) =>
      keyOf(failed) === keyOf(server.Key) &&
      (!server.ReadOnly || Analysis.includes('IntermediateMaster')) &&
      !isSeenSince(server, RecoveryStartTimestamp),
  );

const seenServer = (server: TopologyInstance, recoveries: readonly Recovery[]): SeenServer | undefined => {
  const address = addressOf(server.Key);
  const master = addressOf(server.MasterKey);
  if (address === undefined) return undefined;
  return {
    address,
    ...(master === undefined ? {} : { master }),
    readOnly: server.ReadOnly,
    alive: server.IsLastCheckValid && !isOutlived(server, recoveries),
    downtimed: server.IsDowntimed,
    ...(server.PromotionRule === 'must_not' ? { barred: true as const } : {}),
  };
};

const serversOf = (
  { options }: Input,
  cluster: Cluster,
  instances: readonly TopologyInstance[],
  recoveries: readonly Recovery[],
): readonly SeenServer[] =>
  instances.flatMap((instance) => {
    const server = seenServer(instance, recoveries);
    const isOurs = instance.SuggestedClusterAlias === cluster.name || has(cluster, server?.address);
    return server === undefined || !isOurs ? [] : [{ ...server, ...ordersAbout(options, instance) }];
  });

const seenRecovery = (
  cluster: Cluster,
  servers: readonly SeenServer[],
  orphans: ReadonlySet<string>,
  recovery: Recovery,
): SeenRecovery | undefined => {
  const { AnalyzedInstanceKey, Analysis } = recovery.AnalysisEntry;
  const failed = addressOf(AnalyzedInstanceKey);
  const successor = addressOf(recovery.SuccessorKey);
  if (failed === undefined || !concerns(cluster, recovery)) return undefined;
  const endedAt = recovery.RecoveryEndTimestamp || undefined;
  return {
    uid: recovery.UID,
    kind: kindOf(
      cluster,
      Analysis,
      servers.find((s) => sameServer(s.address, failed)),
    ),
    failed,
    ...(successor === undefined ? {} : { successor }),
    successful: recovery.IsSuccessful,
    ...(endedAt === undefined ? {} : { endedAt }),
    acknowledged: recovery.Acknowledged,
    ...(endedAt === undefined && orphans.has(recovery.UID) ? { orphaned: true } : {}),
  };
};

/**
 * The view is unknown if any of the answers is: partial evidence is not enough. It has the newest 20 recoveries (one page of
 * the API), newest first.
 */
export const arbiter = (
  input: ProfileInput<OrchestratorOptions>,
  facts: Facts,
  observed: Observed,
): Reading<ArbiterView> => {
  const { raft, recoveries, instances, recoveriesEnabled } = observed;
  const leader = raftLeader(raft);
  if (leader.kind === 'unknown') return unknown(leader.because);
  if (recoveries.kind === 'unknown') return unknown(recoveries.because);
  if (instances.kind === 'unknown') return unknown(instances.because);
  const cluster = clusterOf(input, facts);
  const servers = serversOf(input, cluster, instances.value, recoveries.value);
  const orphans = orphansOf(input.service, facts, observed, leader.address);
  const ours = withoutReplaced(recoveries.value).flatMap(
    (r) => seenRecovery(cluster, servers, orphans, r) ?? [],
  );
  const asked = recoveries.at;
  return known(
    {
      asked,
      leader: leader.address,
      recoveries: ours,
      servers,
      ...(recoveriesEnabled.kind === 'known' ? { enabled: recoveriesEnabled.value } : {}),
    },
    asked,
  );
};
