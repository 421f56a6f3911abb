/** The stage of the server itself, in each state that a host can be found in. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { Observed } from '../../../../src/services/mysql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import {
  closeStageOf,
  living,
  refusalOf,
  stagesOf,
  told,
  waitOf,
} from '../../../support/builders/mysql-stages.ts';

const wants = (observed: Observed, facts = by.facts(), options: JsonObject = {}) =>
  stagesOf(facts, observed, options)[0].wants;

describe('a host that does not know enough yet', () => {
  it('waits for its own address', () => {
    const facts = by.facts('i-1', { identity: unknown('the metadata service is silent') });
    expect(wants(by.observed(), facts)).toEqual([
      {
        kind: 'wait',
        scope: 'barrier',
        until: 'this host knows its address',
        for: ['identity'],
        because: 'the metadata service is silent',
      },
    ]);
  });

  it('goes on with the address that it had, when the metadata service does not answer for once', () => {
    const last = known({ instance: 'i-1', address: '10.0.0.1', hostname: 'i-1', tags: {} }, by.now);
    const facts = by.facts('i-1', { identity: unknown('silent', last) });
    expect(told(wants(by.observed(), facts)).at(-1)).toBe('unit mariadb.service');
  });

  it('changes nothing while something else has its port', () => {
    expect(wants({ ...by.observed(), portTaken: true }, by.facts(), { port: 3307 })).toEqual([
      {
        kind: 'refuse',
        exit: 'unavailable',
        because: 'something else listens on port 3307',
        remedy: "find who holds it (ss -ltnp 'sport = :3307') and stop it, or give the service another port",
      },
    ]);
  });

  it('waits when the data directory could not be read', () => {
    const observed: Observed = { ...by.observed(), datadir: unknown('EIO') };
    expect(wants(observed)).toEqual([
      {
        kind: 'wait',
        scope: 'local',
        until: 'the data directory is read',
        for: ['/var/lib/mysql'],
        because: 'EIO',
      },
    ]);
  });

  it('waits for the incarnation before it marks any data with one', () => {
    const facts = by.facts('i-1', { members: unknown('the list came empty') });
    const observed = by.observed('i-1', { datadir: by.emptyDatadir() });
    expect(waitOf(wants(observed, facts))).toMatchObject({
      scope: 'barrier',
      until: 'the incarnation of the cluster is known',
      for: ['the member list'],
      because: 'the list came empty',
    });
  });

  it('needs no member list once its data has a marker', () => {
    const facts = by.facts('i-1', { members: unknown('throttled') });
    expect(told(wants(by.observed(), facts)).at(-1)).toBe('unit mariadb.service');
  });

  it('reads the data again before it decides about a running cluster', () => {
    const facts = by.facts('i-1', { members: known({ ...by.members(), incarnation: 'inc-2' }, by.now) });
    expect(refusalOf(wants(by.observed(), facts))).toEqual({
      kind: 'refuse',
      exit: 'refused',
      because: '/var/lib/mysql belongs to cluster orders/inc-1, this host to orders/inc-2',
      remedy:
        'move the data away, or set cluster.incarnation to inc-1 on all hosts when the data moved with them',
    });
  });
});

describe('a host with the program and an empty data directory', () => {
  const empty = by.observed('i-1', { datadir: by.emptyDatadir(), server: 'no socket' });

  it('makes the directory its own before the system tables', () => {
    const list = wants(empty);
    const directory = list.find((w) => w.kind === 'directory' && w.path === '/var/lib/mysql');
    expect(directory).toMatchObject({ mode: 0o750, owner: 'mysql', group: 'mysql' });
    expect(told(list).slice(-8)).toEqual([
      'directory /var/lib/mysql',
      'mysql/file.write//var/lib/mysql/.hostkeel-init.json',
      'mysql/directory.ensure//var/lib/mysql/.hostkeel-init',
      'mysql/file.write//var/lib/mysql/.hostkeel-init/init.sql',
      'mysql/command.run/initialise',
      'mysql/command.run/sync-scratch',
      'mysql/file.write//var/lib/mysql/.hostkeel-init.json',
      'wait until the new system tables are found',
    ]);
  });

  it('starts nothing in that pass', () => {
    expect(wants(empty).some((want) => want.kind === 'unit')).toBe(false);
  });

  it('makes a directory that does not exist, wherever the operator wants it', () => {
    const absent = by.observed('i-1', {
      datadir: by.emptyDatadir({ exists: false }),
      server: 'no socket',
    });
    expect(told(wants(absent, by.facts(), { datadir: '/data/mysql' }))).toContain('directory /data/mysql');
  });
});

describe('data that is in use', () => {
  it('keeps owner and mode as they are: only an empty directory is the agent’s to give away', () => {
    expect(told(wants(by.observed()))).not.toContain('directory /var/lib/mysql');
  });

  it('of another cluster stops everything, the settings too', () => {
    const observed = by.observed('i-1', { datadir: by.marked('i-1', { cluster: 'billing' }) });
    expect(told(wants(observed))).toEqual([
      'refuse: /var/lib/mysql belongs to cluster billing/inc-1, this host to orders/inc-1',
    ]);
  });

  it('is still fenced when its server is writable and must not be', () => {
    const server = by.server('i-2', { readOnly: false, blank: false });
    const observed = by.observed('i-2', {
      server,
      datadir: by.marked('i-2', { dialect: 'mysql' }),
    });
    expect(told(closeStageOf(living('i-2'), observed)?.wants ?? [])).toEqual([
      'mysql/close/server.close/close',
    ]);
    expect(told(wants(observed, living('i-2')))).toEqual([
      'refuse: /var/lib/mysql was made by mysql, but this host runs mariadb',
    ]);
  });
});

describe('the packages', () => {
  const blank = (dialect: 'mariadb' | 'mysql') =>
    by.observed('i-1', { dialect, installed: false, datadir: by.emptyDatadir(), server: 'no socket' });

  it.each([
    ['mariadb', 'package mariadb-server or MariaDB-server or mariadb1011-server'],
    [
      'mysql',
      'package mysql-server-core or mysql-server-core-8.0 or mysql-server or mysql-community-server or percona-server-server',
    ],
  ] as const)('of %s are its own', (dialect, line) => {
    expect(told(wants(blank(dialect)))).toContain(line);
  });

  it('are the operator’s if configured', () => {
    expect(told(wants(blank('mariadb'), by.facts(), { packages: ['mariadb-server-11.4'] }))).toContain(
      'package mariadb-server-11.4',
    );
  });

  it('include the plugins of `also`, beside the default server', () => {
    const lines = told(
      wants(blank('mariadb'), by.facts(), { packages: { also: ['mariadb-plugin-spider'] } }),
    );
    expect(lines).toContain('package mariadb-server or MariaDB-server or mariadb1011-server');
    expect(lines).toContain('package mariadb-plugin-spider');
  });

  it('that brought no program yet are waited for by its path', () => {
    expect(waitOf(wants(blank('mysql')))).toMatchObject({
      scope: 'local',
      until: 'the server is installed',
      for: ['/usr/sbin/mysqld'],
      because: 'it was not there',
    });
  });

  it('come after the settings of their own directories', () => {
    const list = told(wants(blank('mysql')));
    expect(list.slice(0, 4)).toEqual([
      'directory /etc/mysql',
      'directory /etc/systemd/system',
      'file /etc/mysql/hostkeel.cnf',
      'file /etc/systemd/system/mysql.service',
    ]);
    expect(list.findIndex((line) => line.startsWith('package'))).toBeGreaterThan(3);
  });
});
