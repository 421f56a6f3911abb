/** Alerts and their ends reach a webhook and SNS, also when their sender loses power. */
import { CreateTopicCommand, SubscribeCommand } from '@aws-sdk/client-sns';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  idOf,
  layCluster,
  secretName,
  secrets,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilConverged } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { startReceiver, token } from '../../support/monitoring/receiver.ts';
import { postgresqlImage, secretPath, writeSecret } from '../../support/postgresql/index.ts';

const patiently = { timeout: 150_000, interval: 500 };
const sh = (host: Host, script: string) => host.run(['sh', '-ec', script], { timeoutMs: 180_000, cwd: '/' });

/** Leaves 6 % free. Only for a small disk. */
const fill = (host: Host, folder: string) =>
  sh(
    host,
    `set -- $(df -B1 --output=size,avail ${folder} | tail -1); [ $1 -lt 1000000000 ]; fallocate -l $(($2 - $1 * 6 / 100)) ${folder}/filler`,
  );

describe.for([
  { name: 'agents', server: 'mariadb', yaml: withoutOrchestrator(agentYaml) },
  { name: 'orchestrator', server: 'mysql', yaml: agentYaml.replace('profile: mysql\n', '$&    options:\n') },
] as const)('$server with failover by $name', { timeout: 600_000 }, ({ name, server, yaml }) => {
  const topic = 'arn:aws:sns:eu-west-1:123456789012:alerts';
  let cluster: Cluster;
  let receiver: Awaited<ReturnType<typeof startReceiver>>;
  /** In the order in which they send. */
  let hosts: readonly [Host, Host, Host];

  beforeAll(async () => {
    const backed = yaml.replace(
      'options:\n',
      '$&      backup: { target: /srv/backups, every: 24h, logs: never, verify: never }\n',
    );
    cluster = await layCluster({
      name: `notify-${name}`,
      server,
      memoryMb: 1600,
      yaml: `${hurried(backed, 'cycle: 6s')}notify: { sns: "${topic}", webhook: true, after: 5s }\n`,
    });
    const { aws, bed } = cluster;
    hosts = cluster.hosts.toSorted((a, b) => (idOf(a) < idOf(b) ? -1 : 1)) as [Host, Host, Host];
    receiver = await startReceiver(bed);
    const { sns } = aws.world.clients;
    await sns.send(new CreateTopicCommand({ Name: 'alerts' }));
    await sns.send(
      new SubscribeCommand({ TopicArn: topic, Protocol: 'http', Endpoint: `${receiver.url}/sns` }),
    );
    await aws.world.rotateSecret(secretName, { ...secrets, 'notify-webhook': `${receiver.url}/${token}` });
    for (const host of hosts) {
      // Backups run when the test says so.
      await host.writeFile(
        '/etc/systemd/system/hostkeel-backup.service.d/test.conf',
        '[Unit]\nConditionPathExists=/back-up\n[Service]\nEnvironmentFile=/etc/environment\n',
      );
    }
    await hosts[2].disable('hostkeel.service');
    await bed.bootAll();
    await sh(hosts[2], 'mkdir -p /var/lib/mysql');
    await hosts[2].mountSmall('/var/lib/mysql', 600);
    await sh(hosts[2], 'systemctl start --no-block hostkeel');
    await untilConverged(hosts, 400_000);
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  it('sends a test message with the printed policy', async () => {
    const { code, stdout, stderr } = await agent(hosts[1], 'notify', 'test');
    expect(code, stdout + stderr).toBe(0);
    const { id } = await receiver.arrives({ status: 'test', sender: idOf(hosts[1]) });
    await receiver.arrives({ id }, '/sns');
  });

  it('reports a filling disk, a failing backup and a lost promise after the death of the sender, and the failover', async () => {
    const [sender, second, third] = hosts;
    if ((await primaryHostOf(hosts)) !== sender)
      await vi.waitFor(() => sh(sender, `agent switchover --to ${idOf(sender)} --yes`), patiently);
    receiver.refuse();
    await fill(third, '/var/lib/mysql');
    await sh(
      second,
      'rm -rf /srv/backups; touch /back-up /srv/backups; systemctl start hostkeel-backup || true',
    );
    await sh(sender, 'agent pause --reason test');
    await sql(sender, `SET GLOBAL rpl_semi_sync_${server === 'mysql' ? 'source' : 'master'}_enabled = OFF`);
    const published = await Promise.all(
      ['disk', 'backup', 'durability'].map((kind) => receiver.arrives({ kind, status: 'firing' }, '/sns')),
    );
    expect((await agent(sender, 'status')).stdout).toContain('notifications by webhook fail');
    await sh(sender, 'agent resume');
    await receiver.arrives({ id: published[2]?.id ?? '', status: 'resolved' }, '/sns');
    expect(receiver.received('/sns').map(({ kind }) => kind)).not.toContain('failover');

    await sender.pullPlug();
    receiver.accept();
    for (const { id } of published) await receiver.arrives({ id, status: 'firing' });
    expect((await receiver.fires('failover')).sender).not.toBe(idOf(sender));
    await receiver.fires('redundancy');
  });

  it('reports the loss of the majority from the last host', async () => {
    const [, second, third] = hosts;
    await second.freeze();
    await receiver.fires('quorum', { sender: idOf(third) }).finally(() => second.thaw());
  });

  it('reports the end of each, to both receivers, and never shows the URL', async () => {
    const [first, second, third] = hosts;
    await sh(third, 'rm /var/lib/mysql/filler');
    await first.boot();
    await untilConverged(hosts, 300_000);
    await sh(
      second,
      'rm /srv/backups; mkdir /srv/backups; agent backup now --here; systemctl start hostkeel-backup',
    );
    await vi.waitFor(() => {
      const ids = (status: string, at?: string) =>
        new Set(receiver.received(at).flatMap((one) => (one.status === status ? [one.id] : [])));
      for (const at of [undefined, '/sns']) expect(ids('resolved', at)).toEqual(ids('firing'));
    }, patiently);
    const { stdout } = await agent(first, 'notify', 'list');
    expect(stdout).toContain('[resolved] orders: The primary failed over');
    for (const host of hosts) expect(await host.journal()).not.toContain(token);
  });
});

describe('PostgreSQL without a cluster', { timeout: 600_000 }, () => {
  const fixture = useBed('notify-pg', postgresqlImage, [{ name: 'p1' }]);

  it('reports its disk, its backups and its outage, and their ends after the agent was killed', async () => {
    const host = fixture.bed.host('p1');
    const receiver = await startReceiver(fixture.bed);
    const options = { directory: '/srv/disk/db', backup: { target: '/srv/backups', verify: 'never' } };
    const config = {
      secrets: { provider: 'file', credentials: secretPath },
      timing: { cycle: '3s', forming_cycle: '2s' },
      services: { db: { profile: 'postgresql', options } },
    };
    await sh(host, 'mkdir -p /srv/disk /srv/backups');
    await host.mountSmall('/srv/disk', 500);
    await writeSecret(host, { db: 'a password', 'notify-webhook': `${receiver.url}/${token}` });
    await host.writeFile('/etc/hostkeel/agent.yaml', JSON.stringify(config));
    await sh(host, 'systemctl start hostkeel; systemctl start hostkeel-db.backup.service');
    expect(await agent(host, 'notify', 'test')).toMatchObject({ code: 78 });
    await host.writeFile('/etc/hostkeel/conf.d/notify.yaml', 'notify: { webhook: true, after: 2s }\n');
    await sh(host, 'systemctl reload hostkeel');

    await sh(host, 'agent pause --reason test; systemctl stop hostkeel-db');
    const stopped = await receiver.fires('down');
    expect((await agent(host, 'status')).stdout).toContain('This host is down.');
    await sh(host, 'agent resume');
    await receiver.ends(stopped);

    await fill(host, '/srv/disk');
    await sh(
      host,
      'agent pause --reason test; chmod 0 /srv/backups; systemctl start hostkeel-db.backup.service || true',
    );
    const fired = [await receiver.fires('disk', { service: 'db' }), await receiver.fires('backup')];
    expect((await agent(host, 'status')).stdout).toMatch(/has only [\d.]+ % free/);
    await sh(host, 'systemctl stop hostkeel-db');
    fired.push(await receiver.fires('down', { id: stopped.id.replace(/-1$/, '-2') }));

    await sh(host, 'systemctl kill --signal=KILL hostkeel; rm /srv/disk/filler; chmod 755 /srv/backups');
    await vi.waitFor(() => sh(host, 'agent resume'), patiently);
    await sh(host, 'systemctl start hostkeel-db; systemctl start hostkeel-db.backup.service');
    for (const alert of fired) await receiver.ends(alert);
  });
});
