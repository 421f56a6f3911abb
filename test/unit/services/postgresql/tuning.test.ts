/** Which servers get the settings of the option `tuning`, and their values. */
import { expect, it } from 'vitest';
import { changedSettings } from '../../../../src/services/postgresql/edits.ts';
import { linesOf, needsRestart } from '../../../../src/services/postgresql/settings.ts';
import { type Creation, creationOn, tunedWalSize } from '../../../../src/services/postgresql/tuning.ts';
import { inputOf, Sample } from './sample.ts';

const gib = 2 ** 30;
const hostOf = (memory: number) => ({ ...new Sample().facts.host, memoryBytes: memory * gib });
const member = (options: object = {}) => inputOf({ replication: true, ...options });

const settingsOf = (creation: Creation, options: object = {}, memory = 16) =>
  linesOf(member(options), hostOf(memory), creation).settings;

it.each([
  [0.5, 100],
  [15.3, 400],
  [250, 500],
])('data that was created with %d GiB gives hosts of every size %d connections', (memory, connections) => {
  for (const other of [1, 64])
    expect(settingsOf(creationOn(member(), hostOf(memory)), {}, other)['max_connections']).toBe(
      `max_connections = '${connections}'`,
    );
});

it.each([
  ['an older cluster', { defaults: 5 }, { tuning: true }],
  ['a single server that begins a cluster', creationOn(inputOf(), hostOf(16)), {}],
])('%s changes over without a restart', (_, creation, options) => {
  const changed = changedSettings(settingsOf({ defaults: 5 }), settingsOf(creation, options));
  expect(changed).toEqual([
    'wal_compression',
    'random_page_cost',
    'effective_io_concurrency',
    'maintenance_io_concurrency',
  ]);
  expect(changed.filter(needsRestart)).toEqual([]);
});

it("an older cluster, a single server and the operator's settings stay as they are", () => {
  const single = linesOf(inputOf(), hostOf(16)).settings;
  expect(single).not.toHaveProperty('random_page_cost');
  expect(settingsOf({ defaults: 5 })).toEqual({
    ...single,
    recovery_init_sync_method: "recovery_init_sync_method = 'syncfs'",
  });
  expect(settingsOf({ defaults: 6 }, { settings: { Random_Page_Cost: 2 } })['random_page_cost']).toBe(
    "random_page_cost = '2'",
  );
});

it('a new cluster reserves connections for its members from version 16 on, and a tenth of them at most', () => {
  const reserved = (major: number, creation: Creation, settings = {}) =>
    linesOf(member({ settings }), hostOf(1), creation, { major }).settings['reserved_connections'];
  const created = creationOn(member(), hostOf(1));
  expect(reserved(16, created)).toBe("reserved_connections = '6'");
  expect(reserved(17, created, { max_connections: 20 })).toBe("reserved_connections = '1'");
  expect(reserved(17, created, { reserved_connections: 9 })).toBe("reserved_connections = '9'");
  expect(reserved(15, created)).toBeUndefined();
  expect(reserved(17, { ...created, defaults: 6 })).toBeUndefined();
});

it('the WAL grows with the disk', () =>
  expect([0, 4, 196, 4_000].map((size) => tunedWalSize(size * gib))).toEqual([
    '1024MB',
    '1024MB',
    '8192MB',
    '16384MB',
  ]));
