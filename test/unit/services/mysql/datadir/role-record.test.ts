/** What the record and its epochs want of a server: closing, admitting, refusing. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { parseMarker } from '../../../../../src/services/mysql/datadir/marker.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import * as by from '../../../../support/builders/mysql.ts';
import {
  becauseOf,
  closeStageOf,
  contentOf,
  living,
  refusalOf,
  stagesOf,
  stepOf,
  told,
  waitOf,
  roleWants as wants,
} from '../../../../support/builders/mysql-stages.ts';

const closing = (facts: Facts, observed: Observed, options: JsonObject = {}) =>
  closeStageOf(facts, observed, options)?.wants ?? [];

describe('a server that is writable and must not be', () => {
  const stray = by.observed('i-2', { server: by.server('i-2', { readOnly: false, blank: false }) });

  it('is fenced by a stage of its own, even in a pause, and its role waits for that', () => {
    const [, second] = stagesOf(living('i-2'), stray);
    expect(stepOf(closing(living('i-2'), stray), '/close')).toMatchObject({
      kind: 'server.close',
      evenPaused: true,
      socket: '/run/mysqld/mysqld.sock',
      because: 'epoch 1 is held by i-1',
    });
    expect(waitOf(second.wants)).toEqual({
      kind: 'wait',
      scope: 'local',
      until: 'the server is fenced',
      for: ['the server'],
      because: 'epoch 1 is held by i-1',
    });
  });

  it('is fenced without a store, a secret or a peer', () => {
    const alone = living('i-2', {
      roles: unknown('the store is down', known(by.record({ writers: [by.writerEntry(1, 'i-1')] }), by.now)),
      secrets: unknown('throttled'),
      peers: [],
    });
    expect(told(closing(alone, stray))).toEqual(['mysql/close/server.close/close']);
  });

  it('is fenced when no epoch was ever claimed', () => {
    const observed = by.observed('i-1', { server: by.server('i-1', { readOnly: false }) });
    expect(becauseOf(closing(by.facts(), observed), '/close')).toBe(
      'no epoch was ever claimed, so no server may write',
    );
  });

  it('stays writable where its data was adopted and nobody claimed an epoch yet', () => {
    const observed = by.observed('i-1', {
      server: by.server('i-1', { readOnly: false, blank: false }),
      datadir: by.marked('i-1', { adopted: true }),
    });
    expect(closing(by.facts(), observed)).toEqual([]);
  });

  it('is fenced over the socket that the operator named', () => {
    const wants = closing(living('i-2'), stray, { socket: '/run/db/db.sock' });
    expect(stepOf(wants, '/close')).toMatchObject({ socket: '/run/db/db.sock' });
  });
});

describe('an epoch that was read', () => {
  it('is waited for until it is acknowledged on disk, before anything follows from it', () => {
    expect(wants(living('i-2', { state: by.facts().state }), by.observed('i-2'))).toEqual([
      {
        kind: 'wait',
        scope: 'local',
        until: 'the acknowledgement of 1 is on disk',
        for: ['mysql/record'],
        because: 'writer/1 is the highest epoch',
      },
    ]);
  });
});

describe('a server whose role is decided', () => {
  const blank = (self: string) =>
    by.observed(self, {
      datadir: by.marked(self, { decided: false }),
      server: by.server(self, { networking: false }),
    });

  it('gets networking by its marker, and read back before it is used', () => {
    const list = wants(living('i-2'), blank('i-2'));
    expect(told(list)).toEqual([
      'mysql/role/file.write//var/lib/mysql/.hostkeel.json',
      'wait until the marker is read back',
    ]);
    expect(parseMarker(contentOf(list, '.hostkeel.json'))).toEqual({
      kind: 'ok',
      value: by.marker('i-2', { decided: true }),
    });
    expect(waitOf(list).because).toBe('i-1 is the primary of epoch 1: this server becomes its replica');
  });

  it('waits for the restart that its settings need', () => {
    const observed = by.observed('i-2', {
      datadir: by.marked('i-2'),
      server: by.server('i-2', { networking: false }),
    });
    expect(wants(living('i-2'), observed)[0]).toEqual({
      kind: 'wait',
      scope: 'local',
      until: 'the server listens with its server_id',
      for: ['the unit'],
      because: 'it restarts with new settings',
    });
  });

  it('waits for its turn where it is in use with another server_id', () => {
    const observed = by.observed('i-2', { server: by.server('i-2', { serverId: 77 }) });
    expect(wants(living('i-2'), observed)[0]).toMatchObject({
      kind: 'wait',
      scope: 'barrier',
      until: 'the server listens with its server_id',
    });
  });
});

describe('data that names another cluster inside', () => {
  it('is refused with a remedy, and nothing else is wanted', () => {
    const server = by.server('i-1', { identity: { cluster: 'orders', incarnation: 'inc-0' } });
    expect(wants(living('i-1'), by.observed('i-1', { server }))).toEqual([
      {
        kind: 'refuse',
        exit: 'refused',
        because: 'hostkeel.identity says that this data belongs to orders/inc-0, this host to orders/inc-1',
        remedy:
          'move the data directory away, or set cluster.incarnation on all hosts when the data moved with them',
      },
    ]);
  });

  it('is this cluster’s when both names agree', () => {
    const server = by.server('i-1', { identity: { cluster: 'orders', incarnation: 'inc-1' } });
    expect(told(wants(living('i-1'), by.observed('i-1', { server })))).toContain(
      'mysql/role/server.activate/open',
    );
  });
});

describe('a role store', () => {
  it('that cannot be read is waited for by name', () => {
    const facts = living('i-2', { roles: unknown('ssm:GetParametersByPath: throttled') });
    expect(waitOf(wants(facts, by.observed('i-2')))).toEqual({
      kind: 'wait',
      scope: 'barrier',
      until: 'the role store is read',
      for: ['the role store'],
      because: 'ssm:GetParametersByPath: throttled',
    });
  });

  it('with an entry of a newer version is refused', () => {
    const facts = living('i-2', { roles: known(by.record({ foreign: ['writer/2'] }), by.now) });
    expect(refusalOf(wants(facts, by.observed('i-2')))).toMatchObject({
      because: 'writer/2 in the role store was written by a newer version',
      remedy: "upgrade this host's agent to the version of the others",
    });
  });

  it('that shows less than a peer acknowledged is read again', () => {
    const peers = [by.peer('i-1', { acknowledged: 2 }), by.peer('i-3')];
    expect(waitOf(wants(living('i-2', { peers }), by.observed('i-2')))).toMatchObject({
      until: 'writer/2 is read',
      because: "the store's highest epoch is still 1",
    });
  });
});
