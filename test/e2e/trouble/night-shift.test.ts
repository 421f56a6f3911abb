/** What an operator reads of a PostgreSQL cluster: why each process ended, what to do first, and no false alarm when backups begin. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, hurried, idOf, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { agent, sql } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { eventsOn } from '../../support/journey/events.ts';
import { patiently, reconfigure, rolesOf, succeeds } from '../../support/postgresql/cluster.ts';

const timing = ['cycle: 5s', 'discovery: 4s', 'restart_interval: 2s'] as const;
const backup = '      backup: { target: /srv/backups, full: 7d, incremental: never }\n';
const disk = sharedDisk('/srv/backups');
let cluster: Cluster;

beforeAll(async () => {
  cluster = await layCluster({
    name: 'night-shift',
    server: 'postgresql',
    yaml: hurried(postgresqlYaml, ...timing),
  });
  for (const host of cluster.hosts) await disk.mountOn(host, cluster.aws);
  await cluster.bed.bootAll();
}, 600_000);

afterAll(async () => {
  await disk.remove();
  await cluster?.down();
}, 120_000);

/** Waits until the host lists an event of its own with this cause and these words. */
const untilListed = (host: Host, cause: string, words: string) =>
  vi.waitFor(
    async () => {
      const own = (await eventsOn(host)).events.filter(({ instance }) => instance === idOf(host));
      expect(own.map((event) => `${event.cause}: ${event.summary}`).join('\n')).toMatch(
        new RegExp(`^${cause}: .*${words}`, 'm'),
      );
    },
    { timeout: 40_000, interval: 1_000 },
  );

it('turning backups on fails no backup, and its switchover is no crash', async () => {
  const [primary, one, other] = await rolesOf(cluster.hosts);
  await reconfigure(cluster.hosts, hurried(postgresqlYaml + backup, ...timing));
  const notes: string[] = [];
  const readNotes = async () => {
    for (const host of cluster.hosts)
      notes.push((await host.exec(['sh', '-c', 'cat /var/lib/hostkeel/*backups*.json'])).stdout);
    return notes.join();
  };
  await vi.waitFor(async () => {
    await readNotes();
    for (const host of [one, other]) expect(await sql(host, 'SHOW archive_mode')).toBe('always');
  }, patiently);
  expect(await readNotes()).toContain('the primary has yet to restart with backups');
  await vi.waitFor(() => succeeds(primary, 'switchover', '--yes'), patiently);
  await expect.poll(readNotes, patiently).toContain('"newest"');
  expect(notes.filter((note) => /"(failed|unseen)"/.test(note))).toEqual([]);
  await untilListed(
    primary,
    'switchover',
    'hostkeel-db.service started: its agent had stopped it for a switchover',
  );
  await untilListed(one, 'settings', 'with changed settings');
}, 600_000);

it('lists a rebuild as that', async () => {
  const [, one] = await rolesOf(cluster.hosts);
  await succeeds(one, 'rebuild', '--anyway', '--yes');
  expect(await succeeds(one, 'events', '--kind', 'repair')).toContain(
    'db is rebuilt: its data is moved aside',
  );
}, 600_000);

it("tells the watchdog's kill of the agent from a crash of the server", async () => {
  const [primary, one] = await rolesOf(cluster.hosts);
  await one.run(['systemctl', 'kill', '--signal=KILL', 'hostkeel-db']);
  await untilListed(one, 'crash', 'hostkeel-db.service started: it had crashed');
  await rolesOf(cluster.hosts);
  // The next agent starts too late for the lease, as on an overloaded host.
  await primary.writeFile('/run/systemd/system/hostkeel.service.d/late.conf', '[Service]\nRestartSec=8s\n');
  await primary.run(['systemctl', 'daemon-reload']);
  await primary.run(['systemctl', 'kill', '--signal=STOP', 'hostkeel']);
  await untilListed(primary, 'watchdog', "the agent started .*systemd's watchdog had killed it");
  // A server that takes over a second to stop is killed.
  await untilListed(primary, 'fence', 'it had been (stopped|killed), because no agent ran to renew');
}, 600_000);

it('puts the end of a pause first, and names the former primary', async () => {
  const [primary, one, other] = await rolesOf(cluster.hosts);
  for (const host of [one, other]) await succeeds(host, 'pause');
  await primary.pullPlug();
  const status = async () => (await agent(one, 'status')).stdout;
  await expect
    .poll(status, patiently)
    .toContain(`the host of the primary ${primary.name} has not answered for`);
  expect(/remedy: .*/.exec(await status())?.[0]).toContain('agent resume');
  for (const host of [one, other]) await succeeds(host, 'resume');
  await vi.waitFor(() => primaryHostOf([one, other]), patiently);
  await expect
    .poll(status, patiently)
    .toMatch(new RegExp(`^${primary.name} .* former primary +no answer`, 'm'));
  await expect.poll(() => succeeds(one, 'failovers'), patiently).toContain(`election after ${primary.name}`);
}, 600_000);

it('lists a power loss of all hosts as that', async () => {
  await Promise.all(
    cluster.hosts.filter((host) => host.leaderPid() !== undefined).map((host) => host.pullPlug()),
  );
  await cluster.bed.bootAll();
  const [one] = cluster.hosts as [Host];
  const listed = async () => (await agent(one, 'events', '-n', 'all')).stdout;
  await expect
    .poll(listed, { ...patiently, timeout: 60_000 })
    .toContain('all 3 hosts had lost power or crashed');
  await untilListed(one, 'host-lost', 'hostkeel-db.service started: its host had lost power');
}, 600_000);
