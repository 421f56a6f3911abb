/** AWS that denies, hangs or comes late: said with its remedy, nothing is touched, and it heals with its cause. */

import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { awsFaultCases } from '../../../lab/cluster/aws-troubles.ts';
import {
  agentYamlFor,
  type Cluster,
  formedCluster,
  prepareHost,
  secretName,
  secrets,
} from '../../../lab/cluster/cluster.ts';
import { doctor } from '../../../lab/cluster/doctor.ts';
import {
  agent,
  sentenceOf,
  sql,
  statusOf,
  until,
  untilAnswered,
  untilConverged,
  writableHostsOf,
} from '../../../lab/cluster/look.ts';
import { allowOwn } from '../../../lab/cluster/policy.ts';
import { primaryHostOf, streamsFrom } from '../../../lab/cluster/standing.ts';
import { type Traces, tracesOf } from '../../../lab/cluster/traces.ts';
import { tlsPaths } from '../../../src/tls/member-paths.ts';

let cluster: Cluster;
let writer: Host;
let replica: Host;

const bad = (found: RegExp, remedy: RegExp) => ({
  finding: {
    outcome: 'bad',
    found: expect.stringMatching(found),
    remedy: expect.stringMatching(remedy),
  },
});

/** The agent's own memory tells what it waits for; all else must stay as it was. */
const touched = async (host: Host): Promise<Traces> => {
  const traces = await tracesOf(host);
  const files = traces.files.filter((line) => !/^\/var\/lib\/hostkeel[ /]/.test(line));
  return { ...traces, files, state: [] };
};
const allTouched = () => Promise.all(cluster.hosts.map(touched));

beforeAll(async () => {
  cluster = await formedCluster({ name: 'faults-aws' });
  const { hosts } = cluster;
  await untilConverged(hosts, 240_000);
  for (const host of hosts) {
    await host.writeFile(
      '/etc/hostkeel/conf.d/often.yaml',
      'timing: { cycle: 2s, forming_cycle: 1s, discovery: 1s, restart_interval: 2s }\n',
    );
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
  await untilConverged(hosts);
  writer = await primaryHostOf(hosts);
  replica = hosts.find((h) => h !== writer) ?? writer;
}, 600_000);

// A test that failed does not leave its fault to the next.
afterEach(() => cluster?.aws.faults.clear());

afterAll(async () => {
  await cluster?.down();
}, 120_000);

describe('a formed cluster with', () => {
  it.each(awsFaultCases)(
    '$what: says so with a remedy, does nothing, and heals',
    async ({ faults, once, subject, found, remedy }) => {
      const before = await allTouched();
      for (const fault of faults) await cluster.aws.faults.add(fault);
      const ask = async (host: Host): Promise<void> => {
        expect(await doctor(host, subject)).toMatchObject({ code: 1, ...bad(found, remedy) });
        // What was read a moment before the fault still counts.
        const said = () => agent(host, 'once');
        const is = async (): Promise<boolean> => (await said()).code === once;
        await until(`${host.name}: once ends with ${once}`, is, async () => JSON.stringify(await said()));
        if (once !== 0) expect((await said()).stdout).toMatch(found);
      };
      await Promise.all([writer, replica].map(ask));
      await cluster.aws.faults.assertDelivered();
      expect(await writableHostsOf(cluster.hosts)).toEqual([writer.name]);
      await cluster.aws.faults.clear();
      await untilConverged(cluster.hosts);
      expect(await allTouched()).toEqual(before);
    },
    120_000,
  );
});

describe('a host', () => {
  it('without any credentials is told to get an instance profile', async () => {
    const { faults } = cluster.aws;
    const role = 'meta-data/iam';
    await faults.add({ service: 'metadata', action: role, kind: 'error', status: 404, count: 'always' });
    const none = ['-u', 'AWS_ACCESS_KEY_ID', '-u', 'AWS_SECRET_ACCESS_KEY'];
    const found = /autoscaling:DescribeAutoScalingGroups at \S+: this host has no AWS credentials/;
    const remedy = /attach an instance profile whose policy allows autoscaling:DescribeAutoScalingGroups/;
    expect(await doctor(replica, 'members', ...none)).toMatchObject({ code: 1, ...bad(found, remedy) });
    await faults.assertDelivered();
  });

  it('that may not write to the role store forms nothing and names the permission, until it has it', async () => {
    const { aws, bed } = cluster;
    const host = await bed.addHost({ name: 'single' });
    await aws.world.createGroup({ name: 'single', instances: [{ address: host.address }] });
    await prepareHost(host, aws, agentYamlFor(1).replace('name: orders', 'name: single'));
    await allowOwn(aws, bed.hosts);
    const of = { service: 'ssm', action: 'PutParameter', host: host.address } as const;
    await aws.faults.add({ ...of, kind: 'denied', count: 'always' });
    await host.boot();
    const why = /ssm:PutParameter at \S+: AccessDeniedException/;
    await until(
      'the daemon says so',
      async () => why.test(await sentenceOf(host)),
      () => sentenceOf(host),
    );
    const said = await agent(host, 'once');
    expect(said).toMatchObject({ code: 77, stdout: expect.stringMatching(why) });
    expect(said.stdout).toMatch(/allow ssm:PutParameter in the policy of this host's instance profile/);
    expect(await sql(host, 'SELECT @@read_only, @@skip_networking')).toBe('1\t1');
    expect(await aws.world.parameters('/hostkeel/single')).toEqual({});
    await aws.faults.assertDelivered();
    await aws.faults.clear();
    await untilConverged([host]);
    await bed.removeHost(host.name);
  }, 240_000);

  it('whose agent restarts while everything is denied waits, and its services go on', async () => {
    const { faults } = cluster.aws;
    const before = (await touched(replica)).units.filter((unit) => !unit.startsWith('hostkeel'));
    for (const service of ['autoscaling', 'secretsmanager', 'ssm'] as const)
      await faults.add({ service, host: replica.address, kind: 'denied', count: 'always' });
    await replica.run(['systemctl', 'restart', '--no-block', 'hostkeel']);
    await until(
      'the new agent says for what it waits',
      async () => /ssm:\w+ at \S+: AccessDenied/.test(await sentenceOf(replica)),
      () => sentenceOf(replica),
    );
    expect((await agent(replica, 'once')).code).toBe(75);
    expect(await streamsFrom(replica)).toBe(writer.address);
    const { units } = await touched(replica);
    expect(units.filter((unit) => !unit.startsWith('hostkeel'))).toEqual(before);
    await faults.assertDelivered();
    await faults.clear();
    await untilConverged(cluster.hosts);
  }, 120_000);
});

describe('a secret whose passwords the servers do not know', () => {
  const wrong = { ...secrets, orchestrator: 'wr0ng-orchestrator', monitor: 'wr0ng-monitor' };

  it('is reported, the working login stays, and the cluster recovers once the secret is corrected', async () => {
    const { world } = cluster.aws;
    // The primary's agent would teach the servers any password: it is held back.
    await agent(writer, 'pause', '--reason', 'passwords');
    const before = await touched(replica);
    const { version } = await world.rotateSecret(secretName, wrong);
    const said = async () => (await agent(replica, 'once')).stdout;
    const refused = new RegExp(
      `the login of ${secretName}/orchestrator version ${version} \\(.*Access denied.*\\); \\S+ keeps the previous login.*correct the password in the secret`,
    );
    await until('the replica says so', async () => refused.test(await said()), said);
    expect((await agent(replica, 'once')).code).toBe(75);
    const check = await agent(replica, 'check', 'mysql');
    expect(check.code).toBe(1);
    expect(check.stdout).toMatch(/login.*refused.*Access denied for user 'monitor'/s);
    // The API's password is made from the wrong one: Orchestrator has it no more than the servers have theirs.
    expect(await agent(replica, 'check', 'orchestrator')).toMatchObject({ code: 0 });
    expect(await touched(replica)).toEqual(before);
    expect((await agent(writer, 'once')).stdout).toMatch(/pending: .*accounts/);
    await world.rotateSecret(secretName, secrets);
    const held = async () => (await agent(writer, 'once')).stdout;
    await until('the primary has read the right one', async () => !(await held()).includes('pending'), held);
    await agent(writer, 'resume');
    await untilConverged(cluster.hosts);
    await until('the checks pass again', async () => (await agent(replica, 'check')).code === 0, said);
    expect(await touched(replica)).toEqual(before);
  }, 120_000);

  it('is used on all hosts once the primary has set the passwords', async () => {
    const { version } = await cluster.aws.world.rotateSecret(secretName, wrong);
    const login = (host: Host) =>
      host.exec([
        'mariadb',
        '--defaults-file=/etc/orchestrator-topology.cnf',
        `--ssl-ca=${tlsPaths.authority}`,
        `--ssl-cert=${tlsPaths.server}`,
        `--ssl-key=${tlsPaths.server}`,
        '-h',
        host.address,
        '-e',
        'SELECT 1',
      ]);
    const present = async (host: Host) =>
      (await host.readFile('/etc/orchestrator-topology.cnf')).includes(wrong.orchestrator) &&
      (await statusOf(host))?.pending.length === 0 &&
      (await login(host)).code === 0;
    // The API's password takes a restart of each Orchestrator, during which the checks do not pass.
    await until(
      `every host uses version ${version}`,
      async () => (await Promise.all(cluster.hosts.map(present))).every(Boolean),
      async () => (await Promise.all(cluster.hosts.map(sentenceOf))).join('; '),
      240_000,
      1_000,
    );
    for (const host of cluster.hosts) await untilAnswered(host, ['check'], 0, 'checks passed');
    await untilConverged(cluster.hosts);
  }, 480_000);
});

/** From power-on, ms: how late the metadata service of an instance may be. */
const lateMs = 30_000;

describe('a host that boots', () => {
  const reboot = async (): Promise<number> => {
    await replica.powerOff();
    await replica.boot();
    return Date.now();
  };

  it('with a metadata service that answers half a minute late reports what it waits for, and continues by itself', async () => {
    const { faults } = cluster.aws;
    const late = await faults.add({
      service: 'metadata',
      host: replica.address,
      kind: 'silence',
      count: 'always',
    });
    const booted = await reboot();
    const why = /metadata service http:\/\/169\.254\.169\.254: GET \S+ failed for \d+ ms; last: /;
    const enable = /enable the instance metadata service of this instance/;
    await until(
      'the daemon says so',
      async () => why.test(await sentenceOf(replica)),
      () => sentenceOf(replica),
    );
    const said = await agent(replica, 'once');
    expect(said).toMatchObject({ code: 69 });
    expect(said.stderr).toMatch(why);
    expect(said.stderr).toMatch(enable);
    expect(await doctor(replica, 'identity')).toMatchObject({ code: 1, ...bad(why, enable) });
    await new Promise((resolve) => setTimeout(resolve, Math.max(0, booted + lateMs - Date.now())));
    await faults.assertDelivered();
    expect((await replica.exec(['systemctl', 'is-active', '-q', 'mariadb'])).code).not.toBe(0);
    await late.clear();
    await untilConverged(cluster.hosts);
    expect(await replica.run(['systemctl', 'show', 'hostkeel', '-P', 'NRestarts'])).toBe('0\n');
  }, 240_000);

  it('while the metadata service still starts asks again until it answers', async () => {
    const { faults } = cluster.aws;
    const of = { service: 'metadata', host: replica.address } as const;
    await faults.add({ ...of, kind: 'error', status: 503, count: 8 });
    await faults.add({ ...of, kind: 'denied', count: 3 });
    await reboot();
    await untilConverged(cluster.hosts);
    await faults.assertDelivered();
    await cluster.aws.assertNoUnknownActions();
  }, 180_000);
});
