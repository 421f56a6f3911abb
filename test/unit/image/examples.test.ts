/** The examples work as they stand: whoever copies them has a valid configuration. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { policyOf } from '../../../src/compose/iam-policy.ts';
import { loadConfig } from '../../../src/config/load.ts';
import { valueAt } from '../../../src/config/path.ts';
import { splitBucket } from '../../../src/model/backup.ts';
import { profiles } from '../../../src/services/index.ts';

const examples = join(import.meta.dirname, '../../../packer/examples');

const terraform = (): string =>
  globSync(join(examples, '*.tf'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('');

interface UserData {
  readonly write_files: readonly { readonly path: string; readonly content: string }[];
}

const room = mkdtempSync(join(tmpdir(), 'hostkeel-examples-'));
afterAll(() => rmSync(room, { recursive: true, force: true }));

/** The path of the configuration that a host gets. */
const configured = (): string => {
  const text = readFileSync(join(examples, 'user-data.yaml'), 'utf8');
  expect(text.startsWith('#cloud-config\n')).toBe(true);
  const [file] = (parse(text) as UserData).write_files;
  expect(file?.path).toBe('/etc/hostkeel/agent.yaml');
  writeFileSync(join(room, 'agent.yaml'), file?.content ?? '');
  return join(room, 'agent.yaml');
};

it('the user data writes a configuration that the agent takes', async () => {
  const { config } = await loadConfig(configured(), profiles);
  expect(Object.keys(config.services)).toEqual(['mysql', 'orchestrator']);
});

it('the policy of the instance profile is the one that this configuration needs', async () => {
  const text = readFileSync(join(examples, 'policy.json'), 'utf8');
  expect(JSON.parse(text)).toEqual(await policyOf(configured(), {}));
});

it('the user data starts nothing: the agent itself waits until they are written', () => {
  const data = parse(readFileSync(join(examples, 'user-data.yaml'), 'utf8')) as UserData;
  expect(Object.keys(data)).toEqual(['write_files']);
  const unit = readFileSync(join(examples, '../../systemd/hostkeel.service'), 'utf8');
  expect(unit).toMatch(/^After=cloud-init.service cloud-init-network.service$/m);
});

it('the group has the lifecycle hooks that the agents complete, each for its transition', async () => {
  const { config } = await loadConfig(configured(), profiles);
  const text = terraform();
  const hook = /initial_lifecycle_hook \{\s+name += "(.*)"\s+lifecycle_transition = "(.*)"/g;
  expect([...text.matchAll(hook)].map(([, name, transition]) => [transition, name])).toEqual([
    ['autoscaling:EC2_INSTANCE_LAUNCHING', config.cluster.launchHook],
    ['autoscaling:EC2_INSTANCE_TERMINATING', config.cluster.terminationHook],
  ]);
});

it('the bucket is the one that the agents store backups in, closed to the world and rid of unfinished uploads', async () => {
  const { config } = await loadConfig(configured(), profiles);
  const target = valueAt(config.services, ['mysql', 'options', 'backup', 'target']);
  const text = terraform();
  const [, bucket] = /user-data\.yaml"\), "(.*)", aws_s3_bucket\.backups\.id\)/.exec(text) ?? [];
  expect(splitBucket(String(target))?.bucket).toBe(bucket);
  expect(text).toMatch(/sse_algorithm = "AES256"/);
  expect(text.match(/^ +(block|ignore|restrict)_public_\w+ += true$/gm)).toHaveLength(4);
  expect(text).toMatch(/abort_incomplete_multipart_upload \{\s+days_after_initiation = 3/);
});

it('the group terminates nobody because a load balancer does not like him', () => {
  const text = terraform();
  expect(text).toMatch(/health_check_type = "EC2"/);
  expect(text).toMatch(/suspended_processes = \["AZRebalance"\]/);
  expect(text).toMatch(/protect_from_scale_in = true/);
  expect(text).toMatch(/enable_cross_zone_load_balancing = true/);
  expect(text).toMatch(/http_tokens +=\s"required"/);
});
