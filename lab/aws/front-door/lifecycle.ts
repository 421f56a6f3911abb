/** Lifecycle hooks and states, which moto does not have, laid over its answers. */
import { randomUUID } from 'node:crypto';
import { errorAnswer, invalid } from './errors.ts';
import { type Answer, type AwsRequest, param } from './request.ts';
import type { DoorState, LifecycleEntry } from './state.ts';
import { at, child, type Element, element, removeChild, setText, textAt } from './xml.ts';

const done = (action: string): Answer => ({
  status: 200,
  headers: { 'content-type': 'text/xml' },
  body: `<${action}Response xmlns="http://autoscaling.amazonaws.com/doc/2011-01-01/"><${action}Result/><ResponseMetadata><RequestId>${randomUUID()}</RequestId></ResponseMetadata></${action}Response>`,
});

function waiting(request: AwsRequest, state: DoorState): LifecycleEntry | undefined {
  state.expire();
  const entry = state.lifecycle.get(param(request, 'InstanceId') ?? '');
  const hook = param(request, 'LifecycleHookName');
  return entry?.state.endsWith(':Wait') && entry.hook === hook ? entry : undefined;
}

/** No call here has a token that anybody was given. */
const nobodyWaits = (request: AwsRequest): Answer => {
  const token = param(request, 'LifecycleActionToken');
  const whom = token === undefined ? `instance ID ${param(request, 'InstanceId')}` : `token ${token}`;
  return errorAnswer(request, invalid('ValidationError', `No active Lifecycle Action found with ${whom}`));
};

/** CompleteLifecycleAction and RecordLifecycleActionHeartbeat; undefined for every other action. */
export function lifecycleAction(request: AwsRequest, state: DoorState): Answer | undefined {
  if (request.service !== 'autoscaling') return undefined;
  const { action } = request;
  if (action !== 'CompleteLifecycleAction' && action !== 'RecordLifecycleActionHeartbeat') return undefined;
  const entry = waiting(request, state);
  if (entry === undefined) return nobodyWaits(request);
  if (action === 'RecordLifecycleActionHeartbeat') state.heartbeat(entry);
  else {
    const result = param(request, 'LifecycleActionResult');
    if (result !== 'CONTINUE' && result !== 'ABANDON') {
      return errorAnswer(
        request,
        invalid('ValidationError', `Lifecycle action result ${result} is not valid`),
      );
    }
    state.complete(entry.instance, result);
  }
  return done(action);
}

function overlayMembers(list: Element | undefined, state: DoorState): void {
  if (list === undefined) return;
  // A warm pool's instances are in DescribeWarmPool alone.
  const isShown = (entry?: LifecycleEntry): boolean => !entry?.gone && !entry?.state.startsWith('Warmed:');
  list.children = list.children.filter((m) => isShown(state.lifecycle.get(textAt(m, 'InstanceId'))));
  for (const member of list.children) {
    const entry = state.lifecycle.get(textAt(member, 'InstanceId'));
    if (entry) setText(member, 'LifecycleState', entry.state);
    const zone = state.zones.get(textAt(member, 'InstanceId'));
    if (zone !== undefined) setText(member, 'AvailabilityZone', zone);
  }
}

function overlayGroups(root: Element, state: DoorState): void {
  const groups = at(root, ['DescribeAutoScalingGroupsResult', 'AutoScalingGroups']);
  for (const group of groups?.children ?? []) {
    overlayMembers(child(group, 'Instances'), state);
    const desired = state.desired.get(textAt(group, 'AutoScalingGroupName'));
    if (desired !== undefined) setText(group, 'DesiredCapacity', String(desired));
  }
}

/** AWS frees a terminated instance's address at once; moto keeps it. */
function terminated(instance: Element): void {
  for (const name of ['privateIpAddress', 'ipAddress', 'networkInterfaceSet', 'subnetId', 'vpcId']) {
    removeChild(instance, name);
  }
  const at = child(instance, 'instanceState');
  if (at) at.children = [element('code', '48'), element('name', 'terminated')];
}

function overlayInstances(root: Element, state: DoorState): void {
  for (const reservation of child(root, 'reservationSet')?.children ?? []) {
    const set = child(reservation, 'instancesSet');
    if (set === undefined) continue;
    set.children = set.children.filter((i) => !state.forgotten.has(textAt(i, 'instanceId')));
    for (const instance of set.children) {
      const zone = state.zones.get(textAt(instance, 'instanceId'));
      const placement = child(instance, 'placement');
      if (zone !== undefined && placement) setText(placement, 'availabilityZone', zone);
      const image = state.images.get(textAt(instance, 'instanceId'));
      if (image !== undefined) setText(instance, 'imageId', image);
      const gone = state.lifecycle.get(textAt(instance, 'instanceId'))?.gone;
      if (gone || textAt(instance, 'instanceState', 'name') === 'terminated') terminated(instance);
    }
  }
}

/** Corrects what moto says about states. */
export function overlay(action: string, root: Element, state: DoorState): void {
  state.expire();
  if (action === 'DescribeAutoScalingGroups') overlayGroups(root, state);
  if (action === 'DescribeInstances') overlayInstances(root, state);
  if (action === 'DescribeAutoScalingInstances') {
    overlayMembers(at(root, ['DescribeAutoScalingInstancesResult', 'AutoScalingInstances']), state);
  }
}
