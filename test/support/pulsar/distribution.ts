/** Pulsar's own distribution and a Java to run it, as a host's image would have them. */
import { join } from 'node:path';
import { ensurePackages } from '../apt.ts';
import { cached } from '../bed/cache.ts';
import { must } from '../bed/run.ts';

/** ZooKeeper 3.9.4 and BookKeeper 4.17.2 are in it. */
const tested = '4.0.8';

const artifactOf = (version: string): string =>
  `org.apache.pulsar:pulsar-server-distribution:${version}:tar.gz:bin`;

const fetch = (artifact: string, directory: string): readonly string[] => [
  'mvn',
  '-B',
  '-ntp',
  'dependency:copy',
  `-Dartifact=${artifact}`,
  `-DoutputDirectory=${directory}`,
  '-Dmdep.useBaseVersion=true',
];

/** The archive as it is published: the one whose checksum stands in the specifications of images. */
export const pulsarArchive = async (version: string = tested): Promise<string> => {
  const artifact = artifactOf(version);
  const folder = await cached({
    name: 'pulsar-archive',
    inputs: artifact,
    build: async (draft) => {
      await ensurePackages([['maven', '/usr/bin/mvn']]);
      await must(fetch(artifact, draft), { timeoutMs: 600_000 });
    },
  });
  return join(folder, `pulsar-server-distribution-${version}-bin.tar.gz`);
};

/** Apache's archive of offloaders. It has one folder, and `offloaders` in that. */
export const offloadersArchive = async (): Promise<string> => {
  const artifact = `org.apache.pulsar:pulsar-offloader-distribution:${tested}:tar.gz:bin`;
  const folder = await cached({
    name: 'pulsar-offloaders',
    inputs: artifact,
    build: async (draft) => {
      await ensurePackages([['maven', '/usr/bin/mvn']]);
      await must(fetch(artifact, draft), { timeoutMs: 600_000 });
    },
  });
  return join(folder, `pulsar-offloader-distribution-${tested}-bin.tar.gz`);
};

/** The directory in which it is unpacked; `bin/pulsar` is in it. */
export const pulsarHome = async (): Promise<string> => {
  await ensurePackages([['default-jre-headless', '/usr/bin/java']]);
  return cached({
    name: 'pulsar',
    inputs: artifactOf(tested),
    build: async (draft) => {
      const argv = ['tar', '-xzf', await pulsarArchive(), '--strip-components=1', '-C', draft];
      await must(argv, { timeoutMs: 300_000 });
    },
  });
};
