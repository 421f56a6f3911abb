/** A declared user's password is rotated under a pool that logs in all the time, also with a failover in the middle. */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, hurried, layCluster, secretName, secrets } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered, untilConverged, writableHostsOf } from '../../../lab/cluster/look.ts';
import { allowOperator } from '../../../lab/cluster/policy.ts';
import { wordsOf } from '../../../lab/cluster/server.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';

const urlFile = '/var/lib/web-url';

/** The application shows the URL that it was started with. */
const program = `printf %s "$DATABASE_URL" >${urlFile}.new && mv ${urlFile}.new ${urlFile} && exec sleep infinity\n`;

const fragment = `services:
  mysql:
    options:
      databases: [shop]
      users:
        shop: { database: shop }
  web: { profile: service, depends_on: [mysql], options: { command: [/bin/sh, /opt/web.sh], user: root } }
  router: { profile: router }
`;

const patiently = { timeout: 180_000, interval: 500 };
const urlOn = async (host: Host): Promise<URL> => new URL(await host.readFile(urlFile));

/** Uses the URL of the application on `host`, there and on every server. */
const openPool = async (host: Host) => {
  const addresses = [
    `${host.address}:${(await urlOn(host)).port}`,
    ...cluster.hosts.map(({ address }) => `${address}:3306`),
  ];
  const script = join(import.meta.dirname, '../../../lab/client/pool.ts');
  const child = cluster.bed.spawnInNamespace([
    process.execPath,
    script,
    join(host.root, urlFile),
    ...addresses,
  ]);
  const lines: string[] = [];
  if (child.stdout) createInterface({ input: child.stdout }).on('line', (line) => lines.push(line));
  onTestFinished(() => {
    child.kill();
  });
  /** Waits for further logins with the current password. Returns each error so far. */
  const errors = async (): Promise<readonly string[]> => {
    const since = lines.length;
    const { password } = await urlOn(host);
    await expect
      .poll(() => lines.slice(since).filter((line) => line === `${password} ok`).length, patiently)
      .toBeGreaterThan(40);
    console.info(`${lines.filter((line) => line.endsWith(' ok')).length} logins of ${lines.length}`);
    return [...new Set(lines.map((line) => line.slice(line.indexOf(' ') + 1)))].filter((one) => one !== 'ok');
  };
  await errors();
  return errors;
};

const keys = async (host: Host, code: number, ...args: string[]): Promise<void> => {
  const ran = await host.exec(['agent', 'keys', ...args], { timeoutMs: 400_000 });
  expect(ran.code, ran.stderr + ran.stdout).toBe(code);
};

const admitting = async ({ password }: URL): Promise<number> => {
  const tried = cluster.hosts.map((host) =>
    host.exec([wordsOf(host).client, '-ushop', `-h${host.address}`, '-e', 'DO 1'], {
      env: { MYSQL_PWD: password },
    }),
  );
  return (await Promise.all(tried)).filter(({ code }) => code === 0).length;
};

describe('a declared user', () => {
  shareCluster(() => layCluster({ name: 'users', yaml: hurried(agentYaml, 'discovery: 5s') }));

  it('is created after a reload, once its password is in the secret', async () => {
    const { aws, bed, hosts } = cluster;
    await bed.bootAll();
    await untilConverged(hosts, 300_000);
    for (const host of hosts) {
      await host.writeFile('/opt/web.sh', program);
      await host.writeFile('/etc/hostkeel/conf.d/shop.yaml', fragment);
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
    const primary = await primaryHostOf(hosts);
    await untilAnswered(primary, ['status'], 1, 'key "shop"');
    await aws.world.rotateSecret(secretName, { ...secrets, shop: 'S3cret-shop' });
    for (const host of hosts)
      await expect
        .poll(() => host.readFile(urlFile), patiently)
        .toMatch(/^mysql:\/\/shop:S3cret-shop@127.0.0.1:6446\/shop\?ssl-mode=VERIFY_CA&ssl-ca=/);
    expect(await admitting(await urlOn(primary))).toBe(3);
    await sql(primary, 'CREATE USER shop@localhost ACCOUNT LOCK');
    await untilAnswered(primary, ['status'], 0, 'DROP USER `shop`@`localhost`');
    await sql(primary, 'DROP USER `shop`@`localhost`');
    await allowOperator(aws, hosts, 'keys');
  }, 900_000);

  it('is refused no login through a rotation', async () => {
    const primary = await primaryHostOf(cluster.hosts);
    const old = await urlOn(primary);
    const errors = await openPool(primary);
    await keys(primary, 2, 'rotate', 'shop', '--timeout', '3m');
    for (const host of cluster.hosts) expect((await urlOn(host)).password).not.toBe(old.password);
    expect(await admitting(old)).toBe(3);
    await keys(primary, 0, 'resume', 'shop', '--ready', '--timeout', '3m');
    expect(await errors()).toEqual([]);
    expect(await admitting(old)).toBe(0);
  }, 900_000);

  it('nor when the primary loses its power in the middle', async () => {
    const { hosts } = cluster;
    const primary = await primaryHostOf(hosts);
    const others = hosts.filter((host) => host !== primary);
    const [survivor = primary] = others;
    const old = await urlOn(survivor);
    const errors = await openPool(survivor);
    const crash = async (): Promise<void> => {
      const both = 'SELECT COUNT(tag2) FROM hostkeel.declared_account';
      await expect.poll(() => sql(primary, both), { ...patiently, interval: 200 }).toBe('1');
      await primary.pullPlug();
      await expect.poll(() => writableHostsOf(others), patiently).toHaveLength(1);
      expect((await agent(survivor, 'keys', 'status')).stdout).toContain('"shop" has two values');
      await primary.boot();
    };
    await Promise.all([keys(survivor, 0, 'rotate', 'shop', '--ready', '--timeout', '6m'), crash()]);
    const ofOutage = /^(E[A-Z]+|PROTOCOL_\w+|ER_SERVER_SHUTDOWN)$/;
    expect((await errors()).filter((code) => !ofOutage.test(code))).toEqual([]);
    expect([await admitting(old), await admitting(await urlOn(primary))]).toEqual([0, 3]);
  }, 900_000);
});
