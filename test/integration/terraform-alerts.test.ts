/** The example's option `alert_topic`. */
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { policyFor } from '../../src/providers/aws/policy.ts';
import { changesOf, stateOf } from '../support/start/follow.ts';
import { startReader } from '../support/start/reader.ts';

it('gives the hosts the topic, the rights that the agent prints, and a way to SNS', async () => {
  const topic = 'arn:aws:sns:eu-west-1:123456789012:alerts';
  const reader = await startReader();
  onTestFinished(() => reader.stop(), 60_000);
  await reader.type(`export AWS_REGION=eu-west-1; cd packer/examples
    ssh-keygen -q -t ed25519 -N '' -f orders.key
    printf 'image = "ami-0d1a6e8f2b7c94a01"\\npublic_key = "%s"\\n' "$(cat orders.key.pub)" > terraform.tfvars
    terraform init`);
  const elsewhere = await changesOf(reader, `plan -var alert_topic=${topic.replace('eu-', 'us-')}`);
  expect(elsewhere.errors.join()).toContain("in the cluster's region");
  expect((await changesOf(reader, `apply -auto-approve -var alert_topic=${topic}`)).errors).toEqual([]);

  const state = await stateOf(reader);
  const { Statement } = policyFor({
    cluster: { name: 'orders', provider: 'alone' },
    secrets: { provider: 'none', credentials: '' },
    roles: { provider: 'none', path: '', table: '' },
    topic,
  });
  const granted = state('iam_role_policy').flatMap(({ policy }) => JSON.parse(String(policy)).Statement);
  expect(granted.filter(({ Sid }) => /Notif/.test(Sid))).toEqual(Statement);
  expect(state('vpc_endpoint').map(({ service_name }) => service_name)).toContain(
    'com.amazonaws.eu-west-1.sns',
  );
  const files: { content: string }[] = parse(
    atob(String(state('launch_template')[0]?.['user_data'])),
  ).write_files;
  expect(files.map(({ content }) => content)).toContain(`notify: { sns: "${topic}" }\n`);
  expect((await changesOf(reader, 'plan -refresh=false')).errors).toEqual([]);
}, 600_000);
