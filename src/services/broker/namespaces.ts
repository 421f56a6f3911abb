/** Finds namespaces that have topics and have lost their policies. Brokers answer TopicNotFound for all of these topics. */
import type { ReadMore } from '../zookeeper/reach.ts';
import type { ZnodePaths, Znodes } from '../zookeeper/znodes.ts';

const topics = '/managed-ledgers';
const policies = '/admin/policies';
/** Where a topic is whose name has no namespace. */
const preset = 'public/default';
/** Their namespaces belong to brokers, and have no policies. */
const ownTenants = ['pulsar', 'sla-monitor'];

export const namespacePaths: ZnodePaths = {
  data: [`${topics}/${preset}`, `${policies}/${preset}`],
  children: [topics],
};

/** Pulsar removes the topics' folder when a namespace is deleted on purpose. */
export const orphanedPreset = ({ data }: Znodes): readonly string[] =>
  data[`${topics}/${preset}`] !== undefined && data[`${policies}/${preset}`] === undefined ? [preset] : [];

/** `top` has `namespacePaths`. Undefined if ZooKeeper does not answer. */
export const allOrphaned = async (
  read: ReadMore,
  top: Znodes | undefined,
): Promise<readonly string[] | undefined> => {
  const tenants = (top?.children[topics] ?? []).filter((tenant) => !ownTenants.includes(tenant));
  const nodes =
    top && (await read({ children: tenants.flatMap((one) => [`${topics}/${one}`, `${policies}/${one}`]) }));
  return (
    nodes &&
    tenants.toSorted().flatMap((tenant) => {
      const known = new Set(nodes.children[`${policies}/${tenant}`]);
      const used = nodes.children[`${topics}/${tenant}`] ?? [];
      return used
        .filter((name) => !known.has(name))
        .toSorted()
        .map((name) => `${tenant}/${name}`);
    })
  );
};
