/** Builds a view of the ensemble from the role record and the reports of its members' agents. Pure. */
import { zookeeperReport } from '../../../cluster/reports/zookeeper.ts';
import { holdersOf, slotCount } from '../../../cluster/slots/claim.ts';
import type { Facts } from '../../../model/facts.ts';
import type { PeerStatus } from '../../../model/peer.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published, ReportOf } from '../../../model/report.ts';
import type { RoleRecord, SlotEntry, VotersEntry } from '../../../model/roles.ts';
import { isServing, type Observed } from './observed.ts';
import type { Ports } from './ports.ts';

export type ZookeeperReport = ReportOf<typeof zookeeperReport>;

/** A canonical text for a set of servers, whatever their order. `peers`: slot → address. */
export const ensembleText = (peers: { readonly [slot: string]: string }): string =>
  Object.entries(peers)
    .toSorted(([a], [b]) => Number(a) - Number(b))
    .map(([slot, address]) => `${slot}=${address}`)
    .join(' ');

export const publishServer = (observed: Observed): Published => {
  const { srvr, mntr, conf } = observed;
  const data = observed.data.kind === 'known' ? observed.data.value : undefined;
  const marker = data?.marker.kind === 'ok' ? data.marker.value : undefined;
  return zookeeperReport.write({
    slot: marker?.claimed?.slot ?? null,
    mode: srvr.kind === 'said' ? srvr.value.mode : null,
    serving: isServing(observed),
    epoch: data?.currentEpoch ?? null,
    synced: mntr.kind === 'said' ? (mntr.value.syncedFollowers ?? null) : null,
    version: srvr.kind === 'said' ? srvr.value.version : null,
    port: observed.ports.client_port,
    follower_port: data?.ports?.follower_port ?? null,
    election_port: data?.ports?.election_port ?? null,
    ensemble: conf.kind === 'said' ? ensembleText(conf.value.peers) : null,
    written: data?.servers?.join(' ') ?? null,
    late: srvr.kind === 'half-open' || undefined,
    quorum: srvr.kind === 'not-serving' ? false : undefined,
  });
};

/** Undefined if that agent has none for such a server. */
export const zookeeperReportIn = (
  status: PeerStatus | undefined,
  service: string,
): ZookeeperReport | undefined => {
  const report = zookeeperReport.anyAge(status, service);
  return report.serving === undefined ? undefined : report;
};

/** The ports that the ensemble uses or will use: from a server in the quorum, or else from one that has a configuration. */
export const reportedPorts = (service: string, { peers }: Pick<Facts, 'peers'>): Ports | undefined => {
  const report = peers.flatMap(({ status }) => {
    const { serving, port, follower_port, election_port } = zookeeperReportIn(status, service) ?? {};
    return port && follower_port && election_port
      ? [{ serving, ports: { client_port: port, follower_port, election_port } }]
      : [];
  });
  return (report.find(({ serving }) => serving) ?? report[0])?.ports;
};

/** The first members: the voter list with which the ensemble was formed, regardless of later lists. */
export const foundersOf = (record: RoleRecord | undefined): VotersEntry | undefined =>
  record?.voters.toSorted((a, b) => a.number - b.number)[0];

export interface EnsembleMember {
  readonly holder: SlotEntry;
  /** Undefined if its agent did not answer, or has not observed the server yet. */
  readonly report: ZookeeperReport | undefined;
  /** Its instance is proved gone. */
  readonly gone: boolean;
}

export interface Ensemble {
  /** The number of servers, including unreachable ones and unclaimed slots. */
  readonly size: number;
  /** How many slots the first members had. */
  readonly first: number;
  /** In slot order. */
  readonly members: readonly EnsembleMember[];
}

export type Seen = Pick<Facts, 'at' | 'identity' | 'members' | 'peers' | 'roles' | 'state'>;

/** Undefined before the first members are agreed. */
export const ensembleOf = (service: string, facts: Seen, observed: Observed): Ensemble | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const founders = foundersOf(record);
  if (record === undefined || founders === undefined) return undefined;
  const self = lastKnown(facts.identity)?.value.instance;
  const report = ({ instance }: SlotEntry): ZookeeperReport | undefined =>
    instance === self
      ? zookeeperReport.decode(publishServer(observed))
      : zookeeperReportIn(peerStatus(facts, instance), service);
  const isGone = ({ instance }: SlotEntry): boolean =>
    facts.members.kind === 'known' &&
    facts.members.value.members.some((m) => m.id === instance && m.lifecycle === 'gone');
  const holders = holdersOf(record, service);
  return {
    size: slotCount(founders, holders),
    first: founders.members.length,
    members: [...holders.values()].map((holder) => ({
      holder,
      report: report(holder),
      gone: isGone(holder),
    })),
  };
};

/** The slots in a configuration that an earlier pass wrote. */
export const slotsIn = (settings: string): readonly number[] =>
  [...settings.matchAll(/^server\.(\d+)=/gm)].map(([, slot]) => Number(slot));

/** The server list that every member should have loaded. */
export const wantedEnsemble = ({ members }: Ensemble): string =>
  ensembleText(Object.fromEntries(members.map(({ holder: h }) => [h.slot, h.address])));

/** The holders whose servers report another list. They may not find the leader after an election. */
export const outdatedIn = (ensemble: Ensemble): readonly SlotEntry[] =>
  ensemble.members
    .filter(({ report }) => report?.ensemble !== undefined && report.ensemble !== wantedEnsemble(ensemble))
    .map(({ holder }) => holder);

/** Whether every server is in the quorum and runs with the recorded server list. */
export const isSettled = (ensemble: Ensemble): boolean => {
  const wanted = wantedEnsemble(ensemble);
  return (
    ensemble.members.length === ensemble.size &&
    ensemble.members.every(({ report }) => report?.serving === true && report.ensemble === wanted)
  );
};

/** Whether the leader reports a missing follower. A server that is merely slow to answer still counts as a follower. */
const isLeftBehind = ({ size, members }: Ensemble): boolean =>
  size === 1 ||
  members.some(
    ({ report }) => report?.mode === 'leader' && report.synced !== undefined && report.synced < size - 1,
  );

/** Whether the server is hung: its port accepts each command but never answers, and the others have dropped it. */
export const isLost = ({ srvr, mntr, conf }: Observed, ensemble: Ensemble | undefined): boolean =>
  [srvr, mntr, conf].every(({ kind }) => kind === 'half-open') &&
  ensemble !== undefined &&
  isLeftBehind(ensemble);

export const nameOfHolder = ({ instance, address, slot }: SlotEntry): string =>
  `${instance} (${address}, slot ${slot})`;
