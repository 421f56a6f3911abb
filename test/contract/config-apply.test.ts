/** `agent config apply` of a file that lacks what was stored since, against Parameter Store. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { table } from '../../src/cli/commands/table.ts';
import { type AwsBench, startBench } from '../support/contract/aws.ts';
import { run } from '../unit/cli/commands/sample.ts';

const room = mkdtempSync(join(tmpdir(), 'hostkeel-apply-'));
let bench: AwsBench;

const config = (...argv: readonly string[]) =>
  run(['config', ...argv, '--store', 'ssm:/hostkeel-config/orders'], table, {
    env: bench.emulator.environment,
  });

const apply = (environment: string, ...more: readonly string[]) => {
  const file = join(room, 'orders.yaml');
  const web = `{ profile: service, options: { command: web, environment: { BASE: a, ${environment} } } }`;
  writeFileSync(
    file,
    `cluster: { name: orders, provider: aws-asg }\nroles: { provider: ssm }\nservices: { web: ${web} }\n`,
  );
  return config('apply', file, '--yes', ...more);
};

beforeAll(async () => {
  bench = await startBench();
}, 300_000);
beforeEach(async () => {
  await bench.reset();
  for (const environment of ['', 'THEIRS: a'])
    expect(await apply(environment)).toMatchObject({ code: 0, stderr: '' });
});
afterAll(async () => {
  rmSync(room, { recursive: true });
  await bench.stop();
});

it("refuses an edit of an earlier version, which would undo a colleague's change, unless that version is named", async () => {
  expect(await apply('MINE: a')).toMatchObject({
    code: 4,
    stderr: expect.stringMatching(/made from version 1, .*environment\.THEIRS;.*--expect=2/s),
  });
  expect((await config('get')).stdout).toContain('THEIRS');
  expect(await apply('MINE: a', '--expect=2')).toMatchObject({ code: 0 });
});

it.each([
  ['an edit of the newest version', 'THEIRS: a, MINE: a, MORE: a'],
  ['another value for the same key', 'THEIRS: b, MINE: a'],
  ['the settings of an earlier version', ''],
])('stores %s', async (_, environment) => {
  expect(await apply(environment)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('as version 3'),
  });
});
