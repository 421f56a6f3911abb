/**
 * Finds and resizes EBS volumes. EBS allows four modifications in 24 hours, each after the last has completed. Only EBS knows
 * of all of them, so its refusal is what enforces that.
 */

import { OperatorError, ProviderError } from '../../model/errors.ts';
import { type Disk, volumeTag } from '../../model/volume.ts';
import type { Aws } from '../aws/client.ts';
import type { Volume } from '../aws/clients/ebs.ts';
import { nameOf } from '../aws/errors.ts';
import { send } from '../aws/send.ts';
import type { CloudVolumes } from './port.ts';

const largestGib: { readonly [type: string]: number } = {
  gp2: 16_384,
  gp3: 65_536,
  io1: 16_384,
  io2: 65_536,
  sc1: 16_384,
  st1: 16_384,
};

/** Xen shows the attachment /dev/sdf as xvdf. */
const kernelName = (device = ''): string => device.replace(/^\/dev\//, '').replace(/^sd/, 'xvd');

/** An NVMe disk's name changes between boots. Its serial number is the volume's id. */
const isDisk = ({ VolumeId = '', Attachments = [] }: Volume, { name, serial }: Disk): boolean =>
  serial === ''
    ? Attachments.some(({ Device }) => kernelName(Device) === kernelName(name))
    : VolumeId.replace('-', '') === serial.replace('-', '');

const withRemedy = (error: unknown, id: string): unknown => {
  if (!(error instanceof ProviderError)) return error;
  const { fault, message, remedy } = error;
  if (fault === 'denied')
    return new ProviderError(fault, message, `${remedy}; ${id} needs the tag ${volumeTag}`);
  const rules =
    'EBS allows four modifications in 24 hours, each after the last has completed. The agent retries; free some space if that is too late';
  return fault === 'invalid' ? new ProviderError(fault, message, rules) : error;
};

export const ebs = (aws: Aws): CloudVolumes => ({
  async find({ instance, region }, disk, ctx) {
    const source = aws.source(region, () => ctx);
    const [{ client }, sdk] = await Promise.all([source.clients.ec2(), import('../aws/clients/ebs.ts')]);
    const command = new sdk.DescribeVolumesCommand({
      Filters: [{ Name: 'attachment.instance-id', Values: [instance] }],
    });
    const { Volumes = [] } = await send(source, 'ec2:DescribeVolumes', client, command);
    const { VolumeId: id, Size: sizeGib, VolumeType = '' } = Volumes.find((one) => isDisk(one, disk)) ?? {};
    const remedy = 'mount a gp3 volume there, without LVM or RAID, or take the path out of host.volumes';
    if (id === undefined || sizeGib === undefined)
      throw new OperatorError('config', `/dev/${disk.name} is not an EBS volume of this instance`, remedy);
    const largest = largestGib[VolumeType];
    if (largest === undefined) throw new OperatorError('config', `${id} has the type ${VolumeType}`, remedy);
    return { id, region, sizeGib, largestGib: largest };
  },

  async resize({ id, region }, { sizeGib, dryRun }, ctx) {
    const source = aws.source(region, () => ctx);
    const [{ client }, sdk] = await Promise.all([source.clients.ec2(), import('../aws/clients/ebs.ts')]);
    const command = new sdk.ModifyVolumeCommand({ VolumeId: id, Size: sizeGib, DryRun: dryRun });
    const send = (abortSignal: AbortSignal) =>
      client.send(command, { abortSignal }).catch((error: unknown) => {
        if (nameOf(error) !== 'DryRunOperation') throw error;
      });
    try {
      await source.call('ec2:ModifyVolume', send);
    } catch (error) {
      throw withRemedy(error, id);
    }
  },
});
