/** The image of PostgreSQL, baked by Packer. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { attachDataDisks } from '../../../lab/cluster/data-disks.ts';
import { agent, untilConverged } from '../../../lab/cluster/look.ts';
import { primaryHostOf, untilStreamed } from '../../../lab/cluster/standing.ts';
import { baked, forClusters } from '../../../lab/image/baked.ts';
import { postgresqlSourceImage } from '../../../lab/image/source.ts';
import { presentDeb } from '../../../lab/package/packages.ts';

it("its hosts form a cluster on data volumes, without the package's own cluster and key", async () => {
  const { image, ami } = await baked({
    image: 'postgresql',
    distribution: 'debian-13',
    source: await postgresqlSourceImage(await presentDeb()),
  });
  expect(ami.tags).toMatchObject({
    'hostkeel:server': 'postgresql-17',
    'hostkeel:collation': 'glibc-2.41 icu-76',
  });
  const { bed, hosts, down } = await layCluster({
    name: 'pg-image',
    server: 'postgresql',
    yaml: hurried(postgresqlYaml),
    image: await forClusters(image),
  });
  onTestFinished(down, 120_000);
  for (const host of hosts) {
    await attachDataDisks(host);
    // As on a new volume.
    mkdirSync(join(host.root, 'var/lib/hostkeel-db/lost+found'), { mode: 0o700 });
  }
  await bed.bootAll();
  await untilConverged(hosts);
  await untilStreamed(hosts, 'from the image');

  const primary = await primaryHostOf(hosts);
  expect(await primary.run(['sh', '-ec', 'pg_lsclusters --no-header; ls -A /etc/ssl/private'])).toBe('');
  const { code, stdout } = await agent(primary, 'image', 'verify');
  expect(code, stdout).toBe(0);
}, 900_000);
