/** conda-forge's Gitea on PostgreSQL, which it reaches through lib/pq. An entry is the title of an issue. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import { baseImage, cached, type Host, type Image, withAgent, withPackages } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { postgresqlSecrets } from '../../../lab/cluster/cluster.ts';
import { patiently } from '../postgresql/cluster.ts';
import { type Application, request } from './application.ts';

export interface Database {
  /** With its port. */
  readonly address: string;
  /** Gitea passes what follows a `?` to its driver. */
  readonly name: string;
}

export interface Gitea extends Application {
  /** Changes its configuration, and restarts it. */
  pointAt(database: Database): Promise<void>;
}

const release = 'gitea=1.25.5';
const api = 'http://127.0.0.1:3000/api/v1';
const issues = `${api}/repos/ann/ledger/issues`;
const onePage = 100_000;

/** The program is one file, and Debian has all that it needs. */
const giteaLayer = (): Promise<string> =>
  cached({
    name: 'conda-gitea',
    inputs: { release },
    build: async (to) => {
      const into = ['-p', join(to, 'opt/gitea'), '--override-channels', '-c', 'conda-forge'];
      const env = { MAMBA_ROOT_PREFIX: join(to, 'mamba') };
      await must(['micromamba', 'create', '-y', '-q', '--no-deps', ...into, release], {
        env,
        timeoutMs: 900_000,
      });
      rmSync(env.MAMBA_ROOT_PREFIX, { recursive: true, force: true });
    },
  });

/** Debian 13 with Gitea, the agent, and the packages of a pooler. */
export const giteaImage = async (): Promise<Image> => {
  const { layers, ...image } = await withPackages(
    await baseImage('debian-13'),
    'gitea',
    ['git', 'curl', 'haproxy', 'pgbouncer'],
    'systemctl disable haproxy pgbouncer; useradd --system --create-home --home-dir /srv/gitea git',
  );
  return withAgent({ ...image, layers: [await giteaLayer(), ...layers] });
};

const configuration = '/srv/gitea/app.ini';
const gitea = ['/opt/gitea/bin/gitea', '--work-path', '/srv/gitea', '--config', configuration];

const configurationFor = ({ address, name }: Database): string => `[database]
DB_TYPE = postgres
HOST = ${address}
NAME = ${name}
USER = shop
PASSWD = ${postgresqlSecrets.db}
[server]
HTTP_ADDR = 127.0.0.1
DISABLE_SSH = true
[security]
INSTALL_LOCK = true
[api]
MAX_RESPONSE_ITEMS = ${onePage}
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
`;

const untilServing = (host: Host): Promise<unknown> =>
  vi.waitFor(() => request(host, `${api}/version`), { ...patiently, interval: 250 });

/** Returns the access token of the first user. */
const install = async (host: Host, database: Database): Promise<string> => {
  const administer = (line: string): Promise<string> =>
    host.run(['runuser', '-u', 'git', '--', ...gitea, ...line.split(' ')], { cwd: '/' });
  await host.writeFile(configuration, configurationFor(database), { owner: 'git:git', mode: 0o600 });
  // Without Restart=, so a Gitea that gives up stays down.
  await host.run(['systemd-run', '--unit=gitea', '--uid=git', ...gitea, 'web']);
  await untilServing(host);
  const created = await administer(
    'admin user create --username ann --email ann@example.com --random-password --must-change-password=false --access-token',
  );
  const token = /\b[0-9a-f]{40}\b/.exec(created)?.[0];
  if (token === undefined) throw new Error(`Gitea printed no access token: ${created}`);
  return token;
};

/** For a host of `giteaImage` that runs. The role `shop` owns the database, which is empty. */
export const installGitea = async (host: Host, database: Database): Promise<Gitea> => {
  const login = ['--header', `Authorization: token ${await install(host, database)}`];
  const post = (url: string, body: object) => request(host, url, ...login, '--json', JSON.stringify(body));
  await post(`${api}/user/repos`, { name: 'ledger', auto_init: true });
  return {
    write: async (title) => void (await post(issues, { title })),
    read: async () => {
      const found = await request<{ title: string }[]>(host, `${issues}?limit=${onePage}`, ...login);
      return found.map(({ title }) => title);
    },
    pointAt: async ({ address, name }) => {
      const edits = ['-e', `s/^HOST .*/HOST = ${address}/`, '-e', `s/^NAME .*/NAME = ${name}/`];
      await host.run(['sed', '-i', ...edits, configuration]);
      await host.run(['systemctl', 'restart', 'gitea']);
      await untilServing(host);
    },
  };
};
