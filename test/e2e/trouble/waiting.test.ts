/** A group that is not complete: what waits, for whom, until when; and a new group of the same name after it. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, type Cluster, hurried, layCluster, prepareHost } from '../../../lab/cluster/cluster.ts';
import {
  agent,
  sentenceOf,
  sql,
  statusOf,
  until,
  untilConverged,
  writableHostsOf,
} from '../../../lab/cluster/look.ts';
import { raftGroupState, untilStreamed } from '../../../lab/cluster/standing.ts';
import type { StageResult } from '../../../src/model/plan.ts';
import type { VotersEntry } from '../../../src/model/roles.ts';

const yaml = hurried(agentYaml.replace('expected: 3\n', 'expected: 3\n  bootstrap_timeout: 20s\n'));
const third = '10.77.0.13';

let cluster: Cluster;
let present: readonly Host[];

beforeAll(async () => {
  cluster = await layCluster({ name: 'boot-wait', listed: 2, yaml });
  present = cluster.hosts.slice(0, 2);
  await Promise.all(present.map((h) => h.boot()));
}, 400_000);

afterAll(async () => {
  await cluster?.down();
}, 120_000);

const stageOf = async (host: Host, name: string): Promise<StageResult | undefined> =>
  (await statusOf(host))?.stages.find((s) => s.name === name);

const record = (): Promise<Readonly<Record<string, string>>> =>
  cluster.aws.world.parameters('/hostkeel/orders');

/** Keys relative to the incarnation. */
const keys = async (): Promise<readonly string[]> =>
  Object.keys(await record()).map((key) => key.split('/').slice(4).join('/'));

const seen = async (): Promise<string> =>
  (await Promise.all(present.map(async (h) => `${h.name}: ${await sentenceOf(h)}`))).join('; ');

const exists = async (host: Host, path: string): Promise<boolean> =>
  (await host.exec(['test', '-e', path])).code === 0;

describe('two instances where three are expected', () => {
  it('configure nothing, and say for whom they wait', async () => {
    const isReady = async (host: Host): Promise<boolean> =>
      ((await statusOf(host))?.members.stableForMs ?? 0) > 6_000 &&
      (await stageOf(host, 'mysql'))?.result === 'completed';
    await until(
      'both have their servers, and have seen the list of two unchanged for longer than it takes to settle',
      async () => (await Promise.all(present.map(isReady))).every(Boolean),
      seen,
      120_000,
    );
    const names = cluster.group.instances.toSorted((a, b) => (a.id < b.id ? -1 : 1));
    const [a, b] = names.map((i) => `${i.id} (${i.address})`);
    for (const host of present) {
      expect(await stageOf(host, 'orchestrator')).toMatchObject({
        result: 'waiting',
        waitingFor: ['1 more member of group orders'],
        reason: expect.stringContaining(`3 members are expected and 2 are there: ${a}, ${b}`),
      });
      const status = await agent(host, 'status', '--verbose');
      expect(status).toMatchObject({ code: 1, stdout: expect.stringContaining('There is no primary yet') });
      expect(status.stdout).toContain('waiting for: 1 more member of group orders');
      expect(await exists(host, '/etc/orchestrator.conf.json')).toBe(false);
      expect(await exists(host, '/usr/local/orchestrator/conf/orchestrator.conf.json')).toBe(false);
      expect((await host.exec(['systemctl', 'is-active', '-q', 'orchestrator.service'])).code).not.toBe(0);
      expect(await sql(host, 'SELECT @@read_only, @@skip_networking')).toBe('1\t1');
    }
    const written = await keys();
    expect(written.filter((key) => !key.startsWith('server-id/'))).toEqual([]);
  }, 200_000);

  it('make agent once exit with 75', async () => {
    const [host] = present;
    const once = host === undefined ? undefined : await agent(host, 'once');
    expect(once?.code).toBe(75);
    expect(once?.stdout).toContain('1 more member of group orders');
  });
});

describe('a third that is listed and never boots', () => {
  it('is waited for by the first epoch, by its name, while the raft of three forms of two', async () => {
    const { id } = await cluster.aws.world.addInstance('orders', { address: third });
    const absent = /^i-[0-9a-f]+ \(10\.77\.0\.13\): its agent has not answered/;
    await until(
      'both wait for the third by its name',
      async () => {
        const stages = await Promise.all(present.map((h) => stageOf(h, 'mysql/role')));
        return stages.every((s) => s?.result === 'waiting' && absent.test(s.waitingFor.join()));
      },
      seen,
      120_000,
    );
    await until(
      'both are part of a quorum',
      async () => (await raftGroupState(present)).quorum,
      seen,
      120_000,
    );
    const { leaders, groups } = await raftGroupState(present);
    expect(leaders).toHaveLength(1);
    expect(groups).toEqual([`${leaders[0]} of 10.77.0.11:10008 10.77.0.12:10008 ${third}:10008`]);
    const [list] = Object.values(
      Object.fromEntries(Object.entries(await record()).filter(([k]) => k.endsWith('/voters/1'))),
    );
    const voters = JSON.parse(list ?? '') as VotersEntry;
    expect(voters.members.map((v) => v.instance).toSorted()).toEqual(
      [...cluster.group.instances.map((i) => i.id), id].toSorted(),
    );
  }, 200_000);

  it('is missed by the first epoch when the bootstrap time-out is over: refused, with a remedy', async () => {
    await until(
      'both refuse',
      async () =>
        (await Promise.all(present.map((h) => stageOf(h, 'mysql/role')))).every(
          (s) => s?.result === 'failed',
        ),
      seen,
      120_000,
    );
    for (const host of present) {
      const stage = await stageOf(host, 'mysql/role');
      expect(stage?.reason).toMatch(
        /20s after voters\/1 was claimed not every voter is present: i-[0-9a-f]+ \(10\.77\.0\.13\)/,
      );
      expect(stage?.remedy).toContain('delete the group and make a new one');
      expect(stage?.exit).toBe('tempfail');
      expect(await sql(host, 'SELECT @@read_only')).toBe('1');
    }
    expect((await keys()).filter((key) => /^(writer|opened)\//.test(key))).toEqual([]);
    // A waiting agent has not failed: systemd lets it wait.
    for (const host of present)
      expect(await host.run(['systemctl', 'show', 'hostkeel', '-P', 'NRestarts'])).toBe('0\n');
    await cluster.aws.assertNoUnknownActions();
  }, 200_000);
});

it('a new group of the same name forms from blank hosts with a record of its own, and leaves the old one as it was', async () => {
  const { bed, aws } = cluster;
  const old = await record();
  await aws.world.deleteGroup('orders');
  for (const { name } of bed.hosts) await bed.removeHost(name);
  const addresses = ['10.77.0.11', '10.77.0.12', third];
  const group = await aws.world.createGroup({
    name: 'orders',
    instances: addresses.map((address) => ({ address })),
  });
  for (const [i, address] of addresses.entries())
    await prepareHost(await bed.addHost({ name: `orders-${i + 1}`, address }), aws, hurried(agentYaml));
  await bed.bootAll();
  await untilConverged(bed.hosts, 240_000);
  expect(await writableHostsOf(bed.hosts)).toHaveLength(1);
  await untilStreamed(bed.hosts, 'second incarnation');
  const now = await record();
  for (const [key, value] of Object.entries(old)) expect(now[key]).toBe(value);
  const added = Object.keys(now).filter((key) => !(key in old));
  const incarnations = new Set(added.map((key) => key.split('/')[3]));
  expect([...incarnations]).toHaveLength(1);
  expect(Object.keys(old).some((key) => incarnations.has(key.split('/')[3]))).toBe(false);
  const voters = JSON.parse(now[added.find((key) => key.endsWith('/voters/1')) ?? ''] ?? '') as VotersEntry;
  expect(voters.members.map((v) => v.instance).toSorted()).toEqual(
    group.instances.map((i) => i.id).toSorted(),
  );
  await aws.assertNoUnknownActions();
}, 400_000);
