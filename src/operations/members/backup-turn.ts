/** Whose turn it is to make a cluster's next backup. Only the primary decides, and publishes it as `backupBy`. Pure. */

import type { BackupsReport } from '../../cluster/reports/backups.ts';
import { backupsReport } from '../../cluster/reports/backups.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Published } from '../../model/report.ts';
import type { ServerReport } from '../../protocol/terms/server-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';

/** `because`: why no replica can, so that the primary does it. */
export type Turn = { readonly replica: string } | { readonly because: string };

const mostLagSeconds = 3_600;

type BackupPeer = ServerReport & BackupsReport;
/** By instance. */
export type BackupPeers = ReadonlyMap<string, BackupPeer>;

export const backupPeersOf = (peers: readonly PeerAnswer[], service: string): BackupPeers =>
  new Map(
    peers.map(({ instance, status }) => [
      instance,
      { ...serverReport.anyAge(status, service), ...backupsReport.anyAge(status, service) },
    ]),
  );

const obstacleOf = (peer: BackupPeer, newestAt: number): string | undefined => {
  const { streams, passive, halted, replicatesFrom, lagSeconds = 0, backsUp, failedBackup } = peer;
  if (!streams || (passive ?? halted) !== undefined) return 'does not replicate';
  if (lagSeconds > mostLagSeconds) return `is ${lagSeconds} s behind the primary`;
  if (!backsUp) return 'is not set up for backups';
  if (failedBackup === undefined) return undefined;
  const { at, because, source = replicatesFrom } = failedBackup;
  return at > newestAt && source === replicatesFrom ? `has failed: ${because}` : undefined;
};

/** Each replica has one attempt at a backup with each primary. `newestAt`: when the newest one ended. */
export const turnAmong = (peers: BackupPeers, newestAt: number): Turn => {
  const all = [...peers]
    .map(([id, peer]) => ({ id, obstacle: obstacleOf(peer, newestAt) }))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const fit = all.find(({ obstacle }) => obstacle === undefined);
  if (fit !== undefined) return { replica: fit.id };
  return { because: all.map(({ id, obstacle }) => `${id} ${obstacle}`).join('; ') || 'there is no replica' };
};

/** `own`: what else this member publishes. */
export const publishTurn = (
  service: string,
  facts: Pick<Facts, 'peers' | 'identity'>,
  own: Published,
): Published => {
  const peers = backupPeersOf(facts.peers, service);
  const others = [...peers.values()];
  // A backup needs its WAL archived, and that waits for a replica.
  if (
    serverReport.decode(own).readOnly !== false ||
    (others.length > 0 && !others.some(({ streams }) => streams))
  )
    return {};
  const ends = [backupsReport.decode(own), ...others].map(({ newestBackup }) => newestBackup?.at ?? 0);
  const turn = turnAmong(peers, Math.max(...ends));
  return backupsReport.write({
    backupBy: 'replica' in turn ? turn.replica : (lastKnown(facts.identity)?.value.instance ?? null),
  });
};
