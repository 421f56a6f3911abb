/** One emulated AWS for a test file, the real SDK's clients on it, and what must hold after each test. */
import { AutoScalingClient } from '@aws-sdk/client-auto-scaling';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { EC2Client } from '@aws-sdk/client-ec2';
import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { SSMClient } from '@aws-sdk/client-ssm';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { type Aws, type AwsOptions, startAws } from '../../../lab/aws/index.ts';

export interface Bench {
  readonly aws: Aws;
  readonly ec2: EC2Client;
  readonly autoscaling: AutoScalingClient;
  readonly ssm: SSMClient;
  readonly secrets: SecretsManagerClient;
  readonly dynamodb: DynamoDBClient;
}

interface ClientOptions {
  /** 1 unless told: what a test orders is then what it sees. */
  readonly maxAttempts?: number;
  /** Short for a test that waits for it, ms. */
  readonly requestTimeout?: number;
}

const clientsAt = (endpoint: string, maxAttempts: number, requestTimeout: number): Omit<Bench, 'aws'> => {
  const settings = {
    endpoint,
    region: 'eu-west-1',
    credentials: { accessKeyId: 'AKIAEXAMPLE', secretAccessKey: 'dummy' },
    maxAttempts,
    requestHandler: { requestTimeout, throwOnRequestTimeout: true },
  };
  return {
    ec2: new EC2Client(settings),
    autoscaling: new AutoScalingClient(settings),
    ssm: new SSMClient(settings),
    secrets: new SecretsManagerClient(settings),
    dynamodb: new DynamoDBClient(settings),
  };
};

export function useAws(options: Partial<AwsOptions> & ClientOptions = {}): () => Bench {
  let bench: Bench | undefined;
  const { maxAttempts = 1, requestTimeout = 60_000, ...rest } = options;
  const given = (): Bench => {
    if (bench === undefined) throw new Error('the emulator is not started yet');
    return bench;
  };
  beforeAll(async () => {
    const aws = await startAws({ mode: 'loopback', ...rest });
    bench = { aws, ...clientsAt(aws.endpoint, maxAttempts, requestTimeout) };
  });
  afterEach(async () => {
    const { aws } = given();
    try {
      await aws.faults.assertDelivered();
      await aws.assertNoUnknownActions();
    } finally {
      await aws.reset();
    }
  });
  afterAll(async () => {
    await bench?.aws.stop();
  });
  return given;
}

/** The name of the error that the promise ends in, or `none`. */
export const errorName = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'none',
    (error: Error) => error.name,
  );
