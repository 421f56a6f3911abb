/** What a replacement reads and changes in moto: the instance, its image, its root volume and its group. */
import type { MotoLink } from '../front-door/moto-link.ts';
import { ownQuery } from '../front-door/own-calls.ts';
import { at, child, type Element, parseXml, textAt } from '../front-door/xml.ts';

type Params = Readonly<Record<string, string>>;

const ask = async (moto: MotoLink, Action: string, params: Params): Promise<Element> =>
  parseXml(String((await moto.forward(ownQuery('ec2', { Action, Version: '2016-11-15', ...params }))).body));

const change = async (moto: MotoLink, action: string, params: Params): Promise<Element> => {
  const answer = await ask(moto, action, params);
  if (child(answer, 'Errors')) throw new Error(`${action}: ${textAt(answer, 'Errors', 'Error', 'Message')}`);
  return answer;
};

const rootMappingOf = (owner: Element): Element | undefined =>
  child(
    child(owner, 'blockDeviceMapping')?.children.find(
      (mapping) => textAt(mapping, 'deviceName') === textAt(owner, 'rootDeviceName'),
    ),
    'ebs',
  );

const kindOf = (owner: Element) => ({
  architecture: textAt(owner, 'architecture'),
  virtualization: textAt(owner, 'virtualizationType'),
});

export const describeImage = async (moto: MotoLink, id: string) => {
  const image = at(await ask(moto, 'DescribeImages', { 'ImageId.1': id }), ['imagesSet', 'item']);
  return image && { ...kindOf(image), rootSizeGib: Number(textAt(rootMappingOf(image), 'volumeSize')) };
};

const describeVolume = async (moto: MotoLink, id: string) => {
  const volume = at(await ask(moto, 'DescribeVolumes', { 'VolumeId.1': id }), ['volumeSet', 'item']);
  return {
    id,
    sizeGib: Number(textAt(volume, 'size')),
    /** What its successor gets too. */
    inherited: {
      AvailabilityZone: textAt(volume, 'availabilityZone'),
      VolumeType: textAt(volume, 'volumeType'),
      Encrypted: textAt(volume, 'encrypted'),
      ...(textAt(volume, 'kmsKeyId') && { KmsKeyId: textAt(volume, 'kmsKeyId') }),
    },
  };
};

export const describeInstance = async (moto: MotoLink, id: string) => {
  const answer = await ask(moto, 'DescribeInstances', { 'InstanceId.1': id });
  const instance = at(answer, ['reservationSet', 'item', 'instancesSet', 'item']);
  if (instance === undefined) return undefined;
  const volume = textAt(rootMappingOf(instance), 'volumeId');
  return {
    ...kindOf(instance),
    id,
    state: textAt(instance, 'instanceState', 'name'),
    image: textAt(instance, 'imageId'),
    device: textAt(instance, 'rootDeviceName'),
    root: volume === '' ? undefined : await describeVolume(moto, volume),
  };
};

export type Instance = NonNullable<Awaited<ReturnType<typeof describeInstance>>>;

export const detachRoot = async (moto: MotoLink, { id, device, root }: Instance): Promise<void> => {
  if (root) await change(moto, 'DetachVolume', { VolumeId: root.id, InstanceId: id, Device: device });
};

export const attachNewRoot = async (
  moto: MotoLink,
  { id, device, root }: Instance,
  { sizeGib, tags }: { readonly sizeGib: number; readonly tags: Params },
): Promise<void> => {
  const made = await change(moto, 'CreateVolume', { ...root?.inherited, Size: String(sizeGib) });
  const VolumeId = textAt(made, 'volumeId');
  await change(moto, 'AttachVolume', { VolumeId, InstanceId: id, Device: device });
  await change(moto, 'ModifyInstanceAttribute', {
    InstanceId: id,
    'BlockDeviceMapping.1.DeviceName': device,
    'BlockDeviceMapping.1.Ebs.DeleteOnTermination': 'true',
  });
  for (const [key, value] of Object.entries(tags))
    await change(moto, 'CreateTags', { 'ResourceId.1': VolumeId, 'Tag.1.Key': key, 'Tag.1.Value': value });
};

export const deleteRoot = async (moto: MotoLink, { root }: Instance): Promise<void> => {
  if (root) await change(moto, 'DeleteVolume', { VolumeId: root.id });
};

/** Whether it is in a group that replaces an instance whose status checks fail. */
export const isWatchedByGroup = async (moto: MotoLink, id: string): Promise<boolean> => {
  const question = ownQuery('autoscaling', { Action: 'DescribeAutoScalingGroups', Version: '2011-01-01' });
  const answer = parseXml(String((await moto.forward(question)).body));
  const has = (group: Element, list: string, field: string, wanted: readonly string[]): boolean =>
    child(group, list)?.children.some((member) => wanted.includes(textAt(member, field))) ?? false;
  return (at(answer, ['DescribeAutoScalingGroupsResult', 'AutoScalingGroups'])?.children ?? []).some(
    (group) =>
      has(group, 'Instances', 'InstanceId', [id]) &&
      !has(group, 'SuspendedProcesses', 'ProcessName', ['HealthCheck', 'ReplaceUnhealthy']),
  );
};
