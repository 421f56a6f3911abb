/** The package of an earlier release, built from this repository's history, and hosts that have it. */
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodePart } from '../../packaging/node.ts';
import { cached } from '../bed/cache.ts';
import {
  type Image,
  mariadbImage,
  mysqlServerImage,
  packageFiles,
  withPackage,
  withRepository,
} from '../bed/index.ts';
import { top } from '../bed/paths.ts';
import { must } from '../bed/run.ts';
import { postgresqlPackages, type ServerName, small } from '../cluster/images.ts';
import { forClusters } from '../image/baked.ts';
import { buildOrchestratorDeb, orchestratorNeeds } from '../orchestrator/index.ts';
import { makePackages, processor } from './packages.ts';

/** Links to the libraries that are installed now, and this Node in the form in which releases up to 0.6.0 had theirs from npm. */
const layModules = (modules: string): void => {
  const name = `node-linux-${processor}`;
  const { version, licence, text } = nodePart();
  mkdirSync(join(modules, name, 'bin'), { recursive: true });
  symlinkSync(process.execPath, join(modules, name, 'bin/node'));
  writeFileSync(join(modules, name, 'package.json'), JSON.stringify({ name, version, license: licence }));
  writeFileSync(join(modules, name, 'LICENSE'), text);
  for (const entry of readdirSync(join(top, 'node_modules')).filter((one) => one !== name))
    symlinkSync(join(top, 'node_modules', entry), join(modules, entry));
};

/** It has the libraries and the Node that are installed now. A shallow clone lacks the commit. */
export const releasedDeb = async (commit: string): Promise<string> => {
  const folder = await cached({
    name: 'released',
    inputs: [commit, processor],
    build: async (directory) => {
      const checkout = join(directory, 'checkout');
      await must(['git', 'clone', '--quiet', '--shared', '--no-checkout', top, checkout]);
      await must(['git', '-C', checkout, 'checkout', '--quiet', commit]);
      layModules(join(checkout, 'node_modules'));
      await makePackages(checkout, ['deb'], { processor }, directory);
      rmSync(checkout, { recursive: true });
    },
  });
  return join(folder, readdirSync(folder).find((name) => name.endsWith('.deb')) ?? '');
};

/** That server and that release's agent. Beside MariaDB and MySQL, it installs Orchestrator from a repository. */
export const releasedImage = async (
  commit: string,
  name: ServerName | 'postgresql' = 'mariadb',
): Promise<Image> => {
  if (name === 'postgresql') return withPackage(await postgresqlPackages(), await releasedDeb(commit));
  const server = await (name === 'mysql' ? mysqlServerImage() : mariadbImage());
  const offered = [
    await buildOrchestratorDeb(),
    ...(await packageFiles(server, [...orchestratorNeeds, 'nftables'])),
  ];
  const image = await withRepository(await withPackage(server, await releasedDeb(commit)), offered);
  return name === 'mysql'
    ? forClusters(image, { 'etc/hostkeel/conf.d/10-small.yaml': small })
    : forClusters(image);
};
