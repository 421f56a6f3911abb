/** A new host lists who changed what, the restarts and the failover, also those of a host that is gone. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  idOf,
  layCluster,
  secrets,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';
import { layNewcomer } from '../../../lab/cluster/replace.ts';
import { eventsOn, expectHistory } from '../../support/journey/events.ts';
import { operate } from '../../support/journey/steps.ts';
import { untilWhole } from '../../support/postgresql/cluster.ts';

const yaml = hurried(withoutOrchestrator(agentYaml), 'cycle: 6s', 'discovery: 4s');
const paused = /agent pause --reason 'new disk' \(by alice\): ok/;
const crashed = /mariadb.service started: it had crashed/;
const failedOver = /failover from/;
let cluster: Cluster;
let primary: Host;
let one: Host;
let other: Host;

beforeAll(async () => {
  cluster = await layCluster({ name: 'events', yaml });
  await cluster.bed.bootAll();
  await untilConverged(cluster.hosts, 400_000);
  primary = await untilWhole(cluster.hosts);
  [one, other] = cluster.hosts.filter((host) => host !== primary) as [Host, Host];
});
afterAll(() => cluster?.down());

it('lists the commands of another member, and none that only looked', async () => {
  await primary.run(['agent', 'pause', '--reason', 'new disk'], { env: { SUDO_USER: 'alice' } });
  await primary.run(['agent', 'resume'], { env: { HOSTKEEL_CALLER: 'bob', SUDO_USER: 'ssm-user' } });
  await operate(primary, 'peers');
  await primary.run(['systemd-run', '--wait', '--unit=hostkeel-routine', '/usr/bin/agent', 'resume']);
  await expectHistory(one, paused, /agent resume \(by bob\): ok/, /became the first primary/);
  expect((await eventsOn(primary)).events.filter(({ kind }) => kind === 'command')).toHaveLength(2);
});

it("keeps the journal's JSON", async () => {
  const lines = (await one.run(['agent', 'logs', 'agent', '--format', 'json'])).trim().split('\n');
  expect(lines.map((line) => JSON.parse(line).MESSAGE)).toContainEqual(
    expect.stringMatching(/^\{"level":30,/),
  );
});

it("lists a server's crash", async () => {
  await one.run(['systemctl', 'kill', '--signal=KILL', 'mariadb']);
  await expectHistory(other, /agent resume.*had crashed/s);
  await untilWhole(cluster.hosts);
});

it('lists a failover and its alert without a receiver, and says that a host does not answer', async () => {
  await primary.pullPlug();
  await expectHistory(one, failedOver, /may be missing/);
  await expectHistory(one, /\[warning\] The cluster would not survive/);
});

it('a new host has it all, also while its agent is stopped', async () => {
  const newcomer = await layNewcomer(cluster, 4, yaml);
  await cluster.aws.world.attach(cluster.group.name, idOf(newcomer));
  await newcomer.boot('started');
  const saved = () => newcomer.readFile('/var/lib/hostkeel/events.json');
  await expect.poll(saved, { timeout: 200_000, interval: 1_000 }).toContain('alice');
  await newcomer.run(['systemctl', 'stop', 'hostkeel']);
  const listed = await operate(newcomer, 'events -n all');
  for (const event of [paused, crashed, failedOver]) expect(listed).toMatch(event);
  for (const secret of Object.values(secrets)) expect(await saved()).not.toContain(secret);
});
