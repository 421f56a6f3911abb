/** Images to roll out on a cluster of the bed, and hosts whose data outlives their root. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { launchImage } from '../aws/metadata/identities.ts';
import type { ImageSpec } from '../aws/root-volumes/types.ts';
import type { Host } from '../bed/index.ts';
import { replacedImageOf } from '../bed/new-root.ts';
import { forClusters } from '../image/baked.ts';
import type { Cluster } from './cluster.ts';
import { dataPathOf } from './data-disks.ts';

/** The volumes that the Terraform examples give a host. For a host that is off. */
export const attachDataVolumes = async (host: Host, sizeMb?: number): Promise<void> => {
  const isPulsar = existsSync(join(host.root, 'opt/pulsar'));
  for (const path of isPulsar ? ['/var/lib/bookkeeper', '/var/lib/zookeeper'] : [dataPathOf(host)])
    await host.attachDisk(path, sizeMb);
};

/** By the host's own disk, whatever EC2 says. */
export const imageIdOf = (host: Host): string => replacedImageOf(host) ?? launchImage;

export interface NewImage extends ImageSpec {
  /** Its agent never starts. */
  readonly bad?: boolean;
  /** Further files in it, by their paths from the root on. */
  readonly files?: { readonly [path: string]: string };
}

const neverStarts = {
  'etc/systemd/system/hostkeel.service.d/bad-image.conf': '[Service]\nExecStart=\nExecStart=/bin/false\n',
};

const tagsOf = async (hosts: readonly Host[]): Promise<{ readonly [name: string]: string }> => {
  const host = hosts.find((one) => one.leaderPid() !== undefined);
  if (host === undefined) throw new Error('no host runs that could tell the tags of its image');
  return JSON.parse(await host.run(['agent', 'image', 'tags', '--format', 'json'])).tags;
};

/** Answers its id. By default it has the bed's image, and the tags that a running host observes. */
export const registerImage = async (
  { bed, aws }: Pick<Cluster, 'bed' | 'aws'>,
  { bad, files, content = bed.image, ...spec }: NewImage = {},
): Promise<string> =>
  aws.world.rootVolumes.registerImage({
    ...spec,
    tags: spec.tags ?? (await tagsOf(bed.hosts)),
    content: bad || files ? await forClusters(content, { ...files, ...(bad && neverStarts) }) : content,
  });
