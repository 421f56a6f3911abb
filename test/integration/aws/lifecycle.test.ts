/** Lifecycle states and hooks, which moto lacks. */
import {
  CompleteLifecycleActionCommand,
  DescribeAutoScalingGroupsCommand,
  DescribeAutoScalingInstancesCommand,
  RecordLifecycleActionHeartbeatCommand,
} from '@aws-sdk/client-auto-scaling';
import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../lab/aws/index.ts';
import { errorName, useAws } from './harness.ts';

const use = useAws();

async function oneInstance(): Promise<Instance> {
  const { instances } = await use().aws.world.createGroup({
    name: 'orders',
    instances: [{ address: '10.77.0.11' }],
  });
  const [only] = instances;
  if (only === undefined) throw new Error('the group has no instance');
  return only;
}

async function states(id: string): Promise<readonly (string | undefined)[]> {
  const { autoscaling } = use();
  const { AutoScalingGroups = [] } = await autoscaling.send(new DescribeAutoScalingGroupsCommand({}));
  const single = await autoscaling.send(new DescribeAutoScalingInstancesCommand({ InstanceIds: [id] }));
  return [
    ...AutoScalingGroups.flatMap((g) => g.Instances ?? []).map((i) => i.LifecycleState),
    ...(single.AutoScalingInstances ?? []).map((i) => i.LifecycleState),
  ];
}

const complete = (id: string, result: 'CONTINUE' | 'ABANDON', hook = 'hook') =>
  new CompleteLifecycleActionCommand({
    AutoScalingGroupName: 'orders',
    LifecycleHookName: hook,
    InstanceId: id,
    LifecycleActionResult: result,
  });

describe('a lifecycle state', () => {
  it.each(['Pending', 'Pending:Wait', 'Terminating:Wait', 'Detached', 'Quarantined', 'Moonwalking'])(
    '%s is shown by both descriptions',
    async (state) => {
      const { id } = await oneInstance();
      await use().aws.world.setLifecycle(id, state);
      expect(await states(id)).toEqual([state, state]);
      await use().aws.world.setLifecycle(id, undefined);
      expect(await states(id)).toEqual(['InService', 'InService']);
    },
  );
});

describe('a lifecycle hook', () => {
  it('waits until it is completed, and launch continues', async () => {
    const { aws, autoscaling } = use();
    const { id } = await oneInstance();
    await aws.world.setLifecycle(id, 'Pending:Wait', { hook: 'join' });
    await autoscaling.send(complete(id, 'CONTINUE', 'join'));
    expect(await states(id)).toEqual(['InService', 'InService']);
    await expect(autoscaling.send(complete(id, 'CONTINUE', 'join'))).rejects.toThrow(
      `No active Lifecycle Action found with instance ID ${id}`,
    );
  });

  it('refuses the name of another hook', async () => {
    const { aws, autoscaling } = use();
    const { id } = await oneInstance();
    await aws.world.setLifecycle(id, 'Pending:Wait', { hook: 'join' });
    expect(await errorName(autoscaling.send(complete(id, 'CONTINUE', 'leave')))).toBe('ValidationError');
    expect(await states(id)).toEqual(['Pending:Wait', 'Pending:Wait']);
  });

  it('terminates what is completed on its way out: gone from the group, terminated in EC2, without address', async () => {
    const { aws, autoscaling, ec2 } = use();
    const { id } = await oneInstance();
    await aws.world.setLifecycle(id, 'Terminating:Wait');
    await autoscaling.send(complete(id, 'CONTINUE'));
    expect(await states(id)).toEqual([]);
    const { Reservations: [found] = [] } = await ec2.send(
      new DescribeInstancesCommand({ InstanceIds: [id] }),
    );
    expect(found?.Instances?.[0]?.State?.Name).toBe('terminated');
    expect(found?.Instances?.[0]?.PrivateIpAddress).toBeUndefined();
  });

  it('counts heartbeats, and gives up when none came in time', async () => {
    const { aws, autoscaling } = use();
    const { id } = await oneInstance();
    await aws.world.setLifecycle(id, 'Pending:Wait', { heartbeatTimeout: 1, defaultResult: 'CONTINUE' });
    const beat = { AutoScalingGroupName: 'orders', LifecycleHookName: 'hook', InstanceId: id };
    await autoscaling.send(new RecordLifecycleActionHeartbeatCommand(beat));
    expect(await aws.world.lifecycle(id)).toEqual({
      instance: id,
      state: 'Pending:Wait',
      hook: 'hook',
      heartbeats: 1,
    });
    await expect.poll(() => states(id), { timeout: 5000 }).toEqual(['InService', 'InService']);
  });
});
