/** Data volumes of instances, as the Terraform example tags them. */
import { AttachVolumeCommand, CreateVolumeCommand, DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import type { Clients } from './clients.ts';

export interface VolumeSpec {
  readonly instance: string;
  readonly device: string;
  readonly sizeGib: number;
  readonly group?: string;
  readonly type?: 'gp2' | 'gp3';
}

export const attachVolume = async ({ ec2 }: Clients, spec: VolumeSpec) => {
  const { VolumeId: id = '' } = await ec2.send(
    new CreateVolumeCommand({
      AvailabilityZone: 'eu-west-1a',
      Size: spec.sizeGib,
      VolumeType: spec.type ?? 'gp3',
      TagSpecifications: [
        { ResourceType: 'volume', Tags: [{ Key: 'hostkeel:group', Value: spec.group ?? 'orders' }] },
      ],
    }),
  );
  await ec2.send(new AttachVolumeCommand({ VolumeId: id, InstanceId: spec.instance, Device: spec.device }));
  const sizeGib = async (): Promise<number> =>
    (await ec2.send(new DescribeVolumesCommand({ VolumeIds: [id] }))).Volumes?.[0]?.Size ?? 0;
  return { id, sizeGib };
};
