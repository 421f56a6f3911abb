/** Whether the callers' policy allows a call: as much of IAM's language as the agent's own policies use. */
import { presentTags } from '../metadata/tags.ts';
import type { IamPolicy } from '../types.ts';
import type { Door } from './context.ts';
import { type AwsRequest, listParam, param } from './request.ts';
import { changesIn } from './route53.ts';

/** What AWS would hold against the policy: the resource that the call names, and the values of condition keys. */
interface Context {
  readonly resource: string;
  readonly keys: { readonly [key: string]: readonly string[] };
}

const arn = (service: string, resource: string): string =>
  `arn:aws:${service}:eu-west-1:123456789012:${resource}`;

const secretOf = (request: AwsRequest): string =>
  arn('secretsmanager', `secret:${param(request, 'SecretId')}-AbC123`);

const text = (value: unknown): string => (typeof value === 'string' ? value : '');

/** The partition key of an item, a key or a query. */
const leadingKey = ({ params }: AwsRequest): string => {
  const given = (params['Key'] ?? params['Item']) as { pk?: { S?: string } } | undefined;
  const asked = params['ExpressionAttributeValues'] as { ':prefix'?: { S?: string } } | undefined;
  return given?.pk?.S ?? asked?.[':prefix']?.S ?? '';
};

const tagKeys = ({ params }: AwsRequest): readonly string[] =>
  Object.entries(params).flatMap(([name, value]) => (/^Tag\.\d+\.Key$/.test(name) ? [String(value)] : []));

/** Of an instance or a volume: what the call sets, and what it has. */
const tagging = async (door: Door, request: AwsRequest): Promise<Context> => {
  const [id = param(request, 'VolumeId') ?? ''] = listParam(request, 'ResourceId');
  const tags = await presentTags(door)({ id, tags: {} });
  const present = Object.entries(tags).map(([key, value]) => [`aws:ResourceTag/${key}`, [value]] as const);
  const keys = { 'aws:TagKeys': tagKeys(request), ...Object.fromEntries(present) };
  return { resource: arn('ec2', `${id.startsWith('vol-') ? 'volume' : 'instance'}/${id}`), keys };
};

const inZone = (request: AwsRequest): Context => {
  const changes = request.action === 'ChangeResourceRecordSets' ? changesIn(request) : [];
  return {
    resource: `arn:aws:route53:::hostedzone/${param(request, 'zone')}`,
    keys: {
      'route53:ChangeResourceRecordSetsNormalizedRecordNames': changes.map(({ name }) => name.slice(0, -1)),
      'route53:ChangeResourceRecordSetsRecordTypes': changes.map(({ type }) => type),
      'route53:ChangeResourceRecordSetsActions': changes.map(({ action }) => action),
    },
  };
};

const contextOf = async (door: Door, request: AwsRequest): Promise<Context> => {
  const { service, action, params } = request;
  if (service === 'route53') return inZone(request);
  if (service === 'sns') return { resource: text(params['TopicArn']), keys: {} };
  if (service === 'ssm') {
    const overwrite = { 'ssm:Overwrite': [String(params['Overwrite'] ?? false)] };
    const resource = arn('ssm', `parameter${text(params['Name'] ?? params['Path'])}`);
    return { resource, keys: action === 'PutParameter' ? overwrite : {} };
  }
  if (service === 'secretsmanager') return { resource: secretOf(request), keys: {} };
  if (service === 'dynamodb') {
    const resource = arn(service, `table/${param(request, 'TableName')}`);
    return { resource, keys: { 'dynamodb:LeadingKeys': [leadingKey(request)] } };
  }
  if (action === 'CompleteLifecycleAction' || action === 'RecordLifecycleActionHeartbeat') {
    const group = `autoScalingGroup:a1b2:autoScalingGroupName/${param(request, 'AutoScalingGroupName')}`;
    return { resource: arn(service, group), keys: {} };
  }
  return action === 'CreateTags' || action === 'ModifyVolume'
    ? tagging(door, request)
    : { resource: '*', keys: {} };
};

const like = (pattern: string, value: string): boolean => {
  const escaped = pattern.replaceAll(/[.+^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`^${escaped.replaceAll('*', '.*').replaceAll('?', '.')}$`, 's').test(value);
};

type Test = (wanted: readonly string[], found: readonly string[]) => boolean;

const operators: { readonly [operator: string]: Test } = {
  StringLike: (wanted, found) => found.some((value) => wanted.some((w) => like(w, value))),
  StringNotEquals: (wanted, found) => !found.some((value) => wanted.includes(value)),
  'ForAllValues:StringEquals': (wanted, found) => found.every((value) => wanted.includes(value)),
  'ForAllValues:StringLike': (wanted, found) => found.every((value) => wanted.some((w) => like(w, value))),
  Null: ([wanted], found) => (wanted === 'true') === (found.length === 0),
};

const holds = (condition: IamPolicy['Statement'][number]['Condition'] = {}, { keys }: Context): boolean =>
  Object.entries(condition).every(([operator, tests]) =>
    Object.entries(tests).every(([key, wanted]) => {
      const test = operators[operator];
      if (test === undefined) throw new Error(`the emulator does not know IAM's operator ${operator}`);
      return test([wanted].flat(), keys[key] ?? []);
    }),
  );

export const allows = (policy: IamPolicy, action: string, context: Context): boolean =>
  policy.Statement.some(
    (s) =>
      s.Action.includes(action) &&
      [s.Resource].flat().some((resource) => like(resource, context.resource)) &&
      holds(s.Condition, context),
  );

/** Without a policy everything is allowed. */
export const isAllowed = async (door: Door, request: AwsRequest): Promise<boolean> => {
  const { policy } = door.state;
  if (policy === undefined) return true;
  const { Names } = request.params;
  // A call that names several parameters needs the right for each.
  const parts = Array.isArray(Names) ? Names.map((Name) => ({ ...request, params: { Name } })) : [request];
  const contexts = await Promise.all(parts.map((part) => contextOf(door, part)));
  return contexts.every((context) => allows(policy, `${request.service}:${request.action}`, context));
};

/** Secrets Manager asks KMS in the caller's name. */
export const mayDecrypt = ({ state: { policy, account } }: Door, request: AwsRequest): boolean =>
  policy === undefined ||
  !account.customerKey ||
  request.action !== 'GetSecretValue' ||
  allows(policy, 'kms:Decrypt', {
    resource: arn('kms', 'key/1234abcd-12ab-34cd-56ef-1234567890ab'),
    keys: {
      'kms:ViaService': ['secretsmanager.eu-west-1.amazonaws.com'],
      'kms:EncryptionContext:SecretARN': [secretOf(request)],
    },
  });
