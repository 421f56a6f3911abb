/** Stands in for Node's download site, which a test does not reach: a folder for NODEJS_ORG_MIRROR. */
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '../../packaging/checksums.ts';
import { userEnvironment } from '../../test/support/user-shell.ts';
import { cached } from '../bed/cache.ts';
import { must } from '../bed/run.ts';

export const otherProcessor = process.arch === 'arm64' ? 'x64' : 'arm64';

/** Moves `tree`, which has bin/node, into an archive in `mirror`, and lists its checksum. Returns the archive's path. */
export const publishNode = async (mirror: string, tree: string): Promise<string> => {
  const release = join(mirror, process.version);
  const name = `node-${process.version}-linux-${otherProcessor}`;
  const archive = join(release, `${name}.tar.gz`);
  mkdirSync(release, { recursive: true });
  renameSync(tree, join(release, name));
  await must(['tar', '-C', release, '-I', 'gzip -1', '-cf', archive, name], { timeoutMs: 300_000 });
  rmSync(join(release, name), { recursive: true });
  writeFileSync(join(release, 'SHASUMS256.txt'), `${sha256Of(archive)}  ${name}.tar.gz\n`);
  return archive;
};

/** It has the other processor's Node. That is a third party's copy from npm, which the tests pack and never run. */
export const nodeMirror = (): Promise<string> =>
  cached({
    name: 'node-mirror',
    inputs: [process.version, otherProcessor],
    build: async (directory) => {
      const options = { cwd: directory, env: userEnvironment, timeoutMs: 600_000 };
      const copy = `node-linux-${otherProcessor}@${process.versions.node}`;
      const tarball = (await must(['npm', 'pack', '--silent', copy], options)).trim();
      await must(['tar', '-xzf', tarball, 'package/bin/node', 'package/LICENSE'], options);
      rmSync(join(directory, tarball));
      await publishNode(directory, join(directory, 'package'));
    },
  });
