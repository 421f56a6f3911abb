/** The racks of bookies, as Pulsar keeps them in one znode: by group, then by bookie. Pure. */
import type { Fields } from '../../../lib/json.ts';
import { isFields, parseJson } from '../../../lib/json.ts';
import type { ZnodePaths, Znodes } from '../zookeeper/znodes.ts';

export const racksPath = '/bookies';

export type Racks = { readonly [group: string]: Fields };

export const withRacks = (paths: ZnodePaths): ZnodePaths => ({
  ...paths,
  data: [...paths.data, racksPath],
  versions: true,
});

/** Parses the racks; undefined if the znode holds something else. */
export const racksIn = ({ data }: Znodes): Racks | undefined => {
  const racks = parseJson(data[racksPath] || '{}');
  return isFields(racks) && Object.values(racks).every(isFields) ? (racks as Racks) : undefined;
};

/** A bookie's rack. Pulsar accepts the name with or without a leading slash. */
export const rackOf = (racks: Racks, bookie: string): string | undefined => {
  const entry = Object.values(racks).find((group) => bookie in group)?.[bookie];
  return isFields(entry) && typeof entry['rack'] === 'string' ? entry['rack'].replace(/^\//, '') : undefined;
};

/** Sets a bookie's rack, within the group that an operator gave it. Drops agent-managed bookies that are no longer `known`. */
export const placed = (racks: Racks, bookie: string, zone: string, known: readonly string[]): Racks => {
  const [own = 'default'] = Object.entries(racks).find(([, group]) => bookie in group) ?? [];
  const isKept = ([name]: readonly [string, unknown]): boolean =>
    !/^bookie-[\da-f]{12}$/.test(name) || known.includes(name);
  const kept: Racks = Object.fromEntries(
    Object.entries(racks).map(([name, group]) => [
      name,
      Object.fromEntries(Object.entries(group).filter(isKept)),
    ]),
  );
  return { ...kept, [own]: { ...kept[own], [bookie]: { rack: `/${zone}` } } };
};
