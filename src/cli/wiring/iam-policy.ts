/** Derives the IAM policy from a configuration: which AWS calls its services make, and on which resources. */

import { readFile } from 'node:fs/promises';
import { type LoadedConfig, loadConfig } from '../../config/load.ts';
import { valueAt } from '../../config/path.ts';
import { resolveWith } from '../../config/references.ts';
import { type BoundService, bindServices } from '../../engine/profile/bind.ts';
import { decodeState } from '../../host/state/decode.ts';
import { shellWord } from '../../lib/shell.ts';
import { didYouMean } from '../../lib/suggest.ts';
import { folderOf, logFolderOf, splitBucket } from '../../model/backup.ts';
import type { Paths } from '../../model/config.ts';
import { type DnsName, normalName } from '../../model/dns.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Json } from '../../model/json.ts';
import { repositoryFolderOf } from '../../model/repository.ts';
import { parseStore } from '../../model/stored-config.ts';
import { volumeTag } from '../../model/volume.ts';
import {
  type Bucket,
  compactionPolicyFor,
  configuringPolicyFor,
  type Policy,
  type PolicyNames,
  policyFor,
  rotationPolicyFor,
} from '../../providers/aws/policy.ts';
import { tableOf } from '../../providers/role-store/index.ts';
import { profiles } from '../../services/index.ts';

/** The services that count: of one profile, or all. A host may run only some of them. */
const servicesOf = ({ config }: LoadedConfig, profile: string | undefined): readonly string[] => {
  const all = Object.entries(config.services);
  const found = all.filter(([, service]) => profile === undefined || service.profile === profile);
  if (profile === undefined || found.length > 0) return found.map(([name]) => name);
  const used = [...new Set(all.map(([, service]) => service.profile))];
  const hint = didYouMean(profile, used) || `: there are ${used.join(', ') || 'none'}`;
  throw new OperatorError(
    'usage',
    `no service of the configuration has the profile "${profile}"${hint}`,
    'name one of them, or none for all',
  );
};

/** Reads the bucket's name from the options' text, because it may contain references. */
const bucketOf = (
  { name, backup, repository }: BoundService,
  config: Json,
  cluster: string,
): readonly Bucket[] => {
  const { target } = backup ?? repository ?? {};
  const option = (key: string) => valueAt(config, ['services', name, 'options', 'backup', key]);
  // A custom S3 endpoint has its own policies.
  if (target?.kind !== 's3' || target.endpoint !== undefined) return [];
  const found = splitBucket(String(option('target')));
  if (found === undefined) return [];
  const own =
    backup === undefined
      ? [repositoryFolderOf(String(option('name') ?? name))]
      : [folderOf(cluster), logFolderOf(cluster)];
  const folders = own.map((folder) => [found.prefix, folder].filter((part) => part !== '').join('/'));
  // pgBackRest removes files of its own even when it keeps every backup.
  return [{ name: found.bucket, folders, removes: backup?.keep !== 'all' }];
};

const sourceBucketOf = ({ name }: BoundService, config: Json): readonly Bucket[] => {
  const option = (key: string) =>
    String(valueAt(config, ['services', name, 'options', 'source', 'backups', key]));
  const found = splitBucket(option('target'));
  if (found === undefined) return [];
  const folders = [folderOf, logFolderOf].map((of) =>
    [found.prefix, of(option('cluster'))].filter(Boolean).join('/'),
  );
  return [{ name: found.bucket, folders, removes: false, readOnly: true }];
};

const originBucketOf = ({ name, clone }: BoundService, config: Json): readonly Bucket[] => {
  const option = (key: string) => String(valueAt(config, ['services', name, 'options', 'clone', key]));
  const found = splitBucket(option('from'));
  if (clone?.from.kind !== 's3' || clone.from.endpoint !== undefined || found === undefined) return [];
  const top = found.prefix === '' ? '' : `${found.prefix}/`;
  const isMysql = clone.kind === 'mysql';
  const folders = (isMysql ? [folderOf, logFolderOf] : [repositoryFolderOf]).map(
    (of) => top + of(option('of')),
  );
  return [
    {
      name: found.bucket,
      folders,
      removes: false,
      readOnly: true,
      neighbours: isMysql ? top : `${top}pgbackrest/`,
    },
  ];
};

const dnsNameOf = (services: readonly BoundService[], config: Json): DnsName | undefined => {
  const service = services.find(({ dnsName }) => dnsName !== undefined);
  if (service === undefined) return undefined;
  const option = (key: string) =>
    String(valueAt(config, ['services', service.name, 'options', 'route53', key]));
  return { zone: option('zone_id'), name: normalName(option('name')) };
};

export interface PolicyRequest extends Pick<PolicyNames, 'region' | 'reviews' | 'groups'> {
  /** For hosts that run only the services of this profile. */
  readonly profile?: string | undefined;
  /** The group of the host on which this runs. It is assumed if none is named. */
  readonly ownGroup?: string | undefined;
  /** The values of references, by name. */
  readonly values?: ReadonlyMap<string, string>;
  /** Is told what the policy assumes, and what IAM cannot limit. */
  readonly note?: (line: string) => void;
}

/** Stands for a reference without a value. No configuration has these characters, and hex outlasts any change of case. */
const unresolved = (reference: string): string => `\ufdd2${Buffer.from(reference).toString('hex')}\ufdd2`;

/** A reference counts only if it ends up in the policy. */
const resolvedOnly = (policy: Policy): Policy => {
  const marks = [...JSON.stringify(policy).matchAll(/\ufdd2([\da-f]+)\ufdd2/g)];
  const names = [...new Set(marks.map(([, hex = '']) => Buffer.from(hex, 'hex').toString()))];
  if (names.length === 0) return policy;
  throw new OperatorError(
    'config',
    `the policy depends on ${names.map((name) => `\${${name}}`).join(', ')}, which only a host knows`,
    `add ${names.map((name) => `--set ${shellWord(`${name}=VALUE`)}`).join(' ')}; the value * also allows what belongs to other clusters`,
  );
};

const notesOn = (
  { Statement }: Policy,
  { groups, cluster, roles }: PolicyNames,
  { ownGroup }: PolicyRequest,
): readonly string[] => {
  const has = (sid: string): boolean => Statement.some(({ Sid }) => Sid === sid);
  const isAssumed = groups === undefined && (has('TagMembers') || (has('LeaveGroup') && !cluster.groupTags));
  const assumed = cluster.groupTags
    ? 'tags can be set only if the groups pass cluster.group_tags on to their instances; otherwise name each group with --group'
    : `tags and hooks reach only the Auto Scaling group "${ownGroup ?? cluster.name}"; if yours has another name, add --group NAME`;
  return [
    ...(isAssumed ? [assumed] : []),
    ...(has('GrowVolumes')
      ? [
          `a volume grows only with the tag ${volumeTag} that GrowVolumes names; the policy does not limit its size`,
        ]
      : []),
    ...(has('ReadConfiguration')
      ? ['hosts only read the stored configuration; whoever can write it (--config-apply) is root on them']
      : []),
    ...(has('SendMetrics')
      ? ['a host can send metrics for any cluster of its namespace: IAM cannot limit dimensions']
      : []),
    ...(Statement.some(({ Sid }) => Sid.startsWith('ReadOriginBackups'))
      ? ["if the origin's bucket is in another account, its policy must allow these hosts the same"]
      : []),
    ...(has('StoreBackups')
      ? ['a host can overwrite backups: give the bucket versioning or Object Lock']
      : []),
    ...(roles.provider === 'dynamodb'
      ? ["a host can overwrite this cluster's record: IAM cannot forbid that in DynamoDB"]
      : []),
  ];
};

const namesOf = (
  loaded: LoadedConfig,
  services: readonly string[],
  { region, groups, values }: PolicyRequest,
): PolicyNames => {
  const { config, raw } = loaded;
  const { value } = resolveWith(raw, (name) => ({
    value: values?.get(name) ?? (name === 'instance.region' ? region : undefined) ?? unresolved(name),
  }));
  const named = (section: string, key: string, otherwise: string): string =>
    String(valueAt(value, [section, key]) ?? otherwise);
  const path = named('roles', 'path', config.roles.path);
  const { group, groupTags } = config.cluster;
  const tags = Object.keys(groupTags ?? {}).map((key) => [
    key,
    String(valueAt(value, ['cluster', 'group_tags', key])),
  ]);
  const cluster = {
    ...config.cluster,
    name: named('cluster', 'name', config.cluster.name),
    ...(groupTags && { groupTags: Object.fromEntries(tags) }),
  };
  const bound = bindServices(config, profiles, services);
  const readsGroup = bound.some(({ group }) => group !== undefined);
  return {
    // Reading another group takes the same rights as reading one's own.
    cluster: readsGroup ? { ...cluster, provider: 'aws-asg' } : cluster,
    secrets: {
      ...config.secrets,
      credentials: named('secrets', 'credentials', config.secrets.credentials),
    },
    roles: { ...config.roles, path, table: tableOf(path) },
    store: parseStore(named('configuration', 'store', '')),
    tags: bound.flatMap(({ tags }) => tags),
    topic: config.notify?.sns && named('notify', 'sns', config.notify.sns),
    metricsNamespace: config.metrics?.cloudwatch
      ? named('metrics', 'namespace', config.metrics.namespace)
      : undefined,
    growsVolumes: (config.host.volumes ?? []).length > 0,
    dnsName: dnsNameOf(bound, value),
    buckets: bound.flatMap((service) => [
      ...bucketOf(service, value, cluster.name),
      ...sourceBucketOf(service, value),
      ...originBucketOf(service, value),
    ]),
    groups: groups ?? (group === undefined || groupTags ? undefined : [group]),
    region,
  };
};

/** The hosts' policy. Works offline. */
export const policyOf = async (config: string, request: PolicyRequest): Promise<Policy> => {
  const loaded = await loadConfig(config, profiles);
  const names = namesOf(loaded, servicesOf(loaded, request.profile), request);
  const { ownGroup } = request;
  const groups = names.groups ?? (ownGroup === undefined || names.cluster.groupTags ? undefined : [ownGroup]);
  const policy = resolvedOnly(policyFor({ ...names, groups, reviews: request.reviews ?? false }));
  for (const line of notesOn(policy, names, request)) request.note?.(line);
  return policy;
};

const operators = {
  compact: compactionPolicyFor,
  keys: rotationPolicyFor,
  'config-apply': configuringPolicyFor,
};

/** The policy for the operator who runs that command on this cluster. */
export const operatorPolicyOf = async (
  command: keyof typeof operators,
  config: string,
  request: PolicyRequest,
): Promise<Policy> =>
  resolvedOnly(operators[command](namesOf(await loadConfig(config, profiles), [], request)));

/** The group that this host's agent saw last. Undefined on any other machine. */
export const savedGroup = async ({ state }: Paths): Promise<string | undefined> => {
  const saved = decodeState(await readFile(`${state}/state.json`, 'utf8').catch(() => ''));
  return saved.kind === 'state' ? saved.state.members?.value.group : undefined;
};
