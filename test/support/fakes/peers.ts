/** Peers in memory: those that are up answer what the test says, the others are silent with a reason. */
import type { CallContext } from '../../../src/model/call.ts';
import type { PeerAnswer, PeerStatus } from '../../../src/model/peer.ts';
import type { SecretBundle } from '../../../src/model/secret.ts';
import type { PeerQuestion, Peers } from '../../../src/providers/peers/port.ts';

export interface PeersCall {
  readonly asked: readonly string[];
  readonly wake: boolean;
  readonly lease?: number;
}

export const fakeStatus = (
  instance: string,
  address: string,
  more: Partial<PeerStatus> = {},
): PeerStatus => ({
  v: 1,
  instance,
  address,
  cluster: 'orders',
  incarnation: 'first',
  digest: 'd1',
  safeDefaults: true,
  stableForMs: 20_000,
  record: 'read',
  acknowledged: 0,
  voters: 1,
  closedEpochs: [],
  services: {},
  ...more,
});

export class FakePeers implements Peers {
  readonly calls: PeersCall[] = [];
  /** Who answers, by address. */
  readonly up = new Map<string, PeerStatus>();
  /** Why one who is not up does not answer, by address. */
  readonly because = new Map<string, string>();

  async ask(
    peers: readonly { readonly instance: string; readonly address: string }[],
    _key: SecretBundle,
    question: PeerQuestion,
    ctx: CallContext,
  ): Promise<readonly PeerAnswer[]> {
    ctx.signal.throwIfAborted();
    this.calls.push({ asked: peers.map((p) => p.instance), ...question });
    return peers.map(({ instance, address }) => {
      const status = this.up.get(address);
      if (status === undefined)
        return { instance, address, because: this.because.get(address) ?? 'the connection was refused' };
      if (status.instance !== instance)
        return { instance, address, because: `its address answers as ${status.instance}` };
      return { instance, address, status };
    });
  }
}
