/** Builds the least-privilege policy for a host's instance profile, with each action limited to its resources. Pure. */
import type { ClusterConfig } from '../../model/config.ts';
import type { StoreAddress } from '../../model/stored-config.ts';
import { volumeTag } from '../../model/volume.ts';
import { removableKinds } from '../role-store/removable.ts';
import {
  actionsFor,
  backupActions,
  type IamAction,
  iamActions,
  type Providers,
  reviewActions,
} from './actions.ts';
import { partitionOf } from './partition.ts';

/** The resource names in a configuration. */
export interface PolicyNames extends Providers {
  readonly cluster: Providers['cluster'] & Pick<ClusterConfig, 'name' | 'groupTags'>;
  /** The cluster's Auto Scaling groups. Absent: those with `cluster.groupTags`, or else the one with the cluster's name. */
  readonly groups?: readonly string[] | undefined;
  readonly secrets: Providers['secrets'] & { readonly credentials: string };
  readonly roles: Providers['roles'] & { readonly path: string; readonly table: string };
  /** The backup buckets, each with this cluster's folders. */
  readonly buckets?: readonly Bucket[];
  /** Where the configuration is stored. */
  readonly store?: StoreAddress | undefined;
  /** Adds what `agent doctor` reads to review the group, its balancer and the buckets. */
  readonly reviews?: boolean;
  /** Absent: in any region of AWS's main partition. */
  readonly region?: string | undefined;
}

export interface Bucket {
  readonly name: string;
  readonly folders: readonly string[];
  /** Old backups are removed by the hosts themselves. */
  readonly removes: boolean;
  /** The backups of a standby's source, or of a clone's origin. */
  readonly readOnly?: true;
  /** For a clone's origin: the prefix below which each cluster has a folder. */
  readonly neighbours?: string;
}

interface Scope {
  readonly Sid: string;
  readonly Resource: string | readonly string[];
  readonly Condition?: {
    readonly [operator: string]: { readonly [key: string]: string | readonly string[] };
  };
}

/** KMS actions that a service calls on the host's behalf, if a customer managed key encrypts its data. */
type KeyAction = 'kms:Decrypt' | 'kms:GenerateDataKey';

export interface Statement extends Scope {
  readonly Effect: 'Allow';
  readonly Action: readonly (IamAction | KeyAction)[];
}

export interface Policy {
  readonly Version: '2012-10-17';
  readonly Statement: readonly Statement[];
}

const arn = ({ region = '*' }: PolicyNames, service: string, resource: string): string =>
  `arn:${partitionOf(region).name}:${service}:${region}:*:${resource}`;

const recordOf = ({ roles, cluster }: PolicyNames): string =>
  `${roles.path.replace(/\/+$/, '')}/${cluster.name}/*`;

/** AWS has no resource-level permissions for these Describe actions. */
const group = (): Scope => ({ Sid: 'ReadGroup', Resource: '*' });
const reviewGroup = (): Scope => ({ Sid: 'ReviewGroup', Resource: '*' });

const groupsOf = ({ groups, cluster }: PolicyNames): readonly string[] => groups ?? [cluster.name];

const byGroupTags = ({ groups, cluster: { groupTags } }: PolicyNames): Scope['Condition'] =>
  groups === undefined && groupTags !== undefined
    ? {
        StringEquals: Object.fromEntries(
          Object.entries(groupTags).map(([key, value]) => [`aws:ResourceTag/${key}`, value]),
        ),
      }
    : undefined;

/** A lifecycle hook has no ARN of its own in a policy. The resource is its group. */
const hook = (names: PolicyNames): Scope => {
  const Condition = byGroupTags(names);
  const arns = (Condition ? ['*'] : groupsOf(names)).map((name) =>
    arn(names, 'autoscaling', `autoScalingGroup:*:autoScalingGroupName/${name}`),
  );
  return {
    Sid: 'LeaveGroup',
    Resource: arns.length === 1 ? arns.join() : arns,
    ...(Condition && { Condition }),
  };
};

/** Secrets Manager appends a dash and six characters to each name. */
const secret = (names: PolicyNames): Scope => {
  const { credentials } = names.secrets;
  const Resource = credentials.startsWith('arn:')
    ? credentials
    : arn(names, 'secretsmanager', `secret:${credentials}-??????`);
  return { Sid: 'ReadSecret', Resource };
};

const writeSecret = (names: PolicyNames): Scope => ({ ...secret(names), Sid: 'WriteSecret' });

const parameters = (names: PolicyNames): string => arn(names, 'ssm', `parameter${recordOf(names)}`);
const readParameters = (names: PolicyNames): Scope => ({ Sid: 'ReadRecord', Resource: parameters(names) });

const table =
  (Sid: string) =>
  (names: PolicyNames): Scope => ({
    Sid,
    Resource: arn(names, 'dynamodb', `table/${names.roles.table}`),
    Condition: { 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': [recordOf(names)] } },
  });

/** Names of buckets are unique in a partition, and have neither region nor account. */
const bucketArn = ({ region = '*', buckets = [] }: PolicyNames): string =>
  `arn:${partitionOf(region).name}:s3:::${buckets[0]?.name ?? '*'}`;
const inFolders = ({ buckets = [] }: PolicyNames): readonly string[] =>
  (buckets[0]?.folders ?? ['*']).map((folder) => `${folder}/*`);
const filesSid = ({ buckets: [bucket] = [] }: PolicyNames): string => {
  if (bucket?.readOnly !== true) return 'StoreBackups';
  return bucket.neighbours === undefined ? 'ReadSourceBackups' : 'ReadOriginBackups';
};
const files = (names: PolicyNames): Scope => ({
  Sid: filesSid(names),
  Resource: inFolders(names).map((folder) => `${bucketArn(names)}/${folder}`),
});
const reviewBucket = (names: PolicyNames): Scope => ({ Sid: 'ReviewBucket', Resource: bucketArn(names) });

const storeBucket = ({ region = '*', store }: PolicyNames): string =>
  `arn:${partitionOf(region).name}:s3:::${store?.kind === 's3' ? store.bucket : '*'}`;
const storeKey = ({ store }: PolicyNames): string => (store?.kind === 's3' ? store.key : '*');
const readStore = (names: PolicyNames): Scope => ({
  Sid: 'ReadConfiguration',
  Resource:
    names.store?.kind === 'ssm'
      ? arn(names, 'ssm', `parameter${names.store.name}`)
      : `${storeBucket(names)}/${storeKey(names)}`,
});

const hostedZone = ({ region = '*', dnsName }: PolicyNames): string =>
  `arn:${partitionOf(region).name}:route53:::hostedzone/${dnsName?.zone}`;

/** The scope of each action. An action in `iamActions` that is missing here is a compile error. */
const scopes: { readonly [A in IamAction]: (names: PolicyNames) => Scope } = {
  'autoscaling:DescribeAutoScalingGroups': group,
  'autoscaling:DescribeAutoScalingInstances': group,
  'ec2:DescribeInstances': group,
  'autoscaling:DescribeInstanceRefreshes': reviewGroup,
  'autoscaling:DescribeLifecycleHooks': reviewGroup,
  'ec2:DescribeImages': reviewGroup,
  'ec2:DescribeLaunchTemplateVersions': reviewGroup,
  'elasticloadbalancing:DescribeLoadBalancerAttributes': reviewGroup,
  'elasticloadbalancing:DescribeLoadBalancers': reviewGroup,
  'elasticloadbalancing:DescribeTargetGroupAttributes': reviewGroup,
  'elasticloadbalancing:DescribeTargetGroups': reviewGroup,
  's3:GetBucketVersioning': reviewBucket,
  's3:GetLifecycleConfiguration': reviewBucket,
  'autoscaling:CompleteLifecycleAction': hook,
  'autoscaling:RecordLifecycleActionHeartbeat': hook,
  'secretsmanager:GetSecretValue': secret,
  'secretsmanager:PutSecretValue': writeSecret,
  'secretsmanager:UpdateSecretVersionStage': writeSecret,
  'ssm:GetParameter': readParameters,
  'ssm:GetParameters': readParameters,
  'ssm:GetParametersByPath': readParameters,
  'ssm:GetParameterHistory': readStore,
  's3:GetObjectVersion': readStore,
  's3:ListBucketVersions': (names) => ({
    Sid: 'ListConfigurations',
    Resource: storeBucket(names),
    Condition: { StringLike: { 's3:prefix': storeKey(names) } },
  }),
  // Record entries must never change, so not even this host may overwrite one.
  'ssm:PutParameter': (names) => ({
    Sid: 'AddToRecord',
    Resource: parameters(names),
    Condition: { StringNotEquals: { 'ssm:Overwrite': 'true' } },
  }),
  'ssm:DeleteParameters': (names) => ({
    Sid: 'RemoveFromRecords',
    Resource: removableKinds.map((kind) => `${parameters(names)}/${kind}/*`),
  }),
  'dynamodb:GetItem': table('ReadRecord'),
  'dynamodb:Query': table('ReadRecord'),
  'dynamodb:PutItem': table('AddToRecord'),
  'ec2:CreateTags': (names) => ({
    Sid: 'TagMembers',
    Resource: arn(names, 'ec2', 'instance/*'),
    Condition: {
      'ForAllValues:StringEquals': { 'aws:TagKeys': names.tags ?? [] },
      ...(byGroupTags(names) ?? {
        StringLike: { 'aws:ResourceTag/aws:autoscaling:groupName': groupsOf(names) },
      }),
    },
  }),
  'ec2:DescribeVolumes': () => ({ Sid: 'ReadVolumes', Resource: '*' }),
  'ec2:ModifyVolume': (names) => ({
    Sid: 'GrowVolumes',
    Resource: arn(names, 'ec2', 'volume/*'),
    Condition: { StringLike: { [`aws:ResourceTag/${volumeTag}`]: groupsOf(names) } },
  }),
  'route53:ListResourceRecordSets': (names) => ({ Sid: 'ReadZone', Resource: hostedZone(names) }),
  // Without UPSERT, no host can replace a value that it has not read.
  'route53:ChangeResourceRecordSets': (names) => ({
    Sid: 'PointName',
    Resource: hostedZone(names),
    Condition: {
      'ForAllValues:StringLike': {
        'route53:ChangeResourceRecordSetsNormalizedRecordNames': [names.dnsName?.name ?? ''],
        'route53:ChangeResourceRecordSetsRecordTypes': ['A', 'TXT'],
        'route53:ChangeResourceRecordSetsActions': ['CREATE', 'DELETE'],
      },
    },
  }),
  'sns:Publish': ({ topic = '' }) => ({ Sid: 'Notify', Resource: topic }),
  // A metric is no resource, and no condition names a dimension.
  'cloudwatch:PutMetricData': ({ metricsNamespace = '' }) => ({
    Sid: 'SendMetrics',
    Resource: '*',
    Condition: { StringEquals: { 'cloudwatch:namespace': metricsNamespace } },
  }),
  's3:AbortMultipartUpload': files,
  's3:DeleteObject': files,
  's3:GetObject': files,
  's3:PutObject': files,
  's3:ListBucket': (names) => ({
    Sid: 'ListBackups',
    Resource: bucketArn(names),
    Condition: { StringLike: { 's3:prefix': inFolders(names) } },
  }),
  // AWS has no prefix condition for this action.
  's3:ListBucketMultipartUploads': (names) => ({ Sid: 'ListUploads', Resource: bucketArn(names) }),
};

/** One statement for each scope, in the order of the actions. */
const statementsOf = (actions: readonly IamAction[], names: PolicyNames): readonly Statement[] => {
  const bySid = Map.groupBy(actions, (action) => scopes[action](names).Sid);
  return [...bySid.values()].flatMap((same): readonly Statement[] => {
    const [first] = same;
    if (first === undefined) return [];
    const { Sid, ...scope } = scopes[first](names);
    return [{ Sid, Effect: 'Allow', Action: same, ...scope }];
  });
};

/** The key is not known, so any key is allowed, but only through that service and for that resource. */
const keyUse = (
  names: PolicyNames,
  service: string,
  context: { readonly [key: string]: Scope['Resource'] },
): Pick<Statement, 'Resource' | 'Condition'> => ({
  // The key is in the region of the bucket or the secret, which need not be the host's.
  Resource: `arn:${partitionOf(names.region ?? '*').name}:kms:*:*:key/*`,
  Condition: { StringLike: { 'kms:ViaService': `${service}.*`, ...context } },
});

const decryptSecret = (names: PolicyNames): Statement => ({
  Sid: 'DecryptSecret',
  Effect: 'Allow',
  Action: ['kms:Decrypt'],
  ...keyUse(names, 'secretsmanager', { 'kms:EncryptionContext:SecretARN': secret(names).Resource }),
});

/** S3 passes the object's ARN to KMS as the encryption context, or the bucket's ARN with a bucket key. */
const encryptBackups = (names: PolicyNames): Statement => ({
  Sid: 'EncryptBackups',
  Effect: 'Allow',
  Action: ['kms:Decrypt', 'kms:GenerateDataKey'],
  ...keyUse(names, 's3', {
    'kms:EncryptionContext:aws:s3:arn': [bucketArn(names), files(names).Resource].flat(),
  }),
});

/** It shows only the names of folders, which the error for a mistyped origin offers. */
const listNeighbours = (names: PolicyNames, prefix: string): Statement => ({
  Sid: 'ListOriginNames',
  Effect: 'Allow',
  Action: ['s3:ListBucket'],
  Resource: bucketArn(names),
  Condition: { StringEquals: { 's3:prefix': prefix, 's3:delimiter': '/' } },
});

const encryptNotifications = (names: PolicyNames, topic: string): Statement => ({
  Sid: 'EncryptNotifications',
  Effect: 'Allow',
  Action: ['kms:Decrypt', 'kms:GenerateDataKey'],
  ...keyUse(names, 'sns', { 'kms:EncryptionContext:aws:sns:topicArn': topic }),
});

const onStore = (names: PolicyNames, Sid: string, Action: readonly IamAction[]): Statement => ({
  Sid,
  Effect: 'Allow',
  Action,
  Resource: readStore(names).Resource,
});

/** `Action`: for a bucket with a customer managed key. */
const storeReading = (names: PolicyNames, Action: readonly KeyAction[]): readonly Statement[] => {
  if (names.store === undefined) return [];
  const { ssm, s3 } = iamActions.configuration;
  if (names.store.kind === 'ssm') return [onStore(names, 'ReadConfiguration', ssm)];
  const context = {
    'kms:EncryptionContext:aws:s3:arn': [storeBucket(names), readStore(names).Resource].flat(),
  };
  return [
    ...statementsOf(s3, names),
    { Sid: 'UseConfigurationKey', Effect: 'Allow', Action, ...keyUse(names, 's3', context) },
  ];
};

export const policyFor = (names: PolicyNames): Policy => {
  const forBuckets = (names.buckets ?? []).flatMap((bucket, n) => {
    const own = { ...names, buckets: [bucket] };
    const actions: readonly IamAction[] = bucket.readOnly
      ? ['s3:GetObject', 's3:ListBucket']
      : [...backupActions(bucket.removes), ...(names.reviews ? reviewActions.bucket : [])];
    return [
      ...statementsOf(actions, own),
      { ...encryptBackups(own), ...(bucket.readOnly && { Action: ['kms:Decrypt' as const] }) },
      ...(bucket.neighbours === undefined ? [] : [listNeighbours(own, bucket.neighbours)]),
    ].map((statement) => ({
      ...statement,
      Sid: `${statement.Sid}${n === 0 ? '' : n + 1}`,
    }));
  });
  const forReview =
    names.reviews && names.cluster.provider === 'aws-asg'
      ? [...reviewActions.group, ...reviewActions.image].toSorted()
      : [];
  const forTopic = names.topic === undefined ? [] : [encryptNotifications(names, names.topic)];
  const forSecret = names.secrets.provider === 'aws-secrets-manager' ? [decryptSecret(names)] : [];
  return {
    Version: '2012-10-17',
    Statement: [
      ...statementsOf([...actionsFor(names), ...forReview], names),
      ...forSecret,
      ...storeReading(names, ['kms:Decrypt']),
      ...forTopic,
      ...forBuckets,
    ],
  };
};

/** For the operator who runs `agent compact`. Empty where the record is not in SSM. */
export const compactionPolicyFor = (names: PolicyNames): Policy => {
  const { 'aws-asg': cloud, ssm } = iamActions.compaction;
  const actions = [...(names.cluster.provider === 'aws-asg' ? cloud : []), ...ssm];
  const all = parameters(names);
  const resources: { readonly [Sid: string]: Scope['Resource'] } = {
    // A read by path is authorized on that path, which here is the cluster's own.
    ReadRecord: [all.slice(0, -'/*'.length), all],
    AddToRecord: `${all}/voters/*`,
  };
  const statements = statementsOf(names.roles.provider === 'ssm' ? actions : [], names);
  return {
    Version: '2012-10-17',
    Statement: statements.map((one) => ({ ...one, Resource: resources[one.Sid] ?? one.Resource })),
  };
};

/** For the operator who runs `agent keys rotate`. Empty where the secret is not in Secrets Manager. */
export const rotationPolicyFor = (names: PolicyNames): Policy => ({
  Version: '2012-10-17',
  Statement:
    names.secrets.provider === 'aws-secrets-manager'
      ? [
          ...statementsOf(iamActions.rotation['aws-secrets-manager'], names),
          { ...decryptSecret(names), Sid: 'EncryptSecret', Action: ['kms:Decrypt', 'kms:GenerateDataKey'] },
        ]
      : [],
});

/** For the operator who runs `agent config apply`. Empty without a store. A put with If-Match also needs GetObject. */
export const configuringPolicyFor = (names: PolicyNames): Policy => {
  const writes = { ssm: ['ssm:PutParameter'], s3: ['s3:GetObject', 's3:PutObject'] } as const;
  return {
    Version: '2012-10-17',
    Statement: [
      ...storeReading(names, ['kms:Decrypt', 'kms:GenerateDataKey']),
      ...(names.store ? [onStore(names, 'WriteConfigurationAsRootOnHosts', writes[names.store.kind])] : []),
    ],
  };
};
