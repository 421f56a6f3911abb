/** `agent iam-policy` against the calls: with it everything works, without any part of it the doctor says which. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { examine, type Finding } from '../../src/cli/doctor/doctor.ts';
import { probesFor } from '../../src/cli/doctor/probes.ts';
import { operatorPolicyOf, policyOf } from '../../src/cli/wiring/iam-policy.ts';
import { loadConfig } from '../../src/config/load.ts';
import { systemClock } from '../../src/host/clock/system.ts';
import { createHttp } from '../../src/host/http/node.ts';
import { reveal } from '../../src/host/reveal.ts';
import type { AgentConfig } from '../../src/model/config.ts';
import { Secret } from '../../src/model/secret.ts';
import type { Policy } from '../../src/providers/aws/policy.ts';
import { createCloud } from '../../src/providers/cloud/index.ts';
import { createRoleStore } from '../../src/providers/role-store/index.ts';
import { awsEditor } from '../../src/providers/secrets/editors.ts';
import { createSecrets } from '../../src/providers/secrets/index.ts';
import { profiles } from '../../src/services/index.ts';
import { type AwsBench, startBench } from '../support/contract/aws.ts';
import { expectFault, within } from '../support/contract/limits.ts';
import { FakeFiles } from '../support/fakes/files.ts';
import { FakeUnits } from '../support/fakes/units.ts';

const yaml = (roles: string, cluster = ''): string => `
cluster: { name: orders, provider: aws-asg, expected: 3${cluster} }
secrets: { provider: aws-secrets-manager, credentials: orders/mysql }
roles: { provider: ${roles}, path: /hostkeel }
services:
  mysql: { profile: mysql, options: { tags: true } }
`;

const room = mkdtempSync(join(tmpdir(), 'hostkeel-policy-'));
const clock = systemClock();
let bench: AwsBench;
beforeAll(async () => {
  bench = await startBench();
});
beforeEach(() => bench.reset());
afterAll(async () => {
  await bench.stop();
  rmSync(room, { recursive: true, force: true });
});

const portsOf = (config: AgentConfig) => {
  const { aws, region } = bench;
  const http = createHttp();
  return {
    clock,
    http,
    files: new FakeFiles(clock),
    units: new FakeUnits(clock),
    cloud: createCloud(config, { http, clock, aws, machineId: 'one', seen: () => [] }),
    secrets: createSecrets(config, { clock, aws, region }),
    store: (incarnation: string) => createRoleStore(config, incarnation, { clock, aws, region }),
    tags: ['hostkeel:role'],
  };
};

/** A group that no agent ran in; its instances do not show their tags, so that the API is asked for the group. */
const prepare = async (
  roles: string,
  cluster = '',
): Promise<{ readonly config: AgentConfig; readonly policy: Policy }> => {
  const { world } = bench.emulator;
  const file = join(room, `${roles}.yaml`);
  writeFileSync(file, yaml(roles, cluster));
  const { config } = await loadConfig(file, profiles);
  const { instances } = await world.createGroup({ name: 'orders', instances: [{ address: '10.0.0.11' }] });
  await world.showTags(instances[0]?.id ?? '', false);
  await world.putSecret('orders/mysql', { peer: 'p33r-Pa55' });
  await world.setAccount({ customerKey: true });
  if (roles === 'dynamodb') await world.createTable('hostkeel');
  return { config, policy: await policyOf(file, {}) };
};

/** What is wrong with AWS; the rest of the host is another matter. */
const troubles = async (config: AgentConfig): Promise<readonly Finding[]> => {
  const paths = { root: '/', config: '', state: '/s', inbox: '/s/i', journal: '/s/j', runtime: '/r' };
  const findings = await examine(probesFor(portsOf(config), config, paths), 10_000);
  const outside = findings.slice(
    0,
    findings.findIndex((f) => f.subject === 'systemd'),
  );
  expect(outside.length).toBeGreaterThan(4);
  return outside.filter((f) => f.outcome !== 'ok');
};

describe.each([
  ['ssm', ''],
  ['dynamodb', ', termination_hook: goodbye'],
])('the policy of a cluster whose record is in %s%s', (roles, cluster) => {
  it('allows each call that is made, and has no action that nothing calls', async () => {
    const { config, policy } = await prepare(roles, cluster);
    await bench.emulator.allow(policy);
    expect(await troubles(config)).toEqual([]);
    const calls = (await bench.emulator.calls.list()).filter((c) => c.service !== 'metadata');
    const made = new Set(calls.map((c) => `${c.service}:${c.action}`));
    // Secrets Manager calls KMS itself.
    expect([...made, 'kms:Decrypt'].sort()).toEqual(policy.Statement.flatMap((s) => s.Action).sort());
  });

  it('lacks nothing that the doctor does not name', async () => {
    const { config, policy } = await prepare(roles, cluster);
    // The right to add comes first: where it is there, the record is not empty any more.
    const adds = (action: string) => Number(/:Put/.test(action));
    const actions = policy.Statement.flatMap((s) => s.Action).toSorted((a, b) => adds(b) - adds(a));
    for (const action of actions) {
      const less = policy.Statement.map((s) => ({ ...s, Action: s.Action.filter((a) => a !== action) }));
      await bench.emulator.allow({ Statement: less });
      const remedies = (await troubles(config)).map((f) => f.remedy);
      expect(remedies).toContainEqual(expect.stringContaining(`allow ${action} in the policy`));
    }
  }, 60_000);

  it("grants access neither to another cluster's record nor to another secret", async () => {
    const { config, policy } = await prepare(roles, cluster);
    await bench.emulator.allow(policy);
    const others = { ...config, cluster: { ...config.cluster, name: 'others' } };
    const store = portsOf(others).store('one');
    await expectFault(store.list(within(5_000)), 'denied');
    await expectFault(store.create('writer/1', 'x', within(5_000)), 'denied');
    const secrets = { ...config.secrets, credentials: 'orders/mysql-admin' };
    await expectFault(portsOf({ ...config, secrets }).secrets.bundle(within(5_000)), 'denied');
  });
});

it('lets a host complete a hook of its group where one is configured, and nowhere else', async () => {
  const { config } = await prepare('ssm');
  const { cloud } = portsOf(config);
  const { instance } = await cloud.identify(within(5_000));
  const release = () => cloud.release({ instance, group: 'orders' }, { name: 'goodbye' }, within(5_000));
  await bench.emulator.world.setLifecycle(instance, 'Terminating:Wait', { hook: 'goodbye' });
  const policyWith = async (cluster: string) => {
    const file = join(room, 'hook.yaml');
    writeFileSync(file, yaml('ssm', cluster));
    return policyOf(file, { region: 'eu-west-1' });
  };
  await bench.emulator.allow(await policyWith(''));
  await expectFault(release(), 'denied');
  await bench.emulator.allow(await policyWith(', group: others, termination_hook: goodbye'));
  await expectFault(release(), 'denied');
  await bench.emulator.allow(await policyWith(', termination_hook: goodbye'));
  await release();
});

it('lets a host set the one tag, on members of a group alone', async () => {
  const { config, policy } = await prepare('ssm');
  const { cloud } = portsOf(config);
  const { instance } = await cloud.identify(within(5_000));
  await bench.emulator.allow(policy);
  await cloud.tag({ instance }, { key: 'hostkeel:role', value: 'writer' }, within(5_000));
  await expectFault(cloud.tag({ instance }, { key: 'Name', value: 'x' }, within(5_000)), 'denied');
});

it('denies tagging an instance whose tags its group has removed', async () => {
  const { config, policy } = await prepare('ssm');
  const { cloud } = portsOf(config);
  const { instance } = await cloud.identify(within(5_000));
  await bench.emulator.allow(policy);
  await bench.emulator.world.removeTags(instance);
  await expectFault(
    cloud.tag({ instance }, { key: 'hostkeel:role', value: 'replica' }, within(5_000)),
    'denied',
  );
});

it('lets a host neither tag nor release an instance of another group', async () => {
  const { config, policy } = await prepare('ssm', ', termination_hook: goodbye');
  const { world } = bench.emulator;
  const { instances } = await world.createGroup({ name: 'others', instances: [{ address: '10.0.0.21' }] });
  const other = { instance: instances[0]?.id ?? '', region: bench.region, group: 'others' };
  await bench.emulator.allow(policy);
  const { cloud } = portsOf(config);
  await expectFault(cloud.tag(other, { key: 'hostkeel:role', value: 'writer' }, within(5_000)), 'denied');
  await world.setLifecycle(other.instance, 'Terminating:Wait', { hook: 'goodbye' });
  await expectFault(cloud.release(other, { name: 'goodbye' }, within(5_000)), 'denied');
});

it('lets an operator write the secret, but no host, and nobody over a change that came between', async () => {
  const { config, policy } = await prepare('ssm');
  const editor = awsEditor(
    'orders/mysql',
    bench.aws.source(bench.region, () => within(10_000)),
  );
  const text = (peer: string) => new Secret('orders/mysql', '', JSON.stringify({ peer }));
  await bench.emulator.allow(policy);
  const first = await editor.read();
  await expectFault(editor.write(first, text('of a host')), 'denied');
  await bench.emulator.allow(await operatorPolicyOf('keys', join(room, 'ssm.yaml'), {}));
  for (const peer of ['second', 'third', 'fourth']) await editor.write(await editor.read(), text(peer));
  await expect(editor.write(first, text('late'))).rejects.toThrow('somebody else has just changed');
  const { credentials } = await portsOf(config).secrets.bundle(within(5_000));
  expect(reveal([credentials['peer']?.password ?? ''])).toBe('fourth');
  await bench.emulator.world.rotateSecret('orders/mysql', { peer: 'by hand' });
  expect(reveal([await editor.read()])).toContain('by hand');
});
