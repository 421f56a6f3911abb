/**
 * CreateReplaceRootVolumeTask and DescribeReplaceRootVolumeTasks, which moto lacks. The rules are those of EC2's user guide. It
 * names no error codes, so those here are EC2's usual ones.
 */
import { describeImage, describeInstance } from '../root-volumes/ec2.ts';
import type { Order, RootTasks } from '../root-volumes/tasks.ts';
import type { Task } from '../root-volumes/types.ts';
import type { Door } from './context.ts';
import { type AwsError, errorAnswer, invalid } from './errors.ts';
import { pageStart, tokenFor } from './lists.ts';
import type { MotoLink } from './moto-link.ts';
import { type Answer, type AwsRequest, listParam, param, specifiedTags } from './request.ts';
import { type Element, element, xmlAnswer } from './xml.ts';

const timeOf = (name: string, ms: number | undefined): Element[] =>
  ms === undefined ? [] : [element(name, new Date(ms).toISOString().replace(/\.\d+/, ''))];

const taskXml = (name: string, task: Task): Element =>
  element(name, [
    element('replaceRootVolumeTaskId', task.id),
    element('instanceId', task.instance),
    element('taskState', task.state),
    ...timeOf('startTime', task.startedAt),
    ...timeOf('completeTime', task.completedAt),
    element('imageId', task.image),
    element('deleteReplacedRootVolume', String(task.deletesOldRoot)),
    element(
      'tagSet',
      Object.entries(task.tags).map(([key, value]) =>
        element('item', [element('key', key), element('value', value)]),
      ),
    ),
  ]);

const orderOf = async (moto: MotoLink, request: AwsRequest): Promise<Order | AwsError> => {
  const id = param(request, 'InstanceId');
  if (id === undefined)
    return invalid('MissingParameter', 'The request must contain the parameter InstanceId');
  const instance = await describeInstance(moto, id);
  if (instance === undefined)
    return invalid('InvalidInstanceID.NotFound', `The instance ID '${id}' does not exist`);
  if (instance.state !== 'running' || instance.root === undefined)
    return invalid('IncorrectInstanceState', `The instance '${id}' is not running from a root volume.`);
  const image = param(request, 'ImageId');
  const found = await describeImage(moto, image ?? instance.image);
  if (found === undefined)
    return invalid('InvalidAMIID.NotFound', `The image id '[${image}]' does not exist`);
  for (const kind of ['architecture', 'virtualization'] as const)
    if (found[kind] !== instance[kind])
      return invalid('InvalidParameterValue', `The ${kind} of the image is not that of the instance.`);
  // Without an image the root returns to its state at launch, and keeps its size.
  const sizeGib = image === undefined ? instance.root.sizeGib : found.rootSizeGib;
  if (sizeGib < instance.root.sizeGib)
    return invalid(
      'InvalidParameterValue',
      `The root volume of the image (${sizeGib} GiB) is smaller than that of the instance (${instance.root.sizeGib} GiB).`,
    );
  return {
    instance,
    image: image ?? instance.image,
    deletesOldRoot: param(request, 'DeleteReplacedRootVolume') === 'true',
    tags: specifiedTags(request, 'replace-root-volume-task'),
    root: { sizeGib, tags: specifiedTags(request, 'volume') },
  };
};

const create = async (moto: MotoLink, tasks: RootTasks, request: AwsRequest): Promise<Task | AwsError> => {
  const order = await orderOf(moto, request);
  const { ClientToken, ...rest } = request.params;
  const asked = JSON.stringify(Object.entries(rest).toSorted());
  const earlier = tasks.tokens.get(String(ClientToken));
  if (earlier !== undefined)
    return earlier.asked === asked
      ? earlier.task
      : invalid('IdempotentParameterMismatch', 'The client token was used with other parameters.');
  if ('code' in order) return order;
  if (tasks.all.some(({ instance, completedAt }) => instance === order.instance.id && !completedAt))
    return invalid('IncorrectInstanceState', `The root volume of '${order.instance.id}' is being replaced.`);
  const task = tasks.begin(order);
  if (ClientToken !== undefined) tasks.tokens.set(String(ClientToken), { asked, task });
  return task;
};

const describe = ({ state }: Door, { all }: RootTasks, request: AwsRequest): Element[] | AwsError => {
  const ids = listParam(request, 'ReplaceRootVolumeTaskId');
  const missing = ids.find((id) => !all.some((task) => task.id === id));
  if (missing !== undefined)
    return invalid('InvalidReplaceRootVolumeTaskId.NotFound', `The task '${missing}' does not exist`);
  const filter = param(request, 'Filter.1.Name');
  if ((filter ?? 'instance-id') !== 'instance-id' || param(request, 'Filter.2.Name'))
    return invalid('InvalidParameterValue', "The only filter is 'instance-id'");
  const instances = listParam(request, 'Filter.1.Value');
  const most = Number(param(request, 'MaxResults') ?? 50);
  const from = pageStart(request);
  if (!(most >= 1 && most <= 50) || from === undefined)
    return invalid('InvalidParameterValue', 'MaxResults must be between 1 and 50, and NextToken valid');
  const to = from + Math.min(most, state.pageSizes.get(request.action) ?? most);
  // AWS promises no order, so this is not that of their beginning.
  const found = all
    .filter(
      ({ id, instance }) =>
        (ids.length === 0 || ids.includes(id)) && (!filter || instances.includes(instance)),
    )
    .toSorted((a, b) => a.id.localeCompare(b.id));
  return [
    element(
      'replaceRootVolumeTaskSet',
      found.slice(from, to).map((task) => taskXml('item', task)),
    ),
    ...(to < found.length ? [element('nextToken', tokenFor(to))] : []),
  ];
};

const dryRun: AwsError = {
  status: 412,
  code: 'DryRunOperation',
  message: 'Request would have succeeded, but DryRun flag is set.',
};

/** Undefined for every other action, and for a replacement from a snapshot. */
export const rootVolumeAction = async (door: Door, request: AwsRequest): Promise<Answer | undefined> => {
  const { moto, rootTasks } = door;
  const { action } = request;
  if (!action.includes('ReplaceRootVolumeTask') || param(request, 'SnapshotId') || !moto || !rootTasks)
    return undefined;
  // A dry run tells about rights, and is not promised to find anything else.
  if (param(request, 'DryRun') === 'true') return errorAnswer(request, dryRun);
  const result = action.startsWith('Create')
    ? await create(moto, rootTasks, request)
    : describe(door, rootTasks, request);
  if ('code' in result) return errorAnswer(request, result);
  return xmlAnswer(
    element(`${action}Response`, Array.isArray(result) ? result : [taskXml('replaceRootVolumeTask', result)]),
  );
};
