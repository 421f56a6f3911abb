/**
 * Three voters, a read replica and a delayed one on real servers, with the failover written by hand. Each test builds on the one
 * before.
 */
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { stateDirectory } from '../../../src/model/places.ts';
import { Secret } from '../../../src/model/secret.ts';
import { encode } from '../../../src/protocol/record/entries.ts';
import { bundle, openedEntry, writerEntry } from '../../support/builders/mysql.ts';
import { complete, lossless } from '../../support/builders/rejoin.ts';
import { column, first, outcomes, until } from '../../support/mysql/ask.ts';
import type { LabHost } from '../../support/mysql/host.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { formingMs, type Lab, startLab } from '../../support/mysql/lab.ts';
import { pathWithReader } from '../../support/mysql/log-readers.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { replicationOf } from '../../support/mysql/record.ts';
import { words } from '../../support/mysql/words.ts';

const rows = (host: LabHost) => column(host, 'SELECT a FROM app.t ORDER BY a');
const viewOf = async (host: LabHost) => host.service.assessRebuild(await host.look());

const passUntil = (what: string, hosts: readonly LabHost[], holds: () => Promise<boolean>): Promise<void> =>
  until(
    what,
    async () => {
      for (const host of hosts) await host.pass();
      return holds();
    },
    formingMs,
  );

describe.each([
  ['mariadb', mariadbPrograms],
  ['mysql', imagePrograms],
] as const)('five servers of %s', { timeout: 600_000 }, (dialect, programs) => {
  const say = words[dialect];
  let top: string;
  let lab: Lab;
  let one: LabHost;
  let two: LabHost;
  let three: LabHost;
  let reader: LabHost;
  let delayed: LabHost;

  const configure = (delay: { readonly replicaDelayMs?: number }): void => {
    for (const host of lab.hosts) {
      const { replicaDelayMs: _, ...cluster } = host.config.cluster;
      host.config = { ...host.config, cluster: { ...cluster, expected: 3, readReplicas: true, ...delay } };
      host.configure({});
    }
  };

  beforeAll(async () => {
    top = folderInMemory('hk-');
    const found = await programs();
    const path = await pathWithReader(dialect, top);
    const translate = (argv: readonly string[]): readonly string[] => {
      if (argv[0] === '/usr/bin/systemd-run') return argv.slice(argv.indexOf('--') + 1);
      if (argv[3] !== 'save') return found.translate(argv);
      // These servers run as root.
      const asRoot = argv.with(argv.indexOf('mysql'), 'root');
      return ['env', `PATH=${path}`, ...asRoot.map((word) => word.replace(stateDirectory, top))];
    };
    lab = await startLab({ ...found, translate }, {}, ['i-1', 'i-2', 'i-3', 'i-4', 'i-5']);
    [one, two, three, reader, delayed] = lab.hosts as [LabHost, LabHost, LabHost, LabHost, LabHost];
    configure({});
    await lab.settle(lab.hosts, 2 * formingMs);
    for (const statement of [
      'CREATE DATABASE app',
      'CREATE TABLE app.t (a INT PRIMARY KEY)',
      'INSERT INTO app.t VALUES (1)',
    ])
      await one.query(statement);
    await until('the last has the row', async () => (await rows(delayed)).length === 1, formingMs);
  }, 600_000);
  afterAll(async () => {
    await lab.stop();
    rmSync(top, { recursive: true, force: true });
  });

  it('the one that becomes delayed loses its clients, and only voters acknowledge', async () => {
    configure({ replicaDelayMs: 3_600_000 });
    await passUntil('it is chosen', [delayed], async () => (await delayed.serving())?.delayed === true);
    const { notes } = delayed.state;
    delayed.state = {
      ...delayed.state,
      notes: { ...notes, 'mysql.delay': { ...notes['mysql.delay'], since: 0 } },
    };
    const client = delayed.query('DO SLEEP(600)').then(() => 'an answer', String);
    await lab.settle();
    expect(await client).toMatch(/lost|killed|closed|reset/i);
    await one.query('INSERT INTO app.t VALUES (2)');
    await until('the read replica has the row', async () => (await rows(reader)).length === 2, formingMs);
    expect(await rows(delayed)).toEqual([1]);
    expect((await first(one, "SHOW STATUS LIKE 'rpl_semi_sync_%_clients'"))['Value']).toBe('2');
  });

  it('the delayed one goes on with new passwords that it has not applied', async () => {
    const next = bundle('another');
    const monitor = { username: 'monitor', password: new Secret('orders/monitor', '2', 'another') };
    lab.world.secret = { ...next, credentials: { ...next.credentials, monitor } };
    await lab.settle();
    expect(await replicationOf(delayed)).toMatchObject({ io: 'running', delaySeconds: 3_600 });
    expect(await outcomes(delayed)).toMatchObject({ lag: 'pass', 'gtid-gap': 'pass', login: 'unknown' });
  });

  it('a read replica that is ahead of the new primary saves the row, and is rebuilt', async () => {
    for (const host of [two, three]) await host.query(say.stopReceiver);
    const commit = one.query('INSERT INTO app.t VALUES (99)').then(
      () => 'OK',
      () => 'no OK',
    );
    await until('the read replica has the row', async () => (await rows(reader)).includes(99));
    await one.process.stop('SIGKILL');
    lab.world.published.delete(one.id);
    const holder = { instance: two.id, server: (await viewOf(two))?.server ?? '' };
    for (const { key, value } of [
      encode.writer(writerEntry(2, two.id, { holder, ...lossless })),
      encode.opened({ ...openedEntry(2), previousClosed: 'lease', handover: complete }),
    ])
      lab.world.store.set(key, value);
    await three.query(say.start);
    await lab.settle([two, three]);
    await two.query('INSERT INTO app.t VALUES (3)');
    await passUntil('it has saved the row', [two, reader], async () => {
      await reader.passOf('mysql/rejoin');
      return (await viewOf(reader))?.repair?.saved !== undefined;
    });
    const { server = '', repair } = (await viewOf(reader)) ?? {};
    expect(readFileSync(repair?.saved?.replace(stateDirectory, top) ?? '', 'utf8')).toContain('@1=99');
    reader.daemon = {
      lease: { kind: 'none', because: 'it is read-only' },
      rebuild: { kind: 'go', server, discards: true, toldSince: 0, repairs: true },
    };
    expect((await viewOf(reader))?.decision).toMatchObject({ kind: 'plan' });
    await passUntil('its data is given up', [reader], async () => (await viewOf(reader))?.server !== server);
    reader.daemon = {};
    await passUntil('it follows', [two, reader], async () => (await rows(reader)).includes(3));
    expect([await commit, await rows(reader)]).toEqual(['no OK', [1, 2, 3]]);
  });

  it('the delayed one turns to the new primary with its delay, but not while an operator has it stopped', async () => {
    await delayed.query('STOP REPLICA SQL_THREAD');
    await until(
      'it waits',
      async () => /an operator has stopped/.test(JSON.stringify(await delayed.pass())),
      60_000,
    );
    expect(await replicationOf(delayed)).toMatchObject({ host: one.address, sql: 'stopped' });
    await delayed.query('START REPLICA');
    await lab.settle([two, delayed]);
    expect(await replicationOf(delayed)).toMatchObject({
      host: two.address,
      io: 'running',
      delaySeconds: 3_600,
    });
    expect(await rows(delayed)).toEqual([1]);
  });

  it('it catches up when the option is removed, without the row that no voter had', async () => {
    configure({});
    await passUntil(
      'it serves again',
      [delayed],
      async () => (await rows(delayed)).includes(3) && (await delayed.serving())?.delayed === undefined,
    );
    expect(await rows(delayed)).toEqual([1, 2, 3]);
  });
});
