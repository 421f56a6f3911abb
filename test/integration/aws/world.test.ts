/** The world's helpers: groups, replacements, secrets, and a state that comes back the same. */
import { DescribeAutoScalingGroupsCommand } from '@aws-sdk/client-auto-scaling';
import { DescribeImagesCommand, DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { GetSecretValueCommand } from '@aws-sdk/client-secrets-manager';
import { describe, expect, it } from 'vitest';
import { errorName, useAws } from './harness.ts';

const use = useAws();
const three = ['10.77.0.11', '10.77.0.12', '10.77.0.13'].map((address) => ({ address }));

async function group(name = 'orders') {
  const ask = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] });
  const { AutoScalingGroups: [found] = [] } = await use().autoscaling.send(ask);
  return {
    arn: found?.AutoScalingGroupARN,
    desired: found?.DesiredCapacity,
    ids: found?.Instances?.map((i) => i.InstanceId),
  };
}

describe('a group', () => {
  it('may want more instances than it has, and launches none', async () => {
    const { world } = use().aws;
    const made = await world.createGroup({ name: 'orders', instances: three.slice(0, 2), desired: 3 });
    expect(await group()).toEqual({ arn: made.arn, desired: 3, ids: made.instances.map((i) => i.id) });
    await world.setDesired('orders', 5);
    expect((await group()).desired).toBe(5);
  });

  it('is another one when it is made again under the same name', async () => {
    const { world } = use().aws;
    const first = await world.createGroup({ name: 'orders', instances: three });
    await world.deleteGroup('orders');
    const second = await world.createGroup({ name: 'orders', instances: three });
    expect(second.arn).not.toBe(first.arn);
    expect(second.instances.map((i) => i.address)).toEqual(first.instances.map((i) => i.address));
  });
});

describe('a terminated instance', () => {
  it('leaves its address to its replacement, and is not found once forgotten', async () => {
    const { aws, ec2 } = use();
    const { instances } = await aws.world.createGroup({ name: 'orders', instances: three });
    const dead = instances[0]?.id ?? '';
    await aws.world.terminate(dead);
    const replacement = await aws.world.addInstance('orders', { address: '10.77.0.11' });
    expect(replacement.id).not.toBe(dead);
    expect((await group()).ids).toContain(replacement.id);
    const ask = new DescribeInstancesCommand({ InstanceIds: [dead] });
    const { Reservations: [found] = [] } = await ec2.send(ask);
    const [instance] = found?.Instances ?? [];
    expect(instance).toMatchObject({ InstanceId: dead, State: { Name: 'terminated' } });
    expect(instance?.PrivateIpAddress).toBeUndefined();
    expect(instance?.Tags).toContainEqual({ Key: 'aws:autoscaling:groupName', Value: 'orders' });
    await aws.world.forget(dead);
    expect(await errorName(ec2.send(ask))).toBe('InvalidInstanceID.NotFound');
  });

  it('is still there when it was only detached', async () => {
    const { aws, ec2 } = use();
    const { instances } = await aws.world.createGroup({ name: 'orders', instances: three });
    const id = instances[2]?.id ?? '';
    await aws.world.detach(id);
    expect((await group()).ids).not.toContain(id);
    const { Reservations: [found] = [] } = await ec2.send(
      new DescribeInstancesCommand({ InstanceIds: [id] }),
    );
    expect(found?.Instances?.[0]?.State?.Name).toBe('running');
  });
});

describe('a secret', () => {
  it('keeps the value before a rotation as AWSPREVIOUS', async () => {
    const { aws, secrets } = use();
    await aws.world.putSecret('orders/mysql', { orchestrator: 'first' });
    await aws.world.rotateSecret('orders/mysql', { orchestrator: 'second' });
    const at = async (VersionStage: string): Promise<string | undefined> =>
      (await secrets.send(new GetSecretValueCommand({ SecretId: 'orders/mysql', VersionStage })))
        .SecretString;
    expect(await at('AWSCURRENT')).toBe('{"orchestrator":"second"}');
    expect(await at('AWSPREVIOUS')).toBe('{"orchestrator":"first"}');
  });
});

describe('images', () => {
  it('are those of the fixture, by owner and name', async () => {
    const ask = new DescribeImagesCommand({
      Owners: ['123456789012'],
      Filters: [{ Name: 'name', Values: ['hostkeel-*'] }],
    });
    const { Images = [] } = await use().ec2.send(ask);
    expect(Images.map((i) => i.Name).sort()).toEqual([
      'hostkeel-2026.10.01-amd64',
      'hostkeel-2026.11.01-amd64',
    ]);
  });
});

describe('a saved world', () => {
  it('comes back with the same ids, ARN, parameters, tags and lifecycle', async () => {
    const { aws } = use();
    const { world } = aws;
    const made = await world.createGroup({ name: 'orders', instances: three, desired: 4 });
    const first = made.instances[0]?.id ?? '';
    await world.putParameter('/hostkeel/a', '1');
    await world.setTag(first, 'role', 'writer');
    expect(await world.tags(first)).toMatchObject({ role: 'writer' });
    await world.setLifecycle(first, 'Pending:Wait');
    const saved = await world.save();
    await aws.reset();
    expect((await group()).arn).toBeUndefined();
    await world.restore(saved);
    expect(await group()).toEqual({ arn: made.arn, desired: 4, ids: made.instances.map((i) => i.id) });
    expect(await world.group('orders')).toEqual(made);
    expect(await world.parameters('/')).toEqual({ '/hostkeel/a': '1' });
    expect((await world.lifecycle(first))?.state).toBe('Pending:Wait');
    const put = { method: 'PUT', headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '60' } };
    const at = made.instances[0]?.metadataEndpoint ?? '';
    const token = await (await fetch(`${at}/latest/api/token`, put)).text();
    const headers = { 'x-aws-ec2-metadata-token': token };
    const tag = await fetch(`${at}/latest/meta-data/tags/instance/role`, { headers });
    expect(await tag.text()).toBe('writer');
  });
});
