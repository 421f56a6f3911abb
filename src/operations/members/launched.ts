/**
 * Decides whether a new host is ready to replace another, so that the group may put it in service. Its server must have the
 * data, and it must be a voter if a place is free (docs/internals/protocol.md, members and voters). Pure.
 */

import type { HookCondition } from '../../cluster/lifecycle/hook-wait.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import { isDiskWorking } from '../../model/overview.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { ClaimEntry, VotersEntry } from '../../model/roles.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { expectedMembers } from '../../protocol/record/expected.ts';
import { addressOf, newestVoters } from '../../protocol/record/voters/listed.ts';
import { diskReport } from '../../protocol/terms/disk-report.ts';
import { serverIn } from '../../protocol/terms/server-report.ts';
import { successorLagSeconds } from '../../protocol/terms/voters.ts';

type Seen = Pick<Facts, 'members' | 'roles' | 'peers'>;

const followsUntil = "this host's server replicates from the primary";

/** Why this host's server is not ready yet. It must be the primary, or replicate from it. */
const behind = (facts: Seen, top: ClaimEntry, own: PeerStatus): string | undefined => {
  const { instance } = own;
  const reported = serverIn(own.services);
  if (own.record !== 'read' || own.acknowledged !== top.epoch)
    return `epoch ${top.epoch} is not acknowledged here`;
  if (top.holder.instance === instance)
    return reported.readOnly === false ? undefined : 'the server is not writable yet';
  if (reported.readOnly !== true) return 'the server does not run yet';
  if (
    reported.replicatesFrom === undefined ||
    reported.replicatesFrom !== addressOf(facts, top.holder.instance)
  )
    return 'the server does not replicate from the primary yet';
  if (reported.lagSeconds === undefined) return 'its replication does not run';
  return reported.lagSeconds <= successorLagSeconds ? undefined : `it is ${reported.lagSeconds} s behind`;
};

/** Whether the list of voters has a free place, now or once the leaving and gone voters are removed. */
const isPlaceFree = (facts: Seen, list: VotersEntry, expected: ClusterConfig['expected']): boolean => {
  const members = lastKnown(facts.members)?.value;
  const wanted = expectedMembers(expected, members?.desired ?? 0);
  const goes = ({ instance }: { readonly instance: string }): boolean => {
    const lifecycle = members?.members.find(({ id }) => id === instance)?.lifecycle;
    return lifecycle === 'gone' || lifecycle === 'leaving';
  };
  return wanted.kind === 'ok' && list.members.filter((voter) => !goes(voter)).length < wanted.count;
};

/** What the launch hook still waits for; undefined if nothing. `own`: the status that this agent publishes. */
export const launchCondition = (
  facts: Seen,
  { expected }: Pick<ClusterConfig, 'expected'>,
  own: PeerStatus,
): HookCondition | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const list = record && newestVoters(record);
  const top = record && highestClaim(record);
  if (
    record === undefined ||
    list === undefined ||
    top === undefined ||
    activationOf(record, top.epoch) === undefined
  )
    return { until: followsUntil, for: ['the primary'], because: 'there is no writable primary yet' };
  const why = behind(facts, top, own);
  if (why !== undefined) return { until: followsUntil, for: [top.holder.instance], because: why };
  if (list.members.some(({ instance }) => instance === own.instance)) return healthCondition(own);
  if (!isPlaceFree(facts, list, expected)) return undefined;
  return {
    until: 'this host has a vote',
    for: list.members.map(nameOfVoter),
    because:
      "a voter's place is free, or will be soon, and the next host may leave as soon as this one is in service",
  };
};

/** Whether a server is being copied, restored or caught up, by the work of its disk. A primary's disk works for its clients. */
const isFilling = (services: PeerStatus['services'], diskBytesPerSecond: number | undefined): boolean => {
  const { readOnly, lagSeconds = 0 } = serverIn(services);
  const lacksData = readOnly === undefined || (readOnly && lagSeconds > successorLagSeconds);
  return lacksData && isDiskWorking({ diskBytesPerSecond });
};

/**
 * Whether data is flowing into any server of the cluster. A leaving host waits for its replacement's copy. A new host waits for its
 * own, for the restore of the first primary, or for a donor that serves another.
 */
export const isCopyAdvancing = ({
  published = {},
  diskBytesPerSecond,
  peers,
}: Pick<Facts, 'published' | 'diskBytesPerSecond' | 'peers'>): boolean =>
  isFilling(published, diskBytesPerSecond) ||
  peers.some(({ status }) =>
    diskReport
      .ofEach(status?.services)
      .some((disk) => isFilling(status?.services ?? {}, disk.diskBytesPerSecond)),
  );

/** Waits until everything on the host is healthy. Applies to voters, and to hosts whose services have no primary. */
export const healthCondition = ({ governor }: Pick<PeerStatus, 'governor'>): HookCondition | undefined =>
  governor?.well === true
    ? undefined
    : {
        until: 'everything on this host runs and is settled',
        for: ['its services'],
        because: 'a stage on this host has failed, is waiting or has just changed something',
      };
