/** Parts of a real cluster are lost, slow or restarting. What Pulsar's own client meets stands beside `agent status`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { headline } from '../../../src/status/overview/text.ts';
import { clusterReport } from '../../../src/status/reports/check.ts';
import { startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import { experienceOf, fails, served, untilStatus } from '../../support/pulsar/experience.ts';
import { brokerSettings, freshStatistics } from '../../support/pulsar/frugal.ts';
import { hasPassed, restartBroker } from '../../support/pulsar/gate.ts';
import type { LabHost } from '../../support/pulsar/host.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { cycled, statusOf } from '../../support/pulsar/status.ts';
import { expectTable, type Row } from '../../support/pulsar/table.ts';
import { admin, fillQuota, ledgerPath, widen } from '../../support/pulsar/topics.ts';
import { client } from '../../support/zookeeper/client.ts';
import { installZookeeper } from '../../support/zookeeper/lab.ts';

let distribution: string;
let lab: Lab;
/** It has the only broker. */
let first: LabHost;

const withAuditor = (host: LabHost, autoRecoveryDaemonEnabled: boolean): void => {
  const settings = host.config.services['bookkeeper']?.options['settings'] as object;
  host.configure('bookkeeper', { settings: { ...settings, autoRecoveryDaemonEnabled } });
};

beforeAll(async () => {
  await installZookeeper();
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1]);
  first = lab.host(1);
  first.configure('broker', {
    settings: { ...brokerSettings, ...freshStatistics, brokerServiceCompactionMonitorIntervalInSeconds: 0 },
  });
  for (const host of lab.hosts.slice(1)) withAuditor(host, false);
  await wellAt(lab);
}, 600_000);
afterAll(() => lab.stop());

const rows: Row[] = [];
const table = {
  name: 'status',
  about: 'forced',
  weaker: ['a client', 'status', 'it says', 'check --cluster'],
  checks: [],
};

const experience = (topic?: string) => experienceOf(distribution, first, topic);
const untilWell = () => untilStatus(lab, 'running');
const wholeOutcome = async () => clusterReport(await first.checkCluster()).outcome;

/** `lost`: the topic on which a client fails. One of public/default is served all the same. */
const row = async (forced: string, says: string, outcome: string, lost?: string): Promise<void> => {
  const [there, elsewhere] = await Promise.all([lost && experience(lost), experience()]);
  expect([there, elsewhere]).toEqual([lost && fails, served]);
  const status = await untilStatus(lab, 'degraded', says);
  await expect.poll(wholeOutcome, { timeout: 120_000, interval: 2_000 }).toBe(outcome);
  rows.push({ forced, weaker: [lost ? `${fails} there only` : served, status, says, outcome], said: {} });
};

describe('status', { timeout: 600_000 }, () => {
  it.each([
    ['a ledger', 'public/lost', /"ledgerId":(\d+)/],
    ['the compacted ledger', 'public/old', /"CompactedTopicLedger":(\d+)/],
  ])(
    'names a namespace that has lost %s of its policies, and the remedy brings it back',
    async (what, name, place) => {
      const events = `persistent/${name}/__change_events`;
      const ledger = async () => place.exec(await admin(first, 'GET', `${events}/internalStats`))?.[1] ?? '';
      await admin(first, 'PUT', `namespaces/${name}`);
      await admin(first, 'PUT', `persistent/${name}/orders`);
      await admin(first, 'POST', `persistent/${name}/orders/maxProducers`, 9);
      if ((await ledger()) === '') await admin(first, 'PUT', `${events}/compaction`);
      await expect.poll(ledger, { timeout: 60_000, interval: 500 }).not.toBe('');
      await admin(first, 'PUT', `${events}/unload`);
      await client(first, 'delete', ledgerPath(await ledger()));
      await admin(first, 'PUT', `namespaces/${name}/unload`);
      await row(
        `${what} of \`__change_events\` is lost`,
        `no topic of ${name} can be loaded`,
        'fail',
        `${name}/orders`,
      );
      await untilStatus(
        lab,
        'degraded',
        `pulsar-admin topics delete --force persistent://${name}/__change_events`,
      );
      await admin(first, 'DELETE', `${events}?force=true`);
      // A reader that the broker has opened before holds all loads until its request times out.
      await expect.poll(() => experience(`${name}/orders`), { timeout: 150_000 }).toBe(served);
      await untilWell();
    },
  );

  it('names a quota that blocks, and not one that evicts', async () => {
    await fillQuota(first, 'public/evicts', 'consumer_backlog_eviction');
    const lift = await fillQuota(first, 'public/full', 'producer_request_hold');
    await row(
      'a backlog quota is exceeded',
      'Clients fail in public/full (a full backlog quota)',
      'fail',
      'public/full/orders',
    );
    await lift();
    await untilWell();
  });

  it('names the namespace that has lost its policies', async () => {
    await admin(first, 'PUT', 'namespaces/public/other');
    await admin(first, 'PUT', 'persistent/public/other/orders');
    await client(first, 'delete', '/admin/policies/public/other');
    await row(
      "a namespace's policies are deleted",
      'Clients fail in public/other (lost policies)',
      'fail',
      'public/other/new',
    );
    await admin(first, 'PUT', 'namespaces/public/other');
    await untilWell();
  });

  it('never calls servers down that answer too late for a check, and in time for a client', async () => {
    const slowed = [first.service('broker'), ...lab.hosts.map((host) => host.service('bookkeeper'))];
    const starved = async <T>(ask: () => Promise<T>): Promise<T> => {
      for (const { process } of slowed) process?.freeze(true);
      const answer = await ask().finally(() => slowed.map(({ process }) => process?.freeze(false)));
      await sleep(8_000);
      return answer;
    };
    const says = '3 of 3 bookies take writes (3 slow)';
    let met: string | undefined;
    void experience().then((result) => {
      met = result;
    });
    for (let isTold = false; !isTold || met === undefined;) {
      const overview = await starved(() => statusOf(lab));
      expect(['degraded', 'unknown'], overview.sentence).toContain(overview.outcome);
      isTold = overview.outcome === 'degraded' && overview.sentence.includes(says);
    }
    expect(met).toBe(served);
    const outcome = await starved(wholeOutcome);
    rows.push({
      forced: 'bookies and broker pause for seconds, again and again',
      weaker: [served, 'degraded', says, outcome],
      said: {},
    });
    await untilWell();
  });

  it('detects at once that a broker has exited, and reports the crash when it is back', async () => {
    const look = await cycled(lab);
    const broker = first.service('broker');
    await broker.kill();
    const overview = await look();
    const says = 'its broker has stopped or restarted';
    expect(JSON.stringify(overview.problems)).toContain(says);
    const weaker = [await experience(), headline(overview), says, await wholeOutcome()];
    rows.push({ forced: 'the broker has ended since the last checks', weaker, said: {} });
    broker.startAfterCrash();
    const status = await untilStatus(lab, 'degraded', 'its broker crashed');
    await expect.poll(wholeOutcome, { timeout: 120_000, interval: 2_000 }).toBe('pass');
    rows.push({
      forced: 'it is back after that crash',
      weaker: [await experience(), status, 'its broker crashed', 'pass'],
      said: {},
    });
  });

  it('is down under a setting with which no topic loads', async () => {
    expect(await restartBroker(first, { brokerClientTlsEnabled: true })).toBe(true);
    const says = '0 of 1 brokers';
    const [met, status] = await Promise.all([experience(), untilStatus(lab, 'down', says)]);
    rows.push({
      forced: 'the only broker has `brokerClientTlsEnabled` without TLS',
      weaker: [met, status, says, await wholeOutcome()],
      said: {},
    });
    await restartBroker(first, {});
    await lab.until('the broker has passed its canary', () => hasPassed(first), 200_000);
  });

  it('detects a missing auditor', async () => {
    const restart = async (hasAuditor: boolean): Promise<void> => {
      const bookie = first.service('bookkeeper');
      const before = bookie.starts;
      withAuditor(first, hasAuditor);
      first.mayRestart = true;
      await lab.until('the bookie has restarted', () => bookie.starts > before);
      first.mayRestart = false;
      const copies = async () => (await lab.verdicts(1, 'bookkeeper'))['copies'];
      const found = hasAuditor ? 'none' : 'no auditor';
      await lab.until('autorecovery is on again', async () => (await copies())?.found === found, 200_000);
    };
    await restart(false);
    await row('no bookie runs autorecovery', 'no auditor', 'degraded');
    await restart(true);
    await untilWell();
  });

  it("counts a namespace's own ensemble before a host is lost, and after", async () => {
    await widen(first, 'public/wide');
    await row(
      'a namespace needs all three bookies',
      'too few bookies would be left for public/wide',
      'degraded',
    );
    await lab.lose(3);
    const says = 'Clients fail in public/wide (too few bookies)';
    await untilStatus(lab, 'degraded', says);
    await row('and a host is lost', says, 'fail', 'public/wide/new');
  });

  it('matches the table in the manual', () => expectTable(table, rows));
});
