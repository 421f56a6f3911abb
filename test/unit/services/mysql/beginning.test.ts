/** A new cluster begins with a backup: which host fetches it, what the others do meanwhile, and what it looks like afterwards. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import type { Member } from '../../../../src/model/membership.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import {
  type Case,
  input,
  nobody,
  observedBy,
  told,
  waiting,
  wantsOf,
} from '../../../support/builders/beginning.ts';
import * as by from '../../../support/builders/mysql.ts';
import { roleInput } from '../../../support/builders/role.ts';

const restore = '/usr/bin/agent restore --begin latest --into /var/lib/mysql/.hostkeel-init';
const begun = 'wait for the newest backup: no server of this cluster has data, and backup.begin is latest';
const blank = expect.stringContaining('mariadb-install-db');
const isFirst = 'wait for i-1 (10.0.0.1): that host restores the backup first';
describe('a cluster that never had a primary', () => {
  it('has only its first voter fetch the backup, even when several decide at once', () => {
    expect(by.ids.map((self) => told({ self }))).toEqual([[restore, begun], [isFirst], [isFirst]]);
  });

  it("publishes the restore's progress", () => {
    const sizes = { bytes: 2 ** 30, total: 2 ** 31, bytesPerSecond: 2 ** 20 };
    const progress = { v: 1, phase: 'receiving', from: 'backup b', ...sizes } as const;
    const here: Case = {
      init: { phase: 'copying', restored: 'latest' },
      scratch: [],
      copy: { runs: true, progress },
    };
    const said = mysqlProfile.publish(input('latest'), observedBy(here), by.facts());
    expect(said).toMatchObject({ awaitsData: true, restoring: '1 GiB of 2 GiB, 1 MiB/s, 17m4s left' });
    expect(told({ self: 'i-2', facts: { peers: [waiting('i-1', said), waiting('i-3')] } })).toEqual([
      'wait for i-1 (10.0.0.1): 1 GiB of 2 GiB, 1 MiB/s, 17m4s left',
    ]);
  });

  it('publishes why an attempt failed', () => {
    const failures = { count: 1, at: by.now.wall, because: 'the disk is full' };
    const facts = by.facts('i-1', { state: { ...by.facts().state, notes: { 'mysql.copy': failures } } });
    const said = mysqlProfile.publish(input('latest'), observedBy({}), facts);
    expect(told({ self: 'i-2', facts: { peers: [waiting('i-1', said), waiting('i-3')] } })).toEqual([
      'wait for i-1 (10.0.0.1): the disk is full; it is tried again',
    ]);
  });

  it('has the next voter do it once the first is gone for good, and not while it is only unreachable', () => {
    const peers = [by.silent('i-1'), waiting('i-3')];
    expect(told({ self: 'i-2', facts: { peers } })).toEqual([isFirst]);
    const members = known(by.members(by.ids, { 'i-1': 'gone' }), by.now);
    expect(told({ self: 'i-2', facts: { peers, members } })).toEqual([restore, begun]);
    const claimed = known(by.record({ writers: [by.writerEntry(1, 'i-1')] }), by.now);
    expect(told({ self: 'i-2', facts: { peers, members, roles: claimed } })).toEqual([restore, begun]);
  });

  it('fetches nothing where too few voters are left, nor beside one that is stopped and may have data', () => {
    const peers = [waiting('i-2'), by.silent('i-3')];
    const without = (lifecycle: Parameters<typeof by.members>[1], more: Partial<Member> = {}) => {
      const list = by.members(by.ids, lifecycle);
      const members = list.members.map((m) => (m.lifecycle === 'gone' ? { ...m, ...more } : m));
      return told({ facts: { peers, members: known({ ...list, members }, by.now) } });
    };
    expect(without({ 'i-2': 'gone', 'i-3': 'gone' })).toEqual([
      expect.stringMatching(/^refuse: i-2 .*, i-3 .* are terminated, which leaves 1 of 3 voters/),
    ]);
    expect(without({ 'i-3': 'gone' }, { machine: 'stopped' })).toEqual([
      expect.stringContaining('wait for i-3 (10.0.0.3): it is stopped, and may have data'),
    ]);
    expect(without({ 'i-3': 'gone' })).toEqual([restore, begun]);
  });

  it('does nothing before the record is read, and writes the list of voters where nobody else does', () => {
    expect(told({ facts: { roles: unknown('throttled') } })).toEqual(['wait for the role store: throttled']);
    const roles = known(by.record({ voters: [] }), by.now);
    expect(told({ facts: { roles } })[0]).toBe('create voters/1');
  });

  it('needs an operator where a host began with an empty server, and waits for one that has data', () => {
    const beside = (more: JsonObject) =>
      told({ facts: { peers: [waiting('i-2'), by.peer('i-3', {}, more)] } });
    expect(beside({ blank: true })).toEqual([
      'refuse: backup.begin is latest, and i-3 (10.0.0.3) began with an empty server',
    ]);
    expect(beside({ blank: false })).toEqual([
      'wait for i-3 (10.0.0.3): there is a server with data already',
    ]);
  });

  it('fetches nothing before every voter has said whether it has data', () => {
    const untold = 'wait for i-3 (10.0.0.3): whether they have data is not known';
    expect(told({ facts: { peers: [waiting('i-2'), by.silent('i-3')] } })).toEqual([untold]);
    const undecided = by.peer('i-3', { services: { mysql: { dialect: 'mariadb' } } });
    expect(told({ facts: { peers: [waiting('i-2'), undecided] } })).toEqual([untold]);
  });

  it('does not begin with the empty server of a host that lacks the option, unless there is no backup', () => {
    const decide = (local: object) => decideRole(roleInput({ local, facts: { peers: nobody('i-1') } }));
    expect(decide({ blank: true })).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining('i-2 (10.0.0.2), i-3 (10.0.0.3) would begin with a backup'),
    });
    expect(decide({ blank: true, unpreceded: true })).toMatchObject({ entry: { key: 'writer/1' } });
    const made = wantsOf({ init: { phase: 'moving', unpreceded: true } });
    expect(JSON.stringify(made)).toContain(String.raw`\"unpreceded\": true`);
    expect(JSON.stringify(wantsOf({ init: { phase: 'making', unpreceded: true } }))).toContain(
      String.raw`\"phase\": \"moving\"`,
    );
  });

  it('begins with nothing where that is not asked for, or no backup was ever made', () => {
    expect(told({ begin: undefined })).toContainEqual(blank);
    const none = {
      v: 1,
      phase: 'none',
      from: 'the newest backup',
      bytes: 0,
      total: 0,
      bytesPerSecond: 0,
    } as const;
    const init = { phase: 'copying', restored: 'latest' } as const;
    const ended = wantsOf({ init, scratch: [], copy: { runs: false, progress: none } });
    expect(JSON.stringify(ended)).toContain(String.raw`\"phase\": \"making\"`);
    expect(told({ init: { phase: 'making' } })).toContainEqual(blank);
  });
});

it('once it had a primary it never begins again, whatever the option says', () => {
  const roles = known(
    by.record({ writers: [by.writerEntry(1, 'i-2')], opened: [by.openedEntry(1)] }),
    by.now,
  );
  expect(told({ facts: { roles } })).toContainEqual(blank);
  expect(told({ facts: { roles: unknown('silent', known(by.record(), by.now)) } })).toEqual([
    'wait for the role store: silent',
  ]);
});

it('keeps what was restored, and by the marker its server claims the first epoch beside empty hosts', () => {
  const restored = 'backup b and its binary logs, up to 0-1-7 of 2026-12-24 08:15:01 UTC';
  const progress = {
    v: 1,
    phase: 'done',
    from: 'backup b',
    bytes: 1,
    total: 1,
    bytesPerSecond: 0,
    restored,
  } as const;
  const done = wantsOf({
    init: { phase: 'copying', restored: 'latest' },
    scratch: ['ibdata1'],
    copy: { runs: false, progress },
  });
  expect(JSON.stringify(done)).toContain(restored);
  const moved = JSON.stringify(wantsOf({ init: { phase: 'moving', restored } }));
  expect(moved).toContain(String.raw`\"adopted\": true`);
  expect(moved).toContain(String.raw`\"decided\": false`);
  const local = { blank: false, adopted: true, executed: 'a', restored };
  const decide = (peers: Facts['peers']) => decideRole(roleInput({ local, facts: { peers } }));
  expect(decide(nobody('i-1'))).toMatchObject({
    kind: 'create',
    entry: { key: 'writer/1', value: expect.stringContaining(`first epoch, ${restored}`) },
  });
  expect(decide([by.silent('i-2'), waiting('i-3')])).toMatchObject({ kind: 'wait' });
});
