/** The package on a host that lives: what an installation, an upgrade, a removal start, stop, keep and take away. */
import { copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Bed, createBed, type Host, mariadbImage } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { secrets } from '../../../lab/cluster/cluster.ts';
import { statusOf } from '../../../lab/cluster/look.ts';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { nextDeb, packageOf } from '../../../lab/package/packages.ts';
import { releasedDeb } from '../../../lab/package/released.ts';
import { version } from '../../../packaging/programs.ts';

const secretsInFile = '{provider: file, credentials: /etc/hostkeel/credentials.json}';

const yaml = (address: string): string => `cluster:
  name: orders
  provider: static
  expected: 1
  incarnation: first
  settle: 1s
  members: [{id: alone, address: ${address}}]
secrets: ${secretsInFile}
roles: {provider: file, path: /var/lib/hostkeel-roles}
timing: {forming_cycle: 500ms}
services: {mysql: {profile: mysql}}
`;

/** The same host among three: its server has who might succeed it. */
const yamlOfThree = (address: string): string =>
  yaml(address)
    .replace('expected: 1', 'expected: 3')
    .replace(
      /(?<=members: \[).*(?=\])/,
      (own) => `${own}, {id: b, address: 10.0.0.2}, {id: c, address: 10.0.0.3}`,
    )
    .replace(/^roles: .*$/m, 'roles: {provider: ssm}');

const postgresqlOfThree = (address: string): string =>
  yamlOfThree(address).replace(
    /^services: .*$/m,
    'services: {db: {profile: postgresql, options: {replication: true}}}',
  );

/** An AWS endpoint that does not answer. */
const aws = `[Service]
Environment=AWS_REGION=eu-west-1 AWS_ENDPOINT_URL=http://127.0.0.1:9 AWS_ACCESS_KEY_ID=x AWS_SECRET_ACCESS_KEY=x
`;

let folder = '';
let deb = '';
let bed: Bed;
let host: Host;
const versionOfDeb = async (): Promise<string> =>
  (await must(['dpkg-deb', '--field', deb, 'Version'])).trim();

beforeAll(async () => {
  folder = folderInMemory('hostkeel-install-');
  deb = await packageOf({ format: 'deb', processor: 'x64' });
  bed = await createBed({ name: 'it-package', image: await mariadbImage() });
  host = await bed.addHost({ name: 'alpha' });
  copyFileSync(deb, join(host.root, 'root/hostkeel.deb'));
  copyFileSync(await nextDeb(deb, folder), join(host.root, 'root/next.deb'));
  copyFileSync(await releasedDeb('f03c596'), join(host.root, 'root/0.4.0.deb'));
  copyFileSync(await releasedDeb('2edc340f'), join(host.root, 'root/0.6.0.deb'));
}, 900_000);
afterAll(async () => {
  await bed?.down();
  rmSync(folder, { recursive: true, force: true });
});

const apt = (...argv: readonly string[]): Promise<string> =>
  host.run(['apt-get', '-y', '--allow-downgrades', ...argv], {
    env: { DEBIAN_FRONTEND: 'noninteractive' },
    timeoutMs: 300_000,
  });

const state = async (unit = 'hostkeel.service'): Promise<string> =>
  (await host.exec(['systemctl', 'is-active', unit])).stdout.trim();

const sql = async (statement: string): Promise<string> =>
  (await host.run(['mariadb', '--batch', '--skip-column-names', '-e', statement])).trim();

const mainPid = (): Promise<string> =>
  host.run(['systemctl', 'show', '--value', '--property=MainPID', 'hostkeel.service']);

/** No script waits for the agent that it starts; that is active once the host has converged. */
const untilRestarted = (before: string): Promise<void> => {
  const isAnother = async (): Promise<boolean> =>
    !['0\n', before].includes(await mainPid()) && (await state()) === 'active';
  return expect.poll(isAnother, { timeout: 120_000, interval: 250 }).toBe(true);
};

const readOnly = async (): Promise<string> =>
  (await host.exec(['mariadb', '-BNe', 'SELECT @@read_only'])).stdout;

const untilOpen = (): Promise<void> => expect.poll(readOnly, { timeout: 120_000, interval: 500 }).toBe('0\n');

/** Fires hooks as Orchestrator's user until told to stop, and answers how many said that they were stored. */
const hooks = async (): Promise<() => Promise<number>> => {
  const script = `n=0; until [ -e /run/enough ]; do
    export ORC_RECOVERY_UID=upgrade:$n ORC_FAILURE_TYPE=DeadMaster ORC_FAILED_HOST=10.0.0.9 ORC_FAILED_PORT=3306
    setpriv --reuid=orchestrator --regid=orchestrator --clear-groups agent failover-hook --phase post || echo "exit $?"
    n=$((n + 1)); done; echo "fired $n"`;
  // How long a hook may take is another test's matter.
  const child = host.spawn(['sh', '-c', script], { env: { HOSTKEEL_HOOK_TIMEOUT: '60' } });
  let said = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (data: Buffer) => {
      said += data.toString();
    });
  const ended = new Promise((resolve) => child.once('close', resolve));
  await expect.poll(() => said, { timeout: 30_000 }).toContain('\n');
  return async () => {
    await host.writeFile('/run/enough', '');
    await ended;
    const lines = said.trim().split('\n');
    const fired = /^fired (\d+)$/.exec(lines.pop() ?? '')?.[1];
    expect(lines.filter((line) => !line.includes('stored'))).toEqual([]);
    return Number(fired);
  };
};

describe('the package', () => {
  it('is enabled in an image that is being built, and starts nothing there', async () => {
    const install = ['chroot', host.root, 'dpkg', '--force-unsafe-io', '-i', '/root/hostkeel.deb'];
    const installed = await must(install, { timeoutMs: 300_000 });
    expect(installed).toContain('hostkeel: not configured yet. Write /etc/hostkeel/agent.yaml');
    expect(await must(['chroot', host.root, 'systemctl', 'is-enabled', 'hostkeel.service'])).toBe(
      'enabled\n',
    );
  }, 300_000);

  it('starts its agent when that image boots with a configuration', async () => {
    await host.writeFile('/etc/hostkeel/agent.yaml', yaml(host.address));
    await host.writeFile('/etc/hostkeel/credentials.json', JSON.stringify(secrets), { mode: 0o600 });
    await host.writeFile('/etc/systemd/system/hostkeel.service.d/aws.conf', aws);
    await host.boot();
    await untilOpen();
    expect(await host.run(['stat', '-c', '%U %a', '/var/lib/hostkeel/inbox'])).toBe('orchestrator 700\n');
  }, 300_000);

  it('leaves the running agent what it had not needed yet, however long the next one is not started', async () => {
    const before = await mainPid();
    await host.run(['dpkg', '--force-unsafe-io', '--unpack', '/root/next.deb'], { timeoutMs: 300_000 });
    const configure = async (secretsFrom: string): Promise<void> => {
      const text = yaml(host.address).replace(secretsInFile, secretsFrom);
      await host.writeFile('/etc/hostkeel/agent.yaml', text);
      await host.run(['systemctl', 'reload', 'hostkeel.service']);
    };
    await configure('{provider: aws-secrets-manager, credentials: orders}');
    const why = async (): Promise<string> => (await statusOf(host))?.secrets.because ?? '';
    await expect
      .poll(why, { timeout: 60_000 })
      .toContain('secretsmanager:GetSecretValue at http://127.0.0.1:9');
    await configure(secretsInFile);
    expect(await mainPid()).toBe(before);
  }, 300_000);

  it('is upgraded while hooks fire: none is lost, configuration and journal stay, the primary is writable', async () => {
    await sql('CREATE DATABASE kept');
    const enough = await hooks();
    const before = await mainPid();
    await apt('install', '/root/next.deb');
    await untilRestarted(before);
    await untilOpen();
    const fired = await enough();
    const journaled = async (): Promise<number> => {
      const { failovers } = JSON.parse(await host.run(['agent', 'failovers', '--format', 'json'])) as {
        readonly failovers: readonly { readonly uid: string }[];
      };
      return failovers.filter(({ uid }) => uid.startsWith('upgrade:')).length;
    };
    await expect.poll(journaled, { timeout: 60_000 }).toBe(fired);
    expect(await host.readFile('/etc/hostkeel/agent.yaml')).toBe(yaml(host.address));
  }, 300_000);

  it('goes back to the version before in one step: the primary is writable, and its data stay', async () => {
    const before = await mainPid();
    await apt('install', '/root/hostkeel.deb');
    await untilRestarted(before);
    await untilOpen();
    expect(await host.run(['dpkg-query', '-W', '-f', '${Version}', 'hostkeel'])).toBe(await versionOfDeb());
    expect(await sql("SHOW DATABASES LIKE 'kept'")).toBe('kept');
  }, 300_000);

  describe('of an older version', () => {
    const configure = (text: string) => host.writeFile('/etc/hostkeel/agent.yaml', text);
    const installedVersion = () => host.run(['dpkg-query', '-W', '-f', '${Version} ${Status}', 'hostkeel']);
    const install = (file: string) =>
      host.exec(['dpkg', '--force-unsafe-io', '-i', file], { timeoutMs: 300_000 });
    const isOpenStill = async (before: string): Promise<void> => {
      expect(await mainPid()).toBe(before);
      expect(await readOnly()).toBe('0\n');
    };

    it('is refused on the host of a primary that may have a successor', async () => {
      const older = await mainPid();
      await apt('install', '/root/next.deb');
      await untilRestarted(older);
      await untilOpen();
      const before = await mainPid();
      await configure(yamlOfThree(host.address));
      const { code, stderr } = await install('/root/hostkeel.deb');
      expect(code).not.toBe(0);
      expect(stderr).toContain(`hostkeel: ${version}+next is not replaced by the older ${version}`);
      expect(stderr).toContain('agent switchover --yes');
      expect(await installedVersion()).toBe(`${await versionOfDeb()}+next install ok installed`);
      await isOpenStill(before);
    }, 300_000);

    it('that refuses by itself leaves an agent that can be restarted', async () => {
      const before = await mainPid();
      expect((await install('/root/0.6.0.deb')).stderr).toContain('is not replaced by the older 0.6.0');
      expect(await host.run(['systemctl', 'show', '-P', 'RefuseManualStop', 'hostkeel.service'])).toBe(
        'no\n',
      );
      await isOpenStill(before);
    }, 300_000);

    it("is refused on the host of PostgreSQL's primary too", async () => {
      await configure(postgresqlOfThree(host.address));
      // The scripts take a configuration that they cannot read for a primary's.
      expect(await host.run(['agent', 'config', 'show'])).toContain('profile: postgresql');
      expect((await install('/root/hostkeel.deb')).stderr).toContain('is not replaced by the older');
    }, 300_000);

    it('that does not refuse there leaves the running agent', async () => {
      const before = await mainPid();
      const { code, stderr } = await install('/root/0.6.0.deb');
      expect(code).not.toBe(0);
      expect(stderr).toContain('hostkeel: the present agent goes on');
      expect(await installedVersion()).toMatch(/^0\.6\.0\S* install ok half-configured$/);
      await isOpenStill(before);
    }, 300_000);

    it('gives way to the next one, which starts its agent', async () => {
      const before = await mainPid();
      await configure(yaml(host.address));
      await apt('install', '/root/hostkeel.deb');
      await untilRestarted(before);
      await untilOpen();
    }, 300_000);
  });

  it('fences the primary when it is removed, and leaves data, configuration and state', async () => {
    await apt('remove', 'hostkeel');
    expect(await state('hostkeel-close.service')).toBe('inactive');
    // Where read_only took too long the server was killed.
    expect(await readOnly()).not.toBe('0\n');
    await host.run(['test', '-d', '/var/lib/mysql/kept']);
    await host.run(['test', '-s', '/var/lib/hostkeel/state.json']);
    await host.run(['test', '-s', '/etc/hostkeel/agent.yaml']);
  }, 300_000);

  it('takes up its work when it is installed again on the living host', async () => {
    await apt('install', '/root/hostkeel.deb');
    await untilOpen();
    expect(await sql("SHOW DATABASES LIKE 'kept'")).toBe('kept');
  }, 300_000);

  it('leaves the running agent where the new one would refuse the configuration', async () => {
    const before = await mainPid();
    const script = ['/var/lib/dpkg/info/hostkeel.postinst', 'configure', version];
    const configure = () => host.exec(script, { env: { DPKG_MAINTSCRIPT_PACKAGE: 'hostkeel' } });
    const stray = '/etc/hostkeel/conf.d/stray.yml';
    await host.writeFile(stray, 'cluster: {}\n');
    const { code, stderr } = await configure();
    expect(code).toBe(0);
    expect(stderr).toContain(stray);
    expect(stderr).toContain('the agent of the old version goes on');
    expect(await mainPid()).toBe(before);
    await host.run(['rm', stray]);
    expect((await configure()).stderr).toBe('');
    await untilRestarted(before);
    await untilOpen();
  }, 180_000);

  it('leaves the running agent where the new one could keep no lease, until that is fixed', async () => {
    const before = await mainPid();
    const script = ['/var/lib/dpkg/info/hostkeel.postinst', 'configure', version];
    const configure = async () =>
      (await host.exec(script, { env: { DPKG_MAINTSCRIPT_PACKAGE: 'hostkeel' } })).stderr;
    await host.writeFile('/etc/hostkeel/agent.yaml', yamlOfThree(host.address));
    await host.run(['systemctl', 'mask', '--runtime', 'hostkeel-close.service']);
    expect(await configure()).toMatch(
      /the agent of the old version goes on, .* hostkeel-close\.service is masked/,
    );
    await host.run(['systemctl', 'unmask', '--runtime', 'hostkeel-close.service']);
    const dropIn = '/etc/systemd/system/hostkeel.service.d/quiet.conf';
    await host.writeFile(dropIn, '[Service]\nWatchdogSec=0\n');
    expect(await configure()).toMatch(
      /the agent of the old version goes on, .* WatchdogSec=0 keeps systemd from/,
    );
    expect(await mainPid()).toBe(before);
    // The only server of a cluster can have no successor.
    await host.writeFile('/etc/hostkeel/agent.yaml', yaml(host.address));
    expect(await configure()).toBe('');
    await untilRestarted(before);
    await host.run(['rm', dropIn]);
    await untilOpen();
  }, 180_000);

  it('starts nothing where the policy of the machine forbids it', async () => {
    const script = ['/var/lib/dpkg/info/hostkeel.postinst', 'configure', version];
    const configure = () => host.run(script, { env: { DPKG_MAINTSCRIPT_PACKAGE: 'hostkeel' } });
    await host.run(['systemctl', 'stop', 'hostkeel.service']);
    await host.writeFile('/usr/sbin/policy-rc.d', '#!/bin/sh\nexit 101\n', { mode: 0o755 });
    await configure();
    expect(await state()).toBe('inactive');
    // An operator checks the host before the first start.
    expect(await host.run(['agent', 'doctor'])).toContain('the agent does not run yet');
    await host.run(['rm', '/usr/sbin/policy-rc.d']);
    await configure();
    // The script waits for no start.
    await expect.poll(() => state(), { timeout: 60_000, interval: 250 }).toMatch(/^activ/);
  }, 180_000);

  it('is purged with its own state, and nothing else', async () => {
    await apt('purge', 'hostkeel');
    expect((await host.exec(['ls', '/var/lib/hostkeel'])).code).not.toBe(0);
    expect((await host.exec(['systemctl', 'is-enabled', 'hostkeel.service'])).code).not.toBe(0);
    expect(await host.run(['ls', '/etc/hostkeel'])).toBe('agent.yaml\ncredentials.json\n');
    await host.run(['test', '-d', '/var/lib/mysql/kept']);
  }, 300_000);

  it('replaces a release before 0.5.0 only when its agent is stopped, and no option is gone', async () => {
    const install = (file: string) =>
      host.exec(['dpkg', '--force-unsafe-io', '-i', file], { timeoutMs: 300_000 });
    await host.writeFile('/etc/hostkeel/agent.yaml', yamlOfThree(host.address));
    expect((await install('/root/0.4.0.deb')).code).toBe(0);
    await expect.poll(mainPid, { timeout: 60_000 }).not.toBe('0\n');
    const before = await mainPid();
    const refused = await install('/root/hostkeel.deb');
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toContain('Upgrade all hosts to 0.5.0 or 0.6.0 first');
    expect(await host.run(['agent', 'version'])).toContain('hostkeel 0.4.0 ');
    expect(await host.run(['ls', '/usr/lib/hostkeel'])).toContain('.cache');
    expect(await mainPid()).toBe(before);
    await host.run(['systemctl', 'stop', 'hostkeel.service']);
    for (const option of ['fencing: fast', 'switchover: orchestrator']) {
      await host.writeFile(
        '/etc/hostkeel/conf.d/gone.yaml',
        `services: { mysql: { options: { ${option} } } }`,
      );
      expect((await install('/root/hostkeel.deb')).stderr).toContain(`its configuration has "${option}"`);
      expect(await host.run(['agent', 'version'])).toContain('hostkeel 0.4.0 ');
    }
    await host.run(['rm', '/etc/hostkeel/conf.d/gone.yaml']);
    expect((await install('/root/hostkeel.deb')).code).toBe(0);
    await expect.poll(() => state(), { timeout: 60_000 }).toMatch(/^activ/);
  }, 300_000);
});
