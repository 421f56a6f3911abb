/** Lists: paged as AWS pages them, in another order, partial, empty, with an empty page in between. */
import {
  DescribeAutoScalingGroupsCommand,
  DescribeAutoScalingInstancesCommand,
  paginateDescribeAutoScalingGroups,
} from '@aws-sdk/client-auto-scaling';
import { DescribeInstancesCommand, paginateDescribeInstances } from '@aws-sdk/client-ec2';
import { describe, expect, it } from 'vitest';
import { errorName, useAws } from './harness.ts';

const use = useAws();
const instances = [{ address: '10.77.0.11' }, { address: '10.77.0.12' }, { address: '10.77.1.13' }];

describe('DescribeAutoScalingGroups', () => {
  it('gives 50 groups a page unless asked, and never more than 100', async () => {
    const { aws, autoscaling } = use();
    for (let n = 0; n < 120; n++) await aws.world.syntheticGroup({ name: `g${n}`, size: 1 });
    const pages: number[] = [];
    for await (const page of paginateDescribeAutoScalingGroups({ client: autoscaling }, {})) {
      pages.push(page.AutoScalingGroups?.length ?? 0);
    }
    expect(pages).toEqual([50, 50, 20]);
    const most = await autoscaling.send(new DescribeAutoScalingGroupsCommand({ MaxRecords: 100 }));
    expect(most.AutoScalingGroups).toHaveLength(100);
    expect(await errorName(autoscaling.send(new DescribeAutoScalingGroupsCommand({ MaxRecords: 101 })))).toBe(
      'ValidationError',
    );
    const madeUp = new DescribeAutoScalingGroupsCommand({ NextToken: 'made up' });
    expect(await errorName(autoscaling.send(madeUp))).toBe('InvalidNextToken');
  });

  it('shows groups of moto and synthetic ones together', async () => {
    const { aws, autoscaling } = use();
    await aws.world.createGroup({ name: 'orders', instances: [] });
    await aws.world.syntheticGroup({ name: 'bench', size: 2 });
    const ask = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: ['orders', 'bench', 'none'] });
    const { AutoScalingGroups = [] } = await autoscaling.send(ask);
    expect(AutoScalingGroups.map((g) => [g.AutoScalingGroupName, g.Instances?.length])).toEqual([
      ['orders', 0],
      ['bench', 2],
    ]);
  });
});

describe('DescribeAutoScalingInstances', () => {
  it('takes and gives at most 50', async () => {
    const { aws, autoscaling } = use();
    const ids = [...(await aws.world.syntheticGroup({ name: 'bench', size: 1000 }))];
    const some = await autoscaling.send(
      new DescribeAutoScalingInstancesCommand({ InstanceIds: ids.slice(0, 50) }),
    );
    expect(some.AutoScalingInstances?.map((i) => i.InstanceId)).toEqual(ids.slice(0, 50));
    const many = new DescribeAutoScalingInstancesCommand({ InstanceIds: ids.slice(0, 51) });
    expect(await errorName(autoscaling.send(many))).toBe('ValidationError');
  });
});

describe('DescribeInstances', () => {
  it('takes a thousand ids at once, and no MaxResults beside them', async () => {
    const { aws, ec2 } = use();
    const ids = [...(await aws.world.syntheticGroup({ name: 'bench', size: 1000 }))];
    const { Reservations = [] } = await ec2.send(new DescribeInstancesCommand({ InstanceIds: ids }));
    const addresses = new Set(Reservations.flatMap((r) => r.Instances ?? []).map((i) => i.PrivateIpAddress));
    expect(addresses.size).toBe(1000);
    const both = new DescribeInstancesCommand({ InstanceIds: ids.slice(0, 2), MaxResults: 5 });
    expect(await errorName(ec2.send(both))).toBe('InvalidParameterCombination');
  });

  it('pages instances, not reservations', async () => {
    const { aws, ec2 } = use();
    await aws.world.createGroup({ name: 'orders', instances });
    const pages: (string | undefined)[][] = [];
    for await (const page of paginateDescribeInstances({ client: ec2, pageSize: 2 }, {})) {
      pages.push((page.Reservations ?? []).flatMap((r) => r.Instances ?? []).map((i) => i.PrivateIpAddress));
    }
    expect(pages).toEqual([['10.77.0.11', '10.77.0.12'], ['10.77.1.13']]);
  });
});

describe('answers that are wrong in content', () => {
  const ask = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: ['orders'] });
  const seen = async (): Promise<readonly number[]> => {
    const { autoscaling } = use();
    const { AutoScalingGroups = [] } = await autoscaling.send(ask);
    return AutoScalingGroups.map((g) => g.Instances?.length ?? 0);
  };

  it('are empty, then partial, then whole', async () => {
    const { aws } = use();
    await aws.world.createGroup({ name: 'orders', instances });
    await aws.faults.add({ kind: 'empty', service: 'autoscaling' });
    expect(await seen()).toEqual([]);
    await aws.faults.add({ kind: 'partial', keep: 1, service: 'autoscaling' });
    expect(await seen()).toEqual([1]);
    expect(await seen()).toEqual([3]);
  });

  it('come in another order', async () => {
    const { aws, autoscaling } = use();
    const group = await aws.world.createGroup({ name: 'orders', instances });
    await aws.faults.add({ kind: 'reorder', service: 'autoscaling' });
    const { AutoScalingGroups: [shown] = [] } = await autoscaling.send(ask);
    expect(shown?.Instances?.map((i) => i.InstanceId)).toEqual(group.instances.map((i) => i.id).reverse());
  });

  it('begin with an empty page whose token leads to the real one', async () => {
    const { aws, autoscaling } = use();
    await aws.world.createGroup({ name: 'orders', instances });
    await aws.faults.add({ kind: 'empty-page', service: 'autoscaling', count: 2 });
    const pages: number[] = [];
    const names = { AutoScalingGroupNames: ['orders'] };
    for await (const page of paginateDescribeAutoScalingGroups({ client: autoscaling }, names)) {
      pages.push(page.AutoScalingGroups?.length ?? 0);
    }
    expect(pages).toEqual([0, 0, 1]);
  });
});
