/** The interfaces through which the HTTP listeners read the daemon's state. */

import type { HostNames } from '../../cluster/members/names.ts';
import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import type { KnownEvents } from '../../model/event.ts';
import type { Facts } from '../../model/facts.ts';
import type { OverviewReport } from '../../model/overview.ts';
import type { News, PeerStatus, Reasons } from '../../model/peer.ts';
import type { Serving } from '../../model/verdict.ts';
import type { PeerRequest, VerifiedRequest } from '../../providers/peers/exchange.ts';
import type { ImageReport } from '../../status/reports/image.ts';
import type { KeysReport } from '../../status/reports/keys.ts';
import type { Sample } from '../../status/reports/metrics.ts';
import type { CopyKey } from './copy-key.ts';

export interface PeerKey extends CopyKey {
  verify(query: URLSearchParams, header: string): VerifiedRequest | undefined;
  signRequest(request: PeerRequest): string;
  openAnswer(sealed: string, request: PeerRequest): string | undefined;
}

/** What an agent knows of its own host. `agent once` provides it too. */
export interface OwnView {
  snapshot(): Snapshot | undefined;
  /** Of the roles' last pass, which the last cycle may be seconds behind. */
  readonly newestFacts?: () => Facts | undefined;
  /** Why the newest configuration was refused, if it was. */
  refused(): string | undefined;
  /** How this host differed from its image when it started. */
  image(): ImageReport | undefined;
  ownStatus(): PeerStatus | undefined;
  /** Whether this host is the primary or a replica, read within the last 0.5 s. */
  serving(): Promise<Serving>;
  /** It holds the lease, and its server has answered as a primary within the last seconds. */
  wasPrimary?(): boolean;
  /** Whether the primary's commits have hung for some seconds. */
  commitsHang?(): boolean;
  /** False while a switchover is about to disconnect the primary's clients. */
  admits?(): boolean;
  /** A router's check has reported on its pooler. */
  heardPooler?(id: string, isDrained: boolean): void;
  belongsTo?(): { readonly cluster: string | undefined; readonly group: string | undefined };
  /** Checks whether processes have exited since the last cycle, for the next `ownStatus`. */
  probeProcesses?(): Promise<void>;
  reasons?(): Reasons;
  alerts?(): PeerStatus['alerts'];
  eventsForPeer?(digest: string): Promise<PeerStatus['events']>;
  /** Absent: no request is held. */
  readonly news?: {
    /** Waits for news after that id. Returns for how many ms. */
    after(id: string, from: string): Promise<number>;
    latest(heldMs: number): News;
  };
  /** Undefined until the key has been read. */
  peerKey(): PeerKey | undefined;
  wake(because: string): void;
  /** Records that this agent has just granted a lease renewal to the primary of this epoch. */
  proved(epoch: number): void;
  metrics(): readonly Sample[];
}

/** What the listeners ask of the daemon. */
export interface View extends OwnView {
  /** Queries the peers and builds the overview of the cluster. */
  overview(): Promise<OverviewReport>;
  names(): HostNames;
  /** An unknown name is returned unchanged. */
  instanceOf(name: string): string;
  hasPeers(): boolean;
  events?(): Promise<KnownEvents | undefined>;
  keys?(): Promise<KeysReport | undefined>;
}
