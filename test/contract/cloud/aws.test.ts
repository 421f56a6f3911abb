/** Auto Scaling, EC2 and the instance metadata, on the emulated ones. */
import { describe, expect, it } from 'vitest';
import type { Group } from '../../../lab/aws/index.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { createHttp } from '../../../src/host/http/node.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { iamActions } from '../../../src/providers/aws/actions.ts';
import { ownGroups, readGroup } from '../../../src/providers/cloud/aws-asg/group.ts';
import { createAwsAsg } from '../../../src/providers/cloud/aws-asg/index.ts';
import type { Cloud } from '../../../src/providers/cloud/port.ts';
import { clusterConfig } from '../../support/builders/config.ts';
import { type AwsBench, effects, startBench } from '../../support/contract/aws.ts';
import { shared } from '../../support/contract/harness.ts';
import { expectFault, within } from '../../support/contract/limits.ts';
import { addresses, type CloudHarness, cloudSuite, group } from './suite.ts';

const cluster = clusterConfig({ name: group });

const groupAction = { service: 'autoscaling', action: 'DescribeAutoScalingGroups', count: 'always' } as const;

interface AwsHarness extends CloudHarness {
  readonly bench: AwsBench;
  made(): Group;
  agentOf(n: number, more?: Partial<ClusterConfig>, seen?: readonly string[]): Cloud;
}

const make = async (): Promise<AwsHarness> => {
  const bench = await startBench();
  const { world, faults } = bench.emulator;
  const http = createHttp();
  const clock = systemClock();
  let made: Group = { name: group, arn: '', instances: [] };
  const agentOf = (n: number, more: Partial<ClusterConfig> = {}, seen: readonly string[] = []): Cloud =>
    createAwsAsg({
      cluster: { ...cluster, ...more },
      http,
      clock,
      aws: bench.aws,
      metadata: made.instances[n]?.metadataEndpoint ?? '',
      seen: () => seen,
    });
  return {
    bench,
    made: () => made,
    agentOf,
    agent: () => agentOf(0),
    ids: () => made.instances.map((i) => i.id),
    lifecycle: (id, words) => world.setLifecycle(id, words),
    terminate: (id) => world.terminate(id),
    desire: (count) => world.setDesired(group, count),
    launchFrom: async (release) => {
      const id = await world.rootVolumes.registerImage({
        tags: release ? { 'hostkeel:release': release } : {},
      });
      await world.setLaunchImage(group, id);
      return id;
    },
    trouble: async (trouble) => {
      await faults.add({ ...groupAction, ...effects[trouble] });
    },
    distort: async (how) => {
      if (how === 'empty') await faults.add({ ...groupAction, kind: 'empty' });
      else if (how === 'partial')
        await faults.add({ service: 'ec2', count: 'always', kind: 'partial', keep: 2 });
      else {
        await faults.add({ ...groupAction, kind: 'reorder' });
        await faults.add({ service: 'ec2', action: 'DescribeInstances', count: 'always', kind: 'reorder' });
      }
    },
    reset: async () => {
      await bench.reset();
      made = await world.createGroup({ name: group, instances: addresses.map((address) => ({ address })) });
    },
    stop: () => bench.stop(),
  };
};

cloudSuite('aws-asg', make);

const soon = () => within(10_000);

describe('Cloud: aws-asg, who is in the group', () => {
  const world = shared(make);
  const emulator = () => world.h.bench.emulator;

  it('takes the incarnation from the unique part of the group’s ARN, or from the configuration', async () => {
    const identity = await world.h.agent().identify(soon());
    const { incarnation } = await world.h.agent().members(identity, soon());
    expect(world.h.made().arn).toContain(`:autoScalingGroup:${incarnation}:autoScalingGroupName/${group}`);
    const moved = await world.h.agentOf(0, { incarnation: 'moved-here' }).members(identity, soon());
    expect(moved.incarnation).toBe('moved-here');
  });

  it('reports an interruption notice to the affected host only', async () => {
    const [own = ''] = world.h.ids();
    const day = (n: number) => Date.UTC(2027, 0, n, 9);
    const events = [
      { code: 'instance-stop', time: day(1), state: 'completed' },
      { code: 'instance-stop', time: day(2), state: 'canceled' },
      { code: 'instance-retirement', time: day(21) },
      { code: 'system-reboot', time: day(5) },
    ] as const;
    await emulator().world.announce(own, { events });
    expect(await world.h.agent().notice(soon())).toEqual({
      kind: 'event',
      action: 'system-reboot',
      time: day(5),
    });
    await emulator().world.announce(own, { events, spot: { action: 'stop', time: day(3) } });
    expect(await world.h.agent().notice(soon())).toEqual({ kind: 'spot', action: 'stop', time: day(3) });
    expect(await world.h.agentOf(1).notice(soon())).toBeUndefined();
  });

  it('tells a retained instance from one that a hook holds', async () => {
    const [, id = ''] = world.h.ids();
    await emulator().world.setLifecycle(id, 'Terminating:Retained');
    const { members } = await world.h.agent().members(await world.h.agent().identify(soon()), soon());
    const member = members.find((m) => m.id === id);
    expect(member).toMatchObject({ lifecycle: 'leaving', retained: true, launched: expect.any(Number) });
    expect(member).not.toHaveProperty('held');
  });

  it('asks the API for the group once where the metadata shows no tags', async () => {
    await emulator().world.showTags(world.h.ids()[0] ?? '', false);
    const agent = world.h.agent();
    expect(await agent.identify(soon())).toMatchObject({ group });
    expect(await agent.identify(soon())).toMatchObject({ group });
    const asked = { service: 'autoscaling', action: 'DescribeAutoScalingInstances' } as const;
    expect(await emulator().calls.count(asked)).toBe(1);
  });

  it('names the action that setting a tag needs, and calls no other', async () => {
    const member = { instance: world.h.ids()[1] ?? '', region: 'eu-west-1' };
    const tag = { key: 'hostkeel:role', value: 'writer' };
    const agent = world.h.agent();
    await emulator().calls.clear();
    await agent.tag(member, tag, soon());
    const made = (await emulator().calls.list()).map((c) => `${c.service}:${c.action}`);
    expect(made).toEqual([...iamActions.tags['aws-asg']]);
    const denied = { service: 'ec2', action: 'CreateTags', count: 'always', ...effects.denied } as const;
    await emulator().faults.add(denied);
    const error = await expectFault(agent.tag(member, tag, soon()), 'denied');
    expect(error.remedy).toContain('allow ec2:CreateTags');
  });

  it('distinguishes an instance that begins to terminate from one that a hook holds', async () => {
    const agent = world.h.agent();
    const second = world.h.ids()[1] ?? '';
    const found = async () => {
      const { members } = await agent.members(await agent.identify(soon()), soon());
      return members.find((m) => m.id === second);
    };
    await emulator().world.setLifecycle(second, 'Terminating');
    expect(await found()).toMatchObject({ lifecycle: 'leaving', draining: true });
    await emulator().world.setLifecycle(second, 'Terminating:Wait');
    expect(await found()).toMatchObject({ lifecycle: 'leaving', held: true });
    expect(await found()).not.toHaveProperty('draining');
  });

  it('explains that an inactive hook may already be completed', async () => {
    const instance = world.h.ids()[1] ?? '';
    await emulator().world.setLifecycle(instance, 'Pending:Wait', { hook: 'join' });
    const member = { instance, group, region: 'eu-west-1' };
    for (const name of ['join', 'joni']) {
      if (name === 'join') await world.h.agent().release(member, { name }, soon());
      const error = await expectFault(world.h.agent().release(member, { name }, soon()), 'invalid');
      expect(error.remedy).toContain(
        'nothing to do when the hook was completed a moment ago; otherwise check',
      );
      expect(error.remedy).toContain(`${name} is not holding this instance`);
    }
  });

  it('falls back on the configured group when the API may not be asked, else names the action', async () => {
    await emulator().world.showTags(world.h.ids()[0] ?? '', false);
    const asked = {
      service: 'autoscaling',
      action: 'DescribeAutoScalingInstances',
      count: 'always',
    } as const;
    await emulator().faults.add({ ...asked, kind: 'denied' });
    expect(await world.h.agentOf(0, { group }).identify(soon())).toMatchObject({ group });
    const error = await expectFault(world.h.agent().identify(soon()), 'denied');
    expect(error.remedy).toContain('allow autoscaling:DescribeAutoScalingInstances');
  });

  it('rejects a member list that lacks this host', async () => {
    const identity = await world.h.agent().identify(soon());
    await emulator().world.detach(identity.instance);
    const error = await expectFault(world.h.agent().members(identity, soon()), 'not-found');
    expect(error.message).toContain(`came without this instance ${identity.instance}`);
  });

  it('tells a detached member from one that a partial answer leaves out', async () => {
    const agent = world.h.agent();
    const identity = await agent.identify(soon());
    await agent.members(identity, soon());
    await emulator().world.detach(world.h.ids()[2] ?? '');
    const { members } = await agent.members(identity, soon());
    expect(members.map((m) => m.id)).toEqual(world.h.ids().slice(0, 2).sort());
    await emulator().faults.add({ ...groupAction, kind: 'partial', keep: 1 });
    await expectFault(agent.members(identity, soon()), 'invalid').catch((error: unknown) => {
      // Which one is left is the group's order: without this host it is another refusal.
      expect(String(error)).toContain('came without');
    });
  });

  it('learns after a restart what became of those that it had seen before', async () => {
    const [own, second, third] = world.h.ids();
    await emulator().world.terminate(second ?? '');
    await emulator().world.terminate(third ?? '');
    await emulator().world.forget(third ?? '');
    const restarted = world.h.agentOf(0, {}, world.h.ids());
    const { members, forgotten } = await restarted.members(await restarted.identify(soon()), soon());
    expect(members.map((m) => [m.id, m.lifecycle, m.machine])).toEqual(
      [
        [own, 'active', undefined],
        [second, 'gone', 'terminated'],
      ].sort(),
    );
    expect(forgotten).toEqual([third]);
  });

  it('reports instances that EC2 shows as stopped, inside or outside the group', async () => {
    const [own, second = '', third = ''] = world.h.ids();
    await emulator().world.stop(second);
    await emulator().world.detach(third);
    await emulator().world.stop(third);
    const agent = world.h.agentOf(0, {}, world.h.ids());
    const { members, forgotten } = await agent.members(await agent.identify(soon()), soon());
    expect(members.map((m) => [m.id, m.lifecycle, m.machine])).toEqual(
      [
        [own, 'active', undefined],
        [second, 'active', 'stopped'],
        [third, 'gone', 'stopped'],
      ].sort(),
    );
    expect(forgotten).toBeUndefined();
  });

  it('treats all groups with the tags as one cluster, and detects one that an answer omits', async () => {
    const tags = { component: 'zookeeper' };
    const zone = (letter: string, last: number) =>
      emulator().world.createGroup({
        name: `zk-${letter}`,
        tags,
        instances: [{ address: `10.0.0.${last}` }],
      });
    const a = await zone('a', 21);
    const b = await zone('b', 22);
    const ids = [a, b].map((made) => made.instances[0]?.id ?? '').toSorted();
    const agent = createAwsAsg({
      cluster: { ...cluster, groupTags: tags, incarnation: 'first' },
      http: createHttp(),
      clock: systemClock(),
      aws: world.h.bench.aws,
      metadata: a.instances[0]?.metadataEndpoint ?? '',
    });
    const identity = await agent.identify(soon());
    const read = await agent.members(identity, soon());
    expect(read).toMatchObject({ group: 'component=zookeeper', desired: 2, incarnation: 'first' });
    expect(read.members.map(({ id }) => id)).toEqual(ids);
    await emulator().faults.add({ ...groupAction, count: 1, kind: 'partial', keep: 1 });
    const error = await expectFault(agent.members(identity, soon()), 'invalid').catch((e: unknown) => e);
    expect(String(error)).toContain('came without');
    // Neither is one taken for another cluster's that the question by name leaves out, too.
    const source = world.h.bench.aws.source(identity.region, soon);
    const reading = await readGroup(source, { tags });
    const lacking = await expectFault(ownGroups(source, { tags }, reading, ['zk-c']), 'invalid');
    expect(lacking.message).toContain('the group zk-c has instances and was not in the answer');
    // Groups in which nobody is wanted any more are no error.
    await emulator().world.terminate(b.instances[0]?.id ?? '');
    const after = await agent.members(identity, soon());
    expect(after.members.map(({ lifecycle }) => lifecycle).toSorted()).toEqual(['active', 'gone']);
  });

  it('reads a group of 300 in batches of at most 100 ids', async () => {
    const ids = await emulator().world.syntheticGroup({ name: 'big', size: 300 });
    const identity = { ...(await world.h.agent().identify(soon())), instance: ids[0] ?? '', group: 'big' };
    await emulator().calls.clear();
    const { members } = await world.h.agent().members(identity, within(30_000));
    expect(members.map((m) => m.id)).toEqual([...ids].sort());
    expect(new Set(members.map((m) => m.address)).size).toBe(300);
    expect(await emulator().calls.count({ service: 'ec2' })).toBe(3);
  });
});

describe('Cloud: aws-asg, the metadata service', () => {
  const world = shared(make);
  const emulator = () => world.h.bench.emulator;

  it('comes late at boot and is waited for', async () => {
    await emulator().metadata.close();
    const pending = world.h.agent().identify(soon());
    await new Promise((resolve) => setTimeout(resolve, 700));
    await emulator().metadata.open();
    expect(await pending).toMatchObject({ instance: world.h.ids()[0] });
  });

  it('never comes: the error names its address and what to do', async () => {
    await emulator().metadata.close();
    const error = await expectFault(world.h.agent().identify(within(600)), 'unreachable');
    expect(error.message).toContain(world.h.made().instances[0]?.metadataEndpoint);
    expect(error.message).toContain('failed for');
    expect(error.remedy).toContain('HttpEndpoint=enabled');
  });

  it.each([
    ['a burst of 401', { kind: 'denied' as const }],
    ['server errors', { kind: 'error' as const, status: 503 }],
    ['its rate limit', { kind: 'error' as const, status: 429 }],
  ])('survives %s', async (_, effect) => {
    await emulator().faults.add({ service: 'metadata', count: 2, ...effect });
    expect(await world.h.agent().identify(soon())).toMatchObject({ instance: world.h.ids()[0] });
  });

  it('is asked for a token first, always, and once for many readings', async () => {
    const agent = world.h.agent();
    await emulator().calls.clear();
    await agent.identify(soon());
    await agent.identify(soon());
    const calls = await emulator().calls.list({ service: 'metadata' });
    expect(calls[0]?.action).toBe('token');
    expect(calls.filter((c) => c.action === 'token')).toHaveLength(1);
    expect(calls.filter((c) => c.status === 401)).toEqual([]);
  });

  it('and AWS receives only calls that the table of actions declares', async () => {
    await emulator().world.showTags(world.h.ids()[0] ?? '', false);
    await emulator().calls.clear();
    const agent = world.h.agent();
    await agent.members(await agent.identify(soon()), soon());
    const calls = await emulator().calls.list();
    const made = calls.filter((c) => c.service !== 'metadata').map((c) => `${c.service}:${c.action}`);
    expect([...new Set(made)].sort()).toEqual([...iamActions.cloud['aws-asg']].sort());
  });
});
