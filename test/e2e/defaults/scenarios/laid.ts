/** Blank hosts with the file that docs/choosing.md shows, and what the bed has to add. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Image } from '../../../../lab/bed/index.ts';
import { top } from '../../../../lab/bed/paths.ts';
import {
  type Cluster,
  postgresqlSecrets,
  secrets,
  spreadOverZones,
} from '../../../../lab/cluster/cluster.ts';
import { clusterImage, mysqlImageWith, poolerImage } from '../../../../lab/cluster/images.ts';
import { backups, type Database, layDatabase } from '../../../../lab/package/stored-databases.ts';

export const patiently = { timeout: 300_000, interval: 1_000 };

/** Where the service `web` shows the URL that it was started with. */
export const urlFile = '/run/database-url';

const shownFor = (server: Database): string => {
  const heading = server === 'postgresql' ? 'PostgreSQL' : 'MariaDB and MySQL';
  const page = readFileSync(join(top, 'docs/choosing.md'), 'utf8');
  const yaml = new RegExp(`^## ${heading}\n.*?^\`\`\`yaml\n(.*?)^\`\`\``, 'ms').exec(page)?.[1];
  if (yaml === undefined) throw new Error(`docs/choosing.md shows no file under the heading ${heading}`);
  return yaml;
};

/** The keys that the page's comment names, and no others. */
const secretFor = (yaml: string): Record<string, string> => {
  const values: Record<string, string> = { ...secrets, shop: postgresqlSecrets.db };
  const keys = /# keys: (.+)/.exec(yaml)?.[1]?.split(', ') ?? [];
  return Object.fromEntries(keys.map((key) => [key, values[key] ?? '']));
};

/** An application, and short timers. PostgreSQL needs `memory`, because a host of the bed sees that of the whole machine. */
const additionsFor = (server: Database): object => ({
  cluster: { settle: '2s' },
  timing: { forming_cycle: '2s', cycle: '6s' },
  services: {
    ...(server === 'postgresql' && { db: { options: { memory: '512MiB' } } }),
    web: {
      profile: 'service',
      depends_on: [server === 'postgresql' ? 'db' : 'mysql'],
      options: {
        user: 'root',
        command: ['sh', '-c', `printenv DATABASE_URL >${urlFile}; exec sleep infinity`],
      },
    },
  },
});

const imageOf = async (server: Database): Promise<Image> => {
  if (server === 'postgresql') return poolerImage();
  if (server === 'mariadb') return clusterImage();
  return mysqlImageWith(['haproxy']);
};

/** A directory that all hosts share takes the place of the bucket. */
export const layShortest = async (server: Database): Promise<Cluster> => {
  const yaml = shownFor(server).replace(/s3:\/\/[^"\s]+/, backups);
  const cluster = await layDatabase({
    name: `shortest-${server}`,
    server,
    yaml,
    image: await imageOf(server),
  });
  await cluster.aws.world.rotateSecret(parse(yaml).secrets.credentials, secretFor(yaml));
  await spreadOverZones(cluster);
  for (const host of cluster.hosts)
    await host.writeFile('/etc/hostkeel/conf.d/bed.yaml', JSON.stringify(additionsFor(server)));
  return cluster;
};
