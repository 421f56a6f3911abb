/** Who may do what: the least that each account needs, said in the words of each dialect. */

import { describe, expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { describeText, Secret, type SecretBundle } from '../../../../src/model/secret.ts';
import { outdatedAccounts, plainRules } from '../../../../src/services/mysql/accounts/wanted.ts';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../src/services/mysql/dialect/mysql.ts';
import type { AccountRow } from '../../../../src/services/mysql/observed.ts';
import {
  identityStatements,
  neededPurposes,
} from '../../../../src/services/mysql/replication/desired/accounts.ts';
import * as by from '../../../support/builders/mysql.ts';

const dueAccounts = (dialect: typeof mariadb, server: ReturnType<typeof by.server>, bundle = by.bundle()) =>
  outdatedAccounts(dialect, server, bundle, plainRules).map(({ purpose }) => purpose);

const identity = { cluster: 'orders', incarnation: 'inc-1' };
const statements = (dialect: typeof mysql, server = by.server(), bundle = by.bundle()) =>
  identityStatements(dialect, server, bundle, 'orders', 'inc-1');
const texts = (dialect: typeof mysql, server = by.server(), bundle = by.bundle()) =>
  statements(dialect, server, bundle).map(describeText);

/** Rows as the statements themselves leave them. */
const recorded = (dialect: typeof mysql, bundle = by.bundle()): readonly AccountRow[] =>
  texts(dialect, by.server(), bundle).flatMap((text) => {
    const m = /^REPLACE .* VALUES \('(.*)', '(.*)', '(.*)', '(.*)'\)$/.exec(text);
    return m === null
      ? []
      : [{ purpose: m[1] ?? '', username: m[2] ?? '', tag: m[3] ?? '', grants: m[4] ?? '' }];
  });

describe('the grants', () => {
  it('of replication are to read what replicas get, and nothing else: MySQL gives copies by the same login', () => {
    expect(mariadb.grants('replication')).toEqual([{ on: '*.*', what: 'REPLICATION SLAVE' }]);
    expect(mysql.grants('replication')).toEqual([{ on: '*.*', what: 'REPLICATION SLAVE, BACKUP_ADMIN' }]);
  });

  it('of the monitor read states and the agent’s own tables', () => {
    expect(mariadb.grants('monitor')).toEqual([
      { on: '*.*', what: 'BINLOG MONITOR, REPLICA MONITOR' },
      { on: 'hostkeel.*', what: 'SELECT' },
    ]);
    expect(mysql.grants('monitor')).toEqual([
      { on: '*.*', what: 'REPLICATION CLIENT' },
      { on: 'hostkeel.*', what: 'SELECT' },
    ]);
  });

  it('of Orchestrator let it move replicas, but not change read_only', () => {
    expect(mariadb.grants('orchestrator')[0]?.what.split(', ')).toEqual([
      'RELOAD',
      'PROCESS',
      'REPLICATION SLAVE',
      'BINLOG MONITOR',
      'REPLICA MONITOR',
      'REPLICATION SLAVE ADMIN',
      'REPLICATION MASTER ADMIN',
      'BINLOG ADMIN',
      'CONNECTION ADMIN',
    ]);
    expect(mysql.grants('orchestrator')[0]?.what.split(', ')).toEqual([
      'RELOAD',
      'PROCESS',
      'REPLICATION SLAVE',
      'REPLICATION CLIENT',
      'REPLICATION_SLAVE_ADMIN',
      'CONNECTION_ADMIN',
      'SESSION_VARIABLES_ADMIN',
    ]);
  });

  it.each([mariadb, mysql])('never include ALL or GRANT OPTION: $name', (dialect) => {
    for (const purpose of ['orchestrator', 'replication', 'monitor'] as const)
      for (const { what } of dialect.grants(purpose))
        expect(what).not.toMatch(/\b(ALL|SUPER|GRANT OPTION|FILE|CREATE|INSERT|UPDATE|DELETE|DROP)\b/);
  });

  it('read of Orchestrator’s tables only what it needs on MySQL', () => {
    expect(mysql.grants('orchestrator').slice(1)).toEqual([
      { on: 'mysql.slave_master_info', what: 'SELECT' },
      { on: 'hostkeel.*', what: 'SELECT' },
    ]);
  });
});

describe('the statements of the accounts', () => {
  it('make the tables, then the identity, then each account with its row last', () => {
    const kinds = texts(mariadb).map((text) => text.split(' ').slice(0, 2).join(' '));
    const table = 'CREATE TABLE';
    expect(kinds.slice(0, 5)).toEqual(['CREATE DATABASE', table, table, table, 'INSERT IGNORE']);
    expect(kinds.slice(5, 11)).toEqual([
      'CREATE USER',
      expect.stringContaining('GRANT'),
      expect.stringContaining('GRANT'),
      expect.stringContaining('GRANT'),
      'ALTER USER',
      'REPLACE INTO',
    ]);
  });

  it('write the identity once, and never over one that is there', () => {
    expect(texts(mysql)[4]).toBe(
      "INSERT IGNORE INTO hostkeel.identity (one, cluster, incarnation) VALUES (1, 'orders', 'inc-1')",
    );
  });

  it('are left out for a purpose that the secret has no key for', () => {
    const { orchestrator: _none, ...credentials } = by.bundle().credentials;
    const text = texts(mariadb, by.server(), { ...by.bundle(), credentials }).join('\n');
    expect(text).not.toContain('orchestrator');
    expect(text).toContain("'replication'@'%'");
  });

  it('make no account of the key that agents sign with', () => {
    expect(texts(mariadb).join('\n')).not.toContain("'peer'");
  });

  it('quote names and passwords that would end a quote', () => {
    const evil: SecretBundle = {
      ...by.bundle(),
      credentials: {
        monitor: { username: "m'; DROP", password: new Secret('orders/monitor', '1', "x'; DROP USER 'a\\") },
      },
    };
    const [create] = statements(mariadb, by.server('i-1', { refusesHashes: true }), evil).filter((text) =>
      String(text[0]).startsWith('CREATE USER'),
    );
    expect(reveal(create ?? [])).toBe(
      "CREATE USER IF NOT EXISTS 'm''; DROP'@'%' IDENTIFIED BY 'x''; DROP USER ''a\\\\' ACCOUNT LOCK",
    );
  });

  it("give MySQL's CREATE USER no password, which 8.0 would log for an existing account", () => {
    const creating = texts(mysql).filter((text) => text.startsWith('CREATE USER'));
    expect(creating).not.toEqual([]);
    expect(creating.join('\n')).not.toContain('[secret');
  });

  it('show no password to anybody who prints them', () => {
    expect(texts(mysql).join('\n')).not.toMatch(/r-pass|m-pass|o'pass/);
    expect(texts(mysql).join('\n')).toContain("IDENTIFIED BY '[secret orders/replication 1]'");
  });
});

describe('an account is due', () => {
  const server = (accounts: readonly AccountRow[]) => by.server('i-1', { accounts, identity });
  const rows = recorded(mariadb);

  it('never, when all is as recorded', () => {
    expect(dueAccounts(mariadb, server(rows), by.bundle())).toEqual([]);
    expect(texts(mariadb, server(rows))).toEqual([]);
  });

  it.each([
    ['it has no row', rows.filter((row) => row.purpose !== 'monitor')],
    ['its user name is another', rows.map((r) => (r.purpose === 'monitor' ? { ...r, username: 'old' } : r))],
    ['its password is another', rows.map((r) => (r.purpose === 'monitor' ? { ...r, tag: 'old' } : r))],
    [
      'a newer agent grants something else',
      rows.map((r) => (r.purpose === 'monitor' ? { ...r, grants: 'old' } : r)),
    ],
  ])('when %s, and it alone', (_why, accounts) => {
    expect(dueAccounts(mariadb, server(accounts), by.bundle())).toEqual(['monitor']);
    const text = texts(mariadb, server(accounts)).join('\n');
    expect(text).toContain("ALTER USER 'monitor'@'%'");
    expect(text).not.toContain("ALTER USER 'replication'@'%'");
  });

  it('in a cluster that moved to the other dialect, because the grants are others', () => {
    expect(dueAccounts(mysql, server(rows), by.bundle())).toEqual(['orchestrator', 'replication', 'monitor']);
  });

  it('not for its password alone when the secret only got another version', () => {
    const again: SecretBundle = { ...by.bundle(), version: '2' };
    expect(dueAccounts(mariadb, server(rows), again)).toEqual([]);
  });

  it('for the identity’s sake too: tables are made again without any account', () => {
    const found = texts(mariadb, by.server('i-1', { accounts: rows }));
    expect(found.map((text) => text.split(' ')[0])).toEqual([...Array(4).fill('CREATE'), 'INSERT']);
  });
});

describe('the keys of a secret', () => {
  it('are asked for by what the configuration runs', () => {
    expect(neededPurposes(by.config())).toEqual(['replication', 'monitor', 'peer']);
    const orchestrator = {
      profile: 'orchestrator',
      dependsOn: [],
      options: {},
      stage: { timeoutMs: 1, required: true },
    };
    const services = { ...by.config().services, raft: orchestrator };
    expect(neededPurposes({ ...by.config(), services })).toEqual([
      'replication',
      'monitor',
      'peer',
      'orchestrator',
    ]);
  });
});
