/** The layers in which hosts have the agent: its package as an image for users has it, and the programs of the present sources. */
import { copyFileSync, existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { digestOf, ensureBuild, sourcesDigest } from '../build.ts';
import { keptDeb } from '../package/packages.ts';
import { cached } from './cache.ts';
import { layerByScript } from './overlay.ts';
import type { Image } from './types.ts';

const home = '/usr/lib/hostkeel';

/** The image with this package of the agent, by default `keptDeb`: enabled, and started at boot once a host has its configuration. */
export const withPackage = async (image: Image, given?: string): Promise<Image> => {
  const deb = given ?? (await keptDeb()).deb;
  const layer = await cached({
    name: 'agent',
    inputs: { below: image.layers, deb },
    build: async (directory) => {
      copyFileSync(deb, join(directory, 'agent.deb'));
      await layerByScript(
        image.layers,
        directory,
        'dpkg --force-unsafe-io --install /agent.deb; rm /agent.deb',
      );
    },
  });
  return { ...image, layers: [layer, ...image.layers] };
};

/** As the package's own script does. Without the compiled form each command starts slower. */
const compile = `chmod 755 ${home}/agent; env -i ${home}/node ${home}/compile.mjs >/dev/null 2>&1 || true`;

/**
 * An image that has `keptDeb`, with the programs of the present sources. `dist` names a folder of others, such as a build with
 * faults.
 */
export const withPrograms = async (image: Image, dist?: string): Promise<Image> => {
  if (dist === undefined && (await keptDeb()).sources === sourcesDigest()) return image;
  const folder = dist ?? (await ensureBuild());
  if (!existsSync(join(folder, 'agent')))
    throw new Error(`${folder}/agent is missing. Remedy: run \`npm run build\` first.`);
  const names = readdirSync(folder);
  const layer = await cached({
    name: 'programs',
    inputs: { programs: digestOf(folder, names), below: image.layers },
    build: async (directory) => {
      mkdirSync(join(directory, home), { recursive: true });
      for (const name of names) copyFileSync(join(folder, name), join(directory, home, name));
      await layerByScript(image.layers, directory, compile);
    },
  });
  return { ...image, layers: [layer, ...image.layers] };
};

/** The image with the agent of the present sources, or with the programs in `dist`. */
export const withAgent = async (image: Image, dist?: string): Promise<Image> =>
  withPrograms(await withPackage(image), dist);
