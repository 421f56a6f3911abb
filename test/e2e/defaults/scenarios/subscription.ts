/** A subscription with PostgreSQL's defaults, whose publisher discards what the primary has confirmed. */
import { expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import type { Cluster } from '../../../../lab/cluster/cluster.ts';
import { sql, untilAnswered, writableHostsOf } from '../../../../lab/cluster/look.ts';
import { addPublisher } from '../../../../lab/cluster/outsiders.ts';
import { primaryHostOf } from '../../../../lab/cluster/standing.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';
import { patiently } from './laid.ts';

/** The primary is cut from the members alone, and so goes on hearing the publisher. */
export const keepsSubscribedRows = async (cluster: Cluster): Promise<void> => {
  const { bed, hosts } = cluster;
  const publisher = await addPublisher(cluster);
  const rowsOn = async (host: Host) =>
    Number(await sql(host, 'SELECT count(*) FROM feed', host === publisher.host ? 'postgres' : 'shop'));
  const [primary, ...replicas] = await rolesOf(hosts);
  await publisher.subscribe(primary);
  await untilAnswered(primary, ['events'], 0, 'now wait for a replica');
  await rolesOf(hosts);
  const stop = await publisher.feed();
  await expect.poll(() => rowsOn(replicas[0]), patiently).toBeGreaterThan(0);
  await bed.partition(
    [primary.name],
    replicas.map(({ name }) => name),
  );
  await expect.poll(() => writableHostsOf(replicas), patiently).toHaveLength(1);
  await stop();
  await bed.heal();
  const successor = await primaryHostOf(replicas);
  await expect.poll(() => rowsOn(successor), patiently).toBe(await rowsOn(publisher.host));
  await publisher.unsubscribe(successor);
  await publisher.host.powerOff();
};
