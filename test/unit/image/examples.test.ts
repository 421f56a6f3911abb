/** The examples work as they stand: whoever copies them has a valid configuration. test/integration/start.test.ts applies them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { policyOf } from '../../../src/cli/wiring/iam-policy.ts';
import { loadConfig } from '../../../src/config/load.ts';
import { valueAt } from '../../../src/config/path.ts';
import { lookDocument } from '../../../src/fleet/aws/look.ts';
import { profiles } from '../../../src/services/index.ts';

const read = (...path: string[]): string =>
  readFileSync(join(import.meta.dirname, '../../../packer/examples', ...path), 'utf8');

const room = mkdtempSync(join(tmpdir(), 'hostkeel-examples-'));
afterAll(() => rmSync(room, { recursive: true, force: true }));

/** The path of the configuration that a host gets. */
const configured = (folder: string): string => {
  const [file] = parse(read(folder, 'user-data.yaml')).write_files;
  expect(file.path).toBe('/etc/hostkeel/agent.yaml');
  writeFileSync(join(room, 'agent.yaml'), file.content);
  return join(room, 'agent.yaml');
};

describe.for([
  { folder: '.', services: ['mysql', 'orchestrator'] },
  { folder: 'postgresql', services: ['db'] },
  { folder: 'pulsar', services: ['zookeeper', 'bookkeeper', 'broker', 'pulsar-proxy'] },
])('the example with $services', ({ folder, services }) => {
  it('writes a configuration that the agent takes', async () => {
    const { config, warnings } = await loadConfig(configured(folder), profiles);
    expect(Object.keys(config.services)).toEqual(services);
    expect(warnings).toEqual([]);
  });

  it('has the policy that this configuration and the doctor need', async () => {
    expect(JSON.parse(read(folder, 'policy.json'))).toEqual(
      await policyOf(configured(folder), { reviews: true }),
    );
  });

  it('has a configuration to store, which needs the same policy', async () => {
    const file = join(room, 'agent.yaml');
    writeFileSync(file, read(folder, 'agent.yaml'));
    const { config, warnings } = await loadConfig(file, profiles);
    expect([Object.keys(config.services), warnings]).toEqual([services, []]);
    expect(JSON.parse(read(folder, 'policy.json'))).toEqual(await policyOf(file, { reviews: true }));
  });

  it('starts nothing: the agent itself waits for cloud-init', () => {
    expect(Object.keys(parse(read(folder, 'user-data.yaml')))).toEqual(['write_files']);
    expect(read('../../systemd/hostkeel.service')).toMatch(
      /^After=cloud-init.service cloud-init-network.service$/m,
    );
  });
});

it("Pulsar's hosts get the same configuration, whether it is stored or not", () => {
  expect(parse(readFileSync(configured('pulsar'), 'utf8'))).toEqual(parse(read('pulsar', 'agent.yaml')));
});

it('the primary is probed for a stalled disk', async () => {
  const { config } = await loadConfig(configured('.'), profiles);
  expect(valueAt(config.services, ['mysql', 'options', 'write_probe'])).toBeDefined();
});

it('the bucket is encrypted and closed to the world, and the metadata needs a token', () => {
  const text = read('modules/mysql/backups.tf');
  expect(text).toMatch(/sse_algorithm = "AES256"/);
  expect(text.match(/^ +(block|ignore|restrict)_public_\w+ += true$/gm)).toHaveLength(4);
  expect(read('modules/cluster/launch-template.tf')).toMatch(/http_tokens += "required"/);
});

it('each zone has one host, and the balancer leads to those of the others', () => {
  expect(read('modules/cluster/group.tf')).toMatch(/capacity_distribution_strategy = "balanced-only"/);
  expect(read('modules/cluster/balancer.tf')).toMatch(/enable_cross_zone_load_balancing = true/);
});

it('the document for looking is the one that the agent sends to', () => {
  expect(JSON.parse(read('modules/cluster/look.json'))).toEqual(lookDocument);
});
