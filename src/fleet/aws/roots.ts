/** Implements `Roots` on EC2 and Auto Scaling. */

import { randomUUID } from 'node:crypto';
import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { undefinedOn } from '../../providers/aws/errors.ts';
import { allPages } from '../../providers/aws/pages.ts';
import type { Roots } from '../port.ts';
import { imageOf, pairsOf } from './described.ts';
import type { Session } from './session.ts';

const endedRefreshes = ['Successful', 'Failed', 'Cancelled', 'RollbackFailed', 'RollbackSuccessful'];

export const openRoots = async ({ settings, call, region }: Session): Promise<Roots> => {
  const sdk = await import('../../providers/aws/clients/roots.ts');
  const ec2 = new sdk.EC2Client(settings);
  const scaling = new sdk.AutoScalingClient(settings);

  const launchImageOf = async ({ LaunchTemplate, MixedInstancesPolicy }: AutoScalingGroup) => {
    const template = LaunchTemplate ?? MixedInstancesPolicy?.LaunchTemplate?.LaunchTemplateSpecification;
    if (template === undefined) return undefined;
    const { LaunchTemplateId, LaunchTemplateName, Version = '$Default' } = template;
    const asked = new sdk.DescribeLaunchTemplateVersionsCommand({
      ...(LaunchTemplateId ? { LaunchTemplateId } : { LaunchTemplateName }),
      Versions: [Version],
      // The template may name a parameter of SSM instead.
      ResolveAlias: true,
    });
    const found = await call('ec2:DescribeLaunchTemplateVersions', () => ec2.send(asked));
    return found.LaunchTemplateVersions?.[0]?.LaunchTemplateData?.ImageId;
  };

  return {
    // An empty list would mean all processes.
    async suspend(AutoScalingGroupName, [...ScalingProcesses]) {
      const asked = new sdk.SuspendProcessesCommand({ AutoScalingGroupName, ScalingProcesses });
      if (ScalingProcesses.length > 0) await call('autoscaling:SuspendProcesses', () => scaling.send(asked));
    },
    async resume(AutoScalingGroupName, [...ScalingProcesses]) {
      const asked = new sdk.ResumeProcessesCommand({ AutoScalingGroupName, ScalingProcesses });
      if (ScalingProcesses.length > 0) await call('autoscaling:ResumeProcesses', () => scaling.send(asked));
    },
    async group(name) {
      const { AutoScalingGroups: [group] = [] } = await call('autoscaling:DescribeAutoScalingGroups', () =>
        scaling.send(new sdk.DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] })),
      );
      if (group === undefined) return undefined;
      // The newest comes first.
      const { InstanceRefreshes: [refresh] = [] } = await call('autoscaling:DescribeInstanceRefreshes', () =>
        scaling.send(new sdk.DescribeInstanceRefreshesCommand({ AutoScalingGroupName: name, MaxRecords: 1 })),
      );
      return {
        name,
        desired: group.DesiredCapacity ?? 0,
        instances: (group.Instances ?? []).map(({ InstanceId = '', LifecycleState = '' }) => ({
          id: InstanceId,
          state: LifecycleState,
        })),
        suspended: (group.SuspendedProcesses ?? []).flatMap(({ ProcessName }) => ProcessName ?? []),
        tags: new Map(pairsOf(group.Tags)),
        image: await launchImageOf(group),
        isRefreshing: refresh !== undefined && !endedRefreshes.includes(refresh.Status ?? ''),
      };
    },
    async tagGroup(ResourceId, Key, Value) {
      const tag = { ResourceId, ResourceType: 'auto-scaling-group', Key };
      if (Value === undefined)
        await call('autoscaling:DeleteTags', () => scaling.send(new sdk.DeleteTagsCommand({ Tags: [tag] })));
      else
        await call('autoscaling:CreateOrUpdateTags', () =>
          scaling.send(
            new sdk.CreateOrUpdateTagsCommand({ Tags: [{ ...tag, Value, PropagateAtLaunch: false }] }),
          ),
        );
    },
    async image(id) {
      // Unlike a list of ids, a filter makes no error of an image that does not exist.
      const asked = new sdk.DescribeImagesCommand({
        Filters: [{ Name: 'image-id', Values: [id] }],
        IncludeDeprecated: true,
      });
      const { Images: [image] = [] } = await call('ec2:DescribeImages', () => ec2.send(asked));
      const root = image?.BlockDeviceMappings?.find(({ DeviceName }) => DeviceName === image.RootDeviceName);
      return image && { ...imageOf(image, region), gib: root?.Ebs?.VolumeSize ?? 0 };
    },
    async rootOf(id) {
      const { Reservations = [] } = await call('ec2:DescribeInstances', () =>
        ec2.send(new sdk.DescribeInstancesCommand({ InstanceIds: [id] })),
      );
      const [instance] = Reservations[0]?.Instances ?? [];
      const architecture = instance?.Architecture ?? '';
      const root = instance?.BlockDeviceMappings?.find(
        ({ DeviceName }) => DeviceName === instance.RootDeviceName,
      );
      const volume = root?.Ebs?.VolumeId;
      if (volume === undefined) return { architecture, gib: 0 };
      const { Volumes = [] } = await call('ec2:DescribeVolumes', () =>
        ec2.send(new sdk.DescribeVolumesCommand({ VolumeIds: [volume] })),
      );
      return { architecture, gib: Volumes[0]?.Size ?? 0 };
    },
    async replace(InstanceId, ImageId) {
      // The token makes one task of a call that is repeated. The old volume holds a copy of the secret.
      const asked = { InstanceId, ImageId, ClientToken: randomUUID(), DeleteReplacedRootVolume: true };
      const { ReplaceRootVolumeTask } = await call('ec2:CreateReplaceRootVolumeTask', () =>
        ec2.send(new sdk.CreateReplaceRootVolumeTaskCommand(asked)),
      );
      return ReplaceRootVolumeTask?.ReplaceRootVolumeTaskId ?? '';
    },
    async rehearse(InstanceId, ImageId) {
      const asked = { InstanceId, ImageId, DeleteReplacedRootVolume: true, DryRun: true };
      await call('ec2:CreateReplaceRootVolumeTask', () =>
        ec2.send(new sdk.CreateReplaceRootVolumeTaskCommand(asked)).catch(undefinedOn('DryRunOperation')),
      );
    },
    async newestTask(id) {
      const all = await allPages('tasks', async (NextToken) => {
        const Filters = [{ Name: 'instance-id', Values: [id] }];
        const page = await call('ec2:DescribeReplaceRootVolumeTasks', () =>
          ec2.send(new sdk.DescribeReplaceRootVolumeTasksCommand({ Filters, NextToken })),
        );
        return { items: page.ReplaceRootVolumeTasks ?? [], next: page.NextToken };
      });
      const task = all.toSorted((a, b) => (a.StartTime ?? '').localeCompare(b.StartTime ?? '')).at(-1);
      return (
        task && { id: task.ReplaceRootVolumeTaskId ?? '', state: task.TaskState ?? '', image: task.ImageId }
      );
    },
  };
};
