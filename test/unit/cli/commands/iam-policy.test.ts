import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { fileStateStore } from '../../../../src/host/state/file.ts';
import { known } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { Policy } from '../../../../src/providers/aws/policy.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import * as by from '../../../support/builders/mysql.ts';

const yaml = `
cluster: { name: orders, provider: aws-asg, expected: 3 }
secrets: { provider: aws-secrets-manager, credentials: orders/mysql }
roles: { provider: ssm }
services:
  mysql: { profile: mysql, options: { tags: true } }
  zk: { profile: zookeeper }
`;

let host: TestHost;
beforeAll(() => {
  host = testHost();
  writeFileSync(host.config, yaml);
});
afterAll(() => host.remove());

const resources = ({ Statement }: Policy) =>
  Object.fromEntries(Statement.map(({ Sid, Resource }) => [Sid, Resource]));
const policy = async (...argv: readonly string[]): Promise<Policy> =>
  JSON.parse((await host.agent(['iam-policy', ...argv])).stdout) as Policy;

describe('agent iam-policy', () => {
  it('prints the policy itself, with the resources as narrow as the configuration allows', async () => {
    expect(await policy()).toEqual({
      Version: '2012-10-17',
      Statement: [
        {
          Sid: 'ReadGroup',
          Effect: 'Allow',
          Action: [
            'autoscaling:DescribeAutoScalingGroups',
            'autoscaling:DescribeAutoScalingInstances',
            'ec2:DescribeInstances',
          ],
          Resource: '*',
        },
        {
          Sid: 'TagMembers',
          Effect: 'Allow',
          Action: ['ec2:CreateTags'],
          Resource: 'arn:aws:ec2:*:*:instance/*',
          Condition: {
            'ForAllValues:StringEquals': { 'aws:TagKeys': ['hostkeel:role'] },
            StringLike: { 'aws:ResourceTag/aws:autoscaling:groupName': ['orders'] },
          },
        },
        {
          Sid: 'ReadSecret',
          Effect: 'Allow',
          Action: ['secretsmanager:GetSecretValue'],
          Resource: 'arn:aws:secretsmanager:*:*:secret:orders/mysql-??????',
        },
        {
          Sid: 'ReadRecord',
          Effect: 'Allow',
          Action: ['ssm:GetParameter', 'ssm:GetParameters', 'ssm:GetParametersByPath'],
          Resource: 'arn:aws:ssm:*:*:parameter/hostkeel/orders/*',
        },
        {
          Sid: 'AddToRecord',
          Effect: 'Allow',
          Action: ['ssm:PutParameter'],
          Resource: 'arn:aws:ssm:*:*:parameter/hostkeel/orders/*',
          Condition: { StringNotEquals: { 'ssm:Overwrite': 'true' } },
        },
        {
          Sid: 'DecryptSecret',
          Effect: 'Allow',
          Action: ['kms:Decrypt'],
          Resource: 'arn:aws:kms:*:*:key/*',
          Condition: {
            StringLike: {
              'kms:ViaService': 'secretsmanager.*',
              'kms:EncryptionContext:SecretARN': 'arn:aws:secretsmanager:*:*:secret:orders/mysql-??????',
            },
          },
        },
      ],
    });
    expect(await host.json(['iam-policy'])).toEqual({
      schema: 'hostkeel/iam-policy/1',
      policy: await policy(),
    });
  });

  it('leaves out what only the services of other profiles need', async () => {
    expect(Object.keys(resources(await policy('--profile', 'mysql')))).toContain('TagMembers');
    expect(Object.keys(resources(await policy('--profile', 'zookeeper')))).not.toContain('TagMembers');
  });

  it.each([
    ['mysq', ', did you mean "mysql"?'],
    ['proxy', ': there are mysql, zookeeper'],
  ])('knows no profile "%s" in this configuration', async (profile, hint) => {
    expect(await host.agent(['iam-policy', '--profile', profile])).toEqual({
      code: 64,
      stdout: '',
      stderr: `agent: no service of the configuration has the profile "${profile}"${hint}\n  remedy: name one of them, or none for all\n`,
    });
  });

  it.each([
    ['eu-west-1', 'arn:aws:ssm:eu-west-1:*:'],
    ['cn-north-1', 'arn:aws-cn:ssm:cn-north-1:*:'],
    ['eusc-de-east-1', 'arn:aws-eusc:ssm:eusc-de-east-1:*:'],
    ['us-gov-east-1', 'arn:aws-us-gov:ssm:us-gov-east-1:*:'],
  ])('for %s alone names it, and its partition', async (region, start) => {
    expect(resources(await policy('--region', region))['ReadRecord']).toContain(start);
  });
});

describe('agent iam-policy, of other configurations', () => {
  const write = (secrets: string, roles: string): void =>
    writeFileSync(
      host.config,
      `cluster: { name: orders, provider: aws-asg }\nsecrets: ${secrets}\nroles: ${roles}\n`,
    );

  it('asks for the value of a reference that would be in the policy', async () => {
    write(
      "{ provider: aws-secrets-manager, credentials: '${instance.tags.Team}/mysql' }",
      '{ provider: ssm }',
    );
    const refusal = {
      code: 78,
      stdout: '',
      stderr: expect.stringContaining('--set instance.tags.Team=VALUE'),
    };
    expect(await host.agent(['iam-policy'])).toMatchObject(refusal);
    expect(await host.agent(['iam-policy', '--keys'])).toMatchObject(refusal);
    expect(await host.agent(['iam-policy', '--compact'])).toMatchObject({ code: 0 });
    expect(await host.agent(['iam-policy', '--set', 'instance.tags.Team='])).toMatchObject({ code: 64 });
    expect(resources(await policy('--set', 'instance.tags.Team=data'))['ReadSecret']).toBe(
      'arn:aws:secretsmanager:*:*:secret:data/mysql-??????',
    );
  });

  it('says which group it assumes, unless it is named', async () => {
    writeFileSync(host.config, yaml.replace('expected: 3', 'termination_hook: bye'));
    expect((await host.agent(['iam-policy'])).stderr).toContain('only the Auto Scaling group "orders"');
    expect((await host.agent(['iam-policy', '--group', 'a'])).stderr).toBe('');
    expect(resources(await policy('--group', 'a', '--group', 'b'))['LeaveGroup']).toEqual(
      ['a', 'b'].map((name) => `arn:aws:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/${name}`),
    );
  });

  it('assumes the group of the host on which it runs', async () => {
    const member = testHost();
    onTestFinished(member.remove);
    writeFileSync(member.config, yaml);
    const members = known({ ...by.members(), group: 'db-blue' }, by.now);
    await fileStateStore(`${member.root}/var/lib/hostkeel/state.json`).save({ ...emptyState, members });
    expect((await member.agent(['iam-policy'])).stdout).toContain('"db-blue"');
  });

  it('limits tags and hooks by the tags that make up a cluster of several groups', async () => {
    const cluster =
      "expected: 3, incarnation: a, termination_hook: bye, group_tags: { team: '${instance.tags.team}' }";
    writeFileSync(host.config, yaml.replace('expected: 3', cluster));
    const { Statement } = await policy('--set', 'instance.tags.team=data');
    const limited = Statement.filter(
      ({ Condition }) => Condition?.['StringEquals']?.['aws:ResourceTag/team'] === 'data',
    );
    expect(limited.map(({ Sid }) => Sid)).toEqual(['LeaveGroup', 'TagMembers']);
  });

  it('gives the SSM agent what the Terraform module gives it, which reads no parameter', async () => {
    const module = readFileSync('packer/examples/modules/cluster/role.tf', 'utf8');
    const actions = (await policy('--ssm-agent')).Statement.flatMap(({ Action }) => Action);
    expect(actions).toEqual(module.match(/\bssm\w*:\w+/g));
    expect(actions.join()).not.toContain('Parameter');
  });

  it('takes a secret that is named by its ARN as it is', async () => {
    const arn = 'arn:aws:secretsmanager:eu-west-1:123456789012:secret:orders-AbCdEf';
    write(`{ provider: aws-secrets-manager, credentials: '${arn}' }`, '{ provider: ssm }');
    expect(resources(await policy())['ReadSecret']).toBe(arn);
  });

  it('allows one table, and one record in it', async () => {
    write('{ provider: file, credentials: /s.json }', '{ provider: dynamodb, path: /team/record }');
    const found = await policy();
    expect(resources(found)).toEqual({
      AddToRecord: 'arn:aws:dynamodb:*:*:table/team-record',
      ReadGroup: '*',
      ReadRecord: 'arn:aws:dynamodb:*:*:table/team-record',
    });
    expect(found.Statement.at(-1)?.Condition).toEqual({
      'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['/team/record/orders/*'] },
    });
  });

  it('says when there is nothing to allow', async () => {
    await host.configure();
    expect(await host.agent(['iam-policy'])).toEqual({
      code: 0,
      stdout: '',
      stderr: 'this configuration makes no AWS calls: no policy is needed\n',
    });
  });

  it('lets a host reach its own cluster’s backups, and remove some unless it keeps all', async () => {
    const statements = async (backup: string) => {
      writeFileSync(host.config, yaml.replace('tags: true', `backup: ${backup}`));
      return (await policy('--region', 'eu-west-1')).Statement.filter(({ Action }) =>
        Action.some((a) => a.startsWith('s3:')),
      );
    };
    const target = 's3://safe-${instance.region}/databases';
    const files = ['backups', 'logs'].map((name) => `arn:aws:s3:::safe-eu-west-1/databases/orders/${name}/*`);
    const kept = await statements(`{ target: '${target}', keep: all }`);
    expect(kept.map(({ Sid, Resource }) => [Sid, Resource])).toEqual([
      ['StoreBackups', files],
      ['ListBackups', 'arn:aws:s3:::safe-eu-west-1'],
      ['ListUploads', 'arn:aws:s3:::safe-eu-west-1'],
    ]);
    expect(kept[0]?.Action).toEqual(['s3:AbortMultipartUpload', 's3:GetObject', 's3:PutObject']);
    const removing = await statements(`{ target: '${target}' }`);
    expect(removing[0]?.Action).toContain('s3:DeleteObject');
    expect(await statements(`{ target: '${target}', endpoint: 'http://minio:9000' }`)).toEqual([]);
    expect(await statements('{ target: /backups }')).toEqual([]);
    writeFileSync(host.config, yaml);
  });
});

describe('agent iam-policy --doctor', () => {
  it('adds rights that only read, and changes no other', async () => {
    writeFileSync(host.config, yaml.replace('tags: true', 'backup: { target: s3://safe/databases }'));
    const { Statement } = await policy('--doctor');
    const added = Statement.filter(({ Sid }) => Sid.startsWith('Review'));
    expect(added.map(({ Resource }) => Resource)).toEqual(['*', 'arn:aws:s3:::safe']);
    expect(added.flatMap(({ Action }) => Action).filter((a) => !/:(Describe|Get)/.test(a))).toEqual([]);
    expect(Statement.filter((one) => !added.includes(one))).toEqual((await policy()).Statement);
  });

  it.each(['--fleet', '--compact'])('does not go with %s', async (other) => {
    expect(await host.agent(['iam-policy', '--doctor', other])).toMatchObject({ code: 64, stdout: '' });
  });
});

describe('agent iam-policy with a DNS name', () => {
  const configure = (route53: string) =>
    writeFileSync(host.config, yaml.replace('tags: true', `route53: { ${route53} }`));

  it('takes the values of its references', async () => {
    configure("zone_id: '${instance.tags.Zone}', name: 'DB.${instance.region}.internal.'");
    expect((await host.agent(['iam-policy'])).stderr).toContain('${instance.tags.Zone}, ${instance.region}');
    const found = await policy('--region', 'cn-north-1', '--set', 'instance.tags.Zone=Z1');
    expect(resources(found)['PointName']).toBe('arn:aws-cn:route53:::hostedzone/Z1');
    expect(JSON.stringify(found)).toContain('RecordNames":["db.cn-north-1.internal"]');
  });

  it.each([
    ['zone_id: /hostedzone/Z1, name: db.internal', 'without /hostedzone/'],
    ["zone_id: Z1, name: '*.internal'", 'a full name in that zone'],
    ['zone_id: Z1, name: db', 'a full name in that zone'],
  ])('refuses %s', async (route53, why) => {
    configure(route53);
    expect(await host.agent(['iam-policy'])).toMatchObject({
      code: 78,
      stderr: expect.stringContaining(why),
    });
  });
});

describe('agent iam-policy --fleet', () => {
  it('allows commands only on the selected hosts, and files only in the folder', async () => {
    const fleet = await policy(
      '--fleet',
      '--region',
      'eu-west-1',
      '--select',
      'team=data',
      '--bucket',
      's3://ops/in',
    );
    expect(resources(fleet)).toMatchObject({
      OnInstances: 'arn:aws:ec2:eu-west-1:*:instance/*',
      CarryFiles: 'arn:aws:s3:::ops/in/*',
    });
    expect(fleet.Statement.find(({ Sid }) => Sid === 'OnInstances')).toMatchObject({
      Condition: { StringLike: { 'ssm:resourceTag/team': ['data'] } },
    });
  });

  it('allows tunnels only to the selected hosts, the end of only own sessions, and no secret', async () => {
    const fleet = await policy('--fleet', '--select', 'team=data');
    const allowing = (action: string) =>
      fleet.Statement.filter(({ Action }) => Action.some((one) => one === action));
    expect(allowing('ssm:StartSession')).toMatchObject([
      { Resource: [expect.stringMatching(/ForwardingSession$/), expect.stringMatching(/ToRemoteHost$/)] },
      { Condition: { StringLike: { 'ssm:resourceTag/team': ['data'] } } },
    ]);
    expect(allowing('ssm:TerminateSession')).toMatchObject([
      { Condition: { StringLike: { 'ssm:resourceTag/aws:ssmmessages:session-id': '${aws:userid}*' } } },
    ]);
    expect(allowing('secretsmanager:GetSecretValue')).toEqual([]);
  });

  it('refuses a selection by name', async () => {
    expect(await host.agent(['iam-policy', '--fleet', '--select', 'orders-1'])).toMatchObject({
      code: 64,
      stderr: expect.stringContaining('a policy selects by tags'),
    });
  });
});
