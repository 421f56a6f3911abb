/** Implements `Cloud` on AWS. EC2, STS and Secrets Manager are here; Run Command, Session Manager and S3 have their own files. */

import { Secret } from '../../model/secret.ts';
import { allPages } from '../../providers/aws/pages.ts';
import type { Cloud, Image, ImageQuery, Instance } from '../port.ts';
import { openBucket } from './bucket.ts';
import { imageOf, pairsOf } from './described.ts';
import { openRoots } from './roots.ts';
import { runCommand } from './run-command.ts';
import { type AwsSessionRequest, openSession, type Session } from './session.ts';
import { sessionManager } from './session-manager.ts';

/** EC2 allows 1,000. But it returns some 5 KB for each instance, and the SDK needs many times that to parse a page. */
const instancesInPage = 100;

const imagesOf = (
  { sdk, settings, call }: Session,
  { name, owners, region }: ImageQuery,
): Promise<readonly Image[]> => {
  const ec2 = new sdk.EC2Client({ ...settings, region });
  return allPages('images', async (NextToken) => {
    const asked = new sdk.DescribeImagesCommand({
      Filters: [{ Name: 'name', Values: [name] }],
      ...(owners.length > 0 && { Owners: [...owners] }),
      IncludeDeprecated: true,
      IncludeDisabled: true,
      MaxResults: 1_000,
      NextToken,
    });
    const page = await call('ec2:DescribeImages', () => ec2.send(asked));
    const items = (page.Images ?? []).map((image) => imageOf(image, region));
    return { items, next: page.NextToken };
  });
};

const secretOf = async ({ settings, call, region }: Session, SecretId: string): Promise<Secret> => {
  const sdk = await import('../../providers/aws/clients/secrets-manager.ts');
  const own = /^arn:[^:]+:secretsmanager:([a-z\d-]+):/.exec(SecretId)?.[1] ?? region;
  const client = new sdk.SecretsManagerClient({ ...settings, region: own });
  const { SecretString, SecretBinary, VersionId } = await call('secretsmanager:GetSecretValue', () =>
    client.send(new sdk.GetSecretValueCommand({ SecretId, VersionStage: 'AWSCURRENT' })),
  );
  return new Secret(SecretId, VersionId ?? '', SecretString ?? Buffer.from(SecretBinary ?? []).toString());
};

export const openCloud = async (request: AwsSessionRequest): Promise<Cloud> => {
  const session = await openSession(request);
  const { sdk, settings, call, region } = session;
  const ec2 = new sdk.EC2Client(settings);
  return {
    region,
    ...runCommand(session),
    ...sessionManager(session),
    secret: (name) => secretOf(session, name),
    roots: () => openRoots(session),
    bucket: (name, folder) => openBucket(session, name, folder),
    images: (query) => imagesOf(session, query),
    identity: async () => {
      const found = await call('sts:GetCallerIdentity', () =>
        new sdk.STSClient(settings).send(new sdk.GetCallerIdentityCommand({})),
      );
      return { account: found.Account ?? '', arn: found.Arn ?? '' };
    },
    regions: async () => {
      const { Regions = [] } = await call('ec2:DescribeRegions', () =>
        ec2.send(new sdk.DescribeRegionsCommand({})),
      );
      return Regions.flatMap(({ RegionName }) => RegionName ?? []);
    },
    instances: (filters) =>
      allPages('instances', async (NextToken) => {
        const Filters = filters.map(({ name, values }) => ({ Name: name, Values: [...values] }));
        const asked = new sdk.DescribeInstancesCommand({
          ...(Filters.length > 0 && { Filters }),
          MaxResults: instancesInPage,
          NextToken,
        });
        const page = await call('ec2:DescribeInstances', () => ec2.send(asked));
        const items = (page.Reservations ?? [])
          .flatMap(({ Instances = [] }) => Instances)
          .map(
            (one): Instance => ({
              id: one.InstanceId ?? '',
              state: one.State?.Name ?? 'unknown',
              address: one.PrivateIpAddress,
              zone: one.Placement?.AvailabilityZone,
              image: one.ImageId,
              isWindows: one.Platform?.toLowerCase() === 'windows',
              tags: new Map(pairsOf(one.Tags)),
            }),
          );
        // The SDK's texts are chains of single characters, or keep the whole page alive. A copy has only their bytes.
        return { items: structuredClone(items), next: page.NextToken };
      }),
  };
};
