/** docs/start.md, followed from top to bottom against the emulated AWS. The end of the page says what cannot be followed. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { policyOf } from '../../src/compose/iam-policy.ts';
import { controlAt } from '../support/aws/control-client/send.ts';
import type { IamPolicy } from '../support/aws/front-door/policy.ts';
import { type Reader, startReader, stepsOfPage } from '../support/start/reader.ts';

let reader: Reader;
beforeAll(async () => {
  reader = await startReader();
});
afterAll(() => reader?.stop());

const left = [...stepsOfPage()];

/** Types the next section, which has to be this one, and finds the answers that it shows. */
const follow = async (title: string): Promise<string> => {
  const step = left.shift();
  expect(step?.title).toBe(title);
  const said = await reader.type(step?.commands ?? '');
  const squeezed = (text: string): string => text.replaceAll(/ +/g, ' ');
  for (const line of step?.answers ?? []) {
    const literal = squeezed(line).replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');
    expect(squeezed(said)).toMatch(new RegExp(`^${literal.replaceAll('…', '.*')}$`, 'm'));
  }
  return said;
};

const ask = async <T>(question: string): Promise<T> => JSON.parse(await reader.type(`aws ${question}`));

interface Instance {
  readonly id: string;
  readonly address: string;
  readonly zone: string;
}

const instances = (): Promise<readonly Instance[]> =>
  ask(
    'ec2 describe-instances --filters Name=instance-state-name,Values=running ' +
      "--query 'Reservations[].Instances[].{id: InstanceId, address: PrivateIpAddress, zone: Placement.AvailabilityZone}'",
  );

/** What EC2 and cloud-init do for an instance: its metadata, the rights of its role, the files of its user data. */
const boot = async (instance: Instance): Promise<void> => {
  const identity = { ...instance, source: '127.0.0.11', tags: {}, tagsShown: true, targetState: 'InService' };
  await controlAt(reader.aws.directory).send('identity.set', identity);
  const role = '--role-name hostkeel-orders';
  const policy = await ask<IamPolicy>(
    `iam get-role-policy ${role} --policy-name agent --query PolicyDocument`,
  );
  await reader.aws.allow(policy);
  const encoded = await ask<string>(
    "ec2 describe-launch-template-versions --launch-template-name orders --query 'LaunchTemplateVersions[0].LaunchTemplateData.UserData'",
  );
  const files: readonly { path: string; content: string }[] = parse(atob(encoded)).write_files;
  for (const { path, content } of files) {
    mkdirSync(dirname(join(reader.host, path)), { recursive: true });
    writeFileSync(join(reader.host, path), content);
  }
  // The emulator holds no call to S3 to the policy.
  expect(policy).toEqual(await policyOf(join(reader.host, 'etc/hostkeel/agent.yaml'), {}));
  for (const folder of ['var/lib/hostkeel', 'run/hostkeel'])
    mkdirSync(join(reader.host, folder), { recursive: true });
  await reader.type(`START_INSTANCE=${instance.id}`);
};

const expectNoPasswordKept = async (): Promise<void> => {
  const secret = await ask<string>(
    'secretsmanager get-secret-value --secret-id orders/mysql --query SecretString',
  );
  const passwords = Object.values<string>(JSON.parse(secret));
  expect(new Set(passwords).size).toBe(4);
  const state = await reader.type('cat terraform.tfstate*');
  expect(state).toContain('aws_secretsmanager_secret_version');
  expect(passwords.filter((password) => state.includes(password))).toEqual([]);
};

it('leads from an empty account to hosts that have all they need, and back', async () => {
  await follow('What you need');
  await follow('1. Get the two packages');
  expect(await follow('2. Build the machine image')).toMatch(/^ami-\w+$/m);
  await follow('3. Create the cluster');
  await reader.type('terraform fmt -check -diff');
  await expectNoPasswordKept();

  const made = await instances();
  expect(made).toHaveLength(3);
  await boot(made[0] as Instance);
  await follow('4. Log in');
  await reader.aws.assertNoUnknownActions();

  const skipped = `${await follow('5. Look at the cluster')}${await follow('6. Use it')}`;
  expect(skipped.trim().split('\n')).toEqual(
    [
      'HOST sudo agent status',
      '-N -L 8700:127.0.0.1:8700 HOST',
      'HOST sudo agent switchover --yes',
      'HOST sudo agent status',
    ].map((command) => `not run: ssh -F ssh.conf ${command}`),
  );

  // The doctor has left an entry in the record. A cluster would have left backups, too.
  await reader.type('aws s3 cp main.tf "s3://$(terraform output -raw bucket)/databases/orders/backups/one"');
  const removed = await follow('7. Take it away');
  expect(removed).toMatch(/^delete: s3:\/\/orders-backups-/m);
  expect(removed).toMatch(/"DeletedParameters": \[\s+"\/hostkeel\/orders\//);
  // Not the instances: moto leaves those running that are protected from scale-in, and AWS terminates them with the group.
  expect(await ask('autoscaling describe-auto-scaling-groups --query AutoScalingGroups')).toEqual([]);
  expect(left).toEqual([]);
}, 900_000);
