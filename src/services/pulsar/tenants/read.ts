/** Reads tenants and namespaces from ZooKeeper: one session serves hundreds, and no broker has work with it. */
import { batches } from '../../../lib/batches.ts';
import { parseJson } from '../../../lib/json.ts';
import type { ReadMore } from '../zookeeper/reach.ts';
import type { Stored } from './policies.ts';

/** Policies have one or two kB, and an answer may have 4 MiB. */
const perSession = 500;

const pathOf = (name: string): string => `/admin/policies/${name}`;

/** Undefined if ZooKeeper does not answer. */
export const readPolicies = async (read: ReadMore, names: readonly string[]): Promise<Stored | undefined> => {
  const stored = new Map<string, unknown>();
  for (const some of batches(names, perSession)) {
    const nodes = await read({ data: some.map(pathOf) });
    if (nodes === undefined) return undefined;
    for (const name of some) {
      const text = nodes.data[pathOf(name)];
      if (text !== undefined) stored.set(name, parseJson(text));
    }
  }
  return stored;
};
