/** Blank hosts become a Pulsar cluster; then things are forced on it, and each is seen for what it is. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { tcpLines } from '../../../src/host/tcp/tcp.ts';
import { emptyState } from '../../../src/model/state.ts';
import { storeCanary } from '../../../src/services/pulsar/bookkeeper/canary.ts';
import { within } from '../../support/contract/limits.ts';
import { pulsarClient, startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import { untilStatus } from '../../support/pulsar/experience.ts';
import {
  bookies,
  brokers,
  eventually,
  note,
  wholeCluster,
  withBlank,
  withText,
} from '../../support/pulsar/forced.ts';
import { brokerSettings, freshStatistics } from '../../support/pulsar/frugal.ts';
import type { LabHost } from '../../support/pulsar/host.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { expectTable, type Row, type Said } from '../../support/pulsar/table.ts';
import { askingForTokens } from '../../support/pulsar/token.ts';
import { admin, fillQuota, widen } from '../../support/pulsar/topics.ts';
import { closeBookie, ledgersOn } from '../../support/pulsar/weaker.ts';
import { client } from '../../support/zookeeper/client.ts';
import { installZookeeper } from '../../support/zookeeper/lab.ts';

let distribution: string;
let lab: Lab;
/** The one with a broker, and the one whose bookie things are forced on. */
let first: LabHost;
let third: LabHost;
beforeAll(async () => {
  await installZookeeper();
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1]);
  first = lab.host(1);
  third = lab.host(3);
  first.configure('broker', { settings: { ...brokerSettings, ...freshStatistics } });
});
afterAll(() => lab.stop());

const topic = 'persistent://public/default/greetings';
/** The next message. */
const consume = (): Promise<string> =>
  pulsarClient(distribution, first, 'consume', '-s', 'test', '-p', 'Earliest', topic);

it('forms from blank hosts, each server started once, the metadata made by one host', async () => {
  await wellAt(lab);
  const starts = lab.hosts.map((host) => host.services.map((s) => `${s.bound.name} ${s.starts}`).join(', '));
  const each = 'zookeeper 1, bookkeeper 1';
  expect(starts).toEqual([`${each}, broker 1, pulsar-client 0`, each, each]);
  const commands = lab.hosts.flatMap((host) => host.steps.filter((id) => id.includes('/command.run/')));
  expect(commands.toSorted()).toEqual([
    'bookkeeper/command.run/initnewcluster',
    'bookkeeper/command.run/mark-origin',
    'broker/command.run/initialize-cluster-metadata',
  ]);
}, 420_000);

it("returns a message that Pulsar's client wrote using the agent's client.conf", async () => {
  const two = ['produce', '-m', 'first hello,second hello', topic];
  await pulsarClient(distribution, first, ...two);
  expect(await consume()).toContain('first hello');
}, 200_000);

const rows: { readonly [of in 'bookies' | 'brokers' | 'cluster']: Row[] } = {
  bookies: [],
  brokers: [],
  cluster: [],
};
const bookie = (forced: string, but?: Said) => note(rows.bookies, third, bookies, forced, but);
const broker = (forced: string, but?: Said) => note(rows.brokers, first, brokers, forced, but);
const whole = wholeCluster(() => lab.look());
const cluster = (forced: string, but?: Said) => note(rows.cluster, first, whole, forced, but);

const stop = (service: string, ...numbers: readonly number[]) =>
  Promise.all(numbers.map((n) => lab.host(n).service(service).process?.stop()));
const start = (service: string, ...numbers: readonly number[]): void => {
  for (const number of numbers) lab.host(number).service(service).start();
};

/** What the agent says instead of starting the third host's bookie. */
const refusal = async (): Promise<string> => {
  const before = third.service('bookkeeper').starts;
  const stops = await third.pass();
  expect(third.service('bookkeeper').starts).toBe(before);
  return stops.flatMap((want) => (want.kind === 'refuse' ? [want.because] : [])).join('; ');
};

/** Its services are as their agent wants them, but for restarts that are not due. */
const waitsForNothing = (host: LabHost) =>
  expect.poll(() => host.pass(), { timeout: 60_000, interval: 1_000 }).toEqual([]);

/** It is its turn. */
const restarted = async (host: LabHost): Promise<void> => {
  host.mayRestart = true;
  await host.pass();
  host.mayRestart = false;
};

const away = { registered: 'fail: not registered', bookies: 'degraded: 2 of 3 writable' };
const mute = { listen: 'fail: no answer', state: 'fail: no answer' };
const ended = { ...away, ...mute, process: 'fail: failed (dead)' };
const settings = 'home/conf/bookkeeper.conf';

describe('a bookie', () => {
  it('is healthy, and all checks agree', () => bookie('all is well'), 130_000);

  it("stores an entry after its garbage collector has removed the canary's ledger", async () => {
    const options = third.config.services['bookkeeper']?.options;
    const server = { host: third.address, port: Number(options?.['port']) };
    const wall = Date.now();
    const store = () => storeCanary(tcpLines(), server, wall, within(10_000));
    const collector = `http://127.0.0.1:${options?.['http_port']}/api/v1/bookie/gc`;
    await expect.poll(store, { timeout: 60_000 }).toEqual({ kind: 'done' });
    expect((await fetch(collector, { method: 'PUT' })).status).toBe(200);
    await expect.poll(async () => (await fetch(collector)).text(), { timeout: 60_000 }).toContain('false');
    await expect.poll(store, { timeout: 10_000 }).toEqual({ kind: 'done' });
  }, 130_000);

  it('is asked at its old HTTP port until it restarts with the new one', async () => {
    const service = third.service('bookkeeper');
    const before = service.starts;
    const port = Number(third.config.services['bookkeeper']?.options['http_port']);
    third.configure('bookkeeper', { http_port: port + 3 });
    // From the second on its settings name the new one.
    for (const _ of [1, 2]) await waitsForNothing(third);
    await eventually(third, bookies);
    expect(service.starts).toBe(before);
    await restarted(third);
    await eventually(third, bookies);
    expect(service.starts).toBe(before + 1);
  }, 400_000);

  it('that hangs has an open port and an entry in ZooKeeper', async () => {
    const { process } = third.service('bookkeeper');
    process?.freeze(true);
    await bookie('stands still (SIGSTOP)', mute);
    process?.freeze(false);
  }, 130_000);

  it('does not start on data that is not its own, whoever starts it', async () => {
    await stop('bookkeeper', 3);
    await bookie('is down', { ...ended, process: 'fail: inactive (dead)' });
    const files = ['ledgers/.hostkeel.json', 'journal/.hostkeel.json', settings];
    const another = (text: string) => text.replace(/("volume": "|bookieId=bookie-)\w{4}/, '$10000');
    await withText(third, files, another, async () => {
      expect(await refusal()).toMatch(/its bookieId changed$/);
      start('bookkeeper', 3);
      const identity = expect.stringMatching(/^fail: the data of bookie-/);
      await bookie('was given the identity of another', { ...ended, identity });
    });
  }, 280_000);

  it('without its journal would stay up and serve no client, which its agent and its unit prevent', async () => {
    await withBlank(third, 'journal', async () => {
      expect(await refusal()).toMatch(/journal has no marker/);
      expect(third.service('bookkeeper').conditions).toContain(`${third.dir}/journal/.hostkeel.json`);
      start('bookkeeper', 3);
      const state = 'fail: it does not run';
      const useless = { ...away, listen: 'fail: no answer', state, identity: 'fail: incomplete' };
      await bookie('started by hand without the volume of its journal', useless);
      await stop('bookkeeper', 3);
    });
  }, 160_000);

  it('with a full disk serves reads, and simpler probes still pass', async () => {
    const full = (text: string) =>
      `${text.replace(/(diskUsageThreshold|diskUsageWarnThreshold)=.*/g, '$1=0.00001')}diskUsageLwmThreshold=0.00001\n`;
    await withText(third, [settings], full, async () => {
      start('bookkeeper', 3);
      const closed = 'degraded: read-only';
      await bookie('its disk is full', { ...away, state: closed, registered: closed });
      await stop('bookkeeper', 3);
    });
  }, 280_000);

  it('serves again with its own data and settings', async () => {
    start('bookkeeper', 3);
    await eventually(third, bookies);
  }, 130_000);
});

describe('a broker', () => {
  it('is healthy, and all checks agree', async () => {
    await broker('all is well');
    await cluster('all is well');
  }, 280_000);

  it('has namespaces whose problems status names, without calling the cluster down', async () => {
    const lift = await fillQuota(first, 'public/full', 'producer_exception');
    await widen(first, 'public/wide');
    await untilStatus(lab, 'degraded', 'Clients fail in public/full (a full backlog quota)');
    await untilStatus(lab, 'degraded', 'too few bookies would be left for public/wide');
    await lift();
    await admin(first, 'DELETE', 'namespaces/public/wide/persistence');
  }, 400_000);

  it('and a bookie report good health without ZooKeeper', async () => {
    await stop('zookeeper', 2, 3);
    const none = { zookeeper: 'fail: none serves' };
    const registered = 'fail: ZooKeeper does not serve';
    await bookie('ZooKeeper has no quorum', { ...none, registered, bookies: 'unknown: not told' });
    const untold = { metadata: 'unknown: not told', storage: 'unknown: not told' };
    await broker('ZooKeeper has no quorum', { ...none, ...untold });
    const serve = { ensemble: expect.stringMatching(/^fail: 0 of 3 serve/), messages: 'unknown: not told' };
    await cluster('ZooKeeper has no quorum', { ...untold, ...serve });
    start('zookeeper', 2, 3);
    await eventually(third, bookies);
    await eventually(first, brokers);
  }, 640_000);

  it('that asks for a token is up without one, and tried with that of the secret', async () => {
    const { settings, login } = askingForTokens(first);
    first.configure('broker', { settings: { ...brokerSettings, ...settings } });
    await restarted(first);
    await waitsForNothing(first);
    await eventually(first, brokers, { health: 'unknown: not let in' });
    const { credentials } = first;
    first.credentials = { ...credentials, 'pulsar-admin': login };
    await eventually(first, brokers);
    first.credentials = credentials;
    // From its next start on it lets everybody in again.
    first.configure('broker', { settings: brokerSettings });
    await waitsForNothing(first);
  }, 400_000);

  it("runs without its cluster's metadata, and the agent recreates that", async () => {
    await stop('broker', 1);
    await cluster('its only broker is down', { messages: 'fail: 0 of 1 do' });
    await client(first, 'deleteall', '/admin');
    start('broker', 1);
    await broker('started without metadata', { metadata: 'fail: not there' });
    await cluster('the metadata is lost', { metadata: 'fail: not there' });
    const isThere = async () => (await lab.verdicts(1, 'broker'))['metadata']?.outcome === 'pass';
    await lab.until('the metadata is there', isThere);
    await eventually(first, brokers);
  }, 620_000);
});

describe('a host that is drained', () => {
  it('may go once the others have all that it held, which is read the whole time', async () => {
    const named = async (n: number) => (await lab.verdicts(n, 'bookkeeper'))['identity']?.found ?? '';
    // Each ledger is on two of three bookies, and so on one of these.
    const second = await named(2);
    const last = await named(3);
    const leaves = (await ledgersOn(first, last)) > 0 ? lab.host(3) : lab.host(2);
    const id = leaves === third ? last : second;
    expect(await ledgersOn(first, id)).toBeGreaterThan(0);
    const now = Date.now();
    const drain = { reason: 'new disks', by: 'ada', since: now, until: now + 600_000 };
    leaves.state = { ...emptyState, drain };
    const { process } = leaves.service('bookkeeper');
    await lab.until('it may go', () => process?.running === false, 200_000);
    expect(await ledgersOn(first, id)).toBe(0);
    expect(await consume()).toContain('second hello');
    await eventually(first, bookies, { bookies: 'pass: 2 of 2 writable' });
    await eventually(first, brokers, { storage: 'pass: 2 writable bookies' });
  }, 560_000);
});

it('a broker is not blamed when too few bookies take writes', async () => {
  await closeBookie(first);
  const storage = 'fail: 1 writable bookie';
  await broker('fewer bookies take writes than a topic needs', {
    health: 'unknown: held up by others',
    storage,
  });
  await cluster('fewer bookies take writes than a topic needs', { messages: 'fail: 0 of 1 do', storage });
}, 280_000);

it('completes a metadata initialisation that was interrupted before its last znode', async () => {
  await client(first, 'deleteall', '/ledgers/cookies');
  await client(first, 'delete', '/ledgers/LAYOUT');
  const isThere = () =>
    client(first, 'get', '/ledgers/LAYOUT').then(
      () => true,
      () => false,
    );
  await lab.until('it is there', isThere);
  const commands = lab.hosts.flatMap((host) => host.steps.filter((id) => id.includes('/command.run/')));
  expect(commands.filter((id) => id.endsWith('complete-metadata'))).toHaveLength(1);
}, 160_000);

it('matches the table in the manual', () => {
  expectTable(bookies.table, rows.bookies);
  expectTable(brokers.table, rows.brokers);
  expectTable(whole.table, rows.cluster);
});
