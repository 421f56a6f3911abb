/** `agent fleet run -- true` against the AWS CLI and against boto3, on 50 and on 1,000 simulated instances. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { lightMachine } from '../../../test/support/fleet/machine.ts';
import { installFor, type Operator, openOperator } from '../../../test/support/fleet/operator.ts';
import { ensurePackages } from '../../apt.ts';
import { startAws } from '../../aws/index.ts';
import { prepareMoto } from '../../aws/moto.ts';
import { median } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import { tableOf } from '../table.ts';

/** Each polls once a second, and reads the output of every host. */
const withBoto3 = `import boto3, time
ec2, ssm = boto3.client('ec2'), boto3.client('ssm')
ids = [i['InstanceId'] for p in ec2.get_paginator('describe_instances').paginate() for r in p['Reservations'] for i in r['Instances']]
for at in range(0, len(ids), 50):
    sent = ssm.send_command(InstanceIds=ids[at:at + 50], DocumentName='AWS-RunShellScript', Parameters={'commands': ['true']})
    for id in ids[at:at + 50]:
        while (found := ssm.get_command_invocation(CommandId=sent['Command']['CommandId'], InstanceId=id))['Status'] in ('Pending', 'InProgress'):
            time.sleep(1)
        assert found['Status'] == 'Success'`;

const withCli = `aws() { /usr/bin/aws --endpoint-url "$AWS_ENDPOINT_URL" --output text "$@"; }
ids=$(aws ec2 describe-instances --query 'Reservations[].Instances[].InstanceId')
command=$(aws ssm send-command --instance-ids $ids --document-name AWS-RunShellScript --parameters commands=true --query Command.CommandId)
while states=$(aws ssm list-command-invocations --command-id "$command" --details --page-size 50 --query 'CommandInvocations[].Status')
  echo "$states" | grep -qE 'Pending|InProgress'; do sleep 1; done
test "$(echo "$states" | grep -o Success | wc -l)" = 50`;

const sample = async ({ door, env }: Operator, argv: readonly string[]) => {
  door.calls.clear();
  const began = performance.now();
  const { stderr } = await promisify(execFile)('/usr/bin/time', ['-f', '%M', ...argv], {
    env: { ...env, AWS_DEFAULT_REGION: env['AWS_REGION'], AWS_MAX_ATTEMPTS: '20' },
  });
  const calls = [...door.calls.values()].reduce((sum, n) => sum + n);
  return [calls, (performance.now() - began) / 1_000, Number(stderr.trim().split('\n').at(-1)) / 1024];
};

const measure = async ({ rounds }: Options): Promise<readonly Result[]> => {
  await ensurePackages(['awscli', 'time']);
  const boto3 = ['a boto3 loop', [prepareMoto(), '-c', withBoto3]] as const;
  const cli = ['`aws ssm send-command` with polling', ['sh', '-ec', withCli]] as const;
  const aws = await startAws({ mode: 'loopback', moto: false });
  const operator = await openOperator(aws);
  const { door } = operator;
  const ours = [
    '`agent fleet run`',
    [installFor(operator), 'fleet', 'run', '--select', 'all', '--', 'true'],
  ] as const;
  const machine = lightMachine(join(operator.home, 'simulated'));
  Object.assign(door, { rate: 20, latencyMs: 30 });
  door.ssm.delayMs = 500;
  const rows: string[][] = [];
  try {
    for (const [size, contenders, times] of [
      [50, [ours, cli, boto3], Math.min(rounds, 5)],
      [1_000, [ours, boto3], 1],
    ] as const) {
      door.simulate(size, machine);
      const samples = contenders.map((): number[][] => []);
      for (let round = 0; round < times; round += 1)
        for (const [at, [, argv]] of contenders.entries()) samples[at]?.push(await sample(operator, argv));
      const cell = (at: number, column: number): string =>
        median(samples[at]?.map((one) => one[column] ?? 0) ?? []).toFixed(column === 1 ? 1 : 0);
      rows.push(
        ...contenders.map(([name], at) => [name, String(size), cell(at, 0), cell(at, 1), cell(at, 2)]),
      );
    }
  } finally {
    operator.close();
    await aws.stop();
  }
  return [{ text: tableOf(['', 'hosts', 'calls', 'seconds', 'peak memory, MiB'], rows), budgets: [] }];
};

export const fleet: Part = {
  name: 'fleet',
  title: 'A command on many hosts',
  about:
    'Each finds the instances, runs `true` on them, and reads every result. AWS is emulated: EC2 returns as many fields of an instance as the real one, a call takes 30 ms, each action is throttled at 20 calls a second, and a command reaches its hosts after 0.5 s. Throttled calls are counted. The boto3 script is sequential: it takes 50 hosts at a time, and asks for their results one by one. Medians on 50 hosts; one run on 1,000.',
  here: measure,
};
