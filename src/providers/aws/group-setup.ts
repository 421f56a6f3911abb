/** Reads how an Auto Scaling group is set up, in AWS's own fields. Each part needs its own permission. */

import { ProviderError } from '../../model/errors.ts';
import type { AwsSource } from './client.ts';
import { send } from './send.ts';

export const readGroupSetup = async (source: AwsSource, name: string) => {
  const { sdk, autoScaling } = await source.clients.review();
  const action = 'autoscaling:DescribeAutoScalingGroups';
  const command = new sdk.DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] });
  const answer = await send(source, action, autoScaling, command);
  const [group] = answer.AutoScalingGroups ?? [];
  if (group !== undefined) return group;
  throw new ProviderError(
    'not-found',
    `${source.where(action)}: the answer lacks the group ${name}`,
    'try it again',
  );
};

export type GroupSetup = Partial<Awaited<ReturnType<typeof readGroupSetup>>>;

export const readHooks = async (source: AwsSource, { AutoScalingGroupName }: GroupSetup) => {
  const { sdk, autoScaling } = await source.clients.review();
  const command = new sdk.DescribeLifecycleHooksCommand({ AutoScalingGroupName });
  const answer = await send(source, 'autoscaling:DescribeLifecycleHooks', autoScaling, command);
  return answer.LifecycleHooks ?? [];
};

/** The newest instance refresh. AWS lists those of the last six weeks. */
export const readRefresh = async (source: AwsSource, { AutoScalingGroupName }: GroupSetup) => {
  const { sdk, autoScaling } = await source.clients.review();
  const command = new sdk.DescribeInstanceRefreshesCommand({ AutoScalingGroupName, MaxRecords: 1 });
  const answer = await send(source, 'autoscaling:DescribeInstanceRefreshes', autoScaling, command);
  return answer.InstanceRefreshes?.[0];
};

/** The versions that the group launches from. None for a group with a launch configuration. */
export const readTemplates = async (source: AwsSource, group: GroupSetup, resolves?: true) => {
  const { sdk, ec2 } = await source.clients.review();
  const mixed = group.MixedInstancesPolicy?.LaunchTemplate;
  const named = [
    group.LaunchTemplate,
    ...[mixed, ...(mixed?.Overrides ?? [])].map((one) => one?.LaunchTemplateSpecification),
  ].filter((one) => one !== undefined);
  const distinct = new Map(named.map((one) => [JSON.stringify(one), one]));
  const answers = [...distinct.values()].map(({ LaunchTemplateId, LaunchTemplateName, Version }) => {
    // The group lists both id and name, and EC2 accepts only one.
    const which = LaunchTemplateId ? { LaunchTemplateId } : { LaunchTemplateName };
    const command = new sdk.DescribeLaunchTemplateVersionsCommand({
      ...which,
      Versions: [Version || '$Default'],
      // The template may name a parameter of SSM instead of an image.
      ResolveAlias: resolves,
    });
    return send(source, 'ec2:DescribeLaunchTemplateVersions', ec2, command);
  });
  return (await Promise.all(answers)).flatMap((answer) => answer.LaunchTemplateVersions ?? []);
};

/** The running instances, which may come from older templates. */
export const readInstances = async (source: AwsSource, { Instances = [] }: GroupSetup) => {
  if (Instances.length === 0) return [];
  const { sdk, ec2 } = await source.clients.review();
  const command = new sdk.DescribeInstancesCommand({
    InstanceIds: Instances.flatMap((one) => one.InstanceId ?? []),
  });
  const { Reservations = [] } = await send(source, 'ec2:DescribeInstances', ec2, command);
  return Reservations.flatMap((one) => one.Instances ?? []).filter(({ State }) => State?.Name === 'running');
};

export type HookSetup = Awaited<ReturnType<typeof readHooks>>[number];
export type RefreshSetup = Awaited<ReturnType<typeof readRefresh>>;
export type TemplateSetup = Awaited<ReturnType<typeof readTemplates>>[number];
export type InstanceSetup = Awaited<ReturnType<typeof readInstances>>[number];
