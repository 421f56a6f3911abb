/** Every AWS action that the code calls, by port and provider. No other action can be called. Pure. */
import type { DnsName } from '../../model/dns.ts';

export const iamActions = {
  cloud: {
    'aws-asg': [
      'autoscaling:DescribeAutoScalingGroups',
      'autoscaling:DescribeAutoScalingInstances',
      'ec2:DescribeInstances',
    ],
    static: [],
    alone: [],
  },
  secrets: {
    'aws-secrets-manager': ['secretsmanager:GetSecretValue'],
    file: [],
    none: [],
  },
  roles: {
    ssm: ['ssm:GetParameter', 'ssm:GetParameters', 'ssm:GetParametersByPath', 'ssm:PutParameter'],
    dynamodb: ['dynamodb:GetItem', 'dynamodb:PutItem', 'dynamodb:Query'],
    file: [],
    none: [],
  },
  configuration: {
    ssm: ['ssm:GetParameter', 'ssm:GetParameterHistory'],
    s3: ['s3:GetObjectVersion', 's3:ListBucketVersions'],
  },
  tags: {
    'aws-asg': ['ec2:CreateTags'],
  },
  dns: {
    route53: ['route53:ChangeResourceRecordSets', 'route53:ListResourceRecordSets'],
  },
  notify: {
    sns: ['sns:Publish'],
  },
  metrics: {
    cloudwatch: ['cloudwatch:PutMetricData'],
  },
  volumes: {
    ebs: ['ec2:DescribeVolumes', 'ec2:ModifyVolume'],
  },
  hooks: {
    'aws-asg': ['autoscaling:CompleteLifecycleAction', 'autoscaling:RecordLifecycleActionHeartbeat'],
  },
  backups: {
    s3: [
      's3:AbortMultipartUpload',
      's3:DeleteObject',
      's3:GetObject',
      's3:ListBucket',
      's3:ListBucketMultipartUploads',
      's3:PutObject',
    ],
    directory: [],
  },
  // For an operator who runs `agent keys rotate`.
  rotation: {
    'aws-secrets-manager': [
      'secretsmanager:GetSecretValue',
      'secretsmanager:PutSecretValue',
      'secretsmanager:UpdateSecretVersionStage',
    ],
  },
  // For an operator who runs `agent compact`. No host has all of these.
  compaction: {
    'aws-asg': ['autoscaling:DescribeAutoScalingGroups', 'ec2:DescribeInstances'],
    ssm: ['ssm:DeleteParameters', 'ssm:GetParametersByPath', 'ssm:PutParameter'],
  },
} as const;

/** `agent doctor` reads these to review how the cluster is set up, and a change-over reads the image. A host works without them. */
export const reviewActions = {
  group: [
    'autoscaling:DescribeInstanceRefreshes',
    'autoscaling:DescribeLifecycleHooks',
    'ec2:DescribeLaunchTemplateVersions',
    'elasticloadbalancing:DescribeLoadBalancerAttributes',
    'elasticloadbalancing:DescribeLoadBalancers',
    'elasticloadbalancing:DescribeTargetGroupAttributes',
    'elasticloadbalancing:DescribeTargetGroups',
  ],
  image: ['ec2:DescribeImages'],
  bucket: ['s3:GetBucketVersioning', 's3:GetLifecycleConfiguration'],
} as const;

/** For an operator who runs `agent fleet`. No host has any of these. */
export const fleetActions = {
  anywhere: [
    'ec2:DescribeImages',
    'ec2:DescribeInstances',
    'ec2:DescribeRegions',
    'ssm:CancelCommand',
    'ssm:DescribeInstanceInformation',
    'ssm:GetCommandInvocation',
    'ssm:ListCommandInvocations',
  ],
  send: ['ssm:SendCommand'],
  forward: ['ssm:StartSession'],
  ownSessions: ['ssm:TerminateSession'],
  /** For a user's password. No printed policy has it: `agent sql` works without. */
  secret: ['secretsmanager:GetSecretValue'],
  bucket: ['s3:DeleteObject', 's3:GetObject', 's3:PutObject'],
  /** `agent fleet image` needs these three besides. */
  rollReads: [
    'autoscaling:DescribeAutoScalingGroups',
    'autoscaling:DescribeInstanceRefreshes',
    'ec2:DescribeLaunchTemplateVersions',
    'ec2:DescribeReplaceRootVolumeTasks',
    'ec2:DescribeVolumes',
  ],
  holdGroup: [
    'autoscaling:CreateOrUpdateTags',
    'autoscaling:DeleteTags',
    'autoscaling:ResumeProcesses',
    'autoscaling:SuspendProcesses',
  ],
  replaceRoot: ['ec2:CreateReplaceRootVolumeTask'],
  /** Needs no permission. */
  free: ['sts:GetCallerIdentity'],
} as const;

/** AWS's Session Manager plugin calls these, with the operator's credentials. */
export const pluginActions = { resume: 'ssm:ResumeSession', carry: 'ssmmessages:OpenDataChannel' } as const;

/** For pgBackRest's credentials. The role's trust policy allows them, so no printed policy has them. */
export type OwnRoleAction = 'sts:AssumeRole' | 'sts:GetCallerIdentity';

export type FleetAction = (typeof fleetActions)[keyof typeof fleetActions][number];

type Table = typeof iamActions;
type ActionsOf<Port> = Port extends { readonly [provider: string]: readonly (infer Action)[] }
  ? Action
  : never;

export type IamAction = ActionsOf<Table[keyof Table] | typeof reviewActions>;

/** The parts of a configuration that decide which actions it needs. */
export interface Providers {
  readonly cluster: {
    readonly provider: keyof Table['cloud'];
    readonly terminationHook?: string;
    readonly launchHook?: string;
  };
  readonly secrets: { readonly provider: keyof Table['secrets'] };
  readonly roles: { readonly provider: keyof Table['roles'] };
  /** Tags that the services set on members. */
  readonly tags?: readonly string[];
  /** The name that the primary points at itself. */
  readonly dnsName?: DnsName | undefined;
  /** The ARN of the topic for notifications. */
  readonly topic?: string | undefined;
  /** The namespace in CloudWatch to which metrics are sent. */
  readonly metricsNamespace?: string | undefined;
  readonly growsVolumes?: boolean;
}

/** The lifecycle hooks that a configuration names. */
export const hooksOf = ({
  launchHook,
  terminationHook,
}: Pick<Providers['cluster'], 'launchHook' | 'terminationHook'>): readonly string[] =>
  [launchHook, terminationHook].filter((name) => name !== undefined);

/** A host that deletes no old backups needs no permission to delete. */
export const backupActions = (removes: boolean): readonly IamAction[] =>
  iamActions.backups.s3.filter((action) => removes || action !== 's3:DeleteObject');

/** The actions that a configuration needs, sorted. Backup actions are listed separately, for each target. */
export const actionsFor = (config: Providers): readonly IamAction[] =>
  [
    ...iamActions.cloud[config.cluster.provider],
    ...iamActions.secrets[config.secrets.provider],
    ...iamActions.roles[config.roles.provider],
    ...((config.tags ?? []).length > 0 ? iamActions.tags['aws-asg'] : []),
    ...(config.dnsName === undefined ? [] : iamActions.dns.route53),
    ...(config.topic === undefined ? [] : iamActions.notify.sns),
    ...(config.metricsNamespace === undefined ? [] : iamActions.metrics.cloudwatch),
    ...(config.growsVolumes ? iamActions.volumes.ebs : []),
    ...(hooksOf(config.cluster).length > 0 ? iamActions.hooks['aws-asg'] : []),
  ].sort();
