/**
 * The script with which the Terraform module mounts a data volume, on a real host and a loop device. Each test builds on the one before.
 * Hosts of the bed have no udev, so the mount by UUID at a later boot is only read from fstab.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { useBed } from '../../lab/bed/fixture.ts';
import { baseImage } from '../../lab/bed/index.ts';
import { must } from '../../lab/bed/run.ts';
import type { PlanContext } from '../../src/engine/plan/want-plan.ts';
import { planWant } from '../../src/engine/plan/wants/index.ts';
import { groundwork } from '../../src/services/common/desired-ground.ts';
import { markerName } from '../../src/services/common/marker.ts';

const script = readFileSync(
  join(import.meta.dirname, '../../packer/examples/modules/cluster/mount-volume.sh'),
  'utf8',
);
const fixture = useBed('it-volume', baseImage, [{ name: 'v1' }]);
const host = () => fixture.bed.host('v1');
const sh = (commands: string) => host().run(['sh', '-ec', commands]);
const mount = (device = '/dev/xvdf') =>
  host().exec(['sh', '-c', script, 'mount-volume', '/srv/data', '/dev/sdf', device]);
const agentStarts = async () => (await host().exec(['systemctl', 'start', 'hostkeel'])).code === 0;

let loop: string | undefined;
beforeAll(async () => {
  const image = join(fixture.bed.directory, 'volume.img');
  await must(['truncate', '--size=64M', image]);
  loop = (await must(['losetup', '--find', '--show', image])).trim();
  await host().writeFile(
    '/etc/systemd/system/hostkeel.service',
    '[Service]\nType=oneshot\nExecStart=/bin/true\n',
  );
  await sh(
    `install -d -o daemon -m 750 /srv/data; mknod /dev/xvdf b ${await must(['stat', '-c', '%Hr %Lr', loop])}`,
  );
});
afterAll(async () => loop && (await must(['losetup', '--detach', loop])));

it('leaves a volume with other contents alone, and keeps the agent from starting', async () => {
  expect(await agentStarts()).toBe(true);
  await sh('mkswap /dev/xvdf');
  expect(await mount()).toMatchObject({ code: 1, stderr: expect.stringContaining('/dev/xvdf holds swap') });
  expect(await agentStarts()).toBe(false);
  expect(await sh('wipefs --all /dev/xvdf')).toContain('swap');
});

it('waits for a blank volume, formats it, and mounts it with the owner of the directory', async () => {
  const mounted = mount('/dev/late');
  await sh('until grep -qsx sleep /proc/[0-9]*/comm; do :; done; ln -s xvdf /dev/late');
  expect(await mounted).toMatchObject({ code: 0 });
  expect(await sh('findmnt -no FSTYPE /srv/data; stat -c "%U %a" /srv/data')).toBe('ext4\ndaemon 750\n');
  expect(await agentStarts()).toBe(true);
});

it('leaves later boots to systemd, which mounts it before any service', async () => {
  const fstab = await host().readFile('/etc/fstab');
  expect(await mount()).toMatchObject({ code: 0 });
  expect(await host().readFile('/etc/fstab')).toBe(fstab);
  expect(await sh('findmnt --fstab -no SOURCE /srv/data')).toBe(
    `UUID=${await sh('blkid -p -o value -s UUID /dev/xvdf')}`,
  );
  expect(await sh('findmnt --fstab -no OPTIONS /srv/data')).toContain('x-systemd.before=local-fs.target');
});

/** What a new root has of all that: the image's empty directory, whose owner has another id now. */
const loseRoot = (path: string) =>
  sh(`umount ${path}; : > /etc/fstab; rm -r /etc/systemd/system/hostkeel.service.d; systemctl daemon-reload
    install -d -o games -g games -m 750 ${path}`);

it('keeps the data of a volume that a new root meets', async () => {
  await sh('echo rows > /srv/data/table');
  const uuid = await sh('blkid -p -o value -s UUID /dev/xvdf');
  await loseRoot('/srv/data');
  expect(await mount()).toMatchObject({ code: 0 });
  expect(await sh('cat /srv/data/table; blkid -p -o value -s UUID /dev/xvdf')).toBe(`rows\n${uuid}`);
  expect(await agentStarts()).toBe(true);
  await sh('umount /srv/data');
  expect(await agentStarts()).toBe(false);
  await sh('mount /dev/xvdf /srv/data');
});

it("gives a bookie's data to its user's new id, and nothing else", async () => {
  const ledgers = '/srv/data/ledgers';
  await sh(`mkdir -p ${ledgers}/current; cd ${ledgers}; touch ${markerName} current/0.log /srv/outside; ln -s /srv/outside link
    chown -hR daemon:daemon . /srv/outside; touch roots`);
  const [want] = groundwork({ user: 'games', home: '/' }, [ledgers]);
  const handOver = async (): Promise<number> => {
    const path = `${ledgers}/${markerName}`;
    const files = new Map([[path, { path, type: 'file', owner: (await sh(`stat -c %U ${path}`)).trim() }]]);
    const current = { online: true, files, users: new Set(['games']) };
    const context = { stage: { name: 'bookkeeper', wants: [] }, current } as unknown as PlanContext;
    const { steps = [] } = planWant(want ?? expect.fail('no want'), context);
    for (const step of steps) if (step.kind === 'command.run') await host().run(step.argv);
    return steps.length;
  };
  expect([await handOver(), await handOver()]).toEqual([1, 0]);
  expect(await sh(`find ${ledgers} /srv/outside ! \\( -user games -group games \\) -printf '%f %u\\n'`)).toBe(
    'roots root\noutside daemon\n',
  );
});
