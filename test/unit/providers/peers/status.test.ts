import { describe, expect, it } from 'vitest';
import { decodeStatus } from '../../../../src/providers/peers/status.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';

describe('decodeStatus', () => {
  const status = fakeStatus('i-1', '10.0.0.11', {
    holder: { instance: 'i-1', server: 's' },
    effects: { 2: { open: { at: 7, result: 'done' } } },
  });

  it('reads a status, and leaves what a newer agent added', () => {
    expect(decodeStatus(JSON.stringify(status))).toEqual(status);
    expect(decodeStatus(JSON.stringify({ ...status, more: 1 }))).toMatchObject({ instance: 'i-1' });
  });

  it.each([
    ['', 'its answer is not a peer status'],
    ['null', 'its answer is not a peer status'],
    [JSON.stringify({ ...status, v: 2 }), 'its agent uses another protocol version'],
    [JSON.stringify({ ...status, acknowledged: '4' }), 'its answer is not a peer status'],
    [JSON.stringify({ ...status, acknowledged: -1 }), 'its answer is not a peer status'],
    [JSON.stringify({ ...status, record: 'perhaps' }), 'its answer is not a peer status'],
    [JSON.stringify({ ...status, holder: {} }), 'its answer is not a peer status'],
    [JSON.stringify({ ...status, closedEpochs: [1, 'x'] }), 'its answer is not a peer status'],
    [JSON.stringify({ ...status, effects: { 2: { open: 'done' } } }), 'its answer is not a peer status'],
    [JSON.stringify({ ...status, services: { mysql: 1 } }), 'its answer is not a peer status'],
  ])('refuses %s', (body, because) => {
    expect(decodeStatus(body)).toEqual({ because });
  });
});
