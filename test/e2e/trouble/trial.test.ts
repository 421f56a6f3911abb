/** What `npm run trial` does on its hosts, and the commands of docs/mysql/operations.md that read the data of a lost one. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { agentYaml, hurried } from '../../../lab/cluster/cluster.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf, settledCluster } from '../../../lab/cluster/standing.ts';
import { drill, type OnHost, restore } from '../../../lab/trial/exercises.ts';

const options = '{ backup: { target: /srv/backups, logs: 1m }, write_probe: {} }';
const yaml = hurried(
  agentYaml.replace('profile: mysql\n', `profile: mysql\n    options: ${options}\n`),
  'discovery: 5s',
);

it('the drill and the restore of a trial pass, and the rows can be read from a host that lost power', async () => {
  const disk = sharedDisk('/srv/backups');
  const cluster = await settledCluster({
    name: 'trial',
    yamlAtBoot: yaml,
    prepare: (host, aws) => disk.mountOn(host, aws),
  });
  onTestFinished(async () => {
    await disk.remove();
    await cluster.down();
  }, 120_000);
  const onHost: OnHost = (script, instance) => {
    const host = cluster.hosts.find(({ instanceId }) => instance === undefined || instanceId === instance);
    if (host === undefined) throw new Error(`no host is ${instance}`);
    return host.run(['sh', '-c', script], { timeoutMs: 400_000 });
  };
  await drill(onHost);
  await restore(onHost);
  const primary = await primaryHostOf(cluster.hosts);
  expect(await sql(primary, 'SELECT COUNT(*) FROM trial.ledger')).toBe('2000');

  await primary.pullPlug();
  await primary.disable('hostkeel.service');
  await primary.boot();
  const page = readFileSync(join(import.meta.dirname, '../../../docs/mysql/operations.md'), 'utf8');
  const commands = (page.match(/^ {4}sudo .*\/var\/tmp\/kept.*/gm) ?? [])
    .join('\n')
    .replaceAll('sudo ', '')
    .replaceAll('shop', 'trial');
  await primary.run(['sh', '-ec', `mount --bind -o ro /var/lib/mysql /mnt\n${commands}`], {
    cwd: '/root',
    timeoutMs: 120_000,
  });
  expect(await primary.readFile('/root/trial.sql')).toContain("(2000,'");
}, 1_200_000);
