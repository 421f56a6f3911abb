/** The other members' agents, and the status that they publish: `agent peers`. */

import type { HostNames } from '../../cluster/members/names.ts';
import { columns } from '../../lib/columns.ts';
import { showDuration } from '../../lib/quantity.ts';
import { counted, type Style } from '../../lib/style.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { type ClusterPauseView, clusterPauseLines, clusterPauseView } from './cluster-pause.ts';

export interface PeersReport {
  readonly schema: 'hostkeel/peers/1';
  /** Fingerprint of the member list that this agent sees; empty while it has none. */
  readonly digest: string;
  /** In force. */
  readonly clusterPause?: ClusterPauseView;
  readonly peers: readonly {
    readonly instance: string;
    readonly address: string;
    readonly lifecycle: string;
    /** Whether it is on the newest list of voters; absent while there is none. */
    readonly voter?: boolean;
    /** Whether its agent answers. */
    readonly heard: boolean;
    /** Why it is unreachable. */
    readonly because?: string;
    /** Whether it sees the same members as this agent. */
    readonly sameList?: boolean;
    readonly stableForMs?: number;
    readonly record?: 'new' | 'read';
    readonly acknowledged?: number;
    readonly voters?: number;
    /** Its agent is paused. */
    readonly paused?: true;
    readonly services?: PeerStatus['services'];
  }[];
}

type PeerReport = PeersReport['peers'][number];

const peerReport = (facts: Facts, peer: PeerAnswer): PeerReport => {
  const listed = lastKnown(facts.members)?.value.members.find((m) => m.id === peer.instance);
  const { status } = peer;
  const record = lastKnown(facts.roles)?.value;
  const voters = record === undefined ? undefined : newestVoters(record);
  const common = {
    instance: peer.instance,
    address: peer.address,
    lifecycle: listed?.lifecycle ?? 'unknown',
    ...(voters && { voter: voters.members.some(({ instance }) => instance === peer.instance) }),
  };
  if (status === undefined) return { ...common, heard: false, because: peer.because ?? 'no answer' };
  return {
    ...common,
    heard: true,
    sameList: status.digest !== '' && status.digest === facts.stability.digest,
    stableForMs: status.stableForMs,
    record: status.record,
    acknowledged: status.acknowledged,
    voters: status.voters,
    ...(status.paused === true ? { paused: true as const } : {}),
    services: status.services,
  };
};

export const peersReport = (facts: Facts): PeersReport => {
  const pause = clusterPause(facts.roles, facts.at);
  return {
    schema: 'hostkeel/peers/1',
    digest: facts.stability.digest,
    ...(pause === undefined ? {} : { clusterPause: clusterPauseView(pause) }),
    peers: facts.peers.map((p) => peerReport(facts, p)),
  };
};

const row = (p: PeerReport, style: Style): readonly string[] => {
  if (!p.heard) return [p.instance, p.address, p.lifecycle, style.bad('unreachable'), p.because ?? ''];
  const list = p.sameList === true ? 'same members' : style.warn('other members');
  return [
    p.instance,
    p.address,
    p.lifecycle,
    style.good('reachable'),
    `${list}, stable for ${showDuration(p.stableForMs ?? 0)}`,
    p.record === 'read' ? `epoch ${p.acknowledged ?? 0}` : 'record not read yet',
    ...(p.paused === true ? [style.warn('paused')] : []),
    ...(p.voter === false ? [style.warn('not a voter')] : []),
  ];
};

/** One line each; shared with `status`. */
export const peerLines = (report: Pick<PeersReport, 'peers'>, style: Style, indent = 0): readonly string[] =>
  columns(
    report.peers.map((p) => row(p, style)),
    indent,
  );

export const peersText = (byId: PeersReport, style: Style, names: HostNames = {}): string => {
  const report = {
    ...byId,
    peers: byId.peers.map((p) => ({ ...p, instance: names[p.instance] ?? p.instance })),
  };
  if (report.peers.length === 0) return 'no peers: this host is alone, or the members are not known yet\n';
  const heard = report.peers.filter((p) => p.heard).length;
  const paused = clusterPauseLines(report.clusterPause, style);
  return `${[...paused, `${heard} of ${counted(report.peers.length, 'peer')} reachable`, ...peerLines(report, style, 2)].join('\n')}\n`;
};
