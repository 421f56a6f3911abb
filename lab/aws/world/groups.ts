/** Groups and their instances: made, attached, taken away. */
import {
  AttachInstancesCommand,
  CreateAutoScalingGroupCommand,
  CreateLaunchConfigurationCommand,
  DeleteAutoScalingGroupCommand,
  DescribeAutoScalingGroupsCommand,
  DescribeAutoScalingInstancesCommand,
  DetachInstancesCommand,
  UpdateAutoScalingGroupCommand,
} from '@aws-sdk/client-auto-scaling';
import {
  CreateLaunchTemplateCommand,
  CreateLaunchTemplateVersionCommand,
  CreateTagsCommand,
  DeleteTagsCommand,
  DescribeTagsCommand,
  RunInstancesCommand,
  StartInstancesCommand,
  StopInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import type { Control } from '../control-client/send.ts';
import { launchImage } from '../metadata/identities.ts';
import type { Group, GroupSpec, Instance, InstanceSpec } from '../types.ts';
import type { Clients } from './clients.ts';
import { subnetFor } from './network.ts';

export interface Maker {
  readonly clients: Clients;
  readonly control: Control;
  /** Where the metadata service of an instance with this source answers. */
  readonly metadataEndpoint: (source: string) => string;
  readonly loopback: boolean;
}

/** Loopback addresses from 127.0.0.11 on stand for instances. */
async function freeSource({ control }: Maker): Promise<string> {
  const taken = new Set((await control.send('identity.list', null)).map((i) => i.source));
  for (let n = 11; n < 255; n++) if (!taken.has(`127.0.0.${n}`)) return `127.0.0.${n}`;
  throw new Error('all loopback addresses stand for instances already');
}

export const tagList = (tags: Readonly<Record<string, string>>) =>
  Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));

/** Of no group yet. */
export async function runInstance(maker: Maker, spec: InstanceSpec): Promise<Instance> {
  const { address, tags = {} } = spec;
  const subnet = await subnetFor(maker.clients, address);
  const specifications =
    Object.keys(tags).length === 0 ? [] : [{ ResourceType: 'instance' as const, Tags: tagList(tags) }];
  const run = new RunInstancesCommand({
    ImageId: launchImage,
    InstanceType: 't3.medium',
    MinCount: 1,
    MaxCount: 1,
    // So written, moto gives the address free at termination, as AWS does.
    NetworkInterfaces: [
      { DeviceIndex: 0, SubnetId: subnet.id, PrivateIpAddress: address, DeleteOnTermination: true },
    ],
    TagSpecifications: specifications,
  });
  const { Instances: [made] = [] } = await maker.clients.ec2.send(run);
  const id = made?.InstanceId;
  if (id === undefined) throw new Error(`moto ran no instance for ${address}`);
  const source = spec.source ?? (maker.loopback ? await freeSource(maker) : address);
  const identity = { id, address, source, zone: subnet.zone };
  await maker.control.send('identity.set', { ...identity, tags, tagsShown: true, targetState: 'InService' });
  return { ...identity, metadataEndpoint: maker.metadataEndpoint(source) };
}

export async function describeGroup({ clients }: Maker, name: string) {
  const describe = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] });
  const { AutoScalingGroups: [group] = [] } = await clients.autoscaling.send(describe);
  if (group?.AutoScalingGroupARN === undefined) throw new Error(`there is no group ${name}`);
  return { arn: group.AutoScalingGroupARN, instances: group.Instances ?? [] };
}

/** The group as it stands, with those of its instances that the metadata service knows. */
export async function showGroup(maker: Maker, name: string): Promise<Group> {
  const { arn, instances } = await describeGroup(maker, name);
  const known = await maker.control.send('identity.list', null);
  const shown = instances.flatMap(({ InstanceId }) => {
    const found = known.find((i) => i.id === InstanceId);
    if (found === undefined) return [];
    const { id, address, source, zone } = found;
    return [{ id, address, source, zone, metadataEndpoint: maker.metadataEndpoint(source) }];
  });
  return { name, arn, instances: shown };
}

export async function attach({ clients }: Maker, group: string, id: string): Promise<void> {
  await clients.autoscaling.send(
    new AttachInstancesCommand({ AutoScalingGroupName: group, InstanceIds: [id] }),
  );
}

export async function addInstance(maker: Maker, group: string, spec: InstanceSpec): Promise<Instance> {
  const instance = await runInstance(maker, spec);
  await attach(maker, group, instance.id);
  return instance;
}

/** With DesiredCapacity 0 at moto, which would otherwise start machines of its own; the front door shows ours. */
export async function createGroup(maker: Maker, spec: GroupSpec): Promise<Group> {
  const { autoscaling } = maker.clients;
  const first = await subnetFor(maker.clients, spec.instances[0]?.address ?? '10.77.0.1');
  const launch = `${spec.name}-launch`;
  await autoscaling
    .send(
      new CreateLaunchConfigurationCommand({
        LaunchConfigurationName: launch,
        ImageId: launchImage,
        InstanceType: 't3.medium',
      }),
    )
    .catch((error: Error) => {
      if (error.name !== 'AlreadyExists' && error.name !== 'AlreadyExistsFault') throw error;
    });
  const create = new CreateAutoScalingGroupCommand({
    AutoScalingGroupName: spec.name,
    LaunchConfigurationName: launch,
    MinSize: 0,
    MaxSize: 1000,
    DesiredCapacity: 0,
    VPCZoneIdentifier: first.id,
    Tags: tagList(spec.tags ?? {}).map((t) => ({
      ...t,
      ResourceId: spec.name,
      ResourceType: 'auto-scaling-group',
      PropagateAtLaunch: true,
    })),
  });
  await autoscaling.send(create);
  await maker.control.send('group.desired', {
    group: spec.name,
    desired: spec.desired ?? spec.instances.length,
  });
  const instances: Instance[] = [];
  for (const instance of spec.instances) instances.push(await addInstance(maker, spec.name, instance));
  const { arn } = await describeGroup(maker, spec.name);
  return { name: spec.name, arn, instances };
}

export async function setLaunchImage({ clients }: Maker, group: string, ImageId: string): Promise<void> {
  const template = {
    LaunchTemplateName: `${group}-launch`,
    LaunchTemplateData: { ImageId, InstanceType: 't3.medium' as const },
  };
  await clients.ec2.send(new CreateLaunchTemplateCommand(template)).catch((error: Error) => {
    if (!error.name.includes('AlreadyExists')) throw error;
    return clients.ec2.send(new CreateLaunchTemplateVersionCommand(template));
  });
  await clients.autoscaling.send(
    new UpdateAutoScalingGroupCommand({
      AutoScalingGroupName: group,
      LaunchTemplate: { LaunchTemplateName: template.LaunchTemplateName, Version: '$Latest' },
    }),
  );
}

/** After its hook the front door shows it in no group. For moto it is still a member, which moto would replace. */
async function groupOf(maker: Maker, id: string): Promise<string | undefined> {
  const hooked = await maker.control.send('lifecycle.show', { instance: id });
  if (hooked?.state === 'Terminated') return (await tagsOf(maker, id))['aws:autoscaling:groupName'];
  const find = new DescribeAutoScalingInstancesCommand({ InstanceIds: [id] });
  const { AutoScalingInstances: [found] = [] } = await maker.clients.autoscaling.send(find);
  return found?.AutoScalingGroupName;
}

/** Answers the group that it belonged to. */
export async function detach(maker: Maker, id: string): Promise<string | undefined> {
  const AutoScalingGroupName = await groupOf(maker, id);
  if (AutoScalingGroupName === undefined) return undefined;
  await maker.clients.autoscaling.send(
    new DetachInstancesCommand({
      AutoScalingGroupName,
      InstanceIds: [id],
      ShouldDecrementDesiredCapacity: true,
    }),
  );
  return AutoScalingGroupName;
}

export async function stop({ clients: { ec2 } }: Maker, id: string): Promise<void> {
  await ec2.send(new StopInstancesCommand({ InstanceIds: [id] }));
}

export async function start({ clients: { ec2 } }: Maker, id: string): Promise<void> {
  await ec2.send(new StartInstancesCommand({ InstanceIds: [id] }));
}

export async function terminate(maker: Maker, id: string): Promise<void> {
  const group = await detach(maker, id);
  // AWS leaves the tag on what its group terminated; moto takes it away.
  if (group !== undefined) await setTag(maker, id, 'aws:autoscaling:groupName', group);
  await maker.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds: [id] }));
  await maker.control.send('lifecycle.set', { instance: id });
  await maker.control.send('identity.remove', { instance: id });
}

export async function deleteGroup(maker: Maker, name: string): Promise<void> {
  const { instances } = await describeGroup(maker, name);
  for (const { InstanceId } of instances) if (InstanceId !== undefined) await terminate(maker, InstanceId);
  const remove = new DeleteAutoScalingGroupCommand({ AutoScalingGroupName: name, ForceDelete: true });
  await maker.clients.autoscaling.send(remove);
}

export async function setTag({ clients }: Maker, id: string, Key: string, Value: string): Promise<void> {
  await clients.ec2.send(new CreateTagsCommand({ Resources: [id], Tags: [{ Key, Value }] }));
}

export async function tagsOf({ clients }: Maker, id: string): Promise<Readonly<Record<string, string>>> {
  const describe = new DescribeTagsCommand({ Filters: [{ Name: 'resource-id', Values: [id] }] });
  const { Tags = [] } = await clients.ec2.send(describe);
  return Object.fromEntries(Tags.map(({ Key = '', Value = '' }) => [Key, Value]));
}

export async function removeTags(maker: Maker, id: string): Promise<void> {
  const Tags = Object.keys(await tagsOf(maker, id)).map((Key) => ({ Key }));
  await maker.clients.ec2.send(new DeleteTagsCommand({ Resources: [id], Tags }));
}
