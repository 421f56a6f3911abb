/**
 * What a cluster has stored at the target about its defaults: that its schedule has begun, and that it keeps 14 days. Each is a file
 * that is created once. They hold through rewinds, and pass to a new group that begins from its backups.
 */
import { isFields, parseJson } from '../../../lib/json.ts';
import { lineageOf } from '../../../model/rewind.ts';
import type { BackupCatalog } from './catalog.ts';
import { type IncarnationId, incarnationHash } from './manifest.ts';

type Cluster = Pick<IncarnationId, 'incarnation'>;

export const isSameCluster = (a: Cluster, b: Cluster): boolean =>
  lineageOf(a.incarnation).root === lineageOf(b.incarnation).root;

export const storedDefaults = ({ store, folder }: BackupCatalog, cluster: Cluster, signal: AbortSignal) => {
  const top = `${folder}/defaults/${incarnationHash({ incarnation: lineageOf(cluster.incarnation).root })}`;
  const create = (name: string, fields: object = {}) =>
    store.create(`${top}/${name}.json`, `${JSON.stringify({ v: 1, ...fields })}\n`, signal);
  const read = (name: string) => store.read(`${top}/${name}.json`, signal);
  const hostName = (instance: string): string => `hosts/${encodeURIComponent(instance)}`;
  return {
    where: `${store.where}/${top}`,
    /** `since`: the time, if the cluster has run without the schedule. */
    beginSchedule: (since?: number) => create('schedule', { since }),
    /** Undefined until it has begun. */
    schedule: async (): Promise<{ readonly since: number | undefined } | undefined> => {
      const text = await read('schedule');
      if (text === undefined) return undefined;
      const fields = parseJson(text);
      return { since: isFields(fields) && typeof fields['since'] === 'number' ? fields['since'] : undefined };
    },
    beginRetention: () => create('retention'),
    hasRetention: async (): Promise<boolean> => (await read('retention')) !== undefined,
    /** Shows the other hosts that this one has the default schedule, and writes to the same target. */
    announce: (instance: string) => create(hostName(instance)),
    hasAnnounced: async (instance: string): Promise<boolean> =>
      (await read(hostName(instance))) !== undefined,
  };
};

/** For a new group that begins with a backup of `origin`. Those backups do not hold its schedule back, and it keeps what they kept. */
export const inheritDefaults = async (
  catalog: BackupCatalog,
  origin: Cluster,
  heir: Cluster,
  signal: AbortSignal,
): Promise<void> => {
  if (lineageOf(heir.incarnation).rewinds > 0) return;
  const own = storedDefaults(catalog, heir, signal);
  if (await storedDefaults(catalog, origin, signal).hasRetention()) await own.beginRetention();
  await own.beginSchedule();
};
