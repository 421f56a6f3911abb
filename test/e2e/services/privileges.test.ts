/** What services can reach, judged by their own programs. The metadata service is the emulator's, in the bed's network. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { startAwsIn } from '../../../lab/aws/in-bed.ts';
import type { Aws } from '../../../lab/aws/index.ts';
import { useBed } from '../../../lab/bed/fixture.ts';
import { metadataAddress } from '../../../lab/bed/netns.ts';
import { doctor } from '../../../lab/cluster/doctor.ts';
import { configure, once, postgresqlImage, sql, writeSecret } from '../../support/postgresql/index.ts';

const fixture = useBed('privileges', postgresqlImage, [{ name: 'p1', ipFilters: true }, { name: 'p2' }]);
const host = () => fixture.bed.host('p1');
const sh = async (script: string) => (await host().run(['sh', '-ec', script], { timeoutMs: 180_000 })).trim();

/** A filtered connection hangs, and a filtered datagram fails at once. So only a denial may end by the time limit. */
const reach = `#!/bin/bash
limit=60; { echo >/dev/udp/${metadataAddress}/80; } 2>/dev/null || limit=0.5
timeout $limit bash -c ': </dev/tcp/${metadataAddress}/80'
case $? in 0) echo reached ;; 124) echo denied ;; *) echo failed ;; esac
`;

const web = {
  profile: 'service',
  instance_metadata: 'deny',
  options: {
    user: 'nobody',
    sandbox: true,
    directories: ['/srv/own files'],
    command: ['sh', '-c', 'touch /srv/open/a "/srv/own files/a"; /opt/reach >command; exec sleep 999'],
    tasks: [{ name: 'first', command: ['sh', '-c', '/opt/reach >task'] }],
    checks: [{ command: ['sh', '-c', '[ -s check ] || /opt/reach >check'], timeout: '5s' }],
  },
};

const converge = async (more: object = {}): Promise<void> => {
  await configure(host(), { web, db: { profile: 'postgresql', options: { database: 'shop' }, ...more } });
  const { code, said } = await once(host());
  expect(code, said).toBe(0);
};
const fromServer = () =>
  sql(host(), "CREATE TEMP TABLE t (a text); COPY t FROM PROGRAM '/opt/reach'; TABLE t");
const finding = async () => (await doctor(host(), 'instance metadata')).finding;

let aws: Aws | undefined;
beforeAll(async () => {
  aws = await startAwsIn(fixture.bed, false, { moto: false });
  await host().writeFile('/opt/reach', reach, { mode: 0o755 });
  await writeSecret(host(), { db: 'Kq7vLw2pXz9rTm4bNc8d' });
  await sh('mkdir -m 777 /srv/open');
  await converge();
}, 600_000);
afterAll(() => aws?.stop());

it('keeps a new server from the metadata, and a described service that asks for it', async () => {
  expect([await sh('/opt/reach'), await fromServer()]).toEqual(['reached', 'denied']);
  await vi.waitFor(
    async () =>
      expect(await sh('cd /var/lib/hostkeel-web; cat task command check')).toBe('denied\ndenied\ndenied'),
    { timeout: 60_000, interval: 500 },
  );
  expect(await sh('find /srv -name a')).toBe('/srv/own files/a');
  expect(await finding()).toMatchObject({ outcome: 'ok', found: 'denied to web, db' });
}, 300_000);

it('changes either way without a restart, and leaves a server alone that has run without the rule', async () => {
  const startedAt = () => sql(host(), 'SELECT pg_postmaster_start_time()');
  const before = await startedAt();
  await converge({ instance_metadata: 'allow' });
  expect(await fromServer()).toBe('reached');
  await sh('rm -r /etc/systemd/system/hostkeel-db.service.d; systemctl daemon-reload');
  await converge();
  expect(await fromServer()).toBe('reached');
  expect(await finding()).toMatchObject({ outcome: 'warn', found: expect.stringContaining('open to db,') });
  await converge({ instance_metadata: 'deny' });
  expect([await fromServer(), await startedAt()]).toEqual(['denied', before]);
}, 300_000);

it('keeps the private server of a backup from the metadata', async () => {
  await sql(host(), "ALTER SYSTEM SET recovery_end_command = '/opt/reach >/srv/open/private'");
  await sh('mkdir -m 755 /srv/backups');
  await converge({ options: { database: 'shop', backup: { target: '/srv/backups' } } });
  await sh('systemctl stop hostkeel-db.backup.timer; systemctl start hostkeel-db.backup.service');
  await sh('agent backup verify');
  expect(await sh('cat /srv/open/private')).toBe('denied');
}, 300_000);

it('warns where the kernel does not enforce the rule, without failing', async () => {
  const unfiltered = fixture.bed.host('p2');
  await unfiltered.writeFile('/etc/hostkeel/agent.yaml', JSON.stringify({ services: { web } }));
  expect(await doctor(unfiltered, 'instance metadata')).toMatchObject({
    code: 0,
    finding: { outcome: 'warn', found: expect.stringContaining('does not enforce') },
  });
}, 120_000);
