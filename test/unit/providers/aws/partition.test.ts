/** Our table of partitions against the one that the SDK goes by. */
import { expect, it } from 'vitest';
import { endpointOf } from '../../../../src/providers/aws/endpoint.ts';
import { partitionOf } from '../../../../src/providers/aws/partition.ts';

interface SdkPartition {
  readonly id: string;
  readonly outputs: { readonly dnsSuffix: string };
  readonly regions: { readonly [name: string]: unknown };
}

const table =
  '../../../../node_modules/@aws-sdk/core/dist-es/submodules/client/util-endpoints/lib/aws/partitions.js';

it('knows the partition and the domain of every region that the SDK knows', async () => {
  const { partitionsInfo } = (await import(table)) as {
    partitionsInfo: { partitions: readonly SdkPartition[] };
  };
  expect(partitionsInfo.partitions.length).toBeGreaterThanOrEqual(8);
  for (const { id, outputs, regions } of partitionsInfo.partitions)
    for (const region of Object.keys(regions).filter((name) => !name.endsWith('-global')))
      expect(partitionOf(region), region).toEqual({ name: id, domain: outputs.dnsSuffix });
});

it('names no ordinary address where the SDK is told to use another kind', () => {
  const env = { AWS_USE_FIPS_ENDPOINT: 'true', AWS_USE_DUALSTACK_ENDPOINT: 'true' };
  expect(endpointOf('ssm:GetParameter', 'us-east-1', env)).toBe(
    'the FIPS dual-stack endpoint of ssm in us-east-1',
  );
});
