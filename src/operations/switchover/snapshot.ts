/** The view of the cluster that is used before and during a switchover. Pure. */

import type { ArbiterView, SeenServer } from '../../model/arbiter.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import type { ClaimEntry, Voter, VotersEntry } from '../../model/roles.ts';
import type { FindErrant } from '../../model/switchover.ts';
import { clusterStatuses } from '../../protocol/record/epochs.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { executedWhileWritable } from '../../protocol/terms/voters.ts';

export interface SwitchoverInput {
  readonly facts: Facts;
  /** The status that this host's agent publishes. */
  readonly own: PeerStatus;
  readonly errant: FindErrant;
  /** Instance id or address of the new primary. If absent, the best replica is chosen. */
  readonly target?: string;
}

/** The facts of a switchover, once all of them are known. */
export interface SwitchoverSnapshot {
  readonly facts: Facts;
  /** The arbiter's view. Without an arbiter, the servers as their agents report them. */
  readonly view: ArbiterView;
  /** The agents move the primary, not the arbiter. */
  readonly byAgents: boolean;
  readonly list: VotersEntry;
  readonly top: ClaimEntry;
  readonly writer: Voter;
  /** The service whose primary is moved. */
  readonly service: string;
  /** The statuses of the agents of this cluster and incarnation, including this one. */
  readonly statuses: ReadonlyMap<string, PeerStatus>;
  readonly errant: FindErrant;
  readonly target?: string;
}

export const statusesOf = ({
  facts,
  own,
}: Pick<SwitchoverInput, 'facts' | 'own'>): ReadonlyMap<string, PeerStatus> =>
  new Map(
    [own, ...clusterStatuses(facts.peers, own.cluster, own.incarnation)].map((status) => [
      status.instance,
      status,
    ]),
  );

/** What an arbiter would see, from the agents' reports. */
export const viewOfAgents = (
  { at, roles }: Facts,
  statuses: ReadonlyMap<string, PeerStatus>,
  service: string,
): ArbiterView => ({
  asked: at,
  leader: '',
  recoveries: [],
  enabled: clusterPause(roles, at) === undefined,
  servers: [...statuses.values()].map(({ address, services }): SeenServer => {
    const { readOnly, replicatesFrom, port = 3306 } = serverReport.anyAge({ services }, service);
    return {
      address: { host: address, port },
      ...(replicatesFrom === undefined ? {} : { master: { host: replicatesFrom, port } }),
      readOnly: readOnly !== false,
      alive: readOnly !== undefined,
      downtimed: false,
    };
  }),
});

/** The agents' view, with the arbiter's recoveries and an operator's exclusions there, if it answers. */
export const viewBeside = (agents: ArbiterView, arbiter: Facts['arbiter']): ArbiterView => {
  if (arbiter?.kind !== 'known') return agents;
  const { leader, recoveries, servers } = arbiter.value;
  const withOrders = (server: SeenServer): SeenServer => {
    const { barred, excluded } = servers.find(({ address }) => address.host === server.address.host) ?? {};
    return { ...server, ...(barred && { barred }), ...(excluded && { excluded }) };
  };
  return { ...agents, leader, recoveries, servers: agents.servers.map(withOrders) };
};

export const seenAt = ({ view }: SwitchoverSnapshot, address: string): SeenServer | undefined =>
  view.servers.find((server) => server.address.host === address);

/** What an instance's agent reports about its server. */
export const publishedOf = (snapshot: Pick<SwitchoverSnapshot, 'statuses' | 'service'>, instance: string) =>
  serverReport.anyAge(snapshot.statuses.get(instance), snapshot.service);

/**
 * A voter's errant transactions: those that the primary neither has nor wrote. Undefined if that cannot be determined. Empty
 * while the primary is not healthy, because nothing can be concluded then.
 */
export const errantAt = (
  snapshot: SwitchoverSnapshot,
  { instance }: Voter,
): readonly string[] | undefined => {
  const { errant, service, top, writer } = snapshot;
  const status = snapshot.statuses.get(writer.instance);
  const ofPrimary = executedWhileWritable(status && { ...status, status }, service, top);
  if (ofPrimary === undefined) return [];
  const { executed } = publishedOf(snapshot, instance);
  return executed === undefined ? undefined : errant(top.holder, executed, ofPrimary);
};
