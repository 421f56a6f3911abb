/** PostgreSQL's TLS under `agent up`, judged by psql and OpenSSL. */
import { X509Certificate } from 'node:crypto';
import { chownSync, globSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import pg from 'pg';
import { expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../../lab/bed/run.ts';
import { portOf } from '../../support/contract/serve.ts';
import { programs } from '../../support/postgresql/server.ts';
import { operatorCertificates } from '../../support/pulsar/certificates.ts';
import { install, project } from '../up/project.ts';

const start = async () => {
  const installed = await install();
  onTestFinished(() => rmSync(installed, { recursive: true, force: true }));
  const bin = await programs(installed);
  const listener = createServer();
  const port = await portOf(listener);
  await new Promise((resolve) => listener.close(resolve));
  const { folder, write, agent } = project(installed, {});
  const args = ['-c', 'printf %s "$DATABASE_URL" >url.new; mv url.new url; exec sleep 1000'];
  const web = { profile: 'service', depends_on: ['db'], options: { command: 'sh', args } };
  const replace = (name: string, value: object): void => {
    const draft = join(folder, 'draft');
    writeFileSync(draft, JSON.stringify(value), { mode: 0o600 });
    chownSync(draft, 65_534, 65_534);
    renameSync(draft, join(folder, name));
  };
  const configure = (tls?: unknown, keys: object = {}): void => {
    replace('secret.json', { db: 'Pa55', ...keys });
    const services = { db: { profile: 'postgresql', options: { bin, port, tls } }, web };
    replace('agent.yaml', { secrets: { provider: 'file', credentials: 'secret.json' }, services });
  };
  configure();
  const up = agent('up', '-c', 'agent.yaml');
  onTestFinished(async () => {
    up.child.kill('SIGINT');
    await up.ended;
  });
  const read = (pattern: string): string =>
    readFileSync(join(folder, globSync(pattern, { cwd: folder })[0] ?? pattern), 'utf8');
  const psql = async (target: string, sql = 'SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()') => {
    const { stdout, stderr } = await run([`${bin}/psql`, '-XwAt', target, '-c', sql]);
    return (stdout + stderr).trim();
  };
  const login = `hostaddr=127.0.0.1 port=${port} user=db password=Pa55`;
  return {
    psql,
    agent,
    said: () => up.said.stdout + up.said.stderr,
    url: () => read('url'),
    authority: async () => (await agent('authority', '--home', '.hostkeel').ended).stdout,
    plainly: () => psql(`${login} sslmode=disable`),
    verified: (authority: string, host = 'localhost') => {
      write('trusted.pem', authority);
      return psql(`${login} host=${host} sslmode=verify-full sslrootcert=${folder}/trusted.pem`);
    },
    served: async () => {
      const argv = ['openssl', 's_client', '-starttls', 'postgres', '-connect', `127.0.0.1:${port}`];
      return new X509Certificate((await run(argv, { input: '' })).stdout);
    },
    change: (...given: Parameters<typeof configure>) => {
      configure(...given);
      up.child.kill('SIGHUP');
    },
  };
};

it('is offered, renewed, required, given other authorities and turned off, in one run of the server', async () => {
  const { psql, agent, said, url, authority, plainly, verified, served, change } = await start();
  const until = (ask: () => Promise<string> | string, answer: RegExp) =>
    vi.waitFor(async () => expect(await ask(), said()).toMatch(answer), { timeout: 200_000, interval: 500 });
  await until(said, /ready to accept/);
  await until(url, /\/db\?sslmode=verify-full&/);
  const client = new pg.Client(url());
  await client.connect();
  const { rows } = await client.query('SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()');
  await client.end();
  expect([rows, await psql(url())]).toEqual([[{ ssl: true }], 't']);
  expect(await agent('sql', '-e', 'SELECT user, current_database()', '--', '-At').ended).toMatchObject({
    code: 0,
    stdout: 'postgres|db\n',
  });
  const startedAt = () => psql(url(), 'SELECT pg_postmaster_start_time()');
  const started = await startedAt();
  const first = await authority();
  expect([await verified(first), await verified(first, '127.0.0.1'), await plainly()]).toEqual([
    't',
    't',
    'f',
  ]);
  expect(await verified(first, 'db.example')).toContain('does not match host name');
  expect((await served()).keyUsage).toEqual(['1.3.6.1.5.5.7.3.1']);

  const next = '5f0c1e9a7b3d48c2a6e41d8f903b7c25';
  change({ mode: 'require', names: ['db.example'] }, { 'tls-other': next });
  await until(() => verified(first, 'db.example'), /^t$/);
  await until(plainly, /no pg_hba.conf entry .* no encryption/);
  await until(authority, /END CERTIFICATE.*END CERTIFICATE/s);

  const both = await authority();
  change('require', { tls: next });
  await until(() => verified(first), /certificate verify failed/);
  expect([await verified(both), await psql(url())]).toEqual(['t', 't']);

  const own = operatorCertificates({ subject: '/CN=db.example', usage: 'serverAuth' });
  const keys = { tls: next, 'tls-authority': own.authority, 'tls-certificate': own.certificate };
  change({ mode: 'require', certificates: 'secret' }, { ...keys, 'tls-key': 'no key' });
  await until(said, /tls-key is not the unencrypted PEM key/);
  expect(await verified(both)).toBe('t');
  change({ mode: 'require', certificates: 'secret' }, { ...keys, 'tls-key': own.key });
  await until(() => verified(own.authority, 'db.example'), /^t$/);
  await until(() => psql(url()), /^t$/);

  change('off');
  await until(() => psql(url()), /^f$/);
  expect(await startedAt()).toBe(started);
  expect(said()).not.toMatch(/PRIVATE KEY|5f0c1e9a/);
}, 900_000);
