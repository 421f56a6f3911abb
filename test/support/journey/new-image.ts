/** Rolls an image out on a cluster of the bed, as an operator with the printed policy does. */
import { expect } from 'vitest';
import type { IamPolicy } from '../../../lab/aws/index.ts';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import { imageIdOf } from '../../../lab/cluster/new-images.ts';
import { asOperator, startAsOperator } from '../../../lab/cluster/operator.ts';
import { fleetPolicy } from '../../../src/fleet/aws/policy.ts';

type Place = Pick<Cluster, 'bed' | 'aws'>;

const policy: IamPolicy = fleetPolicy({ region: undefined, tags: [], bucket: undefined, groups: ['orders'] });

const argvOf = (image: string, more: readonly string[]) => [
  'fleet',
  'image',
  '--group',
  'orders',
  '--to',
  image,
  ...more,
];

/** The command has to exit with `code`. Returns all that it printed. */
export const rollOut = async (
  place: Place,
  image: string,
  code = 0,
  ...more: readonly string[]
): Promise<string> => {
  const result = await asOperator(place, argvOf(image, more), {
    user: 'patcher',
    policy,
    timeoutMs: 1_800_000,
  });
  const printed = result.stderr + result.stdout;
  console.log(printed);
  expect(result.code, printed).toBe(code);
  return printed;
};

export const startRoll = (place: Place, image: string) =>
  startAsOperator(place, argvOf(image, []), { user: 'patcher', policy });

/** Every host has the image, no root volume was replaced while the group could replace its host, and the group is as it was. */
export const expectRolledOut = async ({ bed, aws }: Place, image: string): Promise<void> => {
  const running = bed.hosts.filter((host) => host.leaderPid() !== undefined);
  expect(running.map(imageIdOf)).toEqual(running.map(() => image));
  const tasks = await aws.world.rootVolumes.tasks();
  expect(tasks.filter(({ wasExposed, deletesOldRoot }) => wasExposed || !deletesOldRoot)).toEqual([]);
  const args = argvOf(image, ['--format', 'json']);
  const { stdout } = await asOperator({ bed, aws }, args, { user: 'patcher', policy });
  expect(JSON.parse(stdout)).toMatchObject({ outcome: 'done', switchovers: 0, suspended: [] });
  expect(await aws.world.rootVolumes.tasks()).toHaveLength(tasks.length);
};
