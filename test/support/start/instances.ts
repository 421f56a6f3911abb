/**
 * Boots a host of the bed for each instance that a group launches. It has the blank volumes and the role of the launch template,
 * cloud-init runs its user data, and it is in service once it has completed the launch hook.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { ElasticLoadBalancingV2 } from '@aws-sdk/client-elastic-load-balancing-v2';
import { controlAt } from '../../../lab/aws/control-client/send.ts';
import type { Aws } from '../../../lab/aws/index.ts';
import { blankDevice } from '../../../lab/bed/blank-device.ts';
import type { Bed, Host } from '../../../lab/bed/index.ts';
import { showAwsToAllUnits, showAwsToLogins } from '../../../lab/cluster/cluster.ts';
import { type Endpoints, joinVpc, sourceOf } from './endpoints.ts';
import { type Groups, idsOf, settingsFor } from './groups.ts';
import { policyOfProfile } from './roles.ts';

interface Parts {
  readonly bed: Bed;
  readonly memoryMb: number;
  readonly aws: Aws;
  readonly moto: string;
  readonly groups: Groups;
  readonly endpoints: Endpoints;
}

const rootDevice = '/dev/xvda';

/** cloud-init knows EC2 by its firmware, which a container lacks. So it gets the same from a file. */
const giveUserData = (host: Host, userData: string): Promise<void> => {
  rmSync(join(host.root, 'etc/cloud/cloud-init.disabled'), { force: true });
  const NoCloud = { 'meta-data': { 'instance-id': host.instanceId }, 'user-data': userData };
  return host.writeFile(
    '/etc/cloud/cloud.cfg.d/99_instance.cfg',
    JSON.stringify({ datasource: { NoCloud } }),
  );
};

/** Address, port, and for HTTP a path. */
const healthCheck = `exec 3<>/dev/tcp/$0/$1 || exit; [[ -n $2 ]] || exit 0
printf 'GET %s HTTP/1.0\\r\\n\\r\\n' "$2" >&3; read -r _ code _ <&3; [[ $code == 200 ]]`;

export class Instances {
  readonly #parts: Parts;
  /** Frees the volumes of each host that there is. */
  readonly #releases = new Map<Host, readonly (() => void)[]>();
  #launched = 0;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The front door, which knows the states of their lifecycle. */
  get endpoint(): string {
    return this.#parts.aws.endpoint;
  }

  /** Makes the bed's hosts those that the groups list. */
  follow(): Promise<void> {
    const turn = this.#turn.then(() => this.#follow());
    this.#turn = turn.catch(() => undefined);
    return turn;
  }

  /** The content of DescribeTargetHealth, by the target group's own check. For moto every target is healthy. */
  async targetHealth(arn: string): Promise<string> {
    const { bed, moto, groups } = this.#parts;
    const { TargetGroups: [target] = [] } = await new ElasticLoadBalancingV2(
      settingsFor(moto),
    ).describeTargetGroups({ TargetGroupArns: [arn] });
    const check = [
      target?.HealthCheckPort ?? '',
      (target?.HealthCheckProtocol === 'HTTP' && target.HealthCheckPath) || '',
    ];
    const ids = (await groups.all()).filter((group) => group.TargetGroupARNs?.includes(arn)).flatMap(idsOf);
    const members = bed.hosts
      .filter(({ instanceId = '' }) => ids.includes(instanceId))
      .map(async ({ instanceId, address }) => {
        const { code } = await bed.execInNamespace(['bash', '-c', healthCheck, address, ...check], {
          timeoutMs: 10_000,
        });
        return `<member><Target><Id>${instanceId}</Id></Target><TargetHealth><State>${code === 0 ? 'healthy' : 'unhealthy'}</State></TargetHealth></member>`;
      });
    return `<DescribeTargetHealthResult><TargetHealthDescriptions>${(await Promise.all(members)).join('')}</TargetHealthDescriptions></DescribeTargetHealthResult>`;
  }

  /** The hosts that are left end with their bed. */
  close(): void {
    for (const release of [...this.#releases.values()].flat()) release();
    this.#parts.endpoints.close();
  }

  async #follow(): Promise<void> {
    const { bed, groups } = this.#parts;
    const all = await groups.all();
    const gone = bed.hosts.filter(({ instanceId = '' }) => !all.flatMap(idsOf).includes(instanceId));
    // None lives to see the others go.
    await Promise.all(gone.map((host) => host.freeze()));
    for (const host of gone) await this.#terminate(host);
    const fresh: Host[] = [];
    for (const group of all)
      for (const id of idsOf(group))
        if (!bed.hosts.some(({ instanceId }) => instanceId === id)) fresh.push(await this.#layOut(group, id));
    await Promise.all(fresh.map((host) => host.boot('started')));
  }

  async #terminate(host: Host): Promise<void> {
    const { bed, aws } = this.#parts;
    await bed.removeHost(host.name);
    for (const release of this.#releases.get(host) ?? []) release();
    this.#releases.delete(host);
    await controlAt(aws.directory).send('identity.remove', { instance: host.instanceId ?? '' });
  }

  /** Tells the front door and the metadata service of it, and answers its address. */
  async #announce(
    { AutoScalingGroupName, AvailabilityZones: zones = [] }: AutoScalingGroup,
    id: string,
    tagsShown: boolean,
  ): Promise<string> {
    const { aws, groups } = this.#parts;
    const { Reservations } = await groups.ec2.describeInstances({ InstanceIds: [id] });
    const address = Reservations?.[0]?.Instances?.[0]?.PrivateIpAddress ?? '';
    // moto launches all in one zone.
    const zone = zones[this.#launched % zones.length] ?? '';
    const identity = {
      id,
      address,
      zone,
      source: sourceOf(address),
      tags: {},
      tagsShown,
      targetState: 'InService',
    };
    await controlAt(aws.directory).send('identity.set', identity);
    await aws.world.setZone(id, zone);
    const { LifecycleHooks = [] } = await groups.scaling.describeLifecycleHooks({ AutoScalingGroupName });
    const hook = LifecycleHooks.find(
      (one) => one.LifecycleTransition === 'autoscaling:EC2_INSTANCE_LAUNCHING',
    )?.LifecycleHookName;
    if (hook !== undefined) await aws.world.setLifecycle(id, 'Pending:Wait', { hook });
    return address;
  }

  async #layOut(group: AutoScalingGroup, instanceId: string): Promise<Host> {
    const { bed, memoryMb, aws, moto, groups, endpoints } = this.#parts;
    const template = await groups.templateOf(group);
    const address = await this.#announce(
      group,
      instanceId,
      template.MetadataOptions?.InstanceMetadataTags === 'enabled',
    );
    await aws.allow(await policyOfProfile(moto, template.IamInstanceProfile?.Arn?.split('/').at(-1) ?? ''));
    const volumes = [];
    for (const { DeviceName = '', Ebs } of template.BlockDeviceMappings ?? [])
      if (DeviceName !== rootDevice)
        volumes.push({
          name: DeviceName,
          ...(await blankDevice(bed.directory, (Ebs?.VolumeSize ?? 0) * 1_024)),
        });
    this.#launched += 1;
    const devices = Object.fromEntries(volumes.map(({ name, device }) => [name, device]));
    const host = await bed.addHost({
      name: `host${this.#launched}`,
      address,
      instanceId,
      devices,
      memoryMb,
    });
    this.#releases.set(
      host,
      volumes.map(({ release }) => release),
    );
    await joinVpc(bed, host);
    await endpoints.showS3To(host);
    await showAwsToAllUnits(host, endpoints);
    await showAwsToLogins(host, endpoints);
    // ec2.ts says why a later version has it under another name.
    await giveUserData(host, Buffer.from(template.RamDiskId ?? template.UserData ?? '', 'base64').toString());
    return host;
  }
}
