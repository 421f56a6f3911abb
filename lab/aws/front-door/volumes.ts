/** EBS's rules for ModifyVolume, which moto lacks. No test lasts 24 hours, so every earlier modification counts. */
import type { Door } from './context.ts';
import { type AwsError, invalid } from './errors.ts';
import { ownQuery } from './own-calls.ts';
import { type AwsRequest, param } from './request.ts';
import { child, parseXml, textAt } from './xml.ts';

export const modificationRefusal = async (
  { moto, state }: Door,
  request: AwsRequest,
): Promise<AwsError | undefined> => {
  if (request.action !== 'ModifyVolume' || param(request, 'DryRun') === 'true' || moto === undefined)
    return undefined;
  const id = param(request, 'VolumeId') ?? '';
  const list = async (Action: string, set: string) => {
    const { body } = await moto.forward(ownQuery('ec2', { Action, Version: '2016-11-15', 'VolumeId.1': id }));
    return child(parseXml(String(body)), set)?.children ?? [];
  };
  const [volume] = await list('DescribeVolumes', 'volumeSet');
  const earlier = await list('DescribeVolumesModifications', 'volumeModificationSet');
  if (Number(param(request, 'Size')) < Number(textAt(volume, 'size')))
    return invalid('InvalidParameterValue', 'New size cannot be smaller than existing size');
  if (earlier.length > 0 && state.account.optimizing)
    return invalid(
      'IncorrectModificationState',
      `Volume ${id} cannot be modified in modification state OPTIMIZING`,
    );
  return earlier.length < 4
    ? undefined
    : invalid(
        'VolumeModificationRateExceeded',
        "You've reached the maximum modification rate per volume limit.",
      );
};
