import type { CallContext } from '../../model/call.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import type { SecretBundle } from '../../model/secret.ts';

export interface PeerQuestion {
  /** Its loop comes round at once. */
  readonly wake: boolean;
  /** The writer's epoch, where the answer is to prolong its lease: who answers remembers when. */
  readonly lease?: number;
  /** It looks at its server first, and tells what that does. */
  readonly look?: true;
}

/** Asks other agents; the answers are signed with the `peer` key of the secret over the asker's nonce. */
export interface Peers {
  ask(
    peers: readonly { readonly instance: string; readonly address: string }[],
    key: SecretBundle,
    question: PeerQuestion,
    ctx: CallContext,
  ): Promise<readonly PeerAnswer[]>;
}
