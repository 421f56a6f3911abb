/** Disks and metadata are broken under a real cluster. What Pulsar's own client experiences stands beside each verdict. */
import { readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { type Disk, mountDisk } from '../../support/pulsar/disks.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import { experienceOf, fails, served, untilStatus } from '../../support/pulsar/experience.ts';
import { type Asked, eventually, note } from '../../support/pulsar/forced.ts';
import { brokerSettings } from '../../support/pulsar/frugal.ts';
import type { LabHost } from '../../support/pulsar/host.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { expectTable, type Row, type Said } from '../../support/pulsar/table.ts';
import { admin, loseLedger } from '../../support/pulsar/topics.ts';
import { client } from '../../support/zookeeper/client.ts';
import { installZookeeper } from '../../support/zookeeper/lab.ts';

let distribution: string;
let lab: Lab;
/** It has the broker, and its bookie and ZooKeeper server are those that things are forced on. */
let first: LabHost;
const disks = new Map<string, Disk>();
const disk = (number: number, name: string): Disk => disks.get(`i-${number}/${name}`) as Disk;

beforeAll(async () => {
  await installZookeeper();
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1]);
  first = lab.host(1);
  for (const host of lab.hosts) {
    const settings = host.config.services['bookkeeper']?.options['settings'] as object;
    host.configure('bookkeeper', { settings: { ...settings, flushInterval: 1_000 } });
    for (const name of host === first ? ['journal', 'ledgers', 'data'] : ['journal', 'ledgers'])
      disks.set(`${host.id}/${name}`, await mountDisk(join(host.dir, name), '2G'));
  }
  await wellAt(lab);
}, 600_000);

afterAll(async () => {
  await Promise.all([...disks.values()].map((one) => one.freeze(false)));
  await Promise.all(lab.hosts.flatMap((host) => host.services.map((service) => service.kill())));
  await Promise.all([...disks.values()].map((one) => one.remove()));
  await lab.stop();
});

const clients: Asked = {
  ask: async (host) => {
    await lab.look();
    const [own, whole] = await Promise.all([host.check(), host.checkCluster()]);
    const named = [...own, ...whole.map((one) => ({ ...one, service: `--cluster ${one.service}` }))];
    return named.map((one) => ({ ...one, check: `${one.service}/${one.check}` }));
  },
  table: {
    name: 'clients',
    about: 'forced',
    weaker: ['a client', 'status'],
    checks: [
      ...['store', 'disk', 'ledgers'].map((check) => `bookkeeper/${check}`),
      'broker/health',
      ...[
        'bookkeeper/stores',
        'bookkeeper/disks',
        'zookeeper/disks',
        'broker/storage',
        'broker/namespaces',
        'broker/topics',
      ].map((check) => `--cluster ${check}`),
    ],
  },
  well: {
    'bookkeeper/store': 'pass: done',
    'bookkeeper/disk': expect.stringMatching(/^pass: /),
    'bookkeeper/ledgers': 'pass: none lost',
    'broker/health': 'pass: done',
    '--cluster bookkeeper/stores': 'pass: 3 of 3 do',
    '--cluster bookkeeper/disks': 'pass: none does',
    '--cluster zookeeper/disks': 'pass: none does',
    '--cluster broker/storage': 'pass: 3 writable bookies',
    '--cluster broker/namespaces': 'pass: there',
    '--cluster broker/topics': 'pass: none stuck',
  },
  weaker: async () => [await experienceOf(distribution, first)],
};

const stuck = '--cluster broker/topics';
const rows: Row[] = [];
/** Completes the last row. */
const withStatus = async (word: string): Promise<void> => {
  const status = await untilStatus(lab, word);
  rows.push(...rows.splice(-1).map((last) => ({ ...last, weaker: [...last.weaker, status] })));
};
const row = async (
  forced: string,
  client: 'works' | 'fails',
  but: Said = {},
  status = 'degraded',
): Promise<void> => {
  await note(rows, first, clients, forced, but);
  expect(rows.at(-1)?.weaker).toEqual([client === 'works' ? served : fails]);
  await withStatus(status);
};
const becauseOf = async (check: string): Promise<string | undefined> =>
  (await clients.ask(first)).find((one) => one.check === check)?.because;

const restartBookie = async (between: () => void = () => undefined): Promise<void> => {
  await first.service('bookkeeper').kill();
  between();
  first.service('bookkeeper').start();
};

it('all is well', () => row('nothing', 'works', {}, 'running'));

it('finds no key of the distribution misspelt, and names one that is', async () => {
  for (const [service, file, slip, meant] of [
    ['broker', 'broker.conf', 'managedLedgerMaxEntriesPerLedgr', 'managedLedgerMaxEntriesPerLedger'],
    ['bookkeeper', 'bookkeeper.conf', 'journalSyncdata', 'journalSyncData'],
    ['zookeeper', 'zookeeper.conf', 'maxClientCnxn', 'maxClientCnxns'],
  ] as const) {
    const { config } = first;
    const keys = [
      ...readFileSync(join(distribution, 'conf', file), 'utf8').matchAll(/^#? ?([a-z][\w.]+)=/gm),
    ].map(([, key = '']) => key);
    expect(keys.length).toBeGreaterThan(10);
    first.configure(service, { settings: Object.fromEntries([...keys, slip].map((key) => [key, 1])) });
    const { settings } = await lab.verdicts(1, service);
    first.configure(service, { settings: {}, ...config.services[service]?.options });
    expect(settings).toMatchObject({
      outcome: 'degraded',
      found: slip,
      because: expect.stringContaining(`did you mean ${meant}?`),
    });
  }
});

it('blames the bookies whose journals hang, and not the broker', async () => {
  const hangs = { 'bookkeeper/store': 'fail: hangs' };
  await disk(1, 'journal').freeze(true);
  await row('its journal stands still', 'works', {
    ...hangs,
    '--cluster bookkeeper/stores': 'degraded: 2 of 3 do',
    '--cluster broker/storage': 'degraded: 2 writable bookies',
  });
  await disk(2, 'journal').freeze(true);
  await row(
    'two of three journals stand still',
    'fails',
    {
      ...hangs,
      'broker/health': 'unknown: held up by others',
      '--cluster bookkeeper/stores': 'degraded: 1 of 3 do',
      '--cluster broker/storage': 'fail: 1 writable bookie',
      [stuck]: expect.stringMatching(/^(pass|unknown: held up)/),
    },
    'down',
  );
  // It depends on when the broker has gathered its statistics.
  Object.assign(rows.at(-1)?.said ?? {}, { [stuck]: 'pass, or unknown' });
  expect(await becauseOf('broker/health')).toMatch(
    /^bookie-\w+: no acknowledgement of a write within 3 s; bookie-/,
  );
  for (const number of [1, 2]) await disk(number, 'journal').freeze(false);
  await eventually(first, clients);
}, 600_000);

it('finds a namespace that has lost its policies, and the remedy brings it back', async () => {
  await client(first, 'delete', '/admin/policies/public/default');
  await row('the policies of public/default are deleted', 'fails', {
    '--cluster broker/namespaces': 'fail: lost',
  });
  expect((await lab.verdicts(1, 'broker'))['namespaces']?.outcome).toBe('fail');
  await admin(first, 'PUT', 'namespaces/public/default');
  await eventually(first, clients);
});

it('names the one topic that cannot be read, and none whose consumers are slow or absent', async () => {
  const { experience: weaker, undo } = await loseLedger(first, 'broken');
  await note(rows, first, { ...clients, weaker }, 'one topic cannot be read', { [stuck]: 'fail: 1 stuck' });
  expect(rows.at(-1)?.weaker).toEqual(['**fails** on that topic']);
  await withStatus('degraded');
  expect(await becauseOf(stuck)).toMatch(/^persistent:..public.default.broken, .*topics unload/);
  await undo();
}, 400_000);

it("warns of ZooKeeper's full disk before the outage", async () => {
  const makeRoom = await disk(1, 'data').fill(0.06);
  await row("ZooKeeper's disk is nearly full", 'works', { '--cluster zookeeper/disks': 'degraded: 1 does' });
  makeRoom();
});

it.each([
  [{ enablePersistentTopics: false }, 'Broker is unable to load persistent topic'],
  [{ maxConcurrentLookupRequest: 0 }, 'Failed due to too many pending lookup requests'],
  [{ authenticationEnabled: true }, 'it asks for a login, and its settings have no authenticationProviders'],
])('does not take a broker for started that has %j, and serves no client', async (settings, because) => {
  first.configure('broker', { settings: { ...brokerSettings, ...settings } });
  first.mayRestart = true;
  // As the agent notes it when it has written the file.
  const broker = { result: 'waiting', reason: '', at: 0, failures: 0, changed: ['broker.conf'] } as const;
  first.state = { ...first.state, stages: { broker } };
  const until = async () =>
    (await first.pass()).map((want) => want.kind === 'wait' && `${want.until}: ${want.because}`);
  await expect
    .poll(until, { timeout: 120_000, interval: 1_000 })
    .toEqual([`the broker takes and delivers a message: ${because}`]);
  first.configure('broker', { settings: brokerSettings });
  await expect.poll(until, { timeout: 120_000, interval: 1_000 }).toEqual([]);
  first.mayRestart = false;
});

it('finds lost copies by asking for them', async () => {
  const current = join(first.dir, 'ledgers/current');
  const logs = (): readonly string[] => readdirSync(current).filter((name) => name.endsWith('.log'));
  const reported = { '--cluster bookkeeper/disks': 'degraded: 1 does' };
  const gone = logs();
  for (const log of gone) renameSync(join(current, log), join(current, `${log}.away`));
  await row('its entry logs are deleted', 'works', {
    ...reported,
    'bookkeeper/ledgers': 'fail: no entry logs',
  });
  await restartBookie();
  await row('it has restarted without them', 'works', {
    ...reported,
    'bookkeeper/ledgers': 'fail: copies lost',
  });
  await restartBookie(() => {
    for (const log of gone) renameSync(join(current, `${log}.away`), join(current, log));
  });
  const isVerified = async () => (await lab.verdicts(1, 'bookkeeper'))['ledgers']?.outcome === 'pass';
  await lab.until('its copies are verified', isVerified, 200_000);
  await eventually(first, clients);
}, 400_000);

// The last one: a bookie may not start again on what the error has left.
it('sees a ledger volume that has become read-only', async () => {
  disk(1, 'ledgers').fail();
  const ill = {
    'bookkeeper/disk': 'fail: mounted read-only',
    '--cluster bookkeeper/disks': 'degraded: 1 does',
  };
  await row('its ledger volume becomes read-only', 'works', ill);
}, 400_000);

it('matches the table in the manual', () => expectTable(clients.table, rows));
