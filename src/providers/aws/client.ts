/** The AWS clients. They are loaded on first use, once per region, with timeouts and few attempts. */
import { withDeadline } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import type { IamAction, OwnRoleAction } from './actions.ts';
import { credentialDefaultProvider } from './credentials.ts';
import { type Environment, endpointOf } from './endpoint.ts';
import { toProviderError } from './errors.ts';
import { agentsFor, proxyVariableOf } from './proxy.ts';

/** Milliseconds of one attempt; the caller's deadline bounds all of them together. */
const attempt = { connectionTimeout: 1_900, requestTimeout: 5_000 } as const;

const silent = { trace() {}, debug() {}, info() {}, warn() {}, error() {} };

/** `maxAttempts` counts the first; the SDK waits between them with jitter and honours Retry-After. */
export const settingsFor = (region: string, maxAttempts: number, env: Environment = {}) => ({
  region,
  maxAttempts,
  retryMode: 'standard' as const,
  credentialDefaultProvider,
  logger: silent,
  requestHandler: { ...attempt, ...agentsFor(env), throwOnRequestTimeout: true, logger: silent },
});

const lazy = <T>(make: () => Promise<T>): (() => Promise<T>) => {
  let made: Promise<T> | undefined;
  return () => {
    made ??= make();
    return made;
  };
};

const build = (region: string, env: Environment) => {
  const settings = settingsFor(region, 3, env);
  // Creates get no SDK retries. They retry by themselves, to know whether each attempt may have had an effect.
  const once = settingsFor(region, 1, env);
  return {
    region,
    autoScaling: lazy(async () => {
      const sdk = await import('./clients/auto-scaling.ts');
      return { sdk, client: new sdk.AutoScalingClient(settings) };
    }),
    ec2: lazy(async () => {
      const sdk = await import('./clients/ec2.ts');
      return { sdk, client: new sdk.EC2Client(settings) };
    }),
    secretsManager: lazy(async () => {
      const sdk = await import('./clients/secrets-manager.ts');
      return { sdk, client: new sdk.SecretsManagerClient(settings) };
    }),
    ssm: lazy(async () => {
      const sdk = await import('./clients/ssm.ts');
      return { sdk, client: new sdk.SSMClient(settings), once: new sdk.SSMClient(once) };
    }),
    s3: lazy(async () => {
      const sdk = await import('./clients/s3.ts');
      // Other S3 servers have no DNS name for each bucket.
      const forcePathStyle = (env.AWS_ENDPOINT_URL_S3 ?? env.AWS_ENDPOINT_URL) !== undefined;
      return { sdk, client: new sdk.S3Client({ ...settings, forcePathStyle, followRegionRedirects: true }) };
    }),
    route53: lazy(async () => {
      const sdk = await import('./clients/route-53.ts');
      return { sdk, client: new sdk.Route53Client(settings) };
    }),
    sns: lazy(async () => {
      const sdk = await import('./clients/sns.ts');
      return { sdk, client: new sdk.SNSClient(once) };
    }),
    sts: lazy(async () => {
      const sdk = await import('./clients/sts.ts');
      return { sdk, client: new sdk.STSClient(settings) };
    }),
    cloudWatch: lazy(async () => {
      const sdk = await import('./clients/cloudwatch.ts');
      return { sdk, client: new sdk.CloudWatchClient(once) };
    }),
    review: lazy(async () => {
      const sdk = await import('./clients/review.ts');
      return {
        sdk,
        autoScaling: new sdk.AutoScalingClient(settings),
        ec2: new sdk.EC2Client(settings),
        elb: new sdk.ElasticLoadBalancingV2Client(settings),
      };
    }),
    dynamodb: lazy(async () => {
      const sdk = await import('./clients/dynamodb.ts');
      return { sdk, client: new sdk.DynamoDBClient(settings), once: new sdk.DynamoDBClient(once) };
    }),
  };
};

export type AwsClients = ReturnType<typeof build>;

/** Access to one region under one deadline, for an operation that makes several calls. */
export interface AwsSource {
  readonly clients: AwsClients;
  /** Rejects with a ProviderError, or with the caller's reason for aborting. */
  call<T>(action: IamAction | OwnRoleAction, run: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** Action and address, for messages. */
  where(action: IamAction | OwnRoleAction): string;
}

export interface Aws {
  /** `left` returns the rest of the operation's deadline. Without a region, the environment's is used. */
  source(region: string | undefined, left: () => CallContext): AwsSource;
}

const regionOf = (region: string | undefined, env: Environment): string => {
  const found = region ?? env.AWS_REGION ?? env.AWS_DEFAULT_REGION;
  if (found === undefined || found === '')
    throw new ProviderError(
      'invalid',
      'the AWS region is not known: neither the instance metadata nor AWS_REGION provides it',
      "set AWS_REGION in the agent's environment",
    );
  return found;
};

export const createAws = (env: Environment = process.env): Aws => {
  // Otherwise the SDK's credential provider would fall back to IMDSv1 when a token is refused.
  process.env.AWS_EC2_METADATA_V1_DISABLED = 'true';
  const regions = new Map<string, AwsClients>();
  return {
    source(wanted, left) {
      const region = regionOf(wanted, env);
      const endpoint = (action: IamAction | OwnRoleAction): string => endpointOf(action, region, env);
      return {
        clients: regions.getOrInsertComputed(region, () => build(region, env)),
        where: (action) => `${action} at ${endpoint(action)}`,
        async call(action, run) {
          const ctx = left();
          try {
            return await withDeadline(ctx, run);
          } catch (error) {
            ctx.signal.throwIfAborted();
            throw toProviderError(error, {
              action,
              endpoint: endpoint(action),
              proxy: proxyVariableOf(endpoint(action), env),
            });
          }
        },
      };
    },
  };
};
