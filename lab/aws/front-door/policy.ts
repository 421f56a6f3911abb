/** Whether the callers' policy allows a call: as much of IAM's language as the agent's own policies use. */
import { presentTags } from '../metadata/tags.ts';
import type { IamPolicy } from '../types.ts';
import { callerName, callerPolicy } from './callers.ts';
import type { Door } from './context.ts';
import { type AwsRequest, listParam, param, specifiedTags } from './request.ts';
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

/** Amazon's own belong to no account. */
const ofDocument = (name: string): Context => ({
  resource: name.startsWith('AWS-')
    ? `arn:aws:ssm:eu-west-1::document/${name}`
    : arn('ssm', `document/${name}`),
  keys: {},
});

const inSsm = ({ action, params }: AwsRequest): Context => {
  if (action.includes('Document')) return ofDocument(text(params['Name']));
  if (action === 'TerminateSession') {
    const id = text(params['SessionId']);
    const keys = { 'ssm:resourceTag/aws:ssmmessages:session-id': [id.replace(/-\w+$/, '')] };
    return { resource: arn('ssm', `session/${id}`), keys };
  }
  if (!action.includes('Parameter')) return { resource: '*', keys: {} };
  const overwrite = { 'ssm:Overwrite': [String(params['Overwrite'] ?? false)] };
  const [name] = text(params['Name'] ?? params['Path']).split(':');
  return { resource: arn('ssm', `parameter${name}`), keys: action === 'PutParameter' ? overwrite : {} };
};

const contextOf = async (door: Door, request: AwsRequest): Promise<Context> => {
  const { service, action, params } = request;
  if (service === 'route53') return inZone(request);
  if (service === 'sns') return { resource: text(params['TopicArn']), keys: {} };
  if (service === 'cloudwatch')
    return { resource: '*', keys: { 'cloudwatch:namespace': [text(params['Namespace'])] } };
  if (service === 'ssm') return inSsm(request);
  if (service === 'secretsmanager') return { resource: secretOf(request), keys: {} };
  if (service === 'dynamodb') {
    const resource = arn(service, `table/${param(request, 'TableName')}`);
    return { resource, keys: { 'dynamodb:LeadingKeys': [leadingKey(request)] } };
  }
  if (service === 'autoscaling' && !action.startsWith('Describe')) {
    const name = param(request, 'AutoScalingGroupName') ?? param(request, 'Tags.member.1.ResourceId');
    return { resource: arn(service, `autoScalingGroup:a1b2:autoScalingGroupName/${name}`), keys: {} };
  }
  return ['CreateTags', 'DeleteTags', 'ModifyVolume'].includes(action)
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
  StringEquals: (wanted, found) => found.some((value) => wanted.includes(value)),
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

/** SendCommand and StartSession need the right for their document, and for each instance. */
const sending = async (door: Door, { params }: AwsRequest): Promise<readonly Context[]> => {
  const onInstance = async (id: string): Promise<Context> => {
    const tags = Object.entries(await presentTags(door)({ id, tags: {} }));
    const keys = ['ssm:resourceTag', 'aws:ResourceTag'].flatMap((prefix) =>
      tags.map(([key, value]) => [`${prefix}/${key}`, [value]] as const),
    );
    return { resource: arn('ec2', `instance/${id}`), keys: Object.fromEntries(keys) };
  };
  const ids = [params['InstanceIds'] ?? params['Target'] ?? []].flat().map(text);
  return [ofDocument(text(params['DocumentName'])), ...(await Promise.all(ids.map(onInstance)))];
};

/** The right is needed for the instance, the image, and the two resources that it makes. Tags on those need ec2:CreateTags. */
const mayReplaceRoot = async (door: Door, request: AwsRequest, policy: IamPolicy): Promise<boolean> => {
  const existing = async (resource: string, id: string): Promise<Context> => {
    const tags = Object.entries(await presentTags(door)({ id, tags: {} }));
    const keys = ['ec2:ResourceTag', 'aws:ResourceTag'].flatMap((prefix) =>
      tags.map(([key, value]) => [`${prefix}/${key}`, [value]] as const),
    );
    return { resource: `${resource}/${id}`, keys: Object.fromEntries(keys) };
  };
  const made = ['replace-root-volume-task', 'volume'].map((type): Context => {
    const tags = Object.entries(specifiedTags(request, type));
    const asked = Object.fromEntries(tags.map(([key, value]) => [`aws:RequestTag/${key}`, [value]]));
    return { resource: arn('ec2', `${type}/*`), keys: { ...asked, 'aws:TagKeys': tags.map(([key]) => key) } };
  });
  const image = param(request, 'ImageId');
  const named = [
    await existing(arn('ec2', 'instance'), param(request, 'InstanceId') ?? ''),
    ...(image === undefined ? [] : [await existing('arn:aws:ec2:eu-west-1::image', image)]),
  ];
  const mayTag = ({ resource, keys }: Context): boolean =>
    keys['aws:TagKeys']?.length === 0 ||
    allows(policy, 'ec2:CreateTags', { resource, keys: { ...keys, 'ec2:CreateAction': [request.action] } });
  return (
    [...named, ...made].every((one) => allows(policy, `ec2:${request.action}`, one)) && made.every(mayTag)
  );
};

/** Without a policy everything is allowed. Nobody needs a right to ask who they are. */
export const isAllowed = async (door: Door, request: AwsRequest): Promise<boolean> => {
  const policy = callerPolicy(request, door.state);
  if (policy === undefined || request.action === 'GetCallerIdentity') return true;
  if (request.action === 'CreateReplaceRootVolumeTask') return mayReplaceRoot(door, request, policy);
  const { Names } = request.params;
  // A call that names several parameters needs the right for each.
  const parts = Array.isArray(Names) ? Names.map((Name) => ({ ...request, params: { Name } })) : [request];
  const contexts = await (['SendCommand', 'StartSession'].includes(request.action)
    ? sending(door, request)
    : Promise.all(parts.map((part) => contextOf(door, part))));
  const resolved = JSON.parse(
    JSON.stringify(policy).replaceAll(/\$\{aws:userid\}/g, callerName(request, door.state)),
  );
  return contexts.every((context) => allows(resolved, `${request.service}:${request.action}`, context));
};

/** Secrets Manager asks KMS in the caller's name. */
export const mayDecrypt = ({ state }: Door, request: AwsRequest): boolean => {
  const policy = callerPolicy(request, state);
  return (
    policy === undefined ||
    !state.account.customerKey ||
    request.action !== 'GetSecretValue' ||
    allows(policy, 'kms:Decrypt', {
      resource: arn('kms', 'key/1234abcd-12ab-34cd-56ef-1234567890ab'),
      keys: {
        'kms:ViaService': ['secretsmanager.eu-west-1.amazonaws.com'],
        'kms:EncryptionContext:SecretARN': [secretOf(request)],
      },
    })
  );
};
