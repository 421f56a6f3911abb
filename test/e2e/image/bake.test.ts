/** What comes of a bake with the real Packer, the hosts that boot from it, and a bake that must not come to its end. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  CreateSubnetCommand,
  CreateVpcCommand,
  DescribeInstancesCommand,
  type Instance,
} from '@aws-sdk/client-ec2';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { socketName } from '../../../lab/aws/control.ts';
import { startAwsIn } from '../../../lab/aws/in-bed.ts';
import type { Aws } from '../../../lab/aws/index.ts';
import { clientsAt } from '../../../lab/aws/world/clients.ts';
import { type Bed, createBed } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { aloneYaml } from '../../../lab/cluster/alone.ts';
import { secrets } from '../../../lab/cluster/cluster.ts';
import { bakedCluster } from '../../../lab/cluster/images.ts';
import { agent, sql, statusOf, until, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { amisOf, type Baked, commit } from '../../../lab/image/baked.ts';
import { bakery } from '../../../lab/image/packer.ts';
import { publishUpdates, updateMark, upgradeUnattended } from '../../../lab/image/updates.ts';
import { presentDeb } from '../../../lab/package/packages.ts';

const wanted = { image: 'mysql-orchestrator', distribution: 'debian-13', commit } as const;

let made: Baked;
let bed: Bed;
let aws: Aws;
let instance: Instance | undefined;

beforeAll(async () => {
  made = await bakedCluster(wanted.distribution, await presentDeb());
  bed = await createBed({ name: 'image', image: made.image });
  aws = await startAwsIn(bed);
}, 900_000);
afterAll(async () => {
  await aws?.stop();
  await bed?.down();
}, 120_000);

const ec2 = () => clientsAt(join(aws.directory, socketName)).ec2;

/** Like every subnet that a person makes, it assigns no public addresses. */
const ownSubnet = async (): Promise<string> => {
  const CidrBlock = '10.78.0.0/24';
  const { Vpc } = await ec2().send(new CreateVpcCommand({ CidrBlock }));
  const { Subnet } = await ec2().send(new CreateSubnetCommand({ CidrBlock, VpcId: Vpc?.VpcId }));
  return Subnet?.SubnetId ?? '';
};

describe('packer build', () => {
  it('makes an image with its tags and a manifest', () => {
    expect(made.ami.tags).toMatchObject({ 'hostkeel:image': wanted.image, 'hostkeel:commit': commit });
    expect(made.ami.tags).toMatchObject({ 'hostkeel:server': 'mariadb-11.8', 'hostkeel:collation': 'none' });
    expect(made.manifest).toMatchObject({ artifact_id: `eu-west-1:${made.ami.id}`, custom_data: wanted });
  });

  it('leaves nothing of the machine in it, and no data', async () => {
    const [disk = ''] = made.image.layers;
    expect(readFileSync(join(disk, 'etc/machine-id'), 'utf8')).toBe('');
    // Nor did its shutdown, after the seal, write anything back.
    expect(await must(['find', join(disk, 'var/log'), '-type', 'f'])).toBe('');
    const { root } = await bed.addHost({ name: 'first' });
    const gone = ['etc/ssh/ssh_host_ed25519_key', 'home/admin/.ssh/authorized_keys', 'var/lib/mysql/ibdata1'];
    expect(gone.filter((path) => existsSync(join(root, path)))).toEqual([]);
    expect(existsSync(join(root, 'usr/sbin/mariadbd'))).toBe(true);
  });

  it("keeps the boot loader's lists, which read like passwords", () => {
    for (const platform of ['i386-pc', 'x86_64-efi']) {
      const list = join(bed.host('first').root, 'boot/grub', platform, 'command.lst');
      expect(readFileSync(list, 'utf8')).toContain('\npassword: password\n');
    }
  });

  it('makes no image if verification finds a secret, and does not print the secret', async () => {
    const maker = await bed.addHost({ name: 'maker', memoryMb: 2048 });
    await maker.boot();
    const bake = await bakery(bed, aws, maker);
    await maker.writeFile('/etc/app.env', 'APP_PASSWORD=c0rrect-horse\n');
    const machine = { architecture: 'arm64', subnet_id: await ownSubnet(), public_ip: 'true' };
    const baking = bake({ ...wanted, ...machine });
    // An instance loses its address when it ends.
    do instance = (await ec2().send(new DescribeInstancesCommand({}))).Reservations?.[0]?.Instances?.[0];
    while (instance?.State?.Name !== 'running' && (await Promise.race([baking, sleep(200)])) === undefined);
    const { code, stdout, stderr } = await baking;
    expect(`${stdout}${stderr}`).toContain('/etc/app.env: it holds a password');
    expect(`${stdout}${stderr}`).not.toContain('c0rrect-horse');
    expect(stdout).toContain('the image gets no tags hostkeel:version and hostkeel:sbom');
    expect(code).toBe(1);
    expect(await amisOf(aws, wanted.image)).toEqual([]);
    await bed.removeHost('maker');
  }, 700_000);

  it("had asked EC2 for Debian's arm64 image, on a machine that runs it and has a public address", () => {
    expect(instance).toMatchObject({
      ImageId: 'ami-0d1a6e8f2b7c94a14',
      InstanceType: 't4g.medium',
      PublicIpAddress: expect.any(String),
    });
  });
});

describe('a host of the image', () => {
  const changed = {
    subject: '/usr/bin/sudoreplay',
    found: 'it is changed since its package was installed',
  };

  /** Whose file comes last is in force. */
  const limited = { subject: 'limit of open files', found: '4096 instead of 65536' };

  it('converges from what was baked, with no way to a repository or out of its network', async () => {
    const host = bed.host('first');
    await host.writeFile('/etc/apt/sources.list.d/bed.list', '');
    await host.writeFile('/etc/hostkeel/agent.yaml', aloneYaml(host.address));
    await host.writeFile('/etc/hostkeel/credentials.json', JSON.stringify(secrets), { mode: 0o600 });
    await host.writeFile(changed.subject, 'changed after the seal\n');
    await host.writeFile('/etc/systemd/system.conf.d/90-other.conf', '[Manager]\nDefaultLimitNOFILE=4096\n');
    expect(await bed.execInNamespace(['ip', 'route', 'show', 'default'])).toMatchObject({ stdout: '' });
    await host.boot();
    await untilConverged([host], 300_000);
    expect(await sql(host, 'SELECT @@read_only')).toBe('0');
    expect(await host.journal('hostkeel.service')).not.toContain('install package');
    expect(await sql(host, 'SELECT @@version')).toMatch(/^11\.8\./);
    await untilAnswered(host, ['check'], 0, 'settings');
    expect(await host.run(['cloud-init', 'status', '--wait'])).toContain('status: done');
  }, 400_000);

  it("probes a silent client well within a load balancer's 350 s", async () => {
    const script = 'exec 3<>/dev/tcp/$0/3306; read -n1 <&3; ss -Htno state established sport = 3306';
    const host = bed.host('first');
    expect(await host.run(['bash', '-c', script, host.address])).toMatch(/keepalive,[12]min/);
  });

  it('reports exactly what was changed before it booted', async () => {
    const host = bed.host('first');
    await until(
      'it was compared with its image',
      async () => (await statusOf(host))?.image !== undefined,
      () => host.journal('hostkeel-image.service'),
      // It reads every file, and everybody else goes first.
      400_000,
    );
    expect((await statusOf(host))?.image).toEqual({ image: wanted.image, findings: [changed, limited] });
    const journal = (): Promise<string> => host.journal('hostkeel.service');
    await expect.poll(journal, { timeout: 60_000, interval: 1_000 }).toContain('differs from its image');
    expect(await agent(host, 'image', 'verify')).toMatchObject({
      code: 1,
      stdout: `${wanted.image}: 1 difference\n  ${changed.subject}: ${changed.found}\n`,
    });
  }, 600_000);
});

// The agent's package does this, so it holds on hosts without the image too.
describe('updates of packages', () => {
  const host = () => bed.host('first');
  const startsOf = (...units: readonly string[]) =>
    host().run(['systemctl', 'show', '-p', 'Id,InvocationID', ...units]);
  const versionOf = (name: string) => host().run(['dpkg-query', '--show', name]);

  it("are installed unattended, except the server's, and restart none of the agent's units", async () => {
    await host().writeFile('/etc/idle.cfg', 'frontend idle\n  bind 127.0.0.1:9999\n');
    for (const unit of ['hostkeel-proxy', 'bystander'])
      await host().run([
        'systemd-run',
        '-u',
        unit,
        '-p',
        'Type=notify',
        'haproxy',
        '-Ws',
        '-n',
        '9',
        '-f',
        '/etc/idle.cfg',
      ]);
    const ours = ['mariadb', 'orchestrator', 'hostkeel', 'hostkeel-proxy', 'haproxy'];
    const before = await startsOf(...ours);
    const bystander = await startsOf('bystander');
    // The server uses liburing.
    await publishUpdates(host(), ['mariadb-server', 'liburing2', 'haproxy']);
    const log = await upgradeUnattended(host());
    for (const name of ['liburing2', 'haproxy']) expect(await versionOf(name), log).toContain(updateMark);
    expect(await versionOf('mariadb-server'), log).not.toContain(updateMark);
    expect(await startsOf('bystander'), log).not.toBe(bystander);
    expect(await startsOf(...ours), log).toBe(before);
  }, 600_000);

  it('reach the server when a person asks, and it takes writes again', async () => {
    const before = await startsOf('mariadb');
    await host().run(['apt-get', '-qy', 'upgrade'], {
      env: { DEBIAN_FRONTEND: 'noninteractive' },
      timeoutMs: 300_000,
    });
    expect(await versionOf('mariadb-server')).toContain(updateMark);
    await expect.poll(() => sql(host(), 'SELECT @@read_only'), { timeout: 240_000, interval: 500 }).toBe('0');
    expect(await startsOf('mariadb')).not.toBe(before);
  }, 600_000);
});
