/** What the listeners may read of the daemon. */
import type { HostNames } from '../../membership/names.ts';
import type { OverviewReport } from '../../model/overview.ts';
import type { PeerStatus } from '../../model/peer.ts';
import type { Serving } from '../../model/verdict.ts';
import type { ImageReport } from '../../report/image.ts';
import type { Sample } from '../../report/metrics.ts';
import type { Snapshot } from '../snapshot.ts';
import type { CopyKey } from './copy-key.ts';

export interface PeerKey extends CopyKey {
  readonly header: string;
  readonly wakeHeader: string;
  readonly nonceShape: RegExp;
  sign(body: string, nonce: string): string;
  isWake(nonce: string, signature: string): boolean;
}

/** What an agent knows of its own host: also one that runs once has it. */
export interface OwnView {
  snapshot(): Snapshot | undefined;
  /** Why the newest configuration is not the one in force. */
  refused(): string | undefined;
  /** How this host differs from its image since its start. */
  image(): ImageReport | undefined;
  ownStatus(): PeerStatus | undefined;
  /** Never older than 0.5 s. */
  serving(): Promise<Serving>;
  /** Signs answers to peers and knows a true wake; undefined while the key is not there. */
  peerKey(): PeerKey | undefined;
  wake(because: string): void;
  /** A writer who asks to prolong its lease in this epoch hears now of no higher one. */
  proved(epoch: number): void;
  metrics(): readonly Sample[];
}

/** What the listeners ask of the daemon. */
export interface View extends OwnView {
  /** Asks the peers anew. */
  overview(): Promise<OverviewReport>;
  names(): HostNames;
}
