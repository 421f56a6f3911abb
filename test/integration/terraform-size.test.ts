/** The examples' options for large data, on a state of release 0.4.0: the rollout of an image, the volumes' speed, and a small root. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { top } from '../../lab/bed/paths.ts';
import { outcomeOf, planOf, stateOf } from '../support/start/follow.ts';
import { type Reader, startReader } from '../support/start/reader.ts';

const timeout = 900_000;
const group = 'module.mysql.module.cluster.aws_autoscaling_group.this';
const AutoScalingGroupName = 'orders';
let reader: Reader;

/** Goes to the examples of that commit, or of this checkout, with the state. */
const useExamples = (commit?: string): Promise<string> =>
  reader.type(`state=$PWD/terraform.tfstate; cd '${reader.checkout}'
    ${commit ? `mkdir ${commit}; cd ${commit}; git -C '${top}' archive ${commit}:packer/examples | tar -x` : 'cd packer/examples'}
    if [ -e "$state" ]; then cp "$state" .; fi; terraform init`);

beforeAll(async () => {
  reader = await startReader();
  await reader.type('export AWS_REGION=eu-west-1 TF_VAR_image=ami-0d1a6e8f2b7c94a01');
}, timeout);
afterAll(() => reader?.stop());

const apply = async (flags = '') => {
  const outcome = await outcomeOf(reader, `apply -auto-approve ${flags}`);
  expect(outcome).toMatchObject({ errors: [], destroyed: [] });
  return outcome;
};
const plan = (flags: string) => outcomeOf(reader, `plan -refresh=false ${flags}`);

const template = async () => {
  const [own] = await reader.groups.all();
  return reader.groups.templateOf(own ?? expect.fail('there is no group'));
};

// moto does not answer all that was set, so even a release plans updates of its own state. The second commit had the modules last
// before these options.
it.for(['f03c596', '3db0934'])(
  "changes only the role's rights in a state of %s",
  { timeout },
  async (commit) => {
    await useExamples(commit);
    // An existing cluster keeps its own user data.
    await reader.type(`terraform apply; cp user-data.yaml '${reader.checkout}/packer/examples'`);
    const besideTheRole = async () =>
      [...(await planOf(reader, '-refresh=false'))].filter(([address]) => !address.includes('.aws_iam_role'));
    const drift = await besideTheRole();
    await useExamples();
    expect(await besideTheRole()).toEqual(drift);
  },
);

describe('image_rollout', { timeout }, () => {
  it('starts a refresh by default, and cluster.sh starts the same', async () => {
    const { refreshes } = reader.groups;
    refreshes.length = 0;
    await apply('-refresh=false -var image=ami-0d1a6e8f2b7c94a02');
    await reader.type('./cluster.sh refresh');
    expect(refreshes).toHaveLength(2);
    expect(refreshes[0]).toMatchObject(refreshes[1] ?? {});
  });

  it('with root-volume changes the template, starts no refresh, and leaves a roll alone', async () => {
    const { ec2, scaling, refreshes } = reader.groups;
    const [InstanceId] = await reader.groups.hosts('orders');
    const { ImageId } = await ec2.createImage({ InstanceId, Name: 'patched' });
    const ScalingProcesses = ['AZRebalance', 'HealthCheck', 'ReplaceUnhealthy'];
    const tag = { Key: 'hostkeel:roll', Value: 'HealthCheck ReplaceUnhealthy' };
    const Tags = [
      { ...tag, ResourceId: 'orders', ResourceType: 'auto-scaling-group', PropagateAtLaunch: false },
    ];
    await scaling.suspendProcesses({ AutoScalingGroupName, ScalingProcesses });
    await scaling.createOrUpdateTags({ Tags });
    refreshes.length = 0;

    await reader.type(`export TF_VAR_image_rollout=root-volume TF_VAR_image=${ImageId}`);
    const { warnings } = await apply('-var data_throughput=1000 -var data_iops=6000');
    expect(warnings.join()).toContain('packer build -var root_volume_size=216');
    expect(await template()).toMatchObject({ ImageId });
    expect(await reader.type('terraform output -raw image_command')).toBe(
      `agent fleet image --group orders --region eu-west-1 --to ${ImageId}`,
    );
    const [after] = await reader.groups.all();
    expect(after?.SuspendedProcesses?.map(({ ProcessName }) => ProcessName).toSorted()).toEqual(
      ScalingProcesses,
    );
    expect(after?.Tags).toMatchObject([tag]);
    for (const verb of ['stop', 'refresh'])
      await expect(reader.type(`./cluster.sh ${verb}`)).rejects.toThrow(/exit 4.*is being rolled out/s);
    expect(refreshes).toEqual([]);
  });
});

describe("a volume's speed", { timeout }, () => {
  it('reaches the running hosts by cluster.sh, once', async () => {
    const hosts = await reader.groups.hosts('orders');
    const speeds = async (device: string) => {
      const { Volumes = [] } = await reader.groups.ec2.describeVolumes({
        Filters: [{ Name: 'attachment.device', Values: [device] }],
      });
      return Volumes.map(({ Throughput, Iops }) => `${Throughput} ${Iops}`);
    };
    expect(await reader.type('./cluster.sh speed')).toContain('is changed to 1000 MiB/s and 6000');
    expect(await speeds('/dev/sdf')).toEqual(hosts.map(() => '1000 6000'));
    // Backups are verified there.
    expect(await speeds('/dev/xvda')).toEqual(hosts.map(() => '1000 4000'));
    expect(await reader.type('./cluster.sh speed')).not.toContain('changed');
    expect(await reader.groups.hosts('orders')).toEqual(hosts);
  });

  it.for([
    ['-var data_throughput=2001 -var data_iops=9000', 'from 125 to 2000 MiB/s'],
    ['-var data_iops=2999', 'from 3000 to 80000'],
    ['-var data_throughput=2000', '(data_iops) to 8000'],
    ['-var data_iops=7000 -var data_gb=10', '(data_gb) to 14'],
  ] as const)('is refused with %s', async ([flags, error]) => {
    expect((await plan(flags)).errors.join()).toContain(error);
  });

  it('can be the most that gp3 has', async () => {
    expect((await plan('-var data_throughput=2000 -var data_iops=80000')).errors).toEqual([]);
  });
});

describe('a small root', { timeout }, () => {
  it('moves the scratch place to the data volume, stays small, and warns of what needs room', async () => {
    const { warnings } = await apply(
      '-refresh=false -var root_gb=16 -var data_gb=1000 -var data_max_gb=2000',
    );
    expect(warnings.join()).toContain('no backup once it has more than about 390 GiB');
    expect(warnings.join()).toContain('backups are verified only while');
    const { BlockDeviceMappings = [] } = await template();
    expect(BlockDeviceMappings.map(({ Ebs }) => Ebs?.VolumeSize)).toEqual([16, 1000]);
    const { write_files: files } = parse(
      atob(String((await stateOf(reader))('launch_template')[0]?.['user_data'])),
    );
    const { content } = files.find(({ path }: { path: string }) => path.endsWith('scratch.yaml'));
    expect(parse(content)).toEqual({
      services: { mysql: { options: { backup: { scratch: 'data-volume' } } } },
    });
  });

  it("is refused where MySQL's backups would stop before the volume grows, and fine for MariaDB", async () => {
    const withDialect = async (dialect: string, flags = '') => {
      await reader.type(
        `git checkout -q user-data.yaml; sed -i 's/^\\( *\\)write_probe.*/&\\n\\1dialect: ${dialect}/' user-data.yaml`,
      );
      return plan(`-var image_rollout=refresh -var root_gb=16 ${flags}`);
    };
    expect((await withDialect('mysql', '-var data_max_gb=900')).errors.join()).toContain(
      "MySQL's backups stop",
    );
    const { errors, warnings } = await withDialect('mariadb');
    expect([...errors, ...warnings.filter((one) => one.includes('root_gb'))]).toEqual([]);
  });
});

describe('Pulsar', { timeout }, () => {
  const own = (address: string) => address.replace('mysql.module.cluster', 'pulsar');
  const planIn = async (folder: string, flags = '') => {
    await reader.type(`unset TF_VAR_image_rollout; cd '${reader.checkout}/${folder}/pulsar'; terraform init`);
    return planOf(reader, flags);
  };

  it("takes the rollout and the speed of the bookies' volumes", async () => {
    const planned = await planIn(
      'packer/examples',
      '-var image_rollout=root-volume -var data_throughput=500',
    );
    expect(planned.get(own(group))?.after['instance_refresh']).toEqual([]);
    expect(
      planned.get('module.pulsar.aws_launch_template.this')?.after['block_device_mappings'],
    ).toContainEqual(
      expect.objectContaining({
        device_name: '/dev/sdf',
        ebs: [expect.objectContaining({ throughput: 500 })],
      }),
    );
    expect(planned.get('image_command')?.after).toContain('agent fleet image --group events');
  });

  it("refuses to move a plain cluster's balancer to the TLS ports, unless the broker's option says so", async () => {
    await reader.type(`cd '${reader.checkout}/3db0934/pulsar'; terraform init`);
    await apply('-var configuration=agent.yaml');
    await reader.type(`cp terraform.tfstate ../../packer/examples/pulsar; cp agent.yaml ../../packer/examples/pulsar/own.yaml
      cd ../../packer/examples/pulsar`);
    const { errors } = await plan('-var configuration=own.yaml');
    expect(errors).toEqual([expect.stringContaining('give the broker the option tls: { plain: open }')]);

    await reader.type(`sed -i 's/^      settings:/      tls: { plain: open }\\n&/' own.yaml`);
    const kept = await plan('-var configuration=own.yaml');
    expect(kept.errors).toEqual([]);
    expect(kept.destroyed.filter((name) => name.startsWith('aws_lb'))).toEqual([]);
  });
});
