/** The example's option `engine`. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { changesOf, routes, stateOf } from '../support/start/follow.ts';
import { type Reader, startReader } from '../support/start/reader.ts';

let reader: Reader;
beforeAll(async () => {
  reader = await startReader();
  await reader.type(`export AWS_REGION=eu-west-1; cd packer/examples
    ssh-keygen -q -t ed25519 -N '' -f orders.key
    printf 'engine = "postgresql"\\nname = "billing"\\nimage = "ami-0d1a6e8f2b7c94a01"\\npublic_key = "%s"\\n' "$(cat orders.key.pub)" > terraform.tfvars
    terraform init`);
});
afterAll(() => reader?.stop());

it('gives the hosts the secret, ports, volume and bucket of PostgreSQL', async () => {
  expect((await changesOf(reader, 'apply -auto-approve')).errors).toEqual([]);
  expect(await routes(reader)).toMatchObject({ 5432: '6446 if 6448/ready' });

  const state = await stateOf(reader);
  const amongHosts = state('vpc_security_group_ingress_rule').filter((rule) =>
    String(rule['referenced_security_group_id']).endsWith(String(rule['security_group_id'])),
  );
  expect(amongHosts.map((rule) => rule['from_port']).toSorted()).toEqual([5432, 8432, 8701]);

  const { bootcmd, write_files: files } = parse(atob(String(state('launch_template')[0]?.['user_data'])));
  const { secrets, services } = parse(files[0].content);
  const bucket = state('s3_bucket')[0]?.['bucket'];
  expect(bootcmd[0]).toContain('/var/lib/hostkeel-db');
  expect(services.db.options).toMatchObject({
    replication: true,
    backup: { target: `s3://${bucket}/databases` },
  });

  const granted = state('iam_role_policy')
    .map(({ policy }) => policy)
    .join();
  expect(granted).toContain(`:secret:${secrets.credentials}-`);
  expect(granted).toContain(`:::${bucket}/databases/`);
  const secret = await reader.type(
    `aws secretsmanager get-secret-value --secret-id ${secrets.credentials} --query SecretString --output text`,
  );
  expect(Object.keys(JSON.parse(secret))).toEqual(['db', 'peer', 'replication', 'tls']);
}, 600_000);

it('has routers unasked, and keeps them at the next apply', async () => {
  await reader.type('terraform apply -auto-approve');
  const primary = '6446 if 6448/ready';
  const replicas = '6447 if 6448/ready';
  expect(await routes(reader)).toEqual({ 5432: primary, 6446: primary, 6447: replicas });
}, 600_000);

it('brings the pooler, which clears its connections', async () => {
  await reader.type("echo 'pooler = true' >> terraform.tfvars; terraform apply -auto-approve");
  expect(Object.keys(await routes(reader))).toContain('6449');
  const { write_files: files } = parse(
    atob(String((await stateOf(reader))('launch_template')[0]?.['user_data'])),
  );
  const router = files.find(({ path }: { path: string }) => path.endsWith('router.yaml'));
  expect(parse(router.content).services.router).toEqual({
    profile: 'router',
    options: { pooler: { reset: true } },
  });
}, 600_000);

it("peers with a source's VPC, unless that overlaps", async () => {
  const sourceIn = async (cidr: string): Promise<string> => {
    const made =
      await reader.type(`vpc=$(aws ec2 create-vpc --cidr-block ${cidr} --query Vpc.VpcId --output text)
      table=$(aws ec2 create-route-table --vpc-id $vpc --query RouteTable.RouteTableId --output text)
      group=$(aws ec2 create-security-group --vpc-id $vpc --group-name source --description source --query GroupId --output text)
      printf 'source_network = { vpc = "%s", route_tables = ["%s"], security_group = "%s" }\\n' $vpc $table $group > source.auto.tfvars
      echo $group`);
    return made.trim();
  };
  await sourceIn('10.77.4.0/24');
  expect((await changesOf(reader, 'plan -refresh=false')).errors.join()).toContain('overlaps 10.77.0.0/16');
  const group = await sourceIn('172.30.0.0/16');
  expect((await changesOf(reader, 'apply -auto-approve')).errors).toEqual([]);
  const state = await stateOf(reader);
  expect(
    state('route')
      .map((route) => route['destination_cidr_block'])
      .toSorted(),
  ).toEqual(['10.77.0.0/16', '172.30.0.0/16']);
  const rules = state('vpc_security_group_ingress_rule').filter((rule) =>
    [rule['security_group_id'], rule['referenced_security_group_id']].some((id) =>
      String(id).endsWith(group),
    ),
  );
  expect(rules.map((rule) => rule['from_port'])).toEqual([5432, 5432]);
}, 600_000);

it('takes read replicas once the user data has their key', async () => {
  const errorsOf = async () => (await changesOf(reader, 'plan -refresh=false -var read_replicas=2')).errors;
  expect((await errorsOf()).join()).toContain('must have cluster.read_replicas');
  await reader.type("sed -i 's/^\\( *\\)expected: 3$/&\\n\\1read_replicas: true/' postgresql/user-data.yaml");
  expect(await errorsOf()).toEqual([]);
}, 600_000);

it.for([
  { engine: 'mysql', error: 'prevent_destroy' },
  { engine: 'postgres', error: 'must be mysql or postgresql' },
])('refuses a change to $engine', async ({ engine, error }) => {
  const { errors } = await changesOf(reader, `plan -refresh=false -var pooler=false -var engine=${engine}`);
  expect(errors.join()).toContain(error);
});
