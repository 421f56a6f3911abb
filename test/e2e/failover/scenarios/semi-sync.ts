/** With `durability: lossless` or `semi-sync`, a lost primary of MySQL takes no acknowledged row with it. */
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import { endMoved } from '../../../../lab/client/moved.ts';
import { sentenceOf, sql, until, untilConverged, untilSettled } from '../../../../lab/cluster/look.ts';
import { signalServer } from '../../../../lab/cluster/server.ts';
import { cluster } from '../../../../lab/cluster/shared.ts';
import { primaryHostOf, streamsFrom } from '../../../../lab/cluster/standing.ts';
import { changeDurability } from '../../../support/failover/durability.ts';

const numberOf = (host: Host, status: string): Promise<string> =>
  sql(
    host,
    `SELECT variable_value FROM performance_schema.global_status WHERE variable_name = 'Rpl_semi_sync_source_${status}'`,
  );

/** The primary waits for a replica, and has one to wait for: a server that is back at once may still be replaced. */
const untilWaits = (): Promise<void> =>
  until(
    'the primary waits for replicas',
    async () => {
      const writer = await primaryHostOf(cluster.hosts);
      return (await numberOf(writer, 'status')) === 'ON' && Number(await numberOf(writer, 'clients')) > 0;
    },
    async () => numberOf(await primaryHostOf(cluster.hosts), 'clients'),
  );

/** They wait only until the lease ends. A slow look finds the server fenced already. */
const untilCommitsWait = (writer: Host): Promise<void> =>
  until(
    'commits wait',
    async () =>
      Number(await numberOf(writer, 'wait_sessions')) >= 3 ||
      (await sql(writer, 'SELECT @@read_only')) === '1',
    () => numberOf(writer, 'wait_sessions'),
  );

const end = async (what: string, load: Load): Promise<Host> => {
  const seen = await load.stop();
  const { writer } = seen;
  console.log(describeSeen(what, seen));
  expect(faultsOf(seen)).toEqual([]);
  return writer;
};

it('a primary that became lossless under load gives local clients no OK when it is cut off, and rejoins by itself', async () => {
  const load = await startLoad(cluster, { local: 3 });
  const { writer: lost } = load;
  const rest = cluster.hosts.filter((h) => h !== lost);
  await changeDurability(cluster, 'lossless');
  await load.untilAcknowledged(Date.now(), [lost]);
  await lost.cutWire();
  await load.untilAcknowledged(Date.now(), rest);
  await lost.mendWire();
  const source = async (): Promise<string> => `${await streamsFrom(lost)}: ${await sentenceOf(lost)}`;
  await until(`${lost.name} follows`, async () => (await streamsFrom(lost)) !== undefined, source, 300_000);
  await untilConverged(cluster.hosts);
  await changeDurability(cluster, 'semi-sync');
  expect(rest).toContain(await primaryHostOf(cluster.hosts));
  await endMoved(cluster, 'MySQL cut off', load);
}, 600_000);

/**
 * The lost primary may have written a row that it acknowledged to no client: then it is refused, as any that differs. So nothing
 * is asked of it here.
 */
describe('a primary that waits for replicas', () => {
  it('loses no acknowledged row to SIGKILL under load, or to a power loss while cut off from its replicas', async () => {
    await untilWaits();
    const killed = await startLoad(cluster);
    const { writer: first } = killed;
    const others = cluster.hosts.filter((h) => h !== first);
    expect(await Promise.all(others.map((h) => sql(h, 'SELECT @@rpl_semi_sync_source_enabled')))).toEqual([
      '0',
      '0',
    ]);
    await signalServer(first, 'KILL');
    await killed.untilAcknowledged(Date.now() + 1_000, cluster.hosts);
    await end('mysqld killed with semi-sync', killed);
    // The next loss is one of its own: the first one is settled.
    await untilSettled(cluster.hosts);
    await untilWaits();

    const off = await startLoad(cluster);
    const { writer: second } = off;
    const rest = cluster.hosts.filter((h) => h !== second);
    // What it writes from here on reaches no replica: without the wait these rows would be lost.
    await cluster.bed.partition([second.name], [...rest.map((h) => h.name)]);
    await untilCommitsWait(second);
    const at = Date.now();
    await second.pullPlug();
    await cluster.bed.heal();
    await off.untilAcknowledged(at, rest);
    expect(await end('cut off and power off with semi-sync', off)).not.toBe(second);
  }, 300_000);
});
