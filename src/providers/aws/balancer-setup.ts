/** Reads target groups and their load balancers, in AWS's own fields. */

import type { AwsSource } from './client.ts';
import { send } from './send.ts';

type Attribute = { readonly Key?: string | undefined; readonly Value?: string | undefined };

const byKey = (attributes: readonly Attribute[] = []): { readonly [key: string]: string | undefined } =>
  Object.fromEntries(attributes.map(({ Key, Value }) => [Key, Value]));

const readTargetGroup = async (source: AwsSource, TargetGroupArn: string) => {
  const { sdk, elb } = await source.clients.review();
  const { TargetGroups } = await send(
    source,
    'elasticloadbalancing:DescribeTargetGroups',
    elb,
    new sdk.DescribeTargetGroupsCommand({ TargetGroupArns: [TargetGroupArn] }),
  );
  const { Attributes } = await send(
    source,
    'elasticloadbalancing:DescribeTargetGroupAttributes',
    elb,
    new sdk.DescribeTargetGroupAttributesCommand({ TargetGroupArn }),
  );
  return { ...TargetGroups?.[0], attributes: byKey(Attributes) };
};

const readBalancer = async (source: AwsSource, LoadBalancerArn: string) => {
  const { sdk, elb } = await source.clients.review();
  const { LoadBalancers } = await send(
    source,
    'elasticloadbalancing:DescribeLoadBalancers',
    elb,
    new sdk.DescribeLoadBalancersCommand({ LoadBalancerArns: [LoadBalancerArn] }),
  );
  const { Attributes } = await send(
    source,
    'elasticloadbalancing:DescribeLoadBalancerAttributes',
    elb,
    new sdk.DescribeLoadBalancerAttributesCommand({ LoadBalancerArn }),
  );
  return { ...LoadBalancers?.[0], attributes: byKey(Attributes) };
};

/** Each balancer with those of the target groups that it uses. A target group that none uses gets no clients, and is left out. */
export const readBalancers = async (source: AwsSource, targetGroups: readonly string[]) => {
  const all = await Promise.all(targetGroups.map((arn) => readTargetGroup(source, arn)));
  const used = new Set(all.flatMap(({ LoadBalancerArns = [] }) => LoadBalancerArns));
  return Promise.all(
    [...used].map(async (arn) => ({
      ...(await readBalancer(source, arn)),
      targetGroups: all.filter(({ LoadBalancerArns }) => LoadBalancerArns?.includes(arn)),
    })),
  );
};

export type BalancerSetup = Awaited<ReturnType<typeof readBalancers>>[number];
