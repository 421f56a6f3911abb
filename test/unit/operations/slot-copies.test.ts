/** When a replica's slot counts as a copy of the primary's. */
import { expect, it } from 'vitest';
import type { PeerStatus } from '../../../src/model/peer.ts';
import { slotsBehindAt, slotsMissingAt, slotsOf } from '../../../src/operations/switchover/slots.ts';

const at = (from: number, confirmed: number) => ({
  slotProgress: { from: `${from}`, confirmed: `${confirmed}` },
});
const slot = { name: 'cdc', database: 5, plugin: 'pgoutput', ...at(1_000, 1_200) };

const statusWith = (details: object | undefined) =>
  ({
    services: { db: { failoverSlots: ['cdc'], ...(details && { slotDetails: [details] }) } },
  }) as unknown as PeerStatus;

it.each([
  ['that trails its consumer', slot, { ...slot, ...at(900, 1_100) }, false],
  ['of another database', slot, { ...slot, database: 6 }, true],
  ['of another plugin', slot, { ...slot, plugin: 'wal2json' }, true],
  ['that ends before the slot begins', slot, { ...slot, ...at(800, 999) }, true],
  ['on a replica whose agent publishes only names', slot, undefined, false],
  ['of a primary whose agent publishes only names', undefined, slot, false],
])('a copy %s', (_, own, copy, isLost) => {
  const statuses = new Map([
    ['i-1', statusWith(own)],
    ['i-2', statusWith(copy)],
  ]);
  const snapshot = { statuses, service: 'db' };
  const lost = [
    ...slotsMissingAt(snapshot, 'i-1', 'i-2'),
    ...slotsBehindAt(snapshot, slotsOf(snapshot, 'i-1'), 'i-2'),
  ];
  expect(lost.includes('cdc')).toBe(isLost);
});
