/** Two bookies are lost before their ledgers are copied: first with a kept volume that mends it, and then without. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { blankDevice } from '../../../lab/bed/blank-device.ts';
import type { Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { overviewOf } from '../../../lab/cluster/look.ts';
import { layPulsarBed, namespace, type PulsarBed } from '../../../lab/pulsar/bed.ts';
import { shortfallsIn, startTraffic, type Traffic } from '../../../lab/pulsar/traffic.ts';
import { formPulsar, untilFlowing, untilHealthy } from '../../../lab/pulsar/waits.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import { frugalFlags } from '../../support/pulsar/frugal.ts';

let pulsar: PulsarBed;
let traffic: Traffic;
const step = stepsWith(async () => undefined);
const patiently = { timeout: 600_000, interval: 2_000 };
const host = (number: number): Host => pulsar.cluster.bed.host(`orders-${number}`);
const sentence = async (): Promise<string> => (await overviewOf(host(1)))?.sentence ?? '';

const http = (method: string, url: string, body?: object): Promise<string> =>
  must([
    ...['nsenter', `--net=/proc/${host(1).leaderPid()}/ns/net`],
    ...['curl', '-sSL', '--noproxy', '*', '--fail-with-body', '-X', method, url],
    ...(body ? ['-H', 'Content-Type: application/json', '-d', JSON.stringify(body)] : []),
  ]);
const admin = (method: string, path: string, body?: object) =>
  http(method, `http://127.0.0.1:8080/admin/v2/${path}`, body);
const autorecovery = (isOn: boolean) =>
  http('PUT', `http://127.0.0.1:8000/api/v1/autorecovery/status?enabled=${isOn}`);

/** While the first bookie is read-only, new ledgers have both copies on the others. */
const firstBookieWrites = async (writes: boolean): Promise<void> => {
  await http('PUT', 'http://127.0.0.1:8000/api/v1/bookie/state/readonly', { readOnly: !writes });
  await expect.poll(sentence, patiently).toContain(`${writes ? 3 : 2} of 3 bookies`);
};

const client = (...command: readonly string[]): Promise<string> =>
  host(1).run(
    [
      'env',
      `PULSAR_MEM=${frugalFlags.join(' ')} -Xmx128m`,
      'PULSAR_GC= ',
      '/opt/pulsar/bin/pulsar-client',
      ...command,
    ],
    { timeoutMs: 240_000 },
  );

/** Kills the bookie and gives it blank disks. Its data moves to `kept`. */
const loseDisks = (number: number, kept: string): Promise<string> =>
  host(number).run(
    [
      'sh',
      '-ec',
      `systemctl stop hostkeel; systemctl kill -s KILL hostkeel-bookkeeper; systemctl stop hostkeel-bookkeeper
       mkdir "$0"; cp -a --sparse=always /ledgers /journal "$0"; find /ledgers /journal -mindepth 1 -delete
       systemctl start --no-block hostkeel`,
      kept,
    ],
    { timeoutMs: 180_000 },
  );

/** Gives the first host a block device with a copy of its directory, under the name of an EBS volume. */
const attachVolume = async (id: string, directory: string): Promise<string> => {
  const { device, release } = await blankDevice(pulsar.cluster.bed.directory, 1_024);
  onTestFinished(release);
  await must(['mkfs.ext4', '-q', '-d', join(host(1).root, directory), device]);
  const root = `/proc/${host(1).leaderPid()}/root`;
  await must(['cp', '-a', device, `${root}${device}`]);
  await host(1).run(['mkdir', '-p', '/dev/disk/by-id']);
  await host(1).run([
    'ln',
    '-s',
    device,
    `/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${id.replace('-', '')}`,
  ]);
  return device;
};

beforeAll(async () => {
  const broker = { managedLedgerMaxEntriesPerLedger: 20, managedLedgerMinLedgerRolloverTimeMinutes: 0 };
  pulsar = await layPulsarBed({ name: 'pulsar-loss', secure: false, brokers: 2, settings: { broker } });
}, 1_800_000);
afterAll(() => pulsar?.cluster.down(), 120_000);

step('status promises nothing while a replaced host has left ledgers with one copy', async () => {
  await formPulsar(pulsar, {});
  await firstBookieWrites(false);
  traffic = await startTraffic(pulsar, { name: 'kept', everyMs: 500, quick: true });
  await client('produce', `${namespace}/idle`, '-m', 'only');
  await untilFlowing(traffic, {}, 25);
  await firstBookieWrites(true);
  await autorecovery(false);
  await host(3).pullPlug();
  const kept = join(host(1).root, 'srv/kept');
  await must(['mkdir', '-p', kept]);
  await must([
    'cp',
    '-a',
    '--sparse=always',
    ...['ledgers', 'journal'].map((path) => join(host(3).root, path)),
    kept,
  ]);
  await (await pulsar.replace(host(3), host(3).address)).boot('started');
  await expect
    .poll(sentence, patiently)
    .toMatch(
      /3 of 3 ZooKeeper.*3 of 3 bookies.*might NOT be survived: .*copies are missing, with \d+ ledgers .* left to copy/,
    );
});

step('ledgers without a copy are reported as lost, with their topics', async () => {
  await loseDisks(2, '/srv/unused');
  await autorecovery(true);
  await expect.poll(sentence, patiently).toMatch(/^\d+ ledgers are LOST/);
  const status = async () => (await host(1).exec(['agent', 'status'], { timeoutMs: 60_000 })).stdout;
  await expect.poll(status, patiently).toMatch(/lost.*shop\/orders\/kept-1.*agent ledgers/s);
  const list = await operate(host(1), 'ledgers', 1);
  console.log(await status(), list);
  expect(list).toMatch(/kept-4 +messages.*agent ledgers recover/s);
});

step('a kept volume brings every acknowledged message back', async () => {
  expect(await operate(host(1), 'ledgers recover /srv/kept/ledgers --yes', 4)).toContain('/journal');
  expect(await operate(host(1), 'ledgers recover /srv/kept', 2)).toContain('cannot be read now');
  expect(await operate(host(1), 'ledgers recover vol-0a1 --yes', 64)).toContain('not attached');
  await attachVolume('vol-0a1', '/srv/kept/ledgers');
  const journal = await attachVolume('vol-0a2', '/srv/kept/journal');
  expect(await operate(host(1), `ledgers recover vol-0a1 ${journal} --yes`)).toContain(
    '0 unreachable, 0 lost',
  );
  expect(await host(1).run(['findmnt', '-rn'])).not.toContain('hostkeel-kept');
  await untilHealthy(host(1), {});
  await untilFlowing(traffic, {});
  expect(shortfallsIn(await traffic.finish())).toEqual([]);
  // No write has made its broker look for the ledger's new bookies.
  expect(await client('consume', `${namespace}/idle`, '-s', 'late', '-p', 'Earliest')).toContain(
    'content:only',
  );
});

step('a stopped bookie that has its data cannot be called gone', async () => {
  const id = /^bookieId=(.*)$/m.exec(await host(1).readFile('/opt/pulsar/conf/bookkeeper.conf'))?.[1];
  expect(await operate(host(1), `ledgers --gone ${id}`, 4)).toContain('not a stopped bookie');
  await operate(host(1), 'pause --reason test');
  await host(1).run(['systemctl', 'stop', 'hostkeel-bookkeeper'], { timeoutMs: 180_000 });
  for (const number of [1, 2])
    await expect
      .poll(() => operate(host(number), `ledgers give-up --gone ${id}`, 4), patiently)
      .toContain(`orders-1 (${id}) still has its data`);
  await operate(host(1), 'resume');
  await untilHealthy(host(1), {});
});

step('readers go on after ledgers that are given up', async () => {
  const topic = 'shop/later/gap';
  const path = `persistent/${topic}`;
  const produce = (...messages: readonly string[]) =>
    client('produce', topic, '-db', '-m', messages.join(','));
  await firstBookieWrites(false);
  await admin('PUT', 'namespaces/shop/later', {});
  await admin('PUT', `${path}/subscription/slow`, { ledgerId: -1, entryId: -1 });
  await admin('POST', `${path}/retention`, { retentionTimeInMinutes: -1, retentionSizeInMB: -1 });
  await produce(...Array.from({ length: 25 }, (_, at) => `lost-${at}`));
  const compaction = 'persistent/shop/later/__change_events/compaction';
  await admin('PUT', compaction);
  await expect.poll(() => admin('GET', compaction), patiently).toContain('SUCCESS');
  await firstBookieWrites(true);
  await autorecovery(false);
  await Promise.all([2, 4].map((number) => loseDisks(number, '/srv/gone')));
  await autorecovery(true);
  await expect.poll(sentence, patiently).toMatch(/^\d+ ledgers are LOST.*3 of 3 bookies/);
  const plan = await operate(host(1), 'ledgers give-up', 2);
  console.log(plan);
  expect(plan).toMatch(/shop\/later\/gap +messages +2 +20\+/);
  expect(plan).toMatch(/later\/__change_events +compacted messages.*later\/__change_events +schema/s);
  expect(await operate(host(1), 'ledgers give-up --yes')).toMatch(/Gave up \d+ ledgers/);
  await produce('after');
  expect(await client('consume', topic, '-s', 'slow')).toContain('content:after');
  const stats = async () => JSON.parse(await admin('GET', `${path}/stats?getPreciseBacklog=true`));
  await expect.poll(stats, patiently).toMatchObject({ subscriptions: { slow: { msgBacklog: 0 } } });
  const left = JSON.parse(await admin('GET', `persistent/${namespace}/kept-1/internalStats`)).numberOfEntries;
  const read = await client(
    'read',
    `${namespace}/kept-1`,
    '-m',
    'earliest',
    '-n',
    String(left),
    '--hide-content',
  );
  expect(read).toContain(`${left} messages successfully read`);
  await untilHealthy(host(1), {});
  await operate(host(1), 'ledgers');
});
