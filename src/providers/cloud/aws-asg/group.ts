/** Reads an Auto Scaling group by name, or several by their tags. The result has every page, or is an error. */

import { batches } from '../../../lib/batches.ts';
import { ProviderError } from '../../../model/errors.ts';
import type { AwsSource } from '../../aws/client.ts';
import { badAnswer } from '../../aws/errors.ts';
import { allPages } from '../../aws/pages.ts';
import { send } from '../../aws/send.ts';
import { uniquePart } from './lifecycle.ts';

/** The groups that are the cluster: one by its name, or all that have these tags. */
export type Selection = { readonly name: string } | { readonly tags: { readonly [key: string]: string } };

export const nameOfSelection = (selection: Selection): string =>
  'name' in selection
    ? selection.name
    : Object.entries(selection.tags)
        .map(([key, value]) => `${key}=${value}`)
        .join(' ');

export interface GroupReading {
  /** The unique part of the first group's ARN. */
  readonly unique: string;
  readonly names: ReadonlySet<string>;
  /** The sum of the groups' desired sizes. */
  readonly desired: number;
  /** A load balancer is attached. */
  readonly balanced: boolean;
  /** Instance id → its lifecycle state in the group, and its zone. */
  readonly instances: ReadonlyMap<string, { readonly state: string; readonly zone?: string }>;
}

const incomplete = (what: string, why: string): ProviderError =>
  badAnswer(`${what}: ${why}; the last complete list is kept`);

const action = 'autoscaling:DescribeAutoScalingGroups';

type Asked =
  { readonly AutoScalingGroupNames: string[] } | { readonly Filters: { Name: string; Values: string[] }[] };

const questionOf = (selection: Selection): Asked =>
  'name' in selection
    ? { AutoScalingGroupNames: [selection.name] }
    : {
        Filters: Object.entries(selection.tags).map(([key, value]) => ({
          Name: `tag:${key}`,
          Values: [value],
        })),
      };

const describe = async (source: AwsSource, asked?: Asked) => {
  const { sdk, client } = await source.clients.autoScaling();
  return allPages(source.where(action), async (token) => {
    const command = new sdk.DescribeAutoScalingGroupsCommand({ ...asked, MaxRecords: 100, NextToken: token });
    const answer = await send(source, action, client, command);
    return { items: answer.AutoScalingGroups ?? [], next: answer.NextToken };
  });
};

type SdkGroup = Awaited<ReturnType<typeof describe>>[number];

/** Checks the filter again. If the API ignored it, this cluster would get the hosts of all other groups. */
const isSelected = (selection: Selection, { AutoScalingGroupName, Tags = [] }: SdkGroup): boolean =>
  'name' in selection
    ? AutoScalingGroupName === selection.name
    : Object.entries(selection.tags).every(([key, value]) =>
        Tags.some((tag) => tag.Key === key && tag.Value === value),
      );

const remedyFor = (selection: Selection): string =>
  `check cluster.${'name' in selection ? 'group' : 'group_tags'}, and the region and account of this host`;

/** A group may come in parts, each with some of its instances. */
const desiredBy = (what: string, parts: readonly SdkGroup[]): number => {
  const byName = new Map(parts.map((part) => [part.AutoScalingGroupName, part.DesiredCapacity]));
  const wanted = [...byName].map(([name, desired]) => {
    if (desired !== undefined) return desired;
    throw incomplete(what, `the group ${name} came without DesiredCapacity`);
  });
  return wanted.reduce((sum, one) => sum + one, 0);
};

export const readGroup = async (source: AwsSource, selection: Selection): Promise<GroupReading> => {
  const what = source.where(action);
  const group = nameOfSelection(selection);
  const parts = (await describe(source, questionOf(selection))).filter((g) => isSelected(selection, g));
  const first = parts[0];
  if (first === undefined)
    throw new ProviderError(
      'not-found',
      `${what}: there is no Auto Scaling group ${group}`,
      remedyFor(selection),
    );
  const unique = uniquePart(first.AutoScalingGroupARN ?? '');
  if (unique === undefined) throw incomplete(what, `the group ${group} came without ARN`);
  const desired = desiredBy(what, parts);
  const instances = new Map<string, { state: string; zone?: string }>();
  for (const one of parts.flatMap((part) => part.Instances ?? [])) {
    if (one.InstanceId === undefined) throw incomplete(what, `an instance of ${group} came without an id`);
    const zone = one.AvailabilityZone;
    instances.set(one.InstanceId, {
      state: one.LifecycleState ?? '',
      ...(zone === undefined ? {} : { zone }),
    });
  }
  if (instances.size === 0) throw incomplete(what, `the group ${group} came without instances`);
  const balanced = parts.some(
    ({ TargetGroupARNs = [], LoadBalancerNames = [] }) =>
      TargetGroupARNs.length + LoadBalancerNames.length > 0,
  );
  return {
    unique,
    desired,
    balanced,
    instances,
    names: new Set(parts.map((part) => part.AutoScalingGroupName ?? '')),
  };
};

/** The cluster's groups, including any in `asked` that belong to it. A query by tags may have missed one. */
export const ownGroups = async (
  source: AwsSource,
  selection: Selection,
  { names }: GroupReading,
  asked: readonly string[],
): Promise<ReadonlySet<string>> => {
  const others = [...new Set(asked)].filter((name) => name !== '' && !names.has(name));
  if ('name' in selection || others.length === 0) return names;
  const found = await describe(source, { AutoScalingGroupNames: others });
  const missing = others.find((name) => !found.some((group) => group.AutoScalingGroupName === name));
  if (missing !== undefined)
    throw incomplete(source.where(action), `the group ${missing} has instances and was not in the answer`);
  const own = found.filter((group) => isSelected(selection, group));
  return new Set([...names, ...own.map((group) => group.AutoScalingGroupName ?? '')]);
};

/** Every group of the account and region: the unique part of its ARN → its name. */
export const readAllGroups = async (source: AwsSource): Promise<ReadonlyMap<string, string>> =>
  new Map(
    (await describe(source)).map((group) => [
      uniquePart(group.AutoScalingGroupARN ?? '') ?? '',
      group.AutoScalingGroupName ?? '',
    ]),
  );

/** The most ids that Auto Scaling accepts in one call. */
const mostIds = 50;

/** Instance id → group name. It uses a different API call than `readGroup`. */
export const readGroupNames = async (
  source: AwsSource,
  ids: readonly string[],
): Promise<ReadonlyMap<string, string>> => {
  const question = 'autoscaling:DescribeAutoScalingInstances';
  const { sdk, client } = await source.clients.autoScaling();
  const read = (InstanceIds: string[]) =>
    allPages(source.where(question), async (token) => {
      const command = new sdk.DescribeAutoScalingInstancesCommand({ InstanceIds, NextToken: token });
      const answer = await send(source, question, client, command);
      return { items: answer.AutoScalingInstances ?? [], next: answer.NextToken };
    });
  const found = (await Promise.all(batches(ids, mostIds).map(read))).flat();
  return new Map(found.map((i) => [i.InstanceId ?? '', i.AutoScalingGroupName ?? '']));
};
