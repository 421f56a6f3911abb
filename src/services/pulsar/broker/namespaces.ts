/** Reads the namespaces and their policies. Brokers answer TopicNotFound for all topics of a namespace that has lost them. */

import { isFields } from '../../../lib/json.ts';
import { systemTenants } from '../tenants/options.ts';
import type { Stored } from '../tenants/policies.ts';
import type { ReadMore } from '../zookeeper/reach.ts';
import type { ZnodePaths, Znodes } from '../zookeeper/znodes.ts';

const topics = '/managed-ledgers';
const policies = '/admin/policies';
/** Where a topic is whose name has no namespace. */
const preset = 'public/default';
const presetTopics = `${topics}/${preset}/persistent`;
/** A mere lookup creates this topic, as the check of a client host does. */
const presetEvents = `${presetTopics}/__change_events`;

export const namespacePaths: ZnodePaths = {
  data: [`${topics}/${preset}`, `${policies}/${preset}`],
  children: [topics, policies],
};

/** Pulsar removes the topics' folder when a namespace is deleted on purpose. */
export const orphanedPreset = ({ data }: Znodes): readonly string[] =>
  data[`${topics}/${preset}`] !== undefined && data[`${policies}/${preset}`] === undefined ? [preset] : [];

export interface Namespaces {
  /** Those with policies. */
  readonly known: readonly string[];
  /** Those that have had a topic. */
  readonly used: readonly string[];
  readonly orphaned: readonly string[];
}

/** `top` has `namespacePaths`. Undefined if ZooKeeper does not answer. */
export const listNamespaces = async (
  read: ReadMore,
  top: Znodes | undefined,
): Promise<Namespaces | undefined> => {
  const tenantsIn = (folder: string): readonly string[] =>
    (top?.children[folder] ?? []).filter((tenant) => folder === policies || !systemTenants.includes(tenant));
  const children = [topics, policies].flatMap((folder) =>
    tenantsIn(folder).map((tenant) => `${folder}/${tenant}`),
  );
  const nodes = top && (await read({ children, data: [presetTopics, presetEvents], counts: true }));
  if (nodes === undefined) return undefined;
  const namesIn = (folder: string): readonly string[] =>
    tenantsIn(folder)
      .flatMap((tenant) => (nodes.children[`${folder}/${tenant}`] ?? []).map((name) => `${tenant}/${name}`))
      .toSorted();
  const known = new Set(namesIn(policies));
  const used = namesIn(topics);
  const isIdle = presetEvents in nodes.data && nodes.counts?.[presetTopics] === 1;
  return {
    known: [...known],
    used: used.filter((name) => name !== preset || !isIdle),
    orphaned: used.filter((name) => !known.has(name)),
  };
};

/** By namespace: over how many bookies its topics are spread. Only those that set it. */
export type Ensembles = ReadonlyMap<string, number>;

export const ensemblesIn = (stored: Stored): Ensembles => {
  const found = new Map<string, number>();
  for (const [name, policy] of stored) {
    const persistence = isFields(policy) ? policy['persistence'] : undefined;
    const size = isFields(persistence) ? persistence['bookkeeperEnsemble'] : undefined;
    if (typeof size === 'number') found.set(name, size);
  }
  return found;
};
