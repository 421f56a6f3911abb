/** Faults: ordered, delivered as often as ordered, to whom they were ordered for, and seen by the real SDK. */
import { DescribeAutoScalingGroupsCommand } from '@aws-sdk/client-auto-scaling';
import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { GetSecretValueCommand } from '@aws-sdk/client-secrets-manager';
import { GetParameterCommand, PutParameterCommand } from '@aws-sdk/client-ssm';
import { describe, expect, it } from 'vitest';
import { startAws } from '../../../lab/aws/index.ts';
import { errorName, useAws } from './harness.ts';

const use = useAws({ requestTimeout: 2_000 });
const groups = new DescribeAutoScalingGroupsCommand({});

describe('throttling', () => {
  it('comes under the name that each service has for it', async () => {
    const { aws, ec2, autoscaling, ssm, secrets } = use();
    await aws.faults.add({ kind: 'throttle', count: 4 });
    expect(await errorName(ec2.send(new DescribeInstancesCommand({})))).toBe('RequestLimitExceeded');
    expect(await errorName(autoscaling.send(groups))).toBe('Throttling');
    expect(await errorName(ssm.send(new GetParameterCommand({ Name: '/a' })))).toBe('ThrottlingException');
    expect(await errorName(secrets.send(new GetSecretValueCommand({ SecretId: 'a' })))).toBe(
      'ThrottlingException',
    );
  });

  it('ends when it was delivered as often as ordered', async () => {
    const { aws, autoscaling } = use();
    const fault = await aws.faults.add({ kind: 'throttle', service: 'autoscaling', count: 2 });
    const seen = [];
    for (let n = 0; n < 4; n++) seen.push(await errorName(autoscaling.send(groups)));
    expect(seen).toEqual(['Throttling', 'Throttling', 'none', 'none']);
    expect(await fault.delivered()).toBe(2);
  });

  it('touches only the action it names', async () => {
    const { aws, autoscaling, ec2 } = use();
    await aws.faults.add({ kind: 'throttle', action: 'DescribeAutoScalingGroups' });
    expect(await errorName(ec2.send(new DescribeInstancesCommand({})))).toBe('none');
    expect(await errorName(autoscaling.send(groups))).toBe('Throttling');
  });
});

describe('a fault that no call triggered', () => {
  it('fails the assertion by name', async () => {
    const { aws } = use();
    await aws.faults.add({ kind: 'throttle', service: 'ssm', host: '10.9.9.9', count: 3 });
    await expect(aws.faults.assertDelivered()).rejects.toThrow(
      'faults that did not happen:\nthrottle on ssm any action from 10.9.9.9: ordered 3 times, delivered 0 times',
    );
    await aws.faults.clear();
  });

  it('is not said to be delivered when the list was too short to be changed', async () => {
    const { aws, autoscaling } = use();
    const fault = await aws.faults.add({ kind: 'reorder', service: 'autoscaling', count: 'always' });
    await autoscaling.send(groups);
    expect(await fault.delivered()).toBe(0);
    await expect(aws.faults.assertDelivered()).rejects.toThrow('ordered at least once, delivered 0 times');
    await fault.clear();
  });
});

describe('errors', () => {
  it('deny access in words that name the action', async () => {
    const { aws, autoscaling, ssm } = use();
    await aws.faults.add({ kind: 'denied', count: 2 });
    const send = autoscaling.send(groups);
    await expect(send).rejects.toThrow('is not authorized to perform: autoscaling:DescribeAutoScalingGroups');
    expect(await errorName(ssm.send(new GetParameterCommand({ Name: '/a' })))).toBe('AccessDeniedException');
  });

  it('have the status that was ordered', async () => {
    const { aws, ssm } = use();
    await aws.faults.add({ kind: 'error', status: 500 });
    const failing = ssm.send(new GetParameterCommand({ Name: '/a' }));
    await expect(failing).rejects.toMatchObject({
      name: 'InternalServerError',
      $metadata: { httpStatusCode: 500 },
    });
  });

  it('call a clock wrong, with the Date by which it is wrong', async () => {
    const { aws, ec2 } = use();
    await aws.faults.add({ kind: 'skew', offsetMs: 3_600_000 });
    expect(await errorName(ec2.send(new DescribeInstancesCommand({})))).toBe('RequestTimeTooSkewed');
    // The SDK reads it and corrects itself: by an hour, up to the second that a Date has.
    expect(Math.round(ec2.config.systemClockOffset / 10_000)).toBe(360);
    ec2.config.systemClockOffset = 0;
  });

  it('refuse what was signed six minutes away, as AWS does', async () => {
    const { ssm } = use();
    ssm.config.systemClockOffset = 360_000;
    expect(await errorName(ssm.send(new GetParameterCommand({ Name: '/a' })))).toBe(
      'InvalidSignatureException',
    );
    ssm.config.systemClockOffset = 0;
  });
});

describe('a bad network', () => {
  it('is silent until the fault is cleared', async () => {
    const { aws, ssm } = use();
    const partition = await aws.faults.partition({ service: 'ssm', host: '127.0.0.1' });
    expect(await errorName(ssm.send(new GetParameterCommand({ Name: '/a' })))).toBe('TimeoutError');
    expect(await partition.delivered()).toBe(1);
    await partition.clear();
    expect(await errorName(ssm.send(new GetParameterCommand({ Name: '/a' })))).toBe('ParameterNotFound');
  });

  it('cuts off one host and no other', async () => {
    const { aws, ssm } = use();
    await aws.faults.partition({ service: 'ssm', host: '127.0.0.77' });
    expect(await errorName(ssm.send(new GetParameterCommand({ Name: '/a' })))).toBe('ParameterNotFound');
    await aws.faults.clear();
  });

  it('drops a create before its effect', async () => {
    const { aws, ssm } = use();
    await aws.faults.add({ kind: 'drop', action: 'PutParameter' });
    const put = new PutParameterCommand({ Name: '/a', Value: '1', Type: 'String' });
    expect(await errorName(ssm.send(put))).toBe('TimeoutError');
    expect(await aws.world.parameters('/')).toEqual({});
  });

  it('loses the answer of a create that had its effect', async () => {
    const { aws, ssm } = use();
    await aws.faults.add({ kind: 'drop', action: 'PutParameter', after: true });
    const put = new PutParameterCommand({ Name: '/a', Value: '1', Type: 'String' });
    expect(await errorName(ssm.send(put))).toBe('TimeoutError');
    expect(await aws.world.parameters('/')).toEqual({ '/a': '1' });
  });

  it('is slow, and the call log says how slow', async () => {
    const { aws, ssm } = use();
    await aws.faults.add({ kind: 'latency', ms: 150, service: 'ssm' });
    await errorName(ssm.send(new GetParameterCommand({ Name: '/a' })));
    const [call] = await aws.calls.list({ service: 'ssm' });
    expect(call).toMatchObject({ action: 'GetParameter', host: '127.0.0.1', status: 400 });
    expect(call?.ms).toBeGreaterThanOrEqual(149);
  });
});

describe('the SDK with its three attempts', () => {
  it('gets over two throttlings, and the call log counts all three', async () => {
    const aws = await startAws({ mode: 'loopback', moto: false });
    try {
      const { AutoScalingClient } = await import('@aws-sdk/client-auto-scaling');
      const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
      const patient = new AutoScalingClient({ endpoint: aws.endpoint, region: 'eu-west-1', credentials });
      await aws.world.syntheticGroup({ name: 'orders', size: 3 });
      await aws.faults.add({ kind: 'throttle', count: 2 });
      const ask = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: ['orders'] });
      expect((await patient.send(ask)).AutoScalingGroups).toHaveLength(1);
      expect(await aws.calls.count({ action: 'DescribeAutoScalingGroups' })).toBe(3);
      await aws.faults.assertDelivered();
    } finally {
      await aws.stop();
    }
  });
});
