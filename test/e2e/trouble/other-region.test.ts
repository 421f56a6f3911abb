/** Under load, a second cluster is filled from the backups of the first, follows it, takes over as planned, and is then lost. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeBooks, faultsIn } from '../../../lab/client/books.ts';
import { closeBooks, type Ledger, numbersOn, openLedger } from '../../../lab/client/ledger.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  prepareHost,
  secretName,
  secrets,
} from '../../../lab/cluster/cluster.ts';
import type { ServerName } from '../../../lab/cluster/images.ts';
import { sql, untilAnswered, untilConverged, writableHostsOf } from '../../../lab/cluster/look.ts';
import { allowOwn } from '../../../lab/cluster/policy.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import {
  awaitingCutover,
  cutover,
  followedBy,
  sourceAccount,
  sourceLogin,
  standbyPrimaryOf,
  standstillMs,
  untilFollowed,
} from '../../../lab/cluster/standby.ts';
import { primaryHostOf, untilTopologyIs } from '../../../lab/cluster/standing.ts';

const target = '/srv/backups';
const westAddresses = ['10.77.0.21', '10.77.0.22', '10.77.0.23'];

const yamlOf = (name: string, source?: object): string =>
  hurried(
    agentYaml
      .replace('name: orders', `name: ${name}`)
      .replace(
        'profile: mysql\n',
        `$&    options: ${JSON.stringify({ backup: { target, every: 'never' }, source })}\n`,
      ),
  );

const without = (hosts: readonly Host[], one: Host) => hosts.filter((host) => host !== one);

describe.each<ServerName>(['mariadb', 'mysql'])('another region on %s', (server) => {
  let cluster: Cluster;
  let disk: ReturnType<typeof sharedDisk>;
  let ledger: Ledger;
  const east: Host[] = [];
  const west: Host[] = [];
  const all = () => [...east, ...west];
  const load = () => openLedger({ bed: cluster.bed, hosts: all() }, { asksServers: true, idle: false });

  beforeAll(async () => {
    disk = sharedDisk(target);
    cluster = await layCluster({ name: 'other-region', yaml: yamlOf('orders'), server });
    const { aws, bed } = cluster;
    east.push(...cluster.hosts);
    const keys = { source: sourceLogin, 'backup-encryption': 'S3cret-backups-5d1f08c3a9e47b62d0' };
    await aws.world.putSecret(secretName, { ...secrets, ...keys });
    const instances = westAddresses.map((address) => ({ address }));
    const source = { hosts: east.map(({ address }) => address), backups: { target, cluster: 'orders' } };
    for (const { id, address } of (await aws.world.createGroup({ name: 'west', instances })).instances) {
      const host = await bed.addHost({ name: `west-${west.length + 1}`, address, instanceId: id });
      await prepareHost(host, aws, yamlOf('west', source));
      west.push(host);
    }
    for (const host of all()) await disk.mountOn(host, aws);
    await allowOwn(aws, all());
    await Promise.all(east.map((host) => host.boot('started')));
    await untilConverged(east, 400_000);
    await sql(await primaryHostOf(east), sourceAccount(server));
    ledger = await openLedger(cluster, { idle: false });
  }, 1_200_000);
  afterAll(async () => {
    await disk?.remove();
    await cluster?.down();
  }, 120_000);

  it("is filled from the first cluster's backup, and follows one of its replicas", async () => {
    const replicas = without(east, ledger.writer);
    await untilFollowed(ledger, east);
    await untilAnswered(replicas[0] as Host, ['backup', 'now'], 0, '', 180_000);
    await Promise.all(west.map((host) => host.boot('started')));
    const primary = await standbyPrimaryOf(west, server);
    await untilFollowed(ledger, west, 400_000);
    await untilConverged(west);
    expect(await writableHostsOf(west)).toEqual([]);
    expect(replicas.map(({ address }) => address)).toContain(await followedBy(primary));
    await untilAnswered(primary, ['failovers'], 0, 'backup ');
    await untilTopologyIs(cluster, await primaryHostOf(east));
  }, 900_000);

  const lose = async (host: Host): Promise<void> => {
    await host.pullPlug();
    await untilFollowed(ledger, without(all(), host));
    await host.boot('started');
    await untilFollowed(ledger, all(), 300_000);
    await untilConverged(all(), 240_000);
    expect(await writableHostsOf(west)).toEqual([]);
  };

  it('follows through a failover of the source', async () => lose(await primaryHostOf(east)), 700_000);

  it(
    'follows through a failover of its own',
    async () => lose(await standbyPrimaryOf(west, server)),
    700_000,
  );

  it('follows through the loss of the server that it replicates from', async () => {
    const followed = await followedBy(await standbyPrimaryOf(west, server));
    await lose(east.find(({ address }) => address === followed) as Host);
  }, 700_000);

  it('takes over from the demoted cluster without a lost row, and is followed by it', async () => {
    for (const host of east) {
      await host.writeFile('/etc/hostkeel/agent.yaml', yamlOf('orders', { hosts: westAddresses }));
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
    const from = await primaryHostOf(east);
    const to = await standbyPrimaryOf(west, server);
    await untilAnswered(from, ['cutover', '--demote'], 2, 'would refuse all writes');
    expect((await cutover(to, 0, '--check')).comparison?.tables).toBe(1);
    expect((await cutover(to, 4, '--yes')).reasons?.[0]?.remedy).toContain('--demote');
    await cutover(to, 4, '--source-gone', '--yes');
    const earlier = await ledger.stop();
    ledger = await load();
    await untilFollowed(ledger, [to]);
    const { printing } = await awaitingCutover(to);
    expect((await cutover(from, 0, '--demote', '--yes')).result).toBe('done');
    expect(await printing).toContain('The cluster is writable.');
    await untilFollowed(ledger, all());
    await untilConverged(all());
    expect(await writableHostsOf(all())).toEqual([to.name]);
    const notes = await ledger.stop();
    for (const some of [earlier, notes]) {
      const books = await closeBooks(some, to, without(all(), to));
      expect(faultsIn(books)).toEqual([]);
      console.log(describeBooks(books));
    }
    console.log(`writes stood still for ${standstillMs(notes, to)} ms`);
    expect(standstillMs(notes, to)).toBeLessThan(5_000);
  }, 700_000);

  it('is lost, and the first cluster takes over with all that had arrived', async () => {
    ledger = await load();
    await untilFollowed(ledger, east);
    const primary = await standbyPrimaryOf(east, server);
    await Promise.all(west.map((host) => host.pullPlug()));
    const arrived = await numbersOn(primary);
    expect((await cutover(primary, 4, '--skip-check', '--yes')).reasons?.[0]?.remedy).toContain(
      '--source-gone',
    );
    expect((await cutover(primary, 2, '--source-gone')).givenUp?.seenAt).toBeTypeOf('number');
    expect(await writableHostsOf(east)).toEqual([]);
    expect((await cutover(primary, 0, '--source-gone', '--yes')).result).toBe('done');
    await untilFollowed(ledger, east);
    await untilConverged(east);
    const books = await closeBooks(await ledger.stop(), primary, without(east, primary));
    expect(faultsIn(books, 'async')).toEqual([]);
    const kept = await numbersOn(primary);
    expect([...arrived].filter((n) => !kept.has(n))).toEqual([]);
    console.log(describeBooks(books));
    await cluster.aws.assertNoUnknownActions();
  }, 600_000);
});
