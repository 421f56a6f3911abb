/** What each kind of step does, records, and says when it fails. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { Sql } from '../../../../src/host/sql/port.ts';
import { Secret } from '../../../../src/model/secret.ts';
import { openingNote, unattachedNote } from '../../../../src/services/common/replication/notes.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { type Bare, passOf } from '../../../support/engine/steps.ts';
import { fakeMember } from '../../../support/fakes/cloud.ts';

let host: EngineHost;
beforeEach(() => {
  host = new EngineHost();
});

const run = async (...steps: readonly Bare[]) => (await passOf(host, ...steps)).stages[0];
const unit = 'db.service';
const marks = { unit, cold: 'c', hot: 'h' };

describe('units', () => {
  it('a start records what it loaded with the invocation that it made', async () => {
    host.units.put(unit);
    await run({ kind: 'unit.start', ...marks });
    expect(host.state.loaded[unit]).toEqual({
      cold: 'c',
      hot: 'h',
      invocation: host.units.of(unit).invocation,
    });
  });

  it('a start of what runs already records nothing: it loaded the files of its own time', async () => {
    host.units.put(unit, { active: 'active', invocation: 'theirs' });
    await run({ kind: 'unit.start', ...marks });
    expect(host.state.loaded[unit]).toBeUndefined();
    expect(host.units.calls).toEqual([]);
  });

  it('a start without fingerprints records nothing: a later pass determines what it loaded', async () => {
    host.units.put(unit);
    expect(await run({ kind: 'unit.start', unit })).toMatchObject({ result: 'completed' });
    expect(host.units.of(unit).active).toBe('active');
    expect(host.state.loaded[unit]).toBeUndefined();
  });

  it('a start that is still coming up at its deadline is recorded, not failed', async () => {
    host.units.put(unit).behave(unit, 'hangs');
    expect(await run({ kind: 'unit.start', ...marks })).toMatchObject({ result: 'completed' });
    expect(host.state.loaded[unit]?.invocation).toBe('run-1');
  });

  it('a restart that hits the start limit is retried with the counter reset', async () => {
    host.units.put(unit, { active: 'active' });
    host.units.restart = async (name) => {
      const refused = host.units.put(name, { active: 'failed', result: 'start-limit-hit' }).of(name);
      return { result: 'failed', unit: refused, journal: [] };
    };
    expect(await run({ kind: 'unit.restart', ...marks })).toMatchObject({ result: 'completed' });
    expect(host.state.loaded[unit]).toMatchObject({ cold: 'c', invocation: host.units.of(unit).invocation });
  });

  it('a failed start reports the state, the result and the end of the journal', async () => {
    host.units.put(unit).behave(unit, 'fails');
    expect(await run({ kind: 'unit.start', ...marks })).toMatchObject({
      reason:
        's/unit.start/0: start of db.service: failed (failed, failed, result exit-code); its journal ends: db.service: it did not work',
      remedy: 'journalctl -u db.service',
    });
    expect(host.state.loaded[unit]).toBeUndefined();
  });

  it('a failed start hides the secrets that the program has printed', async () => {
    host.secrets = [new Secret('web', '1', 'p@ss w0rd')];
    host.units.put(unit, { active: 'failed' });
    const journal = ['Error: cannot reach postgres://web:p%40ss%20w0rd@db/shop\u001b[0m'];
    host.units.start = async () => ({ result: 'failed', unit: host.units.of(unit), journal });
    expect((await run({ kind: 'unit.start', ...marks }))?.reason).toMatch(
      /Error: cannot reach postgres:\/\/web:\[secret\]@db\/shop \[0m$/,
    );
  });

  it('a reload is proved by the same process half a second later', async () => {
    host.units.put(unit, { active: 'active', invocation: 'one' });
    await run({ kind: 'unit.reload', ...marks });
    expect(host.clock.sleeps).toEqual([500]);
    expect(host.state.loaded[unit]).toEqual({ cold: 'c', hot: 'h', invocation: 'one' });
  });

  it.each([
    [1_000, [2_000, 500]],
    [3_000, [500]],
    [-60_000, [3_000, 500]],
  ])('a reload waits until a process of %i ms is old enough for the signal', async (ageMs, sleeps) => {
    host.units.put(unit, { active: 'active', invocation: 'one', startedAt: host.clock.now().wall - ageMs });
    await run({ kind: 'unit.reload', ...marks, afterMs: 3_000 });
    expect(host.clock.sleeps).toEqual(sleeps);
  });

  it('a reload that the process does not survive is a failure, though Restart= brought it back', async () => {
    host.units.put(unit, { active: 'active', invocation: 'one' }).behave(unit, 'dies-at-reload');
    expect(await run({ kind: 'unit.reload', ...marks })).toMatchObject({
      result: 'failed',
      reason: expect.stringContaining('reload of db.service: the process did not survive it'),
    });
    expect(host.state.loaded[unit]).toBeUndefined();
  });

  it('a restart records what it loaded, and a failed one says why and what to read', async () => {
    host.units.put(unit, { active: 'active', invocation: 'one' });
    await run({ kind: 'unit.restart', ...marks });
    expect(host.state.loaded[unit]).toEqual({ cold: 'c', hot: 'h', invocation: 'run-1' });
    host.units.behave(unit, 'fails');
    expect(await run({ kind: 'unit.restart', ...marks, cold: 'later' })).toMatchObject({
      result: 'failed',
      reason: expect.stringContaining('restart of db.service: failed'),
      remedy: 'journalctl -u db.service',
    });
    expect(host.state.loaded[unit]?.cold).toBe('c');
  });

  it.each([
    [
      'its own last words, not what systemd says of its end',
      ['one', 'two', 'three', 'no space left'],
      'two / three / no space left',
    ],
    ['what systemd says where it said nothing', [], 'Starting db… / db.service: Failed with result'],
  ])('one that fails is reported with %s', async (_what, own, told) => {
    const journal = ['Starting db…', ...own, 'db.service: Failed with result'];
    host.units.put(unit, { active: 'active' });
    host.units.stop = async () => ({ result: 'failed', unit: host.units.of(unit), journal });
    expect((await run({ kind: 'unit.stop', unit }))?.reason).toMatch(
      new RegExp(`; its journal ends: ${told}$`),
    );
  });

  it('one that does not end in time may be tried again, whatever state it is left in', async () => {
    host.units.put(unit, { active: 'failed' });
    const job = { result: 'timeout', unit: host.units.of(unit), journal: [] };
    host.units.start = async () => job;
    expect(await run({ kind: 'unit.start', ...marks })).toMatchObject({
      exit: 'tempfail',
      reason: expect.stringMatching(/start of db.service: timeout .*; its journal is empty$/),
    });
  });

  it('enable, disable, stop and the reading of unit files reach systemd', async () => {
    host.units.put(unit, { active: 'active' });
    await run(
      { kind: 'unit.enable', unit },
      { kind: 'unit.disable', unit },
      { kind: 'unit.stop', unit },
      { kind: 'systemd.reload' },
    );
    expect(host.units.calls).toEqual([
      'enable db.service',
      'disable db.service',
      'stop db.service',
      'daemon-reload',
    ]);
  });
});

describe('a step', () => {
  const url = 'http://127.0.0.1:3000/api/x';
  const call: Bare = {
    kind: 'api.call',
    method: 'POST',
    url,
    timeoutMs: 5,
    accept: [{ status: 409, bodyIncludes: '' }],
  };
  const root = { mode: 0o644, owner: 'root', group: 'root' };
  const note: Bare = { kind: 'state.note', patch: {}, notes: unattachedNote('x').clear() };

  // The host is looked at again at once, and does not count as well before that.
  it.each<Bare>([
    { kind: 'unit.start', ...marks },
    { kind: 'unit.restart', ...marks },
    { kind: 'unit.stop', unit },
    { kind: 'unit.enable', unit },
    { kind: 'unit.disable', unit },
    { kind: 'systemd.reload' },
    { kind: 'package.install', anyOf: ['db'] },
    { kind: 'user.create', name: 'db', home: '/' },
    { kind: 'command.run', argv: ['x'], timeoutMs: 5 },
    { kind: 'file.write', path: '/etc/new', content: ['x'], ...root },
    { kind: 'store.create', key: 'writer/1', value: 'v' },
    { kind: 'cloud.tag', instance: 'i-1', key: 'k', value: 'v' },
    { kind: 'sql.run', target: { socket: '/s' }, statements: [] },
    call,
    note,
  ])('of the kind $kind changes something', async (step) => {
    host.units.put(unit);
    host.packages.known.add('db');
    host.http.on(`POST ${url}`, { status: 200 });
    expect(await passOf(host, step)).toMatchObject({ changed: true, stages: [{ result: 'completed' }] });
  });

  it('that gets no answer has failed', async () => {
    host.http.on(`POST ${url}`, 'silent');
    expect(await passOf(host, call)).toMatchObject({ stages: [{ result: 'failed' }] });
  });

  it.each<readonly [string, Bare]>([
    ['an API says that it is so', call],
    ['a file has that content', { kind: 'file.write', path: '/etc/old', content: ['x'], ...root }],
    ['a package is there', { kind: 'package.install', anyOf: ['db'] }],
    ['only what a unit has loaded is noted', { kind: 'unit.loaded', ...marks, invocation: 'one' }],
  ])('changes nothing where %s', async (_what, step) => {
    host.files.put('/etc/old', 'x', root);
    host.packages.present.set('db', '1');
    host.http.on(`POST ${url}`, { status: 409 });
    expect(await passOf(host, step)).toMatchObject({ changed: false, stages: [{ result: 'completed' }] });
  });

  it('that changed something is not forgotten over those after it', async () => {
    expect((await passOf(host, note, { kind: 'unit.loaded', ...marks, invocation: 'one' })).changed).toBe(
      true,
    );
  });
});

describe('files', () => {
  const write = (content: string): Bare => ({
    kind: 'file.write',
    path: '/etc/a',
    mode: 0o600,
    owner: 'root',
    group: 'root',
    content: [content],
  });

  it('keeps the previous version once per attempt: what comes back is from before it', async () => {
    host.files.put('/etc/a', 'zero');
    await run(write('one'), write('two'), { kind: 'command.run', argv: ['x'], timeoutMs: 1 });
    expect(host.files.calls).toEqual(['keep /etc/a', 'write /etc/a', 'write /etc/a']);
    expect(host.files.previous.get('/etc/a')?.content).toBe('zero');
  });

  it('records its intent before it writes', async () => {
    const seen: unknown[] = [];
    const { write: real } = host.files;
    host.files.write = (request) => {
      seen.push(host.store.saved.stages['s']?.changed);
      return real.call(host.files, request);
    };
    await run(write('one'));
    expect(seen).toEqual([['/etc/a']]);
  });

  it('a removed file is saved for rollback too, unless it is lasting', async () => {
    host.files.put('/etc/a', 'zero').put('/data/.phase', 'making');
    await run(
      { kind: 'file.remove', path: '/etc/a' },
      { kind: 'file.remove', path: '/data/.phase', lasting: true },
    );
    expect([...host.files.previous.keys()]).toEqual(['/etc/a']);
    expect(host.files.calls).toEqual(['keep /etc/a', 'remove /etc/a', 'remove /data/.phase']);
  });

  it('a restored file is no longer one that changed', async () => {
    host.files.put('/etc/a', 'zero');
    host.processes.on('x', { code: 1 });
    await run(write('one'), { kind: 'command.run', argv: ['x'], timeoutMs: 1 });
    expect(host.state.stages['s']?.changed).toEqual(['/etc/a']);
    host.clock.advance(60_000);
    await run({ kind: 'file.restore', path: '/etc/a' }, { kind: 'command.run', argv: ['x'], timeoutMs: 1 });
    expect(host.state.stages['s']?.changed).toEqual([]);
    expect((await host.files.inspect('/etc/a', { text: true })).text).toBe('zero');
  });
});

describe('calls', () => {
  const call = (accept: readonly { status: number; bodyIncludes: string }[] = []): Bare => ({
    kind: 'api.call',
    method: 'POST',
    url: 'http://127.0.0.1:3000/api/x',
    timeoutMs: 5,
    accept,
  });

  it('an API answer of 2xx is a change, an accepted one is none, and any other is an error', async () => {
    const at = 'POST http://127.0.0.1:3000/api/x';
    host.http.on(at, { status: 200 });
    expect(await run(call())).toMatchObject({ result: 'completed' });
    host.http.on(at, { status: 500, body: 'peer already known' });
    expect(await run(call([{ status: 500, bodyIncludes: 'already known' }]))).toMatchObject({
      result: 'completed',
    });
    expect((await run(call()))?.reason).toBe(
      's/api.call/0: POST http://127.0.0.1:3000/api/x answered 500: peer already known',
    );
  });

  it('an API answer is accepted only if both status and body match', async () => {
    const known = { status: 500, bodyIncludes: 'already known' };
    const answer = async (status: number, body: string) => {
      host.http.on('POST http://127.0.0.1:3000/api/x', { status, body });
      return (await run(call([known])))?.result;
    };
    expect(await answer(500, 'no leader')).toBe('failed');
    expect(await answer(404, 'already known')).toBe('failed');
    expect(await answer(302, '')).toBe('failed');
  });

  it('an API call sends its body', async () => {
    host.http.on('PUT http://127.0.0.1:8000/state', { status: 200 });
    const put: Bare = {
      kind: 'api.call',
      method: 'PUT',
      url: 'http://127.0.0.1:8000/state',
      body: '{"readOnly":true}',
      auth: ['agent:', new Secret('x', '1', 'hunter2')],
      timeoutMs: 5,
      accept: [],
    };
    expect(await run(put)).toMatchObject({ result: 'completed' });
    expect(host.http.calls.at(-1)).toMatchObject({ body: put.body, auth: put.auth });
  });

  it('a claim that is there already is success if it is this host’s own, and taken if it is another’s', async () => {
    const claim = (instance: string, at: string): Bare => {
      const holder = { instance, server: 's-1' };
      const value = JSON.stringify({ v: 1, epoch: 1, holder, recoveryUid: 'r-1', baseGtid: at, at });
      return { kind: 'store.create', key: 'writer/1', value };
    };
    expect(await run(claim('i-1', 'x'))).toMatchObject({ result: 'completed' });
    expect(await run(claim('i-1', 'later'))).toMatchObject({ result: 'completed' });
    expect(await run(claim('i-2', 'x'))).toMatchObject({
      result: 'failed',
      exit: 'tempfail',
      reason: `s/store.create/0: writer/1 is taken by ${host.roles.entries.get('writer/1')}`,
    });
    expect(host.roles.entries.get('writer/1')).toContain('"at":"x"');
  });

  it('a contested entry is as good from another host', async () => {
    const create = (value: string): Bare => ({
      kind: 'store.create',
      key: 'ticket/1',
      value,
      contested: true,
    });
    await run(create('{"of":1}'));
    expect(await run(create('{"of":2}'))).toMatchObject({ result: 'completed' });
    expect(host.roles.entries.get('ticket/1')).toBe('{"of":1}');
  });

  it('a create whose answer was lost is decided by the entry itself', async () => {
    host.roles.creating = 'answer-lost';
    expect(await run({ kind: 'store.create', key: 'writer/1', value: 'v' })).toMatchObject({
      result: 'completed',
    });
  });

  it('a create that was refused is an error of its own, not an entry that is there', async () => {
    host.roles.entries.set('writer/1', 'v');
    host.roles.creating = 'denied';
    expect(await run({ kind: 'store.create', key: 'writer/1', value: 'v' })).toMatchObject({
      result: 'failed',
    });
    host.clock.advance(120_000);
    host.roles.creating = 'dropped';
    expect((await run({ kind: 'store.create', key: 'writer/2', value: 'v' }))?.reason).toContain(
      'writer/2 was not created: the role store gave no clear answer',
    );
  });

  it('tags, heartbeats and hook completions reach the cloud', async () => {
    host.cloud.put({ ...fakeMember('i-1', '10.0.0.1', 'leaving'), held: true });
    const member = { instance: 'i-1', region: 'eu-west-1' };
    await run(
      { kind: 'cloud.tag', ...member, key: 'hostkeel:role', value: 'writer' },
      { kind: 'cloud.prolong', ...member, group: 'orders', hook: 'goodbye' },
      { kind: 'cloud.release', ...member, group: 'orders', hook: 'goodbye' },
    );
    expect(host.cloud.calls).toEqual(['tag', 'prolong', 'release']);
    const [told] = host.cloud.list.members;
    expect(told).toMatchObject({ tags: { 'hostkeel:role': 'writer' } });
    expect(told).not.toHaveProperty('held');
  });

  it('SQL goes over the socket, and a secret in it prints as its name', async () => {
    const statements = [["CREATE USER x IDENTIFIED BY '", new Secret('x', '1', 'hunter2'), "'"]];
    await run({ kind: 'sql.run', target: { socket: '/run/s' }, statements });
    expect(host.sql.calls).toEqual([
      { endpoint: { socket: '/run/s' }, statement: "CREATE USER x IDENTIFIED BY '[secret x 1]'" },
    ]);
  });

  it('SQL with a deadline starts before it, and is awaited until then', async () => {
    const given: number[] = [];
    const sql: Sql = {
      query: async (_, __, { deadlineMs }) => {
        given.push(deadlineMs);
        // The step before it takes its time.
        host.clock.advance(3_000);
        return [];
      },
    };
    Object.assign(host.sql, sql);
    const target = { socket: '/run/s' };
    const notAfter = host.clock.now().mono + 5_000;
    const first: Bare = { kind: 'sql.run', target, statements: [['RESET']] };
    const open: Bare = { kind: 'sql.run', target, statements: [['OPEN']], notAfter };
    expect(await run(first, open)).toMatchObject({ result: 'completed' });
    expect(given).toEqual([60_000, 2_000]);
    expect(await run({ ...open, notAfter: host.clock.now().mono })).toMatchObject({
      result: 'failed',
      exit: 'tempfail',
      reason: 's/sql.run/0: the lease expired 0ms ago: nothing was run',
    });
    expect(given).toHaveLength(2);
  });

  it('a note is on disk before the next step', async () => {
    let seen: unknown;
    const { query } = host.sql;
    host.sql.query = (endpoint, statements) => {
      seen = host.store.saved.notes;
      return query.call(host.sql, endpoint, statements);
    };
    await run(
      { kind: 'state.note', patch: {}, notes: openingNote('db').write({ epoch: 3 }) },
      { kind: 'sql.run', target: { socket: '/run/s' }, statements: [] },
    );
    expect(seen).toEqual({ 'db.opening': { epoch: 3 } });
  });
});
