/**
 * The start pages, followed against the emulated AWS, and what people do to such a cluster. Each test builds on the one before.
 * No host boots here: `trial`, `start-postgresql` and `pulsar/start-page` have the steps that need one.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stepOf, stepsOfPage } from '../../lab/trial/page.ts';
import { parseBundle } from '../../src/providers/secrets/parse.ts';
import { publicTokenKey, secretFor } from '../../src/tls/keys.ts';
import { agentOnInstance, boot, clientsOf, inventory } from '../support/start/account.ts';
import { changesOf, expectAnswers, follow, routes, stateOf } from '../support/start/follow.ts';
import { type Reader, startReader } from '../support/start/reader.ts';
import { runTrial } from '../support/start/trial.ts';

const timeout = 900_000;
let reader: Reader;
let empty: readonly string[];
beforeAll(async () => {
  reader = await startReader();
  empty = await inventory(reader);
});
afterAll(() => reader?.stop());

/** Answers what the host mounts. */
const booted = async (name: string): Promise<readonly string[]> => {
  const { policy, userData } = await boot(reader, name);
  // The emulator holds no call to S3 to the policy.
  const own = policy.Statement.filter(
    ({ Action }) =>
      !['ssmmessages:OpenControlChannel', 'sts:AssumeRole'].some((action) => Action.includes(action)),
  );
  expect(new Set(own)).toEqual(
    new Set(JSON.parse(await agentOnInstance(reader, 'iam-policy', '--doctor')).Statement),
  );
  const script = readFileSync(
    join(reader.checkout, 'packer/examples/modules/cluster/mount-volume.sh'),
    'utf8',
  );
  for (const argv of userData.bootcmd) expect(argv.slice(0, 3)).toEqual(['sh', '-c', script]);
  return userData.bootcmd.map((argv) => argv.slice(4, 6).join(' '));
};

const hooks = ['launch', 'leave'].map(
  (name) => `hook hostkeel-${name} ok this host may prolong and complete it`,
);

describe('MySQL', { timeout }, () => {
  const step = (title: string, input?: string) => follow(reader, 'mysql/start', title, input);

  it('the page leads from an empty account to hosts that have all they need', async () => {
    expect(stepsOfPage('mysql/start')).toHaveLength(9);
    for (const title of ['What you need', '1.', '2.', '3.', '4.']) await step(title);
    await reader.type('terraform fmt -check -diff -recursive');
    expect(await booted('orders')).toEqual(['/var/lib/mysql /dev/sdf']);
    expectAnswers(await agentOnInstance(reader, 'doctor'), [
      ...stepOf('mysql/start', '5.').answers,
      ...hooks,
      'instances ok not Spot; kept at termination: /dev/sdf',
      'health checks ok EBS',
      'bucket ok orders-backups-… is versioned, and old versions expire',
    ]);
    await reader.aws.assertNoUnknownActions();
  });

  it('the state has no password', async () => {
    const { SecretString = '' } = await clientsOf(reader).secrets.getSecretValue({
      SecretId: 'orders/mysql',
    });
    const passwords = Object.values<string>(JSON.parse(SecretString));
    expect(new Set(passwords).size).toBe(6);
    const state = await reader.type('cat terraform.tfstate*');
    expect(state).toContain('aws_secretsmanager_secret_version');
    expect(passwords.filter((password) => state.includes(password))).toEqual([]);
  });

  it('clients reach the routers, may be silent for long, and do not collide', async () => {
    const primary = '6446 if 6448/ready';
    const replicas = '6447 if 6448/ready';
    expect(await routes(reader)).toEqual({ 3306: primary, 6446: primary, 6447: replicas });
    const state = await stateOf(reader);
    expect(state('lb_listener')).toMatchObject(Array(3).fill({ tcp_idle_timeout_seconds: 6000 }));
    expect(state('lb_target_group')).toMatchObject(Array(2).fill({ preserve_client_ip: 'false' }));
  });

  it('the group is not waited for, notices impaired volumes, and gives the balancer time', async () => {
    expect((await stateOf(reader))('autoscaling_group')).toMatchObject([
      {
        wait_for_capacity_timeout: '0',
        force_delete: false,
        health_check_type: 'EBS',
        protect_from_scale_in: true,
        suspended_processes: ['AZRebalance'],
        instance_refresh: [{ preferences: [{ instance_warmup: '300' }] }],
      },
    ]);
  });

  it('the SSM agent has an endpoint and rights', async () => {
    const state = await stateOf(reader);
    expect(state('vpc_endpoint').map((one) => one['service_name'])).toContain(
      'com.amazonaws.eu-west-1.ssmmessages',
    );
    expect(
      state('iam_role_policy')
        .map((one) => one['policy'])
        .join(),
    ).toContain('ssmmessages:OpenControlChannel');
  });

  it('a deleted backup stays as a version, until a rule expires it', async () => {
    const { s3 } = clientsOf(reader);
    const Bucket = String((await stateOf(reader))('s3_bucket')[0]?.['id']);
    // More than the removal takes at once.
    for (let n = 0; n < 260; n++)
      await s3.putObject({ Bucket, Key: 'databases/orders/backups/one', Body: 'rows' });
    await s3.deleteObject({ Bucket, Key: 'databases/orders/backups/one' });
    expect(
      (await s3.listObjectVersions({ Bucket, Prefix: 'databases/orders/backups/one' })).Versions,
    ).toHaveLength(260);
    expect(JSON.parse((await s3.getBucketPolicy({ Bucket })).Policy ?? '').Statement).toMatchObject([
      { Effect: 'Deny', Condition: { Bool: { 'aws:SecureTransport': 'false' } } },
    ]);
    expect((await s3.getBucketLifecycleConfiguration({ Bucket })).Rules).toMatchObject([
      { AbortIncompleteMultipartUpload: { DaysAfterInitiation: 3 } },
      {
        NoncurrentVersionExpiration: { NoncurrentDays: 14 },
        Expiration: { ExpiredObjectDeleteMarker: true },
      },
    ]);
  });

  it('ssh.conf leads through the Instance Connect Endpoint', async () => {
    expect(await reader.type('ssh -G -T -F ssh.conf i-0123456789abcdef0')).toMatch(
      /^proxycommand aws ec2-instance-connect open-tunnel/m,
    );
  });

  it('the hosts outlast a night, and ordinary edits that are applied meanwhile', async () => {
    const { secrets } = clientsOf(reader);
    const secret = { SecretId: 'orders/mysql', SecretString: '{"backup-encryption":"added by hand"}' };
    const made = await secrets.getSecretValue({ SecretId: secret.SecretId });
    const { credentials, weak } = parseBundle(made.SecretString ?? '', '', '');
    expect([Object.keys(credentials), weak]).toEqual([expect.arrayContaining(['tls']), undefined]);
    // By this beginning a rotation knows the version that has to keep a label.
    expect(made.VersionId).toMatch(/^terraform-/);
    await secrets.putSecretValue(secret);
    const before = await inventory(reader);
    await reader.type(`./cluster.sh stop
      sed -i 's/heartbeat_timeout = 3600/heartbeat_timeout = 1800/; s/wo_version = 1/wo_version = 2/' modules/cluster/*.tf
      sed -i 's/begin: latest/keep: 30, &/' agent.yaml`);
    const edits = '-var instance_type=r7i.xlarge -var data_gb=400 -var image=ami-0d1a6e8f2b7c94a02';
    const { updated, ...harm } = await changesOf(reader, `apply -auto-approve ${edits}`);
    expect(harm).toEqual({ errors: [], destroyed: [] });
    expect(updated).toEqual(
      expect.arrayContaining([
        'aws_launch_template.this',
        'aws_autoscaling_lifecycle_hook.this["launch_hook"]',
      ]),
    );
    await reader.type('./cluster.sh start; git checkout -q .');
    expect(await inventory(reader)).toEqual(before);
    expect(await reader.groups.all()).toMatchObject([
      { SuspendedProcesses: [{ ProcessName: 'AZRebalance' }] },
    ]);
    expect((await secrets.getSecretValue({ SecretId: secret.SecretId })).SecretString).toBe(
      secret.SecretString,
    );
  });

  it('a host that is stopped by hand is replaced, and leaves its data volume', async () => {
    const [host] = await reader.groups.hosts('orders');
    await reader.type(`aws ec2 stop-instances --instance-ids ${host}`);
    expect(await reader.groups.hosts('orders')).not.toContain(host);
    expect(await reader.type('./cluster.sh volumes')).toMatch(/^vol-\w+\teu-west-1\w\t200\t\S+\n$/);
  });

  it('a trial beside it fails where no host boots, reports that, and removes only its own', async () => {
    const before = await inventory(reader);
    const state = join(reader.checkout, 'packer/examples/terraform.tfstate');
    const { code, said, report } = await runTrial(reader, {
      env: { TF_VAR_name: 'orders', TF_CLI_ARGS: `-state=${state}` },
    });
    expect(code, said).toBe(1);
    for (const row of [
      '4. Wait for the hosts | passed',
      '5. Look at the cluster | failed',
      'Live drill | not run',
      'Remove the cluster | passed',
    ])
      expect(report).toContain(row);
    expect(said).toContain('123456789012');
    expect(report).not.toMatch(/(?<![\da-f])123456789012/);
    expect(await inventory(reader)).toEqual(before);
  });

  it('a trial states its cost, and makes nothing without a yes', async () => {
    const { code, said } = await runTrial(reader, { answer: 'no' });
    expect(said).toMatch(/account 123456789012.*costs about 1 US dollar.*Nothing was made/s);
    expect(code).toBe(2);
  });

  const interruptedAt = (interruptAt: RegExp) => async (): Promise<void> => {
    const before = await inventory(reader);
    const { code, said, report } = await runTrial(reader, { interruptAt });
    expect(code, said).toBe(1);
    expect(report).toContain('4. Wait for the hosts | not run');
    expect(await inventory(reader)).toEqual(before);
  };
  it('a trial ends in order at Ctrl-C', interruptedAt(/== Versions/));
  it(
    'a trial removes everything after Ctrl-C in the apply',
    interruptedAt(/aws_vpc.this: Creating/),
    timeout,
  );

  it(
    'a trial whose apply and removal fail says what is left, and --remove finishes it',
    async () => {
      const before = await inventory(reader);
      const first = await runTrial(reader, {
        env: { TF_VAR_zones: '["a","b","z"]', START_FAILS: 'destroy' },
      });
      expect(first.code, first.said).toBe(3);
      expect(first.report).toContain('3. Create the cluster | failed');
      expect(await inventory(reader)).not.toEqual(before);
      const args = /NOT EVERYTHING.*npm run trial -- (.*)/.exec(first.said)?.[1]?.split(' ') ?? [];
      const second = await runTrial(reader, { args });
      expect(second.code, second.said).toBe(0);
      expect(await inventory(reader)).toEqual(before);
    },
    timeout,
  );

  it(
    'a second state that has failed on the same name removes nothing of the first',
    async () => {
      const before = await inventory(reader);
      await reader.type(`(cp -a . ../second; cd ../second; rm terraform.tfstate*
        if terraform apply; then exit 1; fi; ./cluster.sh remove <<<orders)`);
      expect(await inventory(reader)).toEqual(before);
    },
    timeout,
  );

  it('the last step leaves nothing, but only for the right name', async () => {
    await expect(step('8.', 'yes\n')).rejects.toThrow('Nothing was deleted');
    // The doctor has left an entry in the record.
    expect(await step('8.', 'orders\n')).toContain('/hostkeel/orders/');
    expect(await inventory(reader)).toEqual(empty);
  });
});

it("Terraform plans Pulsar's example", { timeout }, async () => {
  await reader.type('cp terraform.tfvars pulsar; cd pulsar; terraform init');
  expect(await reader.type('terraform plan')).toMatch(/aws_autoscaling_group.this will be created/);
});

it(
  'the page for Pulsar leads to hosts that have all they need, and back',
  async () => {
    const step = (title: string, input?: string) => follow(reader, 'pulsar/start', title, input);
    expect(stepsOfPage('pulsar/start')).toHaveLength(7);
    await reader.stop();
    reader = await startReader();
    const before = await inventory(reader);
    for (const title of ['What you need', '1.', '2.', '3.']) await step(title);
    expect(await booted('events')).toEqual(['/var/lib/bookkeeper /dev/sdf', '/var/lib/zookeeper /dev/sdg']);
    expect(await routes(reader)).toEqual({ 6651: '6661 if 6661', 8443: '8453 if 8453' });
    const { SecretString = '' } = await clientsOf(reader).secrets.getSecretValue({
      SecretId: 'events/pulsar',
    });
    const key: string = JSON.parse(SecretString)['pulsar-tokens'];
    expect(publicTokenKey(secretFor('token key', key))).toMatchObject({ algorithm: 'ES256' });
    expect(await reader.type('cat terraform.tfstate*')).not.toContain(key);
    expectAnswers(await agentOnInstance(reader, 'doctor'), [
      'members ok group events: 3 members, 3 desired',
      ...hooks,
    ]);
    await step('6.', 'events\n');
    expect(await inventory(reader)).toEqual(before);
  },
  timeout,
);
