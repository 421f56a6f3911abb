/** A web program with PostgreSQL and Redis, from one file: by `agent once` on a blank host, and by `agent up` without systemd. */
import { once as ended } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, vi } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { blankImage, once, writeSecret } from '../../support/postgresql/index.ts';

const packages = ['redis-server', 'python3-psycopg2', 'python3-redis'];
const fixture = useBed('shop', () => blankImage(packages), [{ name: 'shop' }]);
const host = () => fixture.bed.host('shop');
const given = (name: string): string =>
  readFileSync(join(import.meta.dirname, '../../fixtures/shop', name), 'utf8');
const passwords = { db: 'd8 "p@ss/wörd%', cache: 'c4che\\"$pass#' };

const order = async (item: string): Promise<unknown> => {
  const post = 'import sys, urllib.request as u; print(u.urlopen(sys.argv[1], b"").read().decode())';
  return JSON.parse(await host().run(['python3', '-c', post, `http://127.0.0.1:8080/${item}`]));
};

const servers = async (): Promise<string> =>
  (await host().exec(['sh', '-c', 'grep -lxE "postgres|redis-server|python3" /proc/[0-9]*/comm'])).stdout;

beforeAll(async () => {
  for (const name of ['app.py', 'migrations/1_orders.sql'])
    await host().writeFile(`/opt/shop/${name}`, given(name));
  await host().writeFile('/etc/hostkeel/agent.yaml', given('agent.yaml'));
  await writeSecret(host(), passwords);
});

it('is described in at most 40 lines, which the docs show', () => {
  expect(given('agent.yaml').split('\n').length).toBeLessThanOrEqual(40);
  expect(readFileSync(join(import.meta.dirname, '../../../docs/services/setup.md'), 'utf8')).toContain(
    given('agent.yaml'),
  );
});

it('comes up on a blank host by agent once, and a second run has nothing to do', async () => {
  const first = await once(host());
  expect(first.code, first.said).toBe(0);
  expect(await order('tea')).toEqual({ status: 'ok', orders: ['tea'], last: 'tea' });
  expect(await host().journal('hostkeel-web.service')).not.toContain('Traceback');
  const plan = await host().exec(['agent', 'plan', '--detailed-exitcode']);
  expect(plan.code, plan.stdout).toBe(0);
  expect(await host().run(['agent', 'check'])).toContain('web');
  expect(first.said + (await host().journal())).not.toMatch(/d8 "p@ss|d8%20|c4che/);
});

it('comes up by agent up as the first process of a container, and ends in reverse order', async () => {
  await host().run(['systemctl', 'stop', 'hostkeel-web', 'hostkeel-cache', 'hostkeel-db', 'redis-server']);
  expect(await servers()).toBe('');
  await host().run(['agent', 'up', '--validate', '-c', '/etc/hostkeel/agent.yaml', '--home', '/srv/shop']);
  // An empty /run hides systemd.
  const inside = 'mount -t tmpfs none /run && exec agent up -c /etc/hostkeel/agent.yaml --home /srv/shop';
  const container = `unshare --pid --fork --mount-proc sh -c '${inside}' & echo $! >/run/container; wait $!`;
  const up = host().spawn(['sh', '-c', container]);
  const end = ended(up, 'close');
  let said = '';
  for (const stream of [up.stdout, up.stderr])
    stream?.on('data', (chunk) => {
      said += chunk;
    });
  await vi.waitFor(() => expect(said).toMatch(/^\[web\] +the shop is open$/m), { timeout: 120_000 });
  expect(await order('jam')).toEqual({ status: 'ok', orders: ['jam'], last: 'jam' });
  await host().run(['sh', '-c', 'read -r pid </run/container; kill $(cat /proc/$pid/task/$pid/children)']);
  expect((await end)[0], said).toBe(0);
  expect(said).toContain('database system is shut down');
  // The shop dies without closing its session, and PostgreSQL may get its signal before it notices that.
  const complaints = said
    .split('\n')
    .filter((line) => /Traceback|terminating connection/.test(line) && !line.includes('shop@shop'));
  expect(complaints).toEqual([]);
  expect(said).not.toMatch(/d8 "p@ss|d8%20|c4che/);
  expect(await servers()).toBe('');
  expect(said).toMatch(/web: stopped\n.*db: stopping/s);
});
