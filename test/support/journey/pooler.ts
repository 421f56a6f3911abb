/** The pooler's step in PostgreSQL's journey. */
import { copyFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect } from 'vitest';
import { packageFiles } from '../../../lab/bed/index.ts';
import { postgresql15Packages } from '../../../lab/cluster/images.ts';
import { poolerPort } from '../../../lab/cluster/pooler.ts';
import { patiently, succeeds } from '../postgresql/cluster.ts';
import { askPooler } from '../router/pooler.ts';
import { appUrlOn, roles } from './database.ts';

const dropIn = '/etc/hostkeel/conf.d/pooler.yaml';

/** A replica's host gets a pooler, through which the declared user reaches the primary. It leaves the host as it was, but for the package. */
export const poolsTheDeclaredUser = async (): Promise<void> => {
  const [primary, host] = await roles();
  await host.writeFile(dropIn, 'services: { router: { options: { pooler: {} } } }\n');
  expect(await succeeds(host, 'config', 'validate')).toContain('cannot carry prepared statements');
  const debs = await packageFiles(await postgresql15Packages(), ['pgbouncer']);
  for (const deb of debs) await copyFile(deb, join(host.root, 'srv', basename(deb)));
  await host.run(['dpkg', '--install', ...debs.map((deb) => basename(deb))], {
    cwd: '/srv',
    timeoutMs: 300_000,
  });
  await host.run(['systemctl', 'reload', 'hostkeel']);
  const { username, password, pathname } = await appUrlOn(host);
  const login = `user=${username} dbname=${pathname.slice(1)} password='${decodeURIComponent(password).replaceAll(/['\\]/g, '\\$&')}'`;
  const server = () => askPooler(host, 'SELECT host(inet_server_addr())', login);
  await expect.poll(server, patiently).toBe(primary.address);
  await askPooler(host, "SET work_mem = '77MB'", login);
  expect(await askPooler(host, 'SHOW work_mem', login)).not.toBe('77MB');
  const userLists = async () =>
    (await host.exec(['grep', '-rls', `^"${username}" "`, '/etc/hostkeel-router', '/var/lib/hostkeel']))
      .stdout;
  expect(await userLists()).toContain('pgbouncer.users');
  await host.run(['sh', '-ec', `rm ${dropIn}; systemctl reload hostkeel`]);
  await expect.poll(userLists, patiently).toBe('');
  expect(await server()).toContain(`port ${poolerPort} failed: Connection refused`);
};
