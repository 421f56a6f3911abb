/** Looking at Orchestrator: recorded answers, refusals, silence; each told apart. */

import { describe, expect, it } from 'vitest';
import type { ServicePorts } from '../../../../src/engine/profile/profile.ts';
import { reveal } from '../../../../src/host/reveal.ts';
import type { Sql } from '../../../../src/host/sql/port.ts';
import type { Units } from '../../../../src/host/units/port.ts';
import { ProviderError } from '../../../../src/model/errors.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { UnitState } from '../../../../src/model/units.ts';
import { check } from '../../../../src/services/orchestrator/check.ts';
import { publish } from '../../../../src/services/orchestrator/index.ts';
import { observe } from '../../../../src/services/orchestrator/observe.ts';
import { paths } from '../../../../src/services/orchestrator/paths.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';
import { FakeHttp } from '../../../support/fakes/http.ts';
import { FakeLines } from '../../../support/fakes/lines.ts';
import { noProcesses } from '../../../support/fakes/processes.ts';
import { identity, instant } from '../../../support/membership/build.ts';
import { bundle, facts, input, unit } from '../../../support/membership/orchestrator.ts';
import { answerOf, bodyOf, type RecordedAnswer } from '../../../support/recordings/read.ts';

const api = (path: string): string => `GET http://127.0.0.1:3000/api/${path}`;

const recordedPaths = [
  'raft-status',
  'all-instances',
  'check-global-recoveries',
  'audit-recovery',
  'blocked-recoveries',
  'health',
];

/** The leader's answers of a healthy raft, from our own host; to everybody or to one `user:password`. */
const healthy = (wanted?: string): FakeHttp => {
  const http = new FakeHttp();
  const refused = { status: 401, body: 'Not Authorized\n' };
  const route = (path: string, answer: RecordedAnswer): FakeHttp =>
    http.on(api(path), ({ auth }) =>
      wanted === undefined || reveal(auth ?? []) === wanted
        ? { status: answer.status, body: bodyOf(answer) }
        : refused,
    );
  for (const path of recordedPaths) {
    route(
      path,
      answerOf('raft-endpoints', `/api/${path}`, (a) => a.node === '127.0.0.2:3000'),
    );
  }
  return http;
};

interface Given {
  readonly http?: FakeHttp;
  readonly unit?: UnitState | Error;
  readonly login?: Error;
  readonly files?: FakeFiles;
}

const portsOf = ({
  http = healthy(),
  unit: state = unit(),
  login,
  files = new FakeFiles(new FakeClock()),
}: Given): ServicePorts => {
  const units = {
    states: async () => {
      if (state instanceof Error) throw state;
      return [state];
    },
  } as Partial<Units> as Units;
  const sql: Sql = {
    query: async () => {
      if (login !== undefined) throw login;
      return [[{ 1: 1 }]];
    },
  };
  return { http, units, processes: noProcesses, sql, files, lines: new FakeLines() };
};

const base = { ...facts({ identity: known({ ...identity(2), address: '127.0.0.2' }, instant(0)) }) };
const ctx = { signal: new AbortController().signal, deadlineMs: 2_000 };
const look = (given: Given = {}, from = base) => observe(input(), from, portsOf(given), ctx);

/** A follower that missed the announcement of its leader, 127.0.0.3, and passes calls on to the dead one before. */
const stray = (): FakeHttp => {
  const http = new FakeHttp();
  const followed = answerOf('raft-endpoints', '/api/raft-status', (a) => a.node !== '127.0.0.2:3000');
  const status = { Leader: '127.0.0.3:10008', LeaderURI: 'http://127.0.0.9:3000', State: 'Follower' };
  http.on(api('raft-status'), { body: JSON.stringify({ ...JSON.parse(bodyOf(followed)), ...status }) });
  for (const path of recordedPaths.filter((p) => p !== 'raft-status' && p !== 'health')) {
    const answer = answerOf('raft-endpoints', `/api/${path}`, (a) => a.node === '127.0.0.2:3000');
    http.on(`GET http://127.0.0.3:3000/api/${path}`, { status: answer.status, body: bodyOf(answer) });
  }
  return http;
};

it.each([
  ['the first', undefined, true],
  ['a changed', '{}', undefined],
])(
  'tells whether %s configuration has a previous version to go back to',
  async (_, previous, isFirstStart) => {
    const files = new FakeFiles(new FakeClock());
    const place = { path: paths.config, mode: 0o640, owner: 'root', group: 'root' };
    if (previous !== undefined) await files.write({ ...place, content: [previous] });
    await files.keep(paths.config);
    await files.write({ ...place, content: ['{"RaftEnabled": true}'] });
    const begun = { result: 'waiting' as const, reason: '', at: 0, failures: 0, changed: [paths.config] };
    const state = { ...base.state, stages: { orchestrator: begun } };
    expect((await look({ files }, { ...base, state })).isFirstStart).toBe(isFirstStart);
  },
);

describe('a healthy Orchestrator', () => {
  it('is seen as it was recorded', async () => {
    const seen = await look();
    expect(seen.raft).toMatchObject({ kind: 'known', value: { State: 'Leader', IsPartOfQuorum: true } });
    expect(seen.instances).toMatchObject({ kind: 'known' });
    expect(seen.self).toMatchObject({ value: { Key: { Hostname: '127.0.0.2' }, ReadOnly: true } });
    expect(seen.recoveriesEnabled).toMatchObject({ value: true });
    expect(seen.recoveries).toMatchObject({ value: [] });
    expect(seen.version).toMatchObject({ value: '3.2.6' });
    expect(seen.login).toMatchObject({
      because: 'not tested: the login is tested only for a server that the topology lacks',
    });
  });

  it('is asked on loopback, with the password of the API, and only to read', async () => {
    const http = healthy();
    await look({ http });
    expect(http.calls.map((call) => call.url.replace(/^.*\/api\//, '')).toSorted()).toEqual([
      'all-instances',
      'audit-recovery',
      'check-global-recoveries',
      'health',
      'raft-status',
    ]);
    for (const call of http.calls) {
      expect(call.method).toBe('GET');
      expect(call.url).toMatch(/^http:\/\/127\.0\.0\.1:3000\/api\//);
      expect(reveal(call.auth ?? [])).toMatch(/^hostkeel:[0-9a-f]{64}$/);
    }
  });

  it('is passed over for the leader itself where it would ask a former one', async () => {
    const seen = await look({ http: stray() });
    expect(seen.recoveries).toMatchObject({ kind: 'known' });
    expect(seen.instances).toMatchObject({ kind: 'known' });
  });

  it('is asked with its own password while its server refuses the login of a new secret', async () => {
    const files = new FakeFiles(new FakeClock())
      .put(paths.credentials, 'another login')
      .put(paths.private, '{"HTTPAuthUser": "hostkeel", "HTTPAuthPassword": "before"}');
    const http = healthy();
    const seen = await look({ http, files, login: new Error('Access denied') });
    expect(seen).toMatchObject({ refused: 'Access denied', raft: { kind: 'known' } });
    expect(new Set(http.calls.map((call) => reveal(call.auth ?? [])))).toEqual(new Set(['hostkeel:before']));
  });

  it('is asked with the password that it was started with, while the new one waits for its restart', async () => {
    const files = new FakeFiles(new FakeClock()).put(
      paths.private,
      '{"HTTPAuthUser": "hostkeel", "HTTPAuthPassword": "before"}',
    );
    await files.keep(paths.private);
    files.put(paths.private, '{"HTTPAuthUser": "hostkeel", "HTTPAuthPassword": "after"}');
    const http = healthy('hostkeel:before');
    const seen = await look({ http, files });
    expect(seen).toMatchObject({ raft: { kind: 'known' }, instances: { kind: 'known' } });
    expect(reveal(seen.auth ?? [])).toBe('hostkeel:before');
  });

  it('publishes the state of raft and no secret', async () => {
    expect(publish(await look())).toEqual({
      version: '3.2.6',
      token: '9f899954a15ce6179a70b9f5fe1fa2add06e6a70938efb398b7255fa49ddb039',
      orphans: [],
      admitsLaunching: true,
      logins: { presents: 'none', current: false },
      raft: {
        known: true,
        state: 'Leader',
        leader: '127.0.0.2:10008',
        quorum: true,
        peers: ['127.0.0.2:10008', '127.0.0.1:10008', '127.0.0.3:10008'],
      },
    });
  });

  it('takes null for an empty list', async () => {
    expect(await look({ http: healthy().on(api('all-instances'), { body: 'null' }) })).toMatchObject({
      instances: { kind: 'known', value: [] },
    });
  });
});

describe('what could not be seen is unknown, with its reason', () => {
  it('a refused password', async () => {
    const http = healthy().on(api('raft-status'), { status: 401, body: 'Not Authorized\n' });
    const seen = await look({ http });
    expect(seen.raft).toEqual({
      kind: 'unknown',
      because: 'raft-status answered 401: Not Authorized',
      denied: true,
    });
    expect(seen.instances.kind).toBe('known');
  });

  it('one unreachable endpoint, which hides no other', async () => {
    const seen = await look({ http: healthy().on(api('all-instances'), 'silent') });
    expect(seen.instances.kind).toBe('unknown');
    expect(seen.raft.kind).toBe('known');
  });

  it('a refused connection', async () => {
    const seen = await look({ http: new FakeHttp() });
    expect(seen.raft).toMatchObject({
      kind: 'unknown',
      because: expect.stringContaining('http://127.0.0.1:3000/api/raft-status: the connection was refused'),
    });
    expect(publish(seen)).toMatchObject({ version: null, raft: { known: false } });
  });

  it('an answer that is not JSON, or of another form', async () => {
    const http = healthy()
      .on(api('raft-status'), { body: '<html>' })
      .on(api('all-instances'), { body: '[{"Key": 5}]' });
    const seen = await look({ http });
    expect(seen.raft).toEqual({
      kind: 'unknown',
      because: 'raft-status answered something that is not JSON: <html>',
    });
    expect(seen.instances).toEqual({
      kind: 'unknown',
      because: 'all-instances answered in an unknown form (0.Key)',
    });
  });

  it('everything, when the unit does not run: no request is sent', async () => {
    const http = healthy();
    const seen = await look({ http, unit: unit({ active: 'failed', result: 'exit-code' }) });
    expect(seen.raft).toEqual({ kind: 'unknown', because: 'orchestrator.service is failed' });
    expect(seen.unit).toMatchObject({ kind: 'known', value: { active: 'failed' } });
    expect(http.calls).toEqual([]);
  });

  it('everything, without secret or address', async () => {
    expect((await look({}, { ...base, secrets: unknown('AccessDenied') })).raft).toEqual({
      kind: 'unknown',
      because: 'the password of the API is not known: the secret was not read',
    });
    expect((await look({}, { ...base, secrets: known(bundle('peer'), instant(0)) })).raft.kind).toBe(
      'unknown',
    );
    expect((await look({}, { ...base, identity: unknown('metadata is late') })).raft).toEqual({
      kind: 'unknown',
      because: 'the address of this host is not known',
    });
  });

  it('the unit, when systemd does not answer; the API is asked all the same', async () => {
    const seen = await look({ unit: new Error('systemctl show timed out') });
    expect(seen.unit).toEqual({ kind: 'unknown', because: 'systemctl show timed out' });
    expect(seen.raft.kind).toBe('known');
  });
});

describe('a server that the topology does not have', () => {
  const absent = (): FakeHttp => healthy().on(api('all-instances'), { body: 'null' });

  it('is known to be absent, and its login is tried', async () => {
    const seen = await look({ http: absent() });
    expect(seen.self).toEqual({ kind: 'known', value: undefined, at: base.at });
    expect(seen.login).toMatchObject({ kind: 'known', value: true });
  });

  it('may reject Orchestrator’s login: that is unknown, with the server’s error', async () => {
    const login = new ProviderError(
      'denied',
      'ER_ACCESS_DENIED_ERROR for orchestrator',
      'wait for replication',
    );
    expect((await look({ http: absent(), login })).login).toEqual({
      kind: 'unknown',
      because: 'ER_ACCESS_DENIED_ERROR for orchestrator',
    });
  });

  it('is not taken for absent when the answer is an error', async () => {
    const http = healthy().on(api('all-instances'), { status: 500, body: 'no such table' });
    expect((await look({ http })).self).toEqual({
      kind: 'unknown',
      because: 'all-instances answered 500: no such table',
    });
  });
});

describe('check', () => {
  it('asks only for blocked recoveries when a pass has just observed the rest', async () => {
    const seen = await observe(input(), base, portsOf({ http: healthy() }), ctx);
    const http = healthy();
    const anew = await check(input(), base, portsOf({ http: healthy() }), ctx);
    const verdicts = await check(input(), base, portsOf({ http }), ctx, seen);
    expect(http.calls.map(({ url }) => url.split('/').at(-1))).toEqual(['blocked-recoveries']);
    expect(verdicts.map((v) => [v.outcome, v.found])).toEqual(anew.map((v) => [v.outcome, v.found]));
  });

  it('asks once and evaluates everything under the name of the service', async () => {
    const http = healthy();
    const verdicts = await check(input(), base, portsOf({ http }), ctx);
    expect(http.calls).toHaveLength(6);
    expect(verdicts.map((v) => v.check)).toEqual([
      'process',
      'api',
      'quorum',
      'leader',
      'peers',
      'topology',
      'recoveries',
      'active-recovery',
      'last-recovery',
      'blocked-recovery',
      'version',
    ]);
    expect(
      verdicts.every((v) => v.service === 'orchestrator' && v.durationMs >= 0 && v.doesNotProve !== ''),
    ).toBe(true);
  });

  it('does not ask about raft where there is none', async () => {
    const verdicts = await check(input({}, { expected: 1 }), base, portsOf({}), ctx);
    expect(verdicts.map((v) => v.check)).not.toContain('quorum');
  });
});
