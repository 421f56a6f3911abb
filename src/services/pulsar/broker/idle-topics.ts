/**
 * Loads the topics that no broker has loaded. A broker expires messages, applies the retention and replicates only for those that
 * it has, and after a restart or an unload only a client would bring them back.
 */

import { batches } from '../../../lib/batches.ts';
import { messageOf } from '../../../lib/message.ts';
import { decoded } from '../bookkeeper/copies/owner.ts';
import { systemTenants } from '../tenants/options.ts';
import type { ReadMore } from '../zookeeper/reach.ts';
import { type Admin, fieldsAt, statsLimits } from './stuck-topics.ts';
import { loadedIn, rotated } from './topic-stats.ts';

export interface Brokers {
  readonly all: readonly Admin[];
  /** The registered broker that a redirect names; undefined for any other address. */
  readonly at: (location: URL) => Admin | undefined;
}

export interface Sweep {
  readonly loaded: number;
  /** By topic, why it was not loaded. */
  readonly failed: ReadonlyMap<string, string>;
  /** The idle topics that are left to the next sweep. */
  readonly left: number;
}

interface Listed {
  readonly topic: string;
  /** Below /admin/v2/. */
  readonly path: string;
  readonly znode: string;
}

const top = '/managed-ledgers';
/** They are loaded one at a time, so that clients come first. */
const mostLoaded = 500;
/** Partitions that were never used stay idle, and are met in each sweep. */
const mostExamined = 2_000;
/** More failures have a common cause. */
const mostFailed = 10;
/** Znodes that are read at once. They list ledgers or topics, and an answer may have 4 MiB. */
const perSession = 20;
const loadLimits = { ms: 15_000, maxBytes: statsLimits.maxBytes };
/** To the leader, then to the broker that it chooses, then to one that was quicker. */
const mostRedirects = 3;

/** Brokers load their own topics when they need them. */
const isInternal = (name: string): boolean =>
  /^__(change_events|transaction_)|__transaction_pending_ack$/.test(name);

const listTopics = async (read: ReadMore, namespaces: readonly string[]): Promise<readonly Listed[]> => {
  const listed: (readonly Listed[])[] = [];
  const folderOf = (namespace: string): string => `${top}/${namespace}/persistent`;
  const own = namespaces.filter((name) => !systemTenants.includes(name.split('/')[0] ?? ''));
  for (const some of batches(own, perSession)) {
    const together = await read({ children: some.map(folderOf) });
    for (const namespace of some) {
      // Together their names may be too many for one answer.
      const nodes = together ?? (await read({ children: [folderOf(namespace)] }));
      if (nodes === undefined) throw new Error(`ZooKeeper does not list the topics of ${namespace}`);
      const names = (nodes.children[folderOf(namespace)] ?? []).filter((name) => !isInternal(name));
      listed.push(
        names.map((name) => ({
          topic: `persistent://${namespace}/${decoded(name)}`,
          path: `persistent/${namespace}/${name}`,
          znode: `${folderOf(namespace)}/${name}`,
        })),
      );
    }
  }
  return listed.flat();
};

/** A broker that does not tell counts as having none. Asking for a loaded topic does no harm. */
const loadedOn = async (admin: Admin): Promise<readonly string[]> =>
  loadedIn((await fieldsAt(admin, 'broker-stats/topics', loadLimits)) ?? {});

/** The statistics of a topic make its owner load it, and create none. Returns why that failed. */
const load = async (brokers: Brokers, first: Admin, { path }: Listed): Promise<string | undefined> => {
  let admin = first;
  let query = '';
  for (let redirects = 0; redirects <= mostRedirects; redirects += 1) {
    const { status, location } = await admin('GET', `${path}/stats${query}`, loadLimits);
    if (status !== 307) return status === 200 || status === 404 ? undefined : `HTTP ${status}`;
    const target = URL.parse(location ?? '');
    const next = target && brokers.at(target);
    if (!next) return 'its owner is no broker that ZooKeeper lists';
    admin = next;
    query = target.search;
  }
  return 'the brokers do not agree on its owner';
};

/** Rejects if ZooKeeper does not answer. Another `seed` begins at another topic and broker. */
export const sweepIdleTopics = async (
  read: ReadMore,
  brokers: Brokers,
  namespaces: readonly string[],
  seed: number,
): Promise<Sweep> => {
  const [first] = rotated(brokers.all, seed);
  if (first === undefined) throw new Error('ZooKeeper lists no broker');
  const listed = await listTopics(read, namespaces);
  const present = new Set<string>();
  for (const admin of listed.length === 0 ? [] : brokers.all)
    for (const topic of await loadedOn(admin)) present.add(topic);
  const idle = listed.filter(({ topic }) => !present.has(topic));
  const failed = new Map<string, string>();
  let loaded = 0;
  let left = idle.length;
  for (const some of batches(rotated(idle, seed).slice(0, mostExamined), perSession)) {
    const nodes = await read({ data: some.map(({ znode }) => znode), binary: true });
    for (const one of some) {
      if (loaded >= mostLoaded || failed.size >= mostFailed) return { loaded, failed, left };
      left -= 1;
      // A partition that was never used has no ledger. Once loaded, it would be deleted as inactive.
      if (nodes !== undefined && !nodes.data[one.znode]) continue;
      const problem =
        nodes === undefined
          ? 'ZooKeeper does not return its ledgers'
          : await load(brokers, first, one).catch(messageOf);
      if (problem === undefined) loaded += 1;
      else failed.set(one.topic, problem);
    }
  }
  return { loaded, failed, left };
};
