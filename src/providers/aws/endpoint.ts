/** Works out a service's endpoint, for messages only. The SDK reads the same variables by itself. */
import type { FleetAction, IamAction, OwnRoleAction } from './actions.ts';
import { partitionOf } from './partition.ts';

export type Environment = { readonly [name: string]: string | undefined };

const variables: { readonly [service: string]: string } = {
  autoscaling: 'AWS_ENDPOINT_URL_AUTO_SCALING',
  cloudwatch: 'AWS_ENDPOINT_URL_CLOUDWATCH',
  ec2: 'AWS_ENDPOINT_URL_EC2',
  secretsmanager: 'AWS_ENDPOINT_URL_SECRETS_MANAGER',
  ssm: 'AWS_ENDPOINT_URL_SSM',
  dynamodb: 'AWS_ENDPOINT_URL_DYNAMODB',
  elasticloadbalancing: 'AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING_V2',
  route53: 'AWS_ENDPOINT_URL_ROUTE_53',
  sns: 'AWS_ENDPOINT_URL_SNS',
  sts: 'AWS_ENDPOINT_URL_STS',
  s3: 'AWS_ENDPOINT_URL_S3',
};

/** The addresses of these variants differ by service and region, and only the SDK knows them. */
const variants = { AWS_USE_FIPS_ENDPOINT: 'FIPS', AWS_USE_DUALSTACK_ENDPOINT: 'dual-stack' } as const;

const ownEndpoint = (service: string, region: string, env: Environment): string => {
  const asked = Object.entries(variants).flatMap(([name, words]) => (env[name] === 'true' ? [words] : []));
  if (service === 'route53') return ['the global', ...asked, 'endpoint of Route 53'].join(' ');
  return asked.length === 0
    ? `https://${service === 'cloudwatch' ? 'monitoring' : service}.${region}.${partitionOf(region).domain}`
    : `the ${asked.join(' ')} endpoint of ${service} in ${region}`;
};

/** The specific variable wins over AWS_ENDPOINT_URL, which wins over AWS's own address. */
export const endpointOf = (
  action: IamAction | FleetAction | OwnRoleAction,
  region: string,
  env: Environment,
): string => {
  const service = action.slice(0, action.indexOf(':'));
  return env[variables[service] ?? ''] ?? env.AWS_ENDPOINT_URL ?? ownEndpoint(service, region, env);
};
