/** DescribeInstanceRefreshes, which moto lacks. */
import { type Answer, type AwsRequest, param } from './request.ts';
import type { DoorState } from './state.ts';
import { element, xmlAnswer } from './xml.ts';

export const describeRefreshes = (request: AwsRequest, { account }: DoorState): Answer => {
  const group = param(request, 'AutoScalingGroupName') ?? '';
  const last = account.refreshes?.[group];
  const status = account.refreshStatus?.[group];
  const preferences = Object.entries(last ?? {}).map(([name, value]) => element(name, String(value)));
  const refresh = element('member', [
    element('InstanceRefreshId', '08b91cf7-8fa6-48af-b6a6-d227f40f1b9b'),
    element('AutoScalingGroupName', group),
    element('Status', status ?? 'Successful'),
    element('Preferences', preferences),
  ]);
  const result = element('DescribeInstanceRefreshesResult', [
    element('InstanceRefreshes', last || status ? [refresh] : []),
  ]);
  return xmlAnswer(element('DescribeInstanceRefreshesResponse', [result]));
};
