/** A pooler's options and users, and the primary's wait for it. test/integration/postgresql/pooler.test.ts runs the real PgBouncer. */
import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import type { Clock } from '../../../src/host/clock/port.ts';
import { drainMs, holdMs, Poolers } from '../../../src/host/sessions/poolers.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import { sampleHostOf } from '../../../src/model/sample-host.ts';
import { Secret } from '../../../src/model/secret.ts';
import { allowedInVain } from '../../../src/services/common/declared/allow-ends.ts';
import { optionsSchema } from '../../../src/services/router/options.ts';
import {
  limitsOf,
  loginsOf,
  type Pooled,
  pooledOf,
  tlsOf,
} from '../../../src/services/router/pooler/settings.ts';
import { versionAdvice } from '../../../src/services/router/pooler/version.ts';
import { defaultConfig } from '../../support/builders/config.ts';
import { testHost } from '../../support/builders/host.ts';
import { inputOf } from './postgresql/sample.ts';

const { signal } = new AbortController();

it.for([
  ['mysql', 'users: [app]', 'only for PostgreSQL'],
  ['postgresql', '', 'name who may log in'],
  ['postgresql', 'users: [app]', 'no secret is configured'],
  ['postgresql', 'users: [pgbouncer]', 'cannot have a user of that name'],
  ['postgresql', 'users: [app], session_users: [jobs]', 'jobs is not among pooler.users'],
  ['postgresql', 'users: [app], port: 6446', 'both are 6446'],
  ['postgresql', 'users: [app], tls: off, authority: /etc/ca.pem', 'no effect without TLS'],
] as const)('refuses for %s the pooler { %s }', async ([protocol, pooler, message]) => {
  const host = testHost();
  onTestFinished(() => host.remove());
  const options = `group: orders, protocol: ${protocol}, pooler: { ${pooler} }`;
  writeFileSync(host.config, `services: { router: { profile: router, options: { ${options} } } }\n`);
  const { code, stdout, stderr } = await host.agent(['config', 'validate']);
  expect([code, stdout + stderr]).toEqual([78, expect.stringContaining(message)]);
});

const onMember = (database: object, router: object = {}) => {
  const db = { profile: 'postgresql', options: { replication: true, database: 'shop', ...database } };
  const config = { ...defaultConfig, services: { db } } as unknown as AgentConfig;
  return pooledOf({
    service: 'router',
    config,
    options: optionsSchema.parse({ pooler: {}, ...router }),
  }) as Pooled;
};

it("has a member's main and declared users, but none that is locked or whose password would add a line", () => {
  const users = { app: { secret_key: 'web' }, gone: { locked: true }, late: {}, odd: {} };
  const { secrets } = sampleHostOf(defaultConfig, ['db', 'web', 'gone']);
  const odd = { username: 'odd', password: new Secret('odd', '1', 'one\ntwo') };
  const { logins, problems } = loginsOf(onMember({ users }), {
    ...secrets,
    credentials: { ...secrets.credentials, odd },
  });
  expect(logins.map(({ username, password }) => `${username} ${password.name}`)).toEqual([
    'shop db',
    'app web',
  ]);
  expect(problems).toEqual([expect.stringContaining('no key "late"'), expect.stringContaining('one line')]);
});

it("holds a member's users to their own limits, or else to the service's networks", () => {
  const { secrets } = sampleHostOf(defaultConfig, ['db', 'app', 'bi']);
  const users = { app: { require_tls: true }, bi: { allow: ['10.1.0.0/16'] } };
  expect(limitsOf(onMember({ users }), secrets)).toEqual([
    { name: 'app', require_tls: true },
    { name: 'bi', allow: ['10.1.0.0/16'] },
  ]);
  expect(limitsOf(onMember({ allow: ['10.0.0.0/8', 'fd00::/8'] }), secrets)).toEqual([
    { name: 'shop', allow: ['10.0.0.0/8'] },
  ]);
});

it('requires TLS of clients on other hosts, unless the database has none', () => {
  const all = [onMember({}), onMember({}, { bind: '127.0.0.1' }), onMember({ tls: 'off' })];
  expect(all.map((one) => tlsOf(one).mode)).toEqual(['require', 'on', 'off']);
});

it.for([
  ['bookworm', undefined, true],
  ['bookworm', '1.21.0', false],
  ['trixie', undefined, false],
  ['trixie', '1.9.0', true],
] as const)('on %s with PgBouncer %s, warns of prepared statements: %s', async ([name, version, warns]) => {
  const files = {
    exists: async () => version !== undefined,
    bytes: async () => Buffer.from(`VERSION_CODENAME=${name}\n`),
  };
  const run = async () => ({
    code: 0,
    signal: null,
    stdout: `PgBouncer ${version}\n`,
    stderr: '',
    timedOut: false,
  });
  const advice = await versionAdvice(
    { files, processes: { run, runTransient: run } },
    { signal, deadlineMs: 1 },
  );
  expect(advice !== undefined).toBe(warns);
});

/** `meanwhile` runs after each sleep. */
const watched = (meanwhile?: (mono: number) => void) => {
  const time = { mono: 0, wall: 0 };
  const sleep = async (ms: number) => {
    time.mono += ms;
    meanwhile?.(time.mono);
  };
  return { time, poolers: new Poolers({ now: () => ({ ...time }), sleep } as Clock) };
};

it('is neither waited for nor held once its router is silent', async () => {
  const { time, poolers } = watched();
  poolers.heard('a', false);
  time.mono = 60_000;
  await poolers.drain(signal);
  expect([time.mono, poolers.holds()]).toEqual([60_000, false]);
});

it('is waited for until all have left, and held until the server is writable again', async () => {
  const { time, poolers } = watched((mono) => poolers.heard('b', mono >= 500));
  poolers.heard('a', true);
  poolers.heard('b', false);
  await poolers.drain(signal);
  expect([time.mono, poolers.holds(0), poolers.holds(400)]).toEqual([500, true, false]);
});

it('holds no switchover up for long, and is not held for ever', async () => {
  const { time, poolers } = watched();
  poolers.heard('a', false);
  await poolers.drain(signal);
  expect(time.mono).toBe(drainMs);
  time.mono = holdMs;
  expect(poolers.holds()).toBe(false);
});

it.for([
  ['10.0.0.0/16', {}, true],
  ['10.0.1.0/24', {}, false],
  ['10.0.0.0/16', { bind: '127.0.0.1' }, false],
  ['10.0.0.0/16', { group: 'other' }, false],
] as const)("allow: [%s] ends at a member's router with %j: %s", ([network, options, ends]) => {
  const input = inputOf({ replication: true, database: 'shop', users: { app: { allow: [network] } } });
  const config = {
    ...defaultConfig,
    services: { router: { profile: 'router', options } },
  } as unknown as AgentConfig;
  const warning = allowedInVain({ ...input, config }, ['10.0.0.12']);
  expect(warning?.because.includes("allow of app ends at the members' routers") ?? false).toBe(ends);
});
