/** The copy of a cluster's bucket, and a clone of that copy. moto stores a bucket's replication, but replicates nothing. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { agentOnInstance, boot, clientsOf } from '../support/start/account.ts';
import { changesOf, planOf, stateOf } from '../support/start/follow.ts';
import { type Reader, startReader } from '../support/start/reader.ts';

const timeout = 900_000;
const copy = 'orders-copy-123456789012-eu-central-1';
let reader: Reader;

beforeAll(async () => {
  reader = await startReader();
}, timeout);
afterAll(() => reader?.stop());

interface Statement {
  readonly Effect?: string;
  readonly Action: string | readonly string[];
  readonly Condition?: unknown;
}

it('the copy lets the origin add to it, and nothing else', { timeout }, async () => {
  await reader.type(`cd packer/examples/backup-copy; export AWS_REGION=eu-central-1
    terraform init; terraform apply -var origin_account=210987654321`);
  expect(JSON.parse(await reader.type('terraform output -json backup_copy'))).toEqual({
    bucket: copy,
    account: '123456789012',
  });
  const state = await stateOf(reader);
  const statements: readonly Statement[] = JSON.parse(
    String(state('s3_bucket_policy')[0]?.['policy']),
  ).Statement;
  expect(statements.filter(({ Effect }) => Effect === 'Allow')).toMatchObject([
    {
      Action: [
        's3:GetBucketVersioning',
        's3:ObjectOwnerOverrideToBucketOwner',
        's3:ReplicateDelete',
        's3:ReplicateObject',
        's3:ReplicateTags',
      ],
      Condition: { ArnEquals: { 'aws:PrincipalArn': 'arn:aws:iam::210987654321:role/hostkeel-orders.copy' } },
    },
  ]);
  expect(state('s3_bucket_lifecycle_configuration')).toMatchObject([
    { rule: [{ noncurrent_version_expiration: [{ noncurrent_days: 35 }], expiration: [{ days: 0 }] }] },
  ]);
  await reader.type("echo 'origin_account = null' > terraform.tfvars");
  expect(JSON.stringify((await planOf(reader)).get('aws_s3_bucket_policy.copy')?.after)).not.toContain(
    'Replicate',
  );
});

it('undo.sh takes back what a hostile origin has deleted and overwritten', { timeout }, async () => {
  const { s3 } = clientsOf(reader);
  const put = (Key: string, Body: string) => s3.putObject({ Bucket: copy, Key, Body });
  const contents = async () => {
    const { Contents = [] } = await s3.listObjectsV2({ Bucket: copy });
    const read = async (Key = '') => [
      Key,
      await (await s3.getObject({ Bucket: copy, Key })).Body?.transformToString(),
    ];
    return Object.fromEntries(await Promise.all(Contents.map(({ Key }) => read(Key))));
  };
  await put('databases/a', 'backup');
  await put('databases/b c', 'log');
  const second = () => new Date().toISOString().slice(0, 19);
  const moment = second();
  await expect.poll(second, { timeout: 5_000 }).not.toBe(moment);
  await s3.deleteObject({ Bucket: copy, Key: 'databases/a' });
  await put('databases/b c', 'forged');
  await put('databases/d', 'forged');

  await expect(reader.type(`./undo.sh ${copy} yesterday`)).rejects.toThrow('exit 64');
  await expect(reader.type(`./undo.sh ${copy} ${moment}`, 'no\n')).rejects.toThrow('Nothing was changed');
  expect(await reader.type(`./undo.sh ${copy} ${moment}`, `${copy}\n`)).toContain('undoes 1 deletions');
  expect(await contents()).toEqual({ 'databases/a': 'backup', 'databases/b c': 'log' });
});

it('a clone of the copy may only read it, and replicates its own backups', { timeout }, async () => {
  await reader.type(`cd ..; export AWS_REGION=eu-west-1; echo 'UPDATE shop.users SET email = id;' > mask.sql
    cat > terraform.tfvars <<END
name = "staging"
image = "ami-0d1a6e8f2b7c94a01"
clone_from = { bucket = "${copy}", of = "orders", region = "eu-central-1", to = "2026-12-24 08:15:00", sql = "mask.sql" }
backup_copy = { bucket = "staging-copy", account = "210987654321" }
backup_readers = ["111122223333"]
END
    terraform init`);
  expect((await changesOf(reader, 'apply -auto-approve')).errors).toEqual([]);
  const { policy, userData } = await boot(reader, 'staging');
  const files = new Map(userData.write_files.map(({ path, content }) => [path, content]));
  const { clone } = parse(files.get('/etc/hostkeel/conf.d/50-clone.yaml') ?? '').services.mysql.options;
  expect(files.get(clone.sql)).toContain('UPDATE shop.users');
  expect(await agentOnInstance(reader, 'config', 'validate')).toContain('valid');

  const onCopy = (statements: readonly Statement[]) =>
    new Set(
      statements.filter((one) => JSON.stringify(one).includes(copy)).map((one) => ({ ...one, Sid: '' })),
    );
  const needed = JSON.parse(await agentOnInstance(reader, 'iam-policy')).Statement;
  expect(onCopy(policy.Statement)).toEqual(onCopy(needed));
  expect(new Set([...onCopy(policy.Statement)].flatMap(({ Action }) => Action))).toEqual(
    new Set(['s3:GetObject', 's3:ListBucket', 'kms:Decrypt']),
  );

  const state = await stateOf(reader);
  expect(state('vpc_endpoint').map((one) => one['service_name'])).toContain('com.amazonaws.eu-central-1.s3');
  expect(String(state('s3_bucket_policy')[0]?.['policy'])).toContain('arn:aws:iam::111122223333:root');
  const { ReplicationConfiguration } = await clientsOf(reader).s3.getBucketReplication({
    Bucket: 'staging-backups-123456789012-eu-west-1',
  });
  expect(ReplicationConfiguration).toMatchObject({
    Role: 'arn:aws:iam::123456789012:role/hostkeel-staging.copy',
    Rules: [
      {
        Status: 'Enabled',
        Destination: { Bucket: 'arn:aws:s3:::staging-copy' },
      },
    ],
  });
});

it('retention holds in the copy, and cluster.sh replicates what was there before', { timeout }, async () => {
  // moto forgets the setting, so the plan sets it again.
  const planned = (await planOf(reader, '-refresh=false')).get(
    'module.mysql.aws_s3_bucket_replication_configuration.copy[0]',
  );
  expect(planned?.after).toMatchObject({ rule: [{ delete_marker_replication: [{ status: 'Enabled' }] }] });
  // It has no batch jobs either. With that option the CLI checks the request, and makes up an answer.
  const said =
    await reader.type(`(aws() { if [ $1 = s3control ]; then set -- "$@" --generate-cli-skeleton output; fi; command aws "$@"; }
    ./cluster.sh copy-backups)`);
  expect(said).toContain('--job-id JobId');
});

it.for([
  { from: '{ bucket = "s3://orders", of = "orders" }', error: 'without s3://' },
  { from: '{ bucket = "orders" }', error: "must be the origin's name" },
  {
    from: '{ bucket = "staging-backups-123456789012-eu-west-1", of = "staging" }',
    error: "this cluster's own bucket",
  },
])('refuses clone_from = $from', { timeout }, async ({ from, error }) => {
  await reader.type(`cat > wrong.tfvars <<'END'\nclone_from = ${from}\nEND`);
  expect((await changesOf(reader, 'plan -refresh=false -var-file=wrong.tfvars')).errors.join()).toContain(
    error,
  );
});
