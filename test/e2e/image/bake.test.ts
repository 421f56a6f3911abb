/** What comes of a bake with the real Packer, the hosts that boot from it, and a bake that must not come to its end. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startAwsIn } from '../../support/aws/in-bed.ts';
import type { Aws } from '../../support/aws/index.ts';
import { type Bed, createBed } from '../../support/bed/index.ts';
import { must } from '../../support/bed/run.ts';
import { aloneYaml } from '../../support/cluster/alone.ts';
import { secrets } from '../../support/cluster/cluster.ts';
import { bakedCluster } from '../../support/cluster/images.ts';
import { agent, sql, statusOf, until, untilConverged } from '../../support/cluster/look.ts';
import { amisOf, type Baked, commit } from '../../support/image/baked.ts';
import { bakery } from '../../support/image/packer.ts';

const wanted = { image: 'mysql-orchestrator', distribution: 'debian-12', commit };

let made: Baked;
let bed: Bed;
let aws: Aws;

beforeAll(async () => {
  made = await bakedCluster();
  bed = await createBed({ name: 'image', image: made.image });
  aws = await startAwsIn(bed);
}, 900_000);
afterAll(async () => {
  await aws?.stop();
  await bed?.down();
}, 120_000);

describe('packer build', () => {
  it('makes an image with its tags and a manifest', () => {
    expect(made.ami.tags).toMatchObject({ 'hostkeel:image': wanted.image, 'hostkeel:commit': commit });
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

  it('makes none when its verification finds something: a secret, told without its value', async () => {
    const maker = await bed.addHost({ name: 'maker', memoryMb: 2048 });
    // As cloud-init does it at the first boot, before ssh starts.
    await must(['chroot', maker.root, 'ssh-keygen', '-A']);
    await maker.boot();
    const bake = await bakery(bed, aws, maker);
    await maker.writeFile('/etc/app.env', 'APP_PASSWORD=c0rrect-horse\n');
    const { code, stdout, stderr } = await bake(wanted);
    expect(`${stdout}${stderr}`).toContain('/etc/app.env: it holds a password');
    expect(`${stdout}${stderr}`).not.toContain('c0rrect-horse');
    expect(stdout).toContain('the image gets no tags hostkeel:version and hostkeel:sbom');
    expect(code).toBe(1);
    expect(await amisOf(aws, wanted.image)).toEqual([]);
    await bed.removeHost('maker');
  }, 700_000);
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
  }, 400_000);

  it('tells by itself what was changed in it before it was started, and nothing else', async () => {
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
    await expect.poll(journal, { timeout: 60_000, interval: 1_000 }).toContain('not as its image');
    expect(await agent(host, 'image', 'verify')).toMatchObject({
      code: 1,
      stdout: `${wanted.image}: 1 difference\n  ${changed.subject}: ${changed.found}\n`,
    });
  }, 600_000);
});
