/** Status never says that a primary takes the writes while its commits hang. */
import { expect, it } from 'vitest';
import { overviewIn } from '../../../support/overview/states.ts';

it.each([
  ['stalled', 'its disk is stalled'],
  ['full', 'its disk is full'],
  ['replicas', 'no replica acknowledges them'],
  ['lock', 'a client holds a global lock'],
  ['log', 'its log is not written in time'],
])('commits that hang (%s) make any cluster down, on every host', (commitsHang, because) => {
  for (const self of ['i-1', 'i-2'])
    expect(
      overviewIn({ self, earlier: true, durability: 'async', hosts: { 'i-1': { server: { commitsHang } } } }),
    ).toMatchObject({ outcome: 'fail', sentence: `Commits hang on orders-1: ${because}.` });
});

it('a stalled disk is the cause of the hang, and has the remedy', () => {
  const server = { commitsHang: 'stalled', diskStalled: true, diskPath: '/var/lib/mysql' };
  const remedy = expect.stringMatching(/^on orders-1: fsfreeze --unfreeze \/var\/lib\/mysql #/);
  expect(overviewIn({ self: 'i-2', hosts: { 'i-1': { server } } }).problems).toMatchObject([
    { because: 'orders-1: its disk is stalled', remedy },
    { because: 'orders-1: commits hang: its disk is stalled', cause: 0 },
  ]);
});

it('replicas whose disks are stalled cannot succeed the primary', () => {
  const stalled = { server: { diskStalled: true } };
  expect(overviewIn({ hosts: { 'i-2': stalled, 'i-3': stalled } }).survives).toBe(false);
});

it("a primary's disk shows progress only during the checkpoint before a switchover", () => {
  const shown = (running: boolean) =>
    overviewIn({
      self: 'i-2',
      hosts: { 'i-1': { server: { diskBytesPerSecond: 1e8, checkpoint: { running } } } },
    }).members.find(({ primary }) => primary)?.diskBytesPerSecond;
  expect([shown(true), shown(false)]).toEqual([1e8, undefined]);
});

it('a stalled disk shows no rate', () => {
  const server = { diskStalled: true, diskBytesPerSecond: 632_115, lagSeconds: null };
  const status = { serving: { primary: false, replica: false } };
  const row = overviewIn({ hosts: { 'i-2': { server, status } } }).members[1];
  expect(row).toMatchObject({ note: 'its disk is stalled' });
  expect(row).not.toHaveProperty('diskBytesPerSecond');
});
