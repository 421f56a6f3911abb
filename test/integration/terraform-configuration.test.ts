/** The example's option `configuration`, on a state of release 289bc3a. Each test builds on the one before. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { top } from '../../lab/bed/paths.ts';
import { policyOf } from '../../src/cli/wiring/iam-policy.ts';
import { clientsOf } from '../support/start/account.ts';
import { changesOf, stateOf } from '../support/start/follow.ts';
import { type Reader, startReader } from '../support/start/reader.ts';

const topic = 'arn:aws:sns:eu-west-1:123456789012:alerts';
let reader: Reader;

interface Planned {
  readonly type: string;
  readonly name: string;
  readonly change: { readonly actions: readonly string[] };
}

/** All that a plan does to what exists, with each attribute before and after. */
const plannedInDetail = async (): Promise<readonly Planned[]> => {
  const shown = await reader.type('terraform plan -refresh=false -out=plan >&2; terraform show -json plan');
  const planned: readonly Planned[] = JSON.parse(shown).resource_changes;
  return planned.filter(({ change }) =>
    change.actions.some((action) => ['update', 'delete'].includes(action)),
  );
};

/** moto does not answer all that was set, so even the release plans updates of its own state. */
let drift: readonly Planned[];
beforeAll(async () => {
  reader = await startReader();
  await reader.type(`export AWS_REGION=eu-west-1 TF_VAR_name=billing TF_VAR_image=ami-0d1a6e8f2b7c94a01
    export TF_VAR_routers=true TF_VAR_data_max_gb=900 TF_VAR_alert_topic=${topic}
    ssh-keygen -q -t ed25519 -N '' -f key; TF_VAR_public_key=$(cat key.pub)
    mkdir released; cd released; git -C '${top}' archive 289bc3a:packer/examples | tar -x
    terraform init; terraform apply`);
  drift = await plannedInDetail();
  await reader.type(`cp terraform.tfstate ../packer/examples; cd ../packer/examples; terraform init`);
}, 900_000);
afterAll(() => reader?.stop());

const beyondDrift = async (command: string) => {
  const { updated, ...harm } = await changesOf(reader, `${command} -refresh=false`);
  const names = updated.map((address) => address.replace(/\[.*/, ''));
  return {
    ...harm,
    updated: names.filter((one) => !drift.some(({ type, name }) => one === `${type}.${name}`)),
  };
};
const plan = () => beyondDrift('plan');
const apply = () => beyondDrift('apply -auto-approve');
const updates = (...updated: string[]) => ({ errors: [], destroyed: [], updated });

/** Writes the example's agent.yaml, edited. */
const edit = (change: (text: string) => string): void => {
  const path = 'packer/examples/agent.yaml';
  writeFileSync(join(reader.checkout, path), change(readFileSync(join(top, path), 'utf8')));
};

const hostFiles = async (): Promise<Readonly<Record<string, string>>> => {
  const [template] = (await stateOf(reader))('launch_template');
  const files: { path: string; content: string }[] = parse(atob(String(template?.['user_data']))).write_files;
  return Object.fromEntries(files.map(({ path, content }) => [path.replace(/.*\//, ''), content]));
};

/** Read from where the user data says. */
const stored = async (): Promise<string> => {
  const { protocol, host, pathname } = new URL(
    parse((await hostFiles())['agent.yaml'] ?? '').configuration.store,
  );
  const { ssm, s3 } = clientsOf(reader);
  if (protocol === 'ssm:') return (await ssm.getParameter({ Name: pathname })).Parameter?.Value ?? '';
  return (await s3.getObject({ Bucket: host, Key: pathname.slice(1) })).Body?.transformToString() ?? '';
};

const expectPrintedRights = async (): Promise<void> => {
  const { configuration } = parse((await hostFiles())['agent.yaml'] ?? '');
  const file = join(reader.checkout, 'whole.yaml');
  writeFileSync(file, stringify({ ...parse(await stored()), configuration }));
  const granted = (await stateOf(reader))('iam_role_policy')
    .filter(({ name }) => name !== 'fleet' && name !== 'itself')
    .flatMap(({ policy }) => JSON.parse(String(policy)).Statement);
  const { Statement } = await policyOf(file, { reviews: true });
  // The module's bucket has no KMS key.
  expect(new Set(granted)).toEqual(new Set(Statement.filter(({ Sid }) => Sid !== 'UseConfigurationKey')));
};

describe('the stored configuration', { timeout: 600_000 }, () => {
  it('without the variable, nothing that exists changes, so no refresh starts', async () => {
    expect(drift.map(({ type }) => type)).not.toContain('aws_launch_template');
    expect(await plannedInDetail()).toEqual(drift);
  });

  it('with it, hosts get only their identity and the router', async () => {
    await reader.type('TF_VAR_configuration=agent.yaml');
    expect(await apply()).toEqual(updates('aws_launch_template.this'));
    const files = await hostFiles();
    expect(Object.keys(files)).toEqual(['agent.yaml', '50-router.yaml']);
    expect(parse(files['agent.yaml'] ?? '')).toEqual({
      cluster: { name: 'billing', provider: 'aws-asg' },
      roles: { provider: 'ssm' },
      configuration: { store: 'ssm:/hostkeel-config/billing' },
    });
    expect(parse(await stored())).toMatchObject({
      configuration: { managed_by: 'terraform' },
      notify: { sns: topic },
    });
  });

  it('the hosts have the rights that the agent prints', expectPrintedRights);

  it('an edit updates only the parameter, keeps its spelling, and may exceed 4 KiB', async () => {
    const lines = `tls: on # ${'x'.repeat(4096)}\n      databases: [shop, orders]`;
    edit((text) => text.replace('databases: [shop]', lines));
    await reader.type('TF_VAR_data_max_gb=950');
    expect(await apply()).toEqual(updates('aws_ssm_parameter.configuration'));
    expect(await stored()).toContain(lines);
    expect(parse(await stored()).host.volumes).toEqual([{ path: '/var/lib/mysql', max_size: '950GiB' }]);
  });

  const beyondSsm = `# {{ .Name }} ${'é'.repeat(4000)}\n`;

  it('the plan refuses what cannot be stored, and its remedy for a section works', async () => {
    edit((text) => `${text}${beyondSsm}host: { memory: 4GiB }\n`);
    const { errors } = await plan();
    expect(errors.join()).toContain('Parameter Store takes 8192');
    expect(errors.join()).toContain('has {{…}}');
    const remedy = errors.map((error) => error.split('Add it there:')[1]).join('');
    expect(remedy).toContain('950GiB');
    edit((text) => `${text}${remedy}\n  memory: 4GiB\n`);
    expect(await plan()).toEqual(updates('aws_ssm_parameter.configuration'));
  });

  it('S3 takes that, and an edit updates only the object', async () => {
    await reader.type('TF_VAR_configuration_store=s3');
    expect((await apply()).errors).toEqual([]);
    edit((text) => text + beyondSsm);
    expect(await apply()).toEqual(updates('aws_s3_object.configuration'));
    expect(await stored()).toContain(beyondSsm);
    const { Versions } = await clientsOf(reader).s3.listObjectVersions({
      Bucket: 'billing-config-123456789012-eu-west-1',
    });
    expect(Versions).toHaveLength(2);
  });

  it('the hosts have the rights that the agent prints for S3', expectPrintedRights);

  it('managed by the agent, a later version outlasts an apply', async () => {
    edit((text) => text);
    await reader.type('TF_VAR_configuration_store=ssm TF_VAR_configuration_managed_by=agent');
    expect((await apply()).errors).toEqual([]);
    expect(await stored()).not.toContain('managed_by');
    expect(Object.keys(await hostFiles())).toContain('50-notify.yaml');
    const Value = (await stored()).replace('begin: latest', 'begin: latest alone');
    await clientsOf(reader).ssm.putParameter({
      Name: '/hostkeel-config/billing.agent',
      Type: 'String',
      Value,
      Overwrite: true,
    });
    expect((await changesOf(reader, 'apply -auto-approve')).errors).toEqual([]);
    expect(await stored()).toBe(Value);
  });
});
