/** The examples' options `alert_topic` and `cloudwatch`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CloudWatch } from '@aws-sdk/client-cloudwatch';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { policyOf } from '../../src/cli/wiring/iam-policy.ts';
import { policyFor } from '../../src/providers/aws/policy.ts';
import { clientsOf } from '../support/start/account.ts';
import { changesOf, stateOf } from '../support/start/follow.ts';
import { settingsFor } from '../support/start/groups.ts';
import { type Reader, startReader } from '../support/start/reader.ts';

const topic = 'arn:aws:sns:eu-west-1:123456789012:alerts';
const ofAll = ['degraded', 'disk-low', 'host-missing', 'no-host-reports', 'unavailable'];

const readerIn = async (folder: string): Promise<Reader> => {
  const reader = await startReader();
  onTestFinished(() => reader.stop(), 60_000);
  await reader.type(`export AWS_REGION=eu-west-1 TF_VAR_name=billing TF_VAR_image=ami-0d1a6e8f2b7c94a01
    cd ${folder}; terraform init`);
  return reader;
};

const apply = async (reader: Reader, variables: string) => {
  const changes = await changesOf(reader, `apply -auto-approve -refresh=false ${variables}`);
  expect(changes.errors).toEqual([]);
  return changes;
};

/** What the account has for CloudWatch. */
const found = async (reader: Reader) => {
  const state = await stateOf(reader);
  const { MetricAlarms = [] } = await new CloudWatch(settingsFor(reader.moto)).describeAlarms({});
  return {
    alarms: Object.fromEntries(
      MetricAlarms.map((one) => [one.AlarmName?.replace('hostkeel-billing-', ''), one]),
    ),
    rights: state('iam_role_policy')
      .flatMap(({ policy }) => JSON.parse(String(policy)).Statement)
      .filter(({ Action }) => String(Action).includes('cloudwatch')),
    endpoints: state('vpc_endpoint').filter(
      (one) => one['service_name'] === 'com.amazonaws.eu-west-1.monitoring',
    ),
  };
};

const userDataFiles = async (reader: Reader): Promise<readonly string[]> => {
  const [template] = (await stateOf(reader))('launch_template');
  const files: { content: string }[] = parse(atob(String(template?.['user_data']))).write_files;
  return files.map(({ content }) => content);
};

/** The hosts get the topic, the rights that the agent prints, and a way to SNS. */
const expectTopicApplied = async (reader: Reader): Promise<void> => {
  const elsewhere = await changesOf(reader, `plan -var alert_topic=${topic.replace('eu-', 'us-')}`);
  expect(elsewhere.errors.join()).toContain("in the cluster's region");
  await apply(reader, `-var alert_topic=${topic}`);

  const state = await stateOf(reader);
  const { Statement } = policyFor({
    cluster: { name: 'billing', provider: 'alone' },
    secrets: { provider: 'none', credentials: '' },
    roles: { provider: 'none', path: '', table: '' },
    topic,
  });
  const granted = state('iam_role_policy').flatMap(({ policy }) => JSON.parse(String(policy)).Statement);
  expect(granted.filter(({ Sid }) => /Notif/.test(Sid))).toEqual(Statement);
  expect(state('vpc_endpoint').map(({ service_name }) => service_name)).toContain(
    'com.amazonaws.eu-west-1.sns',
  );
  expect(await userDataFiles(reader)).toContain(`notify: { sns: "${topic}" }\n`);
  expect((await changesOf(reader, 'plan -refresh=false')).errors).toEqual([]);
};

it('gives a database the topic, and then CloudWatch with its right, its endpoint and its alarms, and takes CloudWatch back', async () => {
  const reader = await readerIn('packer/examples');
  await expectTopicApplied(reader);

  const nothing = { alarms: {}, rights: [], endpoints: [] };
  const stored = `-var configuration=agent.yaml -var alert_topic=${topic}`;
  await apply(reader, stored);
  expect(await found(reader)).toEqual(nothing);
  const fifo = await changesOf(reader, `plan -refresh=false ${stored}.fifo -var cloudwatch=true`);
  expect(fifo.errors.join()).toContain('cannot notify a FIFO topic');

  const { destroyed, updated } = await apply(reader, `${stored} -var cloudwatch=true`);
  expect(destroyed).toEqual([]);
  expect(updated).not.toContain('aws_launch_template.this');
  const { alarms, rights, endpoints } = await found(reader);
  const { Parameter } = await clientsOf(reader).ssm.getParameter({ Name: '/hostkeel-config/billing' });
  const file = join(reader.checkout, 'stored.yaml');
  writeFileSync(file, Parameter?.Value?.replace(/^configuration:.*/m, '') ?? '');
  expect(rights).toEqual([(await policyOf(file, {})).Statement.find(({ Sid }) => Sid === 'SendMetrics')]);
  expect(endpoints).toMatchObject([{ private_dns_enabled: true, subnet_ids: { length: 3 } }]);
  expect(Object.keys(alarms).sort()).toEqual(
    [...ofAll, 'backup-late', 'connections', 'replica-lag', 'two-primaries'].sort(),
  );
  for (const [name, alarm] of Object.entries(alarms))
    expect(alarm).toMatchObject({
      Namespace: 'hostkeel',
      Dimensions: [{ Name: 'Cluster', Value: 'billing' }],
      AlarmActions: [topic],
      OKActions: [topic],
      TreatMissingData: name === 'no-host-reports' ? 'breaching' : 'ignore',
    });

  await reader.type("echo 'metrics: { cloudwatch: true, namespace: hostkeel/staging }' >>agent.yaml");
  await apply(reader, `${stored} -var cloudwatch=true`);
  expect(await found(reader)).toMatchObject({
    alarms: { 'no-host-reports': { Namespace: 'hostkeel/staging' } },
    rights: [{ Condition: { StringEquals: { 'cloudwatch:namespace': 'hostkeel/staging' } } }],
  });

  await apply(reader, stored);
  expect(await found(reader)).toEqual(nothing);
}, 900_000);

it("gives Pulsar the option in its user data, and the alarms that are not a database's", async () => {
  const reader = await readerIn('packer/examples/pulsar');
  await apply(reader, '-var cloudwatch=true');
  const { alarms, rights, endpoints } = await found(reader);
  expect(Object.keys(alarms).sort()).toEqual(ofAll);
  expect(alarms['host-missing']).toMatchObject({ Threshold: 3, Dimensions: [{ Value: 'billing' }] });
  expect([rights.length, endpoints.length]).toEqual([1, 1]);
  expect(await userDataFiles(reader)).toContain('metrics: { cloudwatch: true }\n');
}, 900_000);
