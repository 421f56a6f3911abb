/** The emulated EC2 replaces root volumes by the rules of AWS's guide, for the real SDK. */
import {
  DescribeAutoScalingGroupsCommand,
  DescribeInstanceRefreshesCommand,
  ResumeProcessesCommand,
  SuspendProcessesCommand,
} from '@aws-sdk/client-auto-scaling';
import {
  CreateReplaceRootVolumeTaskCommand,
  type CreateReplaceRootVolumeTaskRequest,
  CreateTagsCommand,
  DeleteTagsCommand,
  DescribeImagesCommand,
  DescribeInstancesCommand,
  DescribeLaunchTemplateVersionsCommand,
  DescribeReplaceRootVolumeTasksCommand,
  DescribeVolumesCommand,
  paginateDescribeReplaceRootVolumeTasks,
} from '@aws-sdk/client-ec2';
import { beforeEach, describe, expect, it } from 'vitest';
import type { IamPolicy, Instance } from '../../../lab/aws/index.ts';
import { launchImage } from '../../../lab/aws/metadata/identities.ts';
import { attachVolume } from '../../../lab/aws/world/volumes.ts';
import { errorName, useAws } from './harness.ts';

const given = useAws();
const roots = () => given().aws.world.rootVolumes;
const AutoScalingGroupName = 'orders';
const patiently = { timeout: 60_000 };

let first: Instance;
let second: Instance;
let image = '';

beforeEach(async () => {
  const instances = ['10.77.0.11', '10.77.0.12'].map((address) => ({ address }));
  const group = await given().aws.world.createGroup({ name: AutoScalingGroupName, instances });
  [first, second] = group.instances as [Instance, Instance];
  image = await roots().registerImage({ tags: { 'hostkeel:server': 'postgresql-17' } });
});

const replace = async (more: Partial<CreateReplaceRootVolumeTaskRequest> = {}): Promise<string> => {
  const command = new CreateReplaceRootVolumeTaskCommand({ InstanceId: first.id, ImageId: image, ...more });
  return (await given().ec2.send(command)).ReplaceRootVolumeTask?.ReplaceRootVolumeTaskId ?? '';
};

const taskOf = async (id: string) =>
  (await given().ec2.send(new DescribeReplaceRootVolumeTasksCommand({ ReplaceRootVolumeTaskIds: [id] })))
    .ReplaceRootVolumeTasks?.[0];

const untilState = (id: string, state: string) =>
  expect.poll(async () => (await taskOf(id))?.TaskState, patiently).toBe(state);

const described = async () => {
  const { Reservations } = await given().ec2.send(new DescribeInstancesCommand({ InstanceIds: [first.id] }));
  const {
    ImageId,
    PrivateIpAddress,
    RootDeviceName,
    BlockDeviceMappings = [],
  } = Reservations?.[0]?.Instances?.[0] ?? {};
  const root = BlockDeviceMappings.find(({ DeviceName }) => DeviceName === RootDeviceName)?.Ebs;
  return { ImageId, PrivateIpAddress, root, volumes: BlockDeviceMappings.map(({ Ebs }) => Ebs?.VolumeId) };
};

const volumeOf = async (id: string | undefined) =>
  (await given().ec2.send(new DescribeVolumesCommand({}))).Volumes?.find(({ VolumeId }) => VolumeId === id);

const imageInMetadata = async (): Promise<string> => {
  const token = await fetch(`${first.metadataEndpoint}/latest/api/token`, {
    method: 'PUT',
    headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '60' },
  });
  const headers = { 'x-aws-ec2-metadata-token': await token.text() };
  return (await fetch(`${first.metadataEndpoint}/latest/meta-data/ami-id`, { headers })).text();
};

describe('a task', () => {
  it("gives the instance a root of the image's size, and leaves it all else", async () => {
    const data = await attachVolume(given().aws.world.clients, {
      instance: first.id,
      device: '/dev/sdf',
      sizeGib: 100,
    });
    const before = await described();
    await roots().plan({ holdAt: ['pending', 'in-progress'] });
    const Tags = [{ Key: 'hostkeel:group', Value: 'orders' }];
    const id = await replace({
      TagSpecifications: [
        { ResourceType: 'replace-root-volume-task', Tags },
        { ResourceType: 'volume', Tags },
      ],
    });
    for (const state of ['pending', 'in-progress']) {
      expect(await roots().untilHeld()).toMatchObject({ id, state });
      expect(await taskOf(id)).toMatchObject({
        TaskState: state,
        InstanceId: first.id,
        ImageId: image,
        Tags,
      });
      expect(await described()).toEqual(before);
      await roots().release();
    }
    await untilState(id, 'succeeded');
    const after = await described();
    expect(after).toMatchObject({
      ImageId: image,
      PrivateIpAddress: first.address,
      root: { DeleteOnTermination: true },
      volumes: expect.arrayContaining([data.id]),
    });
    expect(await volumeOf(after.root?.VolumeId)).toMatchObject({ Size: 16, VolumeType: 'gp3', Tags });
    expect(await volumeOf(before.root?.VolumeId)).toMatchObject({ Size: 8, State: 'available' });
    expect(await imageInMetadata()).toBe(image);
    expect(await taskOf(id)).toMatchObject({ CompleteTime: expect.any(String) });
  });

  it('deletes the old root if it is asked to', async () => {
    const { root } = await described();
    await untilState(await replace({ DeleteReplacedRootVolume: true }), 'succeeded');
    expect(await volumeOf(root?.VolumeId)).toBeUndefined();
  });

  it.each([
    ['failing', 'failed', true],
    ['failing-detached', 'failed-detached', false],
  ] as const)('goes through %s to %s, with the old image', async (step, outcome, hasRoot) => {
    const before = await described();
    await roots().plan({ outcome, holdAt: [step] });
    const id = await replace({ DeleteReplacedRootVolume: true });
    await untilState(id, step);
    await roots().release();
    await untilState(id, outcome);
    expect(await described()).toMatchObject({
      ImageId: launchImage,
      root: hasRoot ? before.root : undefined,
    });
    expect(await volumeOf(before.root?.VolumeId)).toBeDefined();
    expect(await imageInMetadata()).toBe(launchImage);
  });

  it('is begun once for a token, even if the answer is lost, and not beside another', async () => {
    await roots().plan({ holdAt: ['pending'] });
    await given().aws.faults.add({ action: 'CreateReplaceRootVolumeTask', kind: 'drop', after: true });
    await expect(replace({ ClientToken: 'one' })).rejects.toThrow();
    const id = await replace({ ClientToken: 'one' });
    expect(await errorName(replace({ ClientToken: 'one', InstanceId: second.id }))).toBe(
      'IdempotentParameterMismatch',
    );
    expect(await errorName(replace())).toBe('IncorrectInstanceState');
    await roots().release();
    await untilState(id, 'succeeded');
    expect(await replace({ ClientToken: 'one' })).toBe(id);
    expect(await roots().tasks()).toHaveLength(1);
  });

  it('is refused for an instance or an image that does not fit, and begins in no dry run', async () => {
    await given().aws.world.stop(second.id);
    const unfit = [{ architecture: 'arm64' }, { virtualization: 'paravirtual' }, { rootSizeGib: 7 }] as const;
    for (const spec of unfit)
      expect(await errorName(replace({ ImageId: await roots().registerImage(spec) }))).toBe(
        'InvalidParameterValue',
      );
    expect(await errorName(replace({ InstanceId: second.id }))).toBe('IncorrectInstanceState');
    expect(await errorName(replace({ InstanceId: 'i-0123456789abcdef0' }))).toBe(
      'InvalidInstanceID.NotFound',
    );
    expect(await errorName(replace({ ImageId: 'ami-0123456789abcdef0' }))).toBe('InvalidAMIID.NotFound');
    expect(await errorName(replace({ DryRun: true }))).toBe('DryRunOperation');
    expect(await roots().tasks()).toEqual([]);
  });

  it('is found by its instance, in pages', async () => {
    const ids = [];
    for (const { id: InstanceId } of [first, second, first]) {
      ids.push(await replace({ InstanceId }));
      await untilState(ids.at(-1) ?? '', 'succeeded');
    }
    const found = [];
    const pages = paginateDescribeReplaceRootVolumeTasks(
      { client: given().ec2, pageSize: 1 },
      { Filters: [{ Name: 'instance-id', Values: [first.id] }] },
    );
    for await (const page of pages)
      found.push(page.ReplaceRootVolumeTasks?.map((task) => task.ReplaceRootVolumeTaskId));
    expect(found).toEqual([ids[0], ids[2]].toSorted().map((id) => [id]));
  });
});

describe('the group', () => {
  const described = async () =>
    (await given().autoscaling.send(new DescribeAutoScalingGroupsCommand({}))).AutoScalingGroups?.[0];
  const processes = { AutoScalingGroupName, ScalingProcesses: ['ReplaceUnhealthy'] };

  it('could replace the instance, unless that is suspended', async () => {
    const { autoscaling } = given();
    await autoscaling.send(new SuspendProcessesCommand(processes));
    expect((await described())?.SuspendedProcesses).toMatchObject([{ ProcessName: 'ReplaceUnhealthy' }]);
    await untilState(await replace(), 'succeeded');
    await autoscaling.send(new ResumeProcessesCommand(processes));
    expect((await described())?.SuspendedProcesses).toEqual([]);
    await untilState(await replace(), 'succeeded');
    expect(await roots().tasks()).toMatchObject([{ wasExposed: false }, { wasExposed: true }]);
  });

  it('tells the image of its launch template, with its tags, and a refresh that runs', async () => {
    const { aws, ec2, autoscaling } = given();
    for (const id of [launchImage, image]) await aws.world.setLaunchImage(AutoScalingGroupName, id);
    const { LaunchTemplate: { LaunchTemplateId, Version = '' } = {}, Instances } = (await described()) ?? {};
    expect(Instances).toHaveLength(2);
    const { LaunchTemplateVersions } = await ec2.send(
      new DescribeLaunchTemplateVersionsCommand({ LaunchTemplateId, Versions: [Version] }),
    );
    expect(LaunchTemplateVersions).toMatchObject([{ LaunchTemplateData: { ImageId: image } }]);
    expect((await ec2.send(new DescribeImagesCommand({ ImageIds: [image] }))).Images).toMatchObject([
      {
        State: 'available',
        Architecture: 'x86_64',
        Tags: [{ Key: 'hostkeel:server', Value: 'postgresql-17' }],
        BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeSize: 16 } }],
      },
    ]);
    await aws.world.setAccount({ refreshStatus: { orders: 'InProgress' } });
    const refreshes = await autoscaling.send(new DescribeInstanceRefreshesCommand({ AutoScalingGroupName }));
    expect(refreshes.InstanceRefreshes).toMatchObject([{ Status: 'InProgress' }]);
  });
});

describe('rights', () => {
  const Action = ['ec2:CreateReplaceRootVolumeTask'];
  const own = {
    Resource: 'arn:aws:ec2:*:*:instance/*',
    Condition: { StringEquals: { 'aws:ResourceTag/aws:autoscaling:groupName': 'orders' } },
  };
  const needed: IamPolicy['Statement'] = [
    { Action, ...own },
    ...[':image', '*:volume', '*:replace-root-volume-task'].map((type) => ({
      Action,
      Resource: `arn:aws:ec2:*:${type}/*`,
    })),
  ];

  it('are needed for the instance, the image, the volume, the task, and for tags on those', async () => {
    const { aws } = given();
    for (const left of needed) {
      await aws.allow({ Statement: needed.filter((one) => one !== left) });
      expect(await errorName(replace({ DryRun: true }))).toBe('UnauthorizedOperation');
    }
    await aws.allow({ Statement: needed });
    expect(await errorName(replace({ DryRun: true }))).toBe('DryRunOperation');
    const stranger = await aws.world.runInstance({ address: '10.77.0.13' });
    expect(await errorName(replace({ InstanceId: stranger.id }))).toBe('UnauthorizedOperation');
    const TagSpecifications = [{ ResourceType: 'volume' as const, Tags: [{ Key: 'a', Value: 'b' }] }];
    expect(await errorName(replace({ TagSpecifications }))).toBe('UnauthorizedOperation');
  });

  it("can be limited to one group's processes, and to the tags of its instances", async () => {
    const { aws, ec2, autoscaling } = given();
    const Resource = 'arn:aws:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/orders';
    await aws.allow({
      Statement: [
        { Action: ['autoscaling:SuspendProcesses'], Resource },
        { Action: ['ec2:CreateTags', 'ec2:DeleteTags'], ...own },
      ],
    });
    const suspend = (name: string) =>
      autoscaling.send(new SuspendProcessesCommand({ AutoScalingGroupName: name }));
    await suspend('orders');
    expect(await errorName(suspend('billing'))).toBe('AccessDenied');
    await ec2.send(new CreateTagsCommand({ Resources: [first.id], Tags: [{ Key: 'a', Value: 'b' }] }));
    expect(await aws.world.tags(first.id)).toHaveProperty('a');
    await ec2.send(new DeleteTagsCommand({ Resources: [first.id], Tags: [{ Key: 'a' }] }));
    expect(await aws.world.tags(first.id)).not.toHaveProperty('a');
  });
});
