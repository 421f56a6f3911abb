/** The commands of docs/mysql/backups.md, typed in their order on a cluster, and those that read a kept volume. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Aws } from '../../../lab/aws/index.ts';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, hurried } from '../../../lab/cluster/cluster.ts';
import { agent, sql } from '../../../lab/cluster/look.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf, settledCluster, untilStreamed } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import { nextSecond } from '../../support/data/backed.ts';

const page = (name: string): string =>
  readFileSync(join(import.meta.dirname, '../../../docs/mysql', name), 'utf8');
/** Commands are indented, and all else that is shown is fenced. */
const commands =
  page('backups.md')
    .replaceAll(/```.*?```/gs, '')
    .match(/^ {4}\S.*/gm) ?? [];

const options = '{ backup: { target: /srv/backups, every: never, logs: 1m } }';
const yaml = hurried(
  agentYaml.replace('profile: mysql\n', `profile: mysql\n    options: ${options}\n`),
  'discovery: 5s',
);

const disk = sharedDisk('/srv/backups');
const prepare = async (host: Host, aws: Aws): Promise<void> => {
  await disk.mountOn(host, aws);
  await host.writeFile('/root/key', 'a key\n');
};

shareCluster(() => settledCluster({ name: 'backups-page', yamlAtBoot: yaml, prepare }));
afterAll(() => disk.remove(), 120_000);

it('every command of the page works, and a client gets its rows back', async () => {
  const { hosts } = cluster;
  await sql(
    await primaryHostOf(hosts),
    'CREATE DATABASE shop; USE shop; CREATE TABLE items (id INT); CREATE TABLE orders (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_9',
  );
  let moment = '';
  let primary = await primaryHostOf(hosts);
  const seen: string[] = [];
  for (const command of commands) {
    const isEmptying = !command.startsWith('    agent');
    const host =
      isEmptying || command.includes('# on a replica') ? hosts.find((one) => one !== primary) : primary;
    if (host === undefined) throw new Error(`no host for: ${command}`);
    if (moment === '' && command.includes('--to')) {
      await sql(host, 'INSERT INTO shop.orders VALUES (10)');
      moment = await nextSecond().then(nextSecond);
      await sql(host, 'DELETE FROM shop.orders');
    }
    const { backups = [] } = command.includes('backup open')
      ? (JSON.parse((await agent(host, 'backup', 'list', '--format', 'json')).stdout) as BackupReport)
      : {};
    const typed = command
      .replace('2026-12-24 08:15:00', moment)
      .replace('20261224-023000-3fa9c2d1', backups.at(-1)?.id ?? '');
    const { code, stdout, stderr } = await host.exec(['sh', '-c', typed], { timeoutMs: 400_000 });
    expect(code, `${typed}\n${stdout}${stderr}`).toBe(0);
    if (!/--as|--yes/.test(command)) continue;
    await untilStreamed(hosts, `step ${seen.length}`);
    const tables = "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'shop'";
    primary = await primaryHostOf(hosts);
    seen.push(await sql(primary, `SELECT COUNT(*), (${tables}) FROM shop.orders`));
  }
  // Rows and tables: the table beside the emptied one, then in its place, then with another, then the rewind.
  expect(seen).toEqual(['0\t3', '10\t4', '10\t6', '10\t2']);
}, 1_200_000);

it('the commands of docs/mysql/operations.md read the rows of a host that lost power', async () => {
  const primary = await primaryHostOf(cluster.hosts);
  await sql(
    primary,
    `CREATE TABLE shop.ledger (id INT PRIMARY KEY, note CHAR(36));
    INSERT INTO shop.ledger SELECT seq, UUID() FROM shop.seq_1_to_2000`,
  );

  await primary.pullPlug();
  await primary.disable('hostkeel.service');
  await primary.boot();
  const typed = (page('operations.md').match(/^ {4}sudo .*\/var\/tmp\/kept.*/gm) ?? [])
    .join('\n')
    .replaceAll('sudo ', '');
  await primary.run(['sh', '-ec', `mount --bind -o ro /var/lib/mysql /mnt\n${typed}`], {
    cwd: '/root',
    timeoutMs: 120_000,
  });
  expect(await primary.readFile('/root/shop.sql')).toContain("(2000,'");
}, 600_000);
