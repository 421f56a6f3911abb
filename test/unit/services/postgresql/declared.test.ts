/** The mistakes in `databases` and `users`, and the URLs. test/integration/postgresql/declared.test.ts has a real server. */
import { expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { urlsOf } from '../../../../src/services/postgresql/declared/urls.ts';
import { declaredProblems } from '../../../../src/services/postgresql/declared/validate.ts';
import { inputOf, load, secretOf } from './sample.ts';

const granted = (grants: object) => ({ users: { app: { grants } } });

it.for([
  [{ databases: ['db'] }, 'makes db already'],
  [{ databases: ['x'.repeat(49)] }, '1 to 48 bytes'],
  [{ databases: { crm: { character_set: 'utf8mb4' } } }, 'calls it UTF8'],
  [{ users: { db: {} } }, "the service's own user"],
  [{ users: { postgres: {} } }, 'belongs to the server'],
  [{ users: { 'a" all trust': {} } }, 'cannot be used'],
  [{ users: { app: { database: 'db', url_variable: 'DATABASE_URL' } } }, 'choose another name'],
  [{ tls: 'off', users: { app: { require_tls: true } } }, 'no login would succeed'],
  [granted({ 'public.orders': 'SELECT' }), 'does not begin with a database'],
  [granted({ 'db.a.b.c': 'SELECT' }), 'is not like'],
  [granted({ db: 'SHOW VIEW' }), 'choose from ALL, SELECT'],
  [granted({ '*.*': 'ALL' }), 'choose from SELECT, PROCESS'],
] as const)('refuses %j', ([options, problem]) => {
  expect(declaredProblems(inputOf(options))).toEqual([expect.stringContaining(problem)]);
});

it('refuses users on a single server', async () => {
  await expect(load({ users: { app: {} } })).rejects.toThrow('replication: true');
});

it.for([
  [{}, true, /\/db\?sslmode=verify-full&sslrootcert=.*authority.pem$/],
  [{}, false, /\/db$/],
  [{ url_tls: true }, false, /sslmode=verify-full/],
  [{ tls: 'require' }, false, /sslmode=verify-full/],
  [{ url_tls: false }, true, /\/db$/],
  [{ url_tls: true, tls: 'off' }, true, /\/db$/],
  [{ url_tls: 'sslmode=require' }, true, /\/db\?sslmode=require$/],
] as const)('with %j, and data that asks for TLS: %s, offers a URL like %s', ([options, isNew, url]) => {
  const urls = urlsOf(inputOf(options))(secretOf({ db: 'pw' }).value, isNew);
  expect(reveal(urls?.['DATABASE_URL'] ?? [])).toMatch(url);
});

it("leads dependents through the members' router", () => {
  const input = inputOf({ users: { app: { database: 'db', secret_key: 'db', url_variable: 'APP_URL' } } });
  const router = { profile: 'router', options: {}, dependsOn: [], stage: { timeoutMs: 1, required: true } };
  const urls = urlsOf({ ...input, config: { ...input.config, services: { router } } })(
    secretOf({ db: 'p/w' }).value,
  );
  expect(Object.entries(urls ?? {}).map(([name, url]) => `${name}=${reveal(url)}`)).toEqual([
    'DATABASE_URL=postgresql://db:p%2Fw@127.0.0.1:6446/db',
    'APP_URL=postgresql://app:p%2Fw@127.0.0.1:6446/db',
  ]);
});
