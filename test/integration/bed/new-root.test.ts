/** EC2's task, ordered through the real SDK, gives a host of the bed a blank root and keeps its other disks. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CreateReplaceRootVolumeTaskCommand } from '@aws-sdk/client-ec2';
import { GetCommandInvocationCommand, SendCommandCommand } from '@aws-sdk/client-ssm';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { startAwsIn } from '../../../lab/aws/in-bed.ts';
import type { Aws } from '../../../lab/aws/index.ts';
import { launchImage } from '../../../lab/aws/metadata/identities.ts';
import type { TaskPlan } from '../../../lab/aws/root-volumes/types.ts';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage, type Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { idOf } from '../../../lab/cluster/cluster.ts';
import { imageIdOf, registerImage } from '../../../lab/cluster/new-images.ts';

const fixture = useBed('it-new-root', baseImage);
const patiently = { timeout: 120_000 };
let aws: Aws;
let host: Host;

const sh = (script: string) => host.run(['sh', '-ec', script]);

beforeAll(async () => {
  const { bed } = fixture;
  aws = await startAwsIn(bed);
  const { id, address } = await aws.world.runInstance({ address: '10.77.0.11' });
  host = await bed.addHost({ name: 'alpha', address, instanceId: id });
  await host.writeFile('/etc/hostkeel/agent.yaml', 'from the user data\n');
  for (const path of ['/srv/data', '/var/lib/hostkeel']) await host.attachDisk(path, 256);
  const shared = join(bed.directory, 'shared');
  for (const folder of [shared, join(host.root, 'srv/shared')]) mkdirSync(folder);
  writeFileSync(join(shared, 'backup'), 'shared\n');
  await must(['mount', '--bind', shared, join(host.root, 'srv/shared')]);
  await host.boot('running');
}, 600_000);
afterEach(() => aws.assertNoUnknownActions());
afterAll(() => aws?.stop());

const begin = async (plan: TaskPlan, says: string): Promise<string> => {
  const ImageId = await registerImage({ bed: fixture.bed, aws }, { tags: {}, files: { 'etc/says': says } });
  await aws.world.rootVolumes.plan(plan);
  await aws.world.clients.ec2.send(
    new CreateReplaceRootVolumeTaskCommand({ InstanceId: idOf(host), ImageId }),
  );
  return ImageId;
};

const untilState = (state: string) =>
  expect.poll(async () => (await aws.world.rootVolumes.tasks()).at(-1)?.state, patiently).toBe(state);

/** Answers what reads its output, which is undefined until it has succeeded. */
const send = async (script: string) => {
  const { ssm } = aws.world.clients;
  const InstanceId = idOf(host);
  const { Command: { CommandId } = {} } = await ssm.send(
    new SendCommandCommand({
      DocumentName: 'AWS-RunShellScript',
      InstanceIds: [InstanceId],
      Parameters: { commands: [script] },
    }),
  );
  return async () => {
    const found = await ssm.send(new GetCommandInvocationCommand({ CommandId, InstanceId }));
    return found.Status === 'Success' ? found.StandardOutputContent : undefined;
  };
};

it('a task that fails reboots the host from its old root', async () => {
  await sh('echo old >/var/lib/hostkeel/state; touch /run/this-boot');
  await begin({ outcome: 'failed' }, 'never');
  await untilState('failed');
  await expect
    .poll(await send('cat /var/lib/hostkeel/state; test ! -e /run/this-boot'), patiently)
    .toBe('old\n');
  expect(imageIdOf(host)).toBe(launchImage);
});

it('a task that succeeds leaves the data, and nothing of the root; Run Command waits for the host', async () => {
  const machineId = await sh('cat /etc/machine-id');
  await sh('echo unsynced >/srv/data/rows; touch /root/note; logger before the task');
  const image = await begin({ holdAt: ['in-progress'] }, 'first');
  await aws.world.rootVolumes.untilHeld();
  expect(host.leaderPid()).toBeUndefined();
  const output = await send('cat /etc/says');
  await aws.world.rootVolumes.release();
  await untilState('succeeded');
  await expect.poll(output, patiently).toBe('first');
  expect(await sh('cat /srv/data/rows /srv/shared/backup /etc/hostkeel/agent.yaml')).toBe(
    'unsynced\nshared\nfrom the user data\n',
  );
  expect(['root/note', 'var/lib/hostkeel'].filter((path) => existsSync(join(host.root, path)))).toEqual([]);
  expect(await sh('cat /etc/machine-id')).not.toBe(machineId);
  expect(await host.journal()).not.toContain('before the task');
  expect(imageIdOf(host)).toBe(image);
});

it('the new root survives a power loss', async () => {
  await host.pullPlug();
  await host.boot();
  expect(await sh('cat /etc/says')).toBe('first');
});

it('without an orderly shutdown, the data disk keeps only what was synced', async () => {
  await begin({ powerLoss: true, holdAt: ['pending'] }, 'second');
  await sh('cd /srv/data; echo synced >rows; sync rows .; echo unsynced >>rows');
  await aws.world.rootVolumes.release();
  await untilState('succeeded');
  await expect.poll(await send('cat /etc/says /srv/data/rows'), patiently).toBe('secondsynced\n');
});
