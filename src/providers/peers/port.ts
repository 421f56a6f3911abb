/** The port for asking the other agents for their status. */
import type { CallContext } from '../../model/call.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import type { SecretBundle } from '../../model/secret.ts';

export interface PeerQuestion {
  /** Makes the peer start a cycle at once. */
  readonly wake: boolean;
  /** The primary's epoch, if the answer is meant to renew its lease. The peer remembers when it answered. */
  readonly lease?: number;
  /** The peer queries its server first, and reports what the server is doing. Sent as `look=yes`. */
  readonly look?: true;
  /** The digest of the asker's event log. The peer adds its own log if that differs. */
  readonly events?: string;
  /** Asks for `news`. The peer holds the request while this is the id of its latest. */
  readonly after?: string;
  /** No caller waits for the answer, so it has its whole deadline even from a peer that was silent. */
  readonly follows?: true;
}

/** Asks other agents. Requests and answers are authenticated by the secret's key `peer`. */
export interface Peers {
  ask(
    peers: readonly { readonly instance: string; readonly address: string }[],
    key: SecretBundle,
    question: PeerQuestion,
    ctx: CallContext,
  ): Promise<readonly PeerAnswer[]>;
}
