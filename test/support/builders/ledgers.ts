/** Ledgers' metadata as BookKeeper stores it. Bookies are given by their hosts' numbers. */
import type { ReadZnodes } from '../../../src/services/pulsar/bookkeeper/copies/ledgers.ts';
import { encodeMessage, sizedHead } from '../../../src/services/pulsar/protobuf.ts';
import type { FakeTree } from '../zookeeper/tree.ts';
import { idOf, reached } from './bookkeeper.ts';

export interface GivenLedger {
  /** The ensemble of each segment. A segment has `entries` entries. */
  readonly on: readonly (readonly number[])[];
  readonly entries?: number;
  /** Of a closed one. */
  readonly bytes?: number;
  readonly isOpen?: true;
  readonly quorums?: readonly [write: number, ack: number];
  readonly custom?: { readonly [key: string]: string };
}

export const ledgerMetadata = ({
  on,
  entries = 10,
  bytes = 2 ** 20,
  isOpen,
  quorums: [write, ack] = [2, 2],
  custom = { 'pulsar/managed-ledger': 'shop/orders/persistent/new+%C3%A4' },
}: GivenLedger): Buffer => {
  const body = encodeMessage(
    [1, write],
    [3, isOpen ? 0 : bytes],
    [4, on.length * entries - 1],
    [5, isOpen ? 1 : 3],
    ...on.map(
      (members, at) =>
        [6, encodeMessage(...members.map((one) => [1, idOf(one)] as const), [2, at * entries])] as const,
    ),
    [9, ack],
    ...Object.entries(custom).map(([key, value]) => [11, encodeMessage([1, key], [2, value])] as const),
  );
  return Buffer.concat([
    Buffer.from('BookieMetadataFormatVersion\t3\n'),
    sizedHead(1, body.length).subarray(1),
    body,
  ]);
};

/** They are numbered from 0. */
export const withLedgers = (tree: FakeTree, ledgers: readonly GivenLedger[]): FakeTree => {
  for (const [id, ledger] of ledgers.entries())
    tree.put(`/ledgers/00/0000/L${String(id).padStart(4, '0')}`, ledgerMetadata(ledger));
  return tree;
};

export const readerOf =
  (tree: FakeTree): ReadZnodes =>
  async (paths) =>
    reached(tree, { data: [], children: [], ...paths }).nodes ?? { data: {}, children: {} };
