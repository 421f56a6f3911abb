/** What the emulator does not know must fail the test, not look like an outage. */
import { StartInstanceRefreshCommand } from '@aws-sdk/client-auto-scaling';
import { RotateSecretCommand } from '@aws-sdk/client-secrets-manager';
import { DescribeInstanceInformationCommand, SendCommandCommand } from '@aws-sdk/client-ssm';
import { describe, expect, it } from 'vitest';
import { errorName, useAws } from './harness.ts';

const use = useAws();

describe('an action that moto does not have', () => {
  it('is answered 501 in the query protocol, and recorded', async () => {
    const { aws, autoscaling } = use();
    const refresh = autoscaling.send(new StartInstanceRefreshCommand({ AutoScalingGroupName: 'orders' }));
    await expect(refresh).rejects.toMatchObject({
      name: 'NotImplementedByEmulator',
      $metadata: { httpStatusCode: 501, attempts: 1 },
    });
    await expect(aws.assertNoUnknownActions()).rejects.toThrow(
      'actions that the emulated AWS does not know:\nautoscaling StartInstanceRefresh from 127.0.0.1: moto answered 500',
    );
    await aws.reset();
    await expect(aws.assertNoUnknownActions()).resolves.toBeUndefined();
  });

  it('is answered 501 in the JSON protocol, and recorded', async () => {
    const { aws, ssm } = use();
    const ask = ssm.send(new DescribeInstanceInformationCommand({}));
    expect(await errorName(ask)).toBe('NotImplementedByEmulator');
    expect(await aws.unknownActions()).toMatchObject([
      { service: 'ssm', action: 'DescribeInstanceInformation' },
    ]);
    await aws.reset();
  });

  it('is not pretended either where moto would', async () => {
    const { aws, ssm, secrets } = use();
    const command = new SendCommandCommand({ DocumentName: 'AWS-RunShellScript', InstanceIds: ['i-1'] });
    expect(await errorName(ssm.send(command))).toBe('NotImplementedByEmulator');
    const rotate = secrets.send(new RotateSecretCommand({ SecretId: 'a' }));
    expect(await errorName(rotate)).toBe('NotImplementedByEmulator');
    expect((await aws.unknownActions()).map((u) => u.because)).toEqual([
      'moto runs nothing and targets every instance',
      'moto makes versions that AWS would not; rotate by PutSecretValue',
    ]);
    await aws.reset();
  });
});

describe('a call that is none of AWS', () => {
  it('is recorded with where it came from', async () => {
    const { aws } = use();
    const answer = await fetch(`${aws.endpoint}/health`);
    expect(answer.status).toBe(501);
    expect(await aws.unknownActions()).toMatchObject([
      { service: 'unknown', action: 'GET /health', host: '127.0.0.1' },
    ]);
    await aws.reset();
  });
});
