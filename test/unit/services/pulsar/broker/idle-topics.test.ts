/** Which topics are loaded for their expiry, and through which broker. */
import { expect, it } from 'vitest';
import { sweepIdleTopics } from '../../../../../src/services/pulsar/broker/idle-topics.ts';
import type { Admin } from '../../../../../src/services/pulsar/broker/stuck-topics.ts';
import * as by from '../../../../support/builders/broker.ts';
import { readerOf } from '../../../../support/builders/ledgers.ts';

/** The first broker has `busy`, and sends everything else to `owner`. The second answers with `status`. */
const sweep = async (names: readonly string[], owner = 'second', status = 200) => {
  const tree = by.tree().put('/managed-ledgers/pulsar/hostkeel/persistent/canary', 'ledgers');
  for (const name of names)
    tree.put(`/managed-ledgers/shop/a/persistent/${name}`, name === 'unused' ? '' : 'ledgers');
  const stats = JSON.stringify({ 'shop/a': { all: { persistent: { 'persistent://shop/a/busy ä': {} } } } });
  const asked: string[] = [];
  const first: Admin = async (_, path) =>
    path === 'broker-stats/topics'
      ? { status: 200, body: stats }
      : { status: 307, body: '', location: `http://${owner}:8080/admin/v2/${path}?authoritative=true` };
  const second: Admin = async (_, path) => {
    if (path !== 'broker-stats/topics') asked.push(path);
    return { status, body: '{}' };
  };
  const brokers = {
    all: [first, second],
    at: ({ hostname }: URL) => (hostname === 'second' ? second : undefined),
  };
  return { ...(await sweepIdleTopics(readerOf(tree), brokers, ['pulsar/hostkeel', 'shop/a'], 0)), asked };
};

it("loads on their owner only applications' topics that are idle and have a ledger", async () => {
  expect(await sweep(['busy+%C3%A4', 'idle%3A1', 'unused', '__change_events'])).toMatchObject({
    loaded: 1,
    asked: ['persistent/shop/a/idle%3A1/stats?authoritative=true'],
  });
});

it('follows no redirect to an address that is no registered broker', async () => {
  const { asked, failed } = await sweep(['idle'], 'stranger');
  expect(asked).toEqual([]);
  expect([...failed.keys()]).toEqual(['persistent://shop/a/idle']);
});

it.each([
  [200, 500],
  [500, 10],
])('leaves the rest to the next sweep if the owner answers %i, after %i topics', async (status, count) => {
  const names = Array.from({ length: 520 }, (_, at) => `t${at}`);
  const { asked, left } = await sweep(names, 'second', status);
  expect(asked).toHaveLength(count);
  expect(left).toBe(520 - count);
});
