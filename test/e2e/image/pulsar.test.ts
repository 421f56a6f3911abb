/** The other two images: that of Pulsar with its archive, and that of the agent alone. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Bed, createBed } from '../../../lab/bed/index.ts';
import { secrets } from '../../../lab/cluster/cluster.ts';
import { agent, untilConverged } from '../../../lab/cluster/look.ts';
import { type Baked, baked } from '../../../lab/image/baked.ts';
import { bareSourceImage } from '../../../lab/image/source.ts';
import { ssmAgentDeb, ssmIdentity } from '../../../lab/image/ssm-agent.ts';
import { packageOf, presentDeb } from '../../../lab/package/packages.ts';
import { bakedPulsar } from '../../support/pulsar/hosts.ts';

const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
  readonly version: string;
};

const yaml = (address: string): string => `cluster:
  name: events
  provider: static
  expected: 1
  incarnation: first
  settle: 1s
  members: [{ id: alone, address: ${address} }]
secrets: { provider: file, credentials: /etc/hostkeel/credentials.json }
roles: { provider: file, path: /var/lib/hostkeel-roles }
timing: { forming_cycle: 500ms }
services: { zookeeper: { profile: zookeeper, options: { heap: 64MiB } } }
`;

let pulsar: Baked;
let bed: Bed;
beforeAll(async () => {
  pulsar = await bakedPulsar([], 'debian-13', await presentDeb());
  bed = await createBed({ name: 'pulsar-base', image: pulsar.image });
}, 900_000);
afterAll(async () => bed?.down(), 120_000);

it('a host of Pulsar converges without any way to a repository', async () => {
  const host = await bed.addHost({ name: 'first' });
  await host.writeFile('/etc/apt/sources.list.d/bed.list', '');
  await host.writeFile('/etc/hostkeel/agent.yaml', yaml(host.address));
  await host.writeFile('/etc/hostkeel/credentials.json', JSON.stringify(secrets), { mode: 0o600 });
  await host.boot();
  await untilConverged([host], 300_000);
  expect(await host.journal('hostkeel.service')).not.toMatch(/install package|unpack/);
}, 400_000);

describe('the agent alone', () => {
  let deb = '';
  let alone: Baked;
  beforeAll(async () => {
    deb = await packageOf({ format: 'deb', processor: 'x64' });
    alone = await baked({
      image: 'agent',
      source: await bareSourceImage(),
      packages: [deb, await ssmAgentDeb()],
    });
  }, 900_000);

  it('is baked from its package, and its hosts are as their image says', async () => {
    const sbom = createHash('sha256')
      .update(readFileSync(`${deb}.cdx.json`))
      .digest('hex');
    expect(alone.ami.tags).toMatchObject({
      'hostkeel:image': 'agent',
      'hostkeel:version': version,
      'hostkeel:release': version,
      'hostkeel:server': 'none',
      'hostkeel:sbom': sbom,
    });
    const host = await bed.addHost({ name: 'alone', image: alone.image });
    await host.boot();
    expect(await agent(host, 'image', 'verify')).toMatchObject({
      code: 0,
      stdout: 'agent: as its specification says\n',
    });
  }, 400_000);

  it("starts the SSM agent that was baked in, without the build machine's identity or log", async () => {
    const host = bed.host('alone');
    await expect.poll(() => host.readFile(ssmIdentity), { timeout: 60_000 }).toBe('alone\n');
    expect(existsSync(join(host.root, 'var/log/amazon/ssm/amazon-ssm-agent.log'))).toBe(false);
  });
});
