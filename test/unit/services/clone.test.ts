import { writeFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import type { Policy } from '../../../src/providers/aws/policy.ts';
import { testHost } from '../../support/builders/host.ts';

const host = testHost();
afterAll(() => host.remove());

const tops = {
  mysql: `cluster: { name: staging, provider: aws-asg, expected: 3 }
secrets: { provider: aws-secrets-manager, credentials: staging/mysql }
roles: { provider: ssm }`,
  postgresql: 'secrets: { provider: file, credentials: /etc/hostkeel/secrets.json }',
};
type Profile = keyof typeof tops;

const agent = (profile: Profile, options: string, ...argv: readonly string[]) => {
  const name = profile === 'mysql' ? 'mysql' : 'db';
  writeFileSync(
    host.config,
    `${tops[profile]}\nservices:\n  ${name}: { profile: ${profile}, options: { ${options} } }\n`,
  );
  return host.agent(argv);
};

describe('the option clone', () => {
  it.for<readonly [Profile, string]>([
    [
      'mysql',
      'clone: { of: orders, from: "s3://all/db", to: 2026-12-24 08:15:00 }, backup: { target: "s3://all/db" }',
    ],
    [
      'mysql',
      'clone: { of: staging, from: "s3://copy", recovery: true }, backup: { target: "s3://all", begin: latest }',
    ],
    [
      'postgresql',
      'clone: { of: orders, from: /srv/b, to: backup, backup: 20261224-020000F }, backup: { target: /srv/b }',
    ],
    ['postgresql', 'clone: { of: db, from: "s3://all", sql: /etc/hostkeel/mask.sql }'],
  ])('of %s takes %s', async ([profile, options]) => {
    const { code, stderr } = await agent(profile, options, 'config', 'validate');
    expect(code, stderr).toBe(0);
  });

  it.for<readonly [Profile, string, string]>([
    [
      'mysql',
      'clone: { of: staging, from: "s3://all/db/" }, backup: { target: "s3://all/db" }',
      "where the origin's are",
    ],
    [
      'mysql',
      'clone: { of: orders, from: "s3://all" }, backup: { target: "s3://all/orders/backups" }',
      "where the origin's are",
    ],
    [
      'mysql',
      'clone: { of: orders, from: "s3://all" }, adopt: true',
      'adopt gives the cluster its first data',
    ],
    ['mysql', 'clone: { of: orders, from: "s3://all", to: yesterday }', 'latest, a moment in UTC'],
    ['mysql', 'clone: { of: orders, from: /srv/b, region: eu-west-1 }', 'it is for S3'],
    [
      'postgresql',
      'clone: { of: db, from: /srv//b }, backup: { target: /srv/b }',
      'backup.target or backup.name',
    ],
    ['postgresql', 'clone: { of: db, from: "s3://all", endpoint: "http://minio:9000" }', 'https://'],
    ['postgresql', 'clone: { of: db, from: "s3://all", sql: mask.sql }', 'an absolute path'],
  ])('of %s refuses %s', async ([profile, options, said]) => {
    const { code, stderr } = await agent(profile, options, 'config', 'validate');
    expect(code).not.toBe(0);
    expect(stderr).toContain(said);
  });

  it.for<readonly [Profile, readonly string[], string]>([
    ['mysql', ['db/orders/backups/*', 'db/orders/logs/*'], 'db/'],
    ['postgresql', ['db/pgbackrest/orders/repo1/*'], 'db/pgbackrest/'],
  ])("lets the hosts of %s only read the origin's folders", async ([profile, folders, names]) => {
    const options = 'clone: { of: orders, from: "s3://origin/db" }, backup: { target: "s3://own" }';
    const { Statement } = JSON.parse((await agent(profile, options, 'iam-policy')).stdout) as Policy;
    expect(Statement.filter((one) => JSON.stringify(one).includes(':::origin'))).toMatchObject([
      { Action: ['s3:GetObject'], Resource: folders.map((folder) => `arn:aws:s3:::origin/${folder}`) },
      { Action: ['s3:ListBucket'], Condition: { StringLike: { 's3:prefix': folders } } },
      { Action: ['kms:Decrypt'] },
      { Action: ['s3:ListBucket'], Condition: { StringEquals: { 's3:prefix': names, 's3:delimiter': '/' } } },
    ]);
  });
});
