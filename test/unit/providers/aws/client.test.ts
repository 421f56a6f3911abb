import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  actionsFor,
  fleetActions,
  iamActions,
  reviewActions,
} from '../../../../src/providers/aws/actions.ts';
import { createAws, settingsFor } from '../../../../src/providers/aws/client.ts';
import { endpointOf } from '../../../../src/providers/aws/endpoint.ts';
import { expectFault, within } from '../../../support/contract/limits.ts';

const providers = new URL('../../../../src/providers/', import.meta.url);
const files = readdirSync(providers, { recursive: true, encoding: 'utf8' }).filter((f) => f.endsWith('.ts'));
const stores = readdirSync(new URL('../backup/store/', providers)).map((name) => `../backup/store/${name}`);
const fleet = readdirSync(new URL('../fleet/aws/', providers)).map((name) => `../fleet/aws/${name}`);
const text = (file: string): string => readFileSync(new URL(file, providers), 'utf8');

describe('the AWS clients', () => {
  it('never fall back to metadata v1', () => {
    delete process.env.AWS_EC2_METADATA_V1_DISABLED;
    createAws({});
    expect(process.env.AWS_EC2_METADATA_V1_DISABLED).toBe('true');
  });

  it('have time-outs that throw, and say nothing on the console', () => {
    const { requestHandler, maxAttempts, retryMode, logger } = settingsFor('eu-west-1', 3);
    expect(requestHandler).toMatchObject({
      connectionTimeout: 1_900,
      requestTimeout: 5_000,
      throwOnRequestTimeout: true,
    });
    expect({ maxAttempts, retryMode }).toEqual({ maxAttempts: 3, retryMode: 'standard' });
    expect(logger).not.toBe(console);
  });

  it('are named in one folder, which is reached only by import()', () => {
    const naming = files.filter((f) => /from '@aws-sdk\//.test(text(f)));
    expect(naming.sort()).toEqual(
      [
        'auto-scaling',
        'cloudwatch',
        'credentials',
        'dynamodb',
        'ebs',
        'ec2',
        'fleet',
        'presigner',
        'review',
        'roots',
        'route-53',
        's3',
        'secrets-manager',
        'sns',
        'ssm',
        'sts',
      ].map((n) => `aws/clients/${n}.ts`),
    );
    const eager = files.filter((f) => /^(?!import type ).*from '[^']*\/clients\//m.test(text(f)));
    expect(eager).toEqual([]);
  });

  it('are made once per region, and not before they are needed', async () => {
    const aws = createAws({ AWS_REGION: 'eu-west-1' });
    const left = () => within(1_000);
    const clients = aws.source(undefined, left).clients;
    expect(aws.source('eu-west-1', left).clients).toBe(clients);
    expect(aws.source('eu-central-1', left).clients).not.toBe(clients);
    expect((await clients.ssm()).client).toBe((await clients.ssm()).client);
  });

  it('say how to set the region when it is unknown', async () => {
    const ask = async () => createAws({}).source(undefined, () => within(1_000));
    const error = await expectFault(ask(), 'invalid');
    expect(error.message).toBe(
      'the AWS region is not known: neither the instance metadata nor AWS_REGION provides it',
    );
  });
});

describe('endpointOf', () => {
  it.each([
    [{}, 'https://ssm.eu-west-1.amazonaws.com'],
    [{ AWS_ENDPOINT_URL: 'http://a' }, 'http://a'],
    [{ AWS_ENDPOINT_URL: 'http://a', AWS_ENDPOINT_URL_SSM: 'http://b' }, 'http://b'],
  ])('with %o asks at %s', (env, endpoint) => {
    expect(endpointOf('ssm:GetParameter', 'eu-west-1', env)).toBe(endpoint);
  });

  it('knows the other partition', () => {
    expect(endpointOf('ec2:DescribeInstances', 'cn-north-1', {})).toBe(
      'https://ec2.cn-north-1.amazonaws.com.cn',
    );
  });
});

describe('iamActions', () => {
  it('lists each action that the code names, and no other', () => {
    const pattern =
      /'((?:autoscaling|cloudwatch|ec2|ssm|secretsmanager|dynamodb|s3|sns|sts|route53|elasticloadbalancing):[A-Z]\w+)'/g;
    const called = [...files, ...stores, ...fleet]
      .filter((f) => !['aws/actions.ts', 'aws/policy.ts', 'aws/ssm-agent.ts'].includes(f))
      .flatMap((f) => [...text(f).matchAll(pattern)].map((m) => m[1]));
    const listed = [...Object.values(iamActions), fleetActions, reviewActions].flatMap((port) =>
      Object.values(port).flat(),
    );
    // The role's trust policy allows that one, and no printed policy has it.
    expect([...new Set(called)].sort()).toEqual([...new Set([...listed, 'sts:AssumeRole'])].sort());
  });

  it('gives the actions of a configuration', () => {
    const config = {
      cluster: { provider: 'static' },
      secrets: { provider: 'aws-secrets-manager' },
      roles: { provider: 'dynamodb' },
    } as const;
    expect(actionsFor(config)).toEqual([
      'dynamodb:GetItem',
      'dynamodb:PutItem',
      'dynamodb:Query',
      'secretsmanager:GetSecretValue',
    ]);
  });
});
