import { expect, it } from 'vitest';
import { outdatedAmong } from '../../../../../src/services/pulsar/broker/outdated/search.ts';
import { encodeMessage } from '../../../../../src/services/pulsar/protobuf.ts';
import { initialised } from '../../../../support/builders/bookkeeper.ts';
import { readerOf, withLedgers } from '../../../../support/builders/ledgers.ts';

it('finds the topics whose current ledger was closed by another, or has changed its bookies', async () => {
  const tree = withLedgers(initialised(), [
    { on: [[1, 2]] },
    { on: [[1, 2]], isOpen: true },
    {
      on: [
        [1, 2],
        [1, 3],
      ],
      isOpen: true,
    },
  ]);
  const lists = { closed: [0], open: [0, 1], moved: [2], empty: [] };
  for (const [name, ids] of Object.entries(lists))
    tree.put(
      `/managed-ledgers/shop/orders/persistent/${name}`,
      encodeMessage(...ids.map((id) => [1, encodeMessage([1, id])] as const)),
    );
  const topic = (name: string): string => `persistent://shop/orders/${name}`;
  expect(await outdatedAmong([...Object.keys(lists), 'deleted'].map(topic), readerOf(tree))).toEqual(
    ['closed', 'moved'].map(topic),
  );
});
