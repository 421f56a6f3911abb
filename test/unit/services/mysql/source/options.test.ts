import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { policyOf } from '../../../../../src/cli/wiring/iam-policy.ts';
import { loadConfig } from '../../../../../src/config/load.ts';
import { profiles } from '../../../../../src/services/index.ts';

const top = mkdtempSync(join(tmpdir(), 'source-'));
afterAll(() => rmSync(top, { recursive: true }));

const fileWith = (options: string): string => {
  const file = join(top, 'agent.yaml');
  writeFileSync(
    file,
    `cluster: { name: west, provider: aws-asg, expected: 3 }
secrets: { provider: aws-secrets-manager, credentials: orders/mysql }
roles: { provider: ssm, path: /hostkeel }
services:
  mysql: { profile: mysql, options: { ${options} } }
  orchestrator: { profile: orchestrator, depends_on: [mysql] }
`,
  );
  return file;
};

const servicesWith = async (options: string) =>
  Object.keys((await loadConfig(fileWith(options), profiles)).config.services);

it('leaves Orchestrator out while there is a source', async () => {
  expect(await servicesWith('')).toEqual(['mysql', 'orchestrator']);
  expect(await servicesWith('source: { hosts: [db] }')).toEqual(['mysql']);
});

it.each([
  ['source: { hosts: ["db:3306"] }', 'without a port'],
  ['source: { hosts: [db] }, durability: semi-sync', 'use lossless or async'],
])('refuses %s', (options, message) => expect(servicesWith(options)).rejects.toThrow(message));

it("lets hosts only read the source's backups", async () => {
  const file = fileWith('source: { hosts: [db], backups: { target: s3://east/db, cluster: orders } }');
  const statements = (await policyOf(file, {})).Statement.filter((one) =>
    JSON.stringify(one).includes(':::east'),
  );
  expect(statements.flatMap(({ Action }) => Action)).toEqual([
    's3:GetObject',
    's3:ListBucket',
    'kms:Decrypt',
  ]);
  expect(statements[0]?.Resource).toEqual([
    'arn:aws:s3:::east/db/orders/backups/*',
    'arn:aws:s3:::east/db/orders/logs/*',
  ]);
});
