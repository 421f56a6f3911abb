/** Which servers get the settings of the option `tuning`, their values, and what restarts a server. */
import { describe, expect, it } from 'vitest';
import { reveal } from '../../../../../src/host/reveal.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { Origin } from '../../../../../src/model/roles.ts';
import type { Marker } from '../../../../../src/services/mysql/datadir/marker.ts';
import {
  type ConfigInput,
  coldOf,
  settingsFiles,
} from '../../../../../src/services/mysql/desired/config-file.ts';
import { withTuning } from '../../../../../src/services/mysql/desired/tuning-stage.ts';
import { dialects } from '../../../../../src/services/mysql/dialect/index.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';

const gib = 2 ** 30;

const config = (more: Partial<ConfigInput> = {}, options: JsonObject = {}): ConfigInput => ({
  dialect: dialects.mariadb,
  options: inputOf(options).options,
  address: '10.0.0.1',
  memoryBytes: 15.3 * gib,
  cpus: 2,
  diskBytes: 196 * gib,
  marker: by.marker('i-1', { tuned: true }),
  ...more,
});

const linesOf = (input: ConfigInput): readonly string[] =>
  reveal(settingsFiles(input)[0]?.content ?? []).split('\n');

/** What the file has beyond that of an older cluster. */
const added = (more: Partial<ConfigInput> = {}, options: JsonObject = {}): readonly string[] => {
  const older = linesOf(config({ ...more, marker: by.marker() }, { ...options, tuning: false }));
  return linesOf(config(more, options)).filter((line) => !older.includes(line));
};

describe('the settings', () => {
  it.each([
    [1, 1, 4, 4, 96 * 2 ** 20, 151],
    [15.3, 2, 196, 8, 2 * gib, 800],
    [15.3, 2, 30, 8, gib / 4, 800],
    [498, 64, 4_000, 32, 4 * gib, 4_000],
  ])('suit %d GiB, %d cores and a disk of %d GiB', (memory, cpus, disk, workers, redo, connections) =>
    expect(added({ memoryBytes: memory * gib, cpus, diskBytes: disk * gib })).toEqual([
      `slave_parallel_threads = ${workers}`,
      `innodb_log_file_size = ${redo}`,
      'innodb_io_capacity = 1000',
      `max_connections = ${connections}`,
      'tmpdir = /var/tmp',
    ]),
  );

  it("yield to the operator's, under any name", () => {
    const settings = {
      'loose-max-connections': 9,
      slave_parallel_workers: 0,
      innodb_log_file_size: '1G',
      tmpdir: '/t',
    };
    expect(added({}, { settings })).toEqual(['innodb_io_capacity = 1000']);
    expect(added({ dialect: dialects.mysql }, { settings }).join()).not.toMatch(
      /workers|redo|connections|tmpdir/,
    );
  });

  it('give a small buffer pool a small redo log', () =>
    expect(added({}, { settings: { innodb_buffer_pool_size: '64M' } })).toContain(
      `innodb_log_file_size = ${96 * 2 ** 20}`,
    ));

  it('have no parallel workers for a server that writes to another GTID domain', () =>
    expect(added({}, { settings: { gtid_domain_id: 3 } }).join()).not.toContain('parallel'));

  it('reach an older cluster by the option, with a restart', () => {
    const older = { marker: by.marker() };
    expect([added(older), added({}, { tuning: false }), added(older, { tuning: true })]).toEqual([
      [],
      [],
      added(),
    ]);
    expect(coldOf(config(older, { tuning: true }))).not.toBe(coldOf(config(older)));
  });

  it('restart no server for another reading of the disk or the cores', () =>
    expect(coldOf(config({ diskBytes: 20 * gib, cpus: 1 }))).toBe(coldOf(config())));
});

describe('the option statistics', () => {
  const counting = (marker: Partial<Marker>, options: JsonObject = {}, more: Partial<ConfigInput> = {}) =>
    linesOf(config({ marker: by.marker('i-1', marker), ...more }, options)).filter((line) =>
      /^performance.schema(.instrument)? /.test(line),
    );
  const instrument = 'performance-schema-instrument = wait/lock/metadata/sql/mdl=ON';

  it('is on in a new cluster of MariaDB, and in an older one that asks', () => {
    for (const lines of [counting({ statistics: true }), counting({}, { statistics: true })])
      expect(lines).toEqual(['performance_schema = ON', instrument]);
    expect([
      counting({}),
      counting({ statistics: true }, { statistics: false }),
      counting({}, { statistics: true }, { dialect: dialects.mysql }),
    ]).toEqual([[], [], []]);
  });

  it("yields to the operator's settings, and keeps its instrument beside theirs", () => {
    const settings = { 'performance-schema': false, 'performance-schema-instrument': 'stage/%=ON' };
    expect(counting({ statistics: true }, { settings })).toEqual([
      instrument,
      'performance_schema = OFF',
      'performance_schema_instrument = stage/%=ON',
    ]);
  });
});

describe('the marker', () => {
  const admitted = (origin: Origin | undefined, executed = '0-1-5') => {
    const record = by.record({ writers: [by.writerEntry(1, 'i-1', origin && { origin })] });
    return withTuning(
      by.marker(),
      inputOf(),
      by.facts('i-1', { roles: known(record, by.now) }),
      by.server('i-1', { executed }),
    );
  };

  it('stays as it is in an older cluster, and with adopted data', () => {
    for (const origin of [undefined, { defaults: 5, adopted: false }, { defaults: 6, adopted: true }])
      expect(admitted(origin, '3-1-5')).toEqual(by.marker());
  });

  it('has statistics only if its cluster formed with them', () =>
    expect([6, 7].map((defaults) => admitted({ defaults, adopted: false }).statistics)).toEqual([
      undefined,
      true,
    ]));

  it('keeps what it has while the record cannot be read', () => {
    const marker = admitted({ defaults: 6, adopted: false }, '0-1-5,10-1-2');
    expect(marker).toMatchObject({ tuned: true, otherDomains: true });
    expect(withTuning(marker, inputOf(), by.facts('i-1', { roles: unknown('silent') }), by.server())).toEqual(
      marker,
    );
  });
});
