/** What Auto Scaling does to instances and volumes, and moto does not. */
import { AutoScaling, type AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { EC2, type ResponseLaunchTemplateData } from '@aws-sdk/client-ec2';

export const settingsFor = (endpoint: string) => ({
  endpoint,
  region: 'eu-west-1',
  credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
});

export const idsOf = ({ Instances = [] }: AutoScalingGroup): string[] =>
  Instances.map(({ InstanceId = '' }) => InstanceId);

export class Groups {
  readonly ec2: EC2;
  readonly scaling: AutoScaling;
  /** The preferences of each instance refresh that was started. */
  readonly refreshes: Readonly<Record<string, string>>[] = [];
  readonly #launched = new Set<string>();

  constructor(moto: string) {
    this.ec2 = new EC2(settingsFor(moto));
    this.scaling = new AutoScaling(settingsFor(moto));
  }

  async all(): Promise<readonly AutoScalingGroup[]> {
    return (await this.scaling.describeAutoScalingGroups({})).AutoScalingGroups ?? [];
  }

  async hosts(name: string): Promise<string[]> {
    return (await this.all()).filter((group) => group.AutoScalingGroupName === name).flatMap(idsOf);
  }

  async templateOf(group: AutoScalingGroup): Promise<ResponseLaunchTemplateData> {
    const { LaunchTemplateId, Version = '' } = group.LaunchTemplate ?? {};
    const { LaunchTemplateVersions } = await this.ec2.describeLaunchTemplateVersions({
      LaunchTemplateId,
      Versions: [Version],
    });
    return LaunchTemplateVersions?.[0]?.LaunchTemplateData ?? {};
  }

  /** One step of an instance refresh, or the end of an unhealthy host. */
  async replace(InstanceId: string): Promise<void> {
    await this.scaling.terminateInstanceInAutoScalingGroup({
      InstanceId,
      ShouldDecrementDesiredCapacity: false,
    });
    await this.#tagVolumes();
  }

  /** A forced deletion ends protected instances too. */
  async before(params: URLSearchParams): Promise<void> {
    if (params.get('Action') !== 'DeleteAutoScalingGroup' || params.get('ForceDelete') !== 'true') return;
    const AutoScalingGroupName = params.get('AutoScalingGroupName') ?? '';
    const InstanceIds = await this.hosts(AutoScalingGroupName);
    await this.scaling.setInstanceProtection({
      AutoScalingGroupName,
      InstanceIds,
      ProtectedFromScaleIn: false,
    });
  }

  async after(action: string): Promise<void> {
    if (action === 'UpdateAutoScalingGroup') await this.#tagVolumes();
    if (action === 'StopInstances' || action === 'ResumeProcesses') await this.#replaceStopped();
  }

  async #replaceStopped(): Promise<void> {
    for (const group of await this.all()) {
      if (group.SuspendedProcesses?.some(({ ProcessName }) => ProcessName === 'ReplaceUnhealthy')) continue;
      const { Reservations = [] } = await this.ec2.describeInstances({ InstanceIds: idsOf(group) });
      for (const { InstanceId = '', State } of Reservations.flatMap(({ Instances = [] }) => Instances))
        if (State?.Name === 'stopped') await this.replace(InstanceId);
    }
  }

  async #tagVolumes(): Promise<void> {
    for (const group of await this.all()) {
      const fresh = idsOf(group).filter((id) => !this.#launched.has(id));
      for (const id of fresh) this.#launched.add(id);
      const Tags = (await this.templateOf(group)).TagSpecifications?.find(
        ({ ResourceType }) => ResourceType === 'volume',
      )?.Tags;
      if (Tags === undefined || fresh.length === 0) continue;
      const { Volumes = [] } = await this.ec2.describeVolumes({
        Filters: [{ Name: 'attachment.instance-id', Values: fresh }],
      });
      await this.ec2.createTags({ Resources: Volumes.map(({ VolumeId = '' }) => VolumeId), Tags });
    }
  }
}
