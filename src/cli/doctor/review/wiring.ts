/** Chooses what `agent doctor` reviews of this host's setup on AWS, and connects each reading to its rules. */
import { readBucketSetup } from '../../../backup/store/s3-setup.ts';
import type { BoundService } from '../../../engine/profile/bind.ts';
import { budget } from '../../../lib/deadline.ts';
import { folderOf, logFolderOf } from '../../../model/backup.ts';
import type { AgentConfig } from '../../../model/config.ts';
import type { Identity } from '../../../model/membership.ts';
import { replicatedIn } from '../../../model/replicated.ts';
import { readBalancers } from '../../../providers/aws/balancer-setup.ts';
import type { Aws } from '../../../providers/aws/client.ts';
import type { Environment } from '../../../providers/aws/endpoint.ts';
import {
  type GroupSetup,
  readGroupSetup,
  readHooks,
  readInstances,
  readRefresh,
  readTemplates,
} from '../../../providers/aws/group-setup.ts';
import type { Finding } from '../doctor.ts';
import { reviewBalancers } from './balancer.ts';
import { reviewBucket } from './bucket.ts';
import { reviewHealthChecks, reviewHooks, reviewRefresh, reviewScaling, reviewZones } from './group.ts';
import { reviewInstances, reviewTemplates } from './hosts.ts';
import { findingsOf, type Review } from './review.ts';

export interface ReviewOptions {
  readonly aws: Aws;
  readonly env: Environment;
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly identity: Pick<Identity, 'region' | 'group'>;
  readonly signal: AbortSignal;
}

type Pending = readonly Promise<readonly Finding[]>[];

/** For all readings together. */
const deadlineMs = 15_000;

/** A group whose hosts run none of these may lose them at any time. */
const withData = ['mysql', 'postgresql', 'zookeeper', 'bookkeeper'];

const ofGroup = ({ aws, config, services, identity, signal }: ReviewOptions): Pending => {
  const { cluster } = config;
  const name = identity.group ?? cluster.group;
  const hasData = services.some(({ profile }) => withData.includes(profile));
  if (cluster.provider !== 'aws-asg' || name === undefined || !hasData) return [];
  const source = aws.source(
    identity.region,
    budget({ signal, deadlineMs }, () => performance.now()),
  );
  const setup = readGroupSetup(source, name);
  const part = (subject: string, review: (group: GroupSetup) => Review | Promise<Review>) =>
    findingsOf(subject, () => setup.then(review));
  const ofAnyHost = [
    part('instances', async (group) => reviewInstances(await readInstances(source, group))),
    part('launch template', async (group) => reviewTemplates(await readTemplates(source, group))),
    part('scaling', reviewScaling),
  ];
  if (config.roles.provider === 'none') return ofAnyHost;
  const database = replicatedIn(config.services);
  const ports = {
    server: services.some(({ name }) => name === database?.service) ? database?.port : undefined,
    agent: Number(config.api.peerListen.split(':').at(-1)),
  };
  return [
    ...ofAnyHost,
    part('health checks', reviewHealthChecks),
    // A cluster of several groups may have one for each zone.
    ...(cluster.groupTags === undefined ? [part('zones', reviewZones)] : []),
    part('lifecycle hooks', async (group) => reviewHooks(group, await readHooks(source, group), cluster)),
    part('instance refresh', async (group) => reviewRefresh(group, await readRefresh(source, group))),
    part('balancer', async (group) =>
      reviewBalancers(group, await readBalancers(source, group.TargetGroupARNs ?? []), ports),
    ),
  ];
};

const ofBuckets = ({ env, config, services, identity: { region }, signal }: ReviewOptions): Pending =>
  services.flatMap(({ backup, repository }) => {
    const { target } = backup ?? repository ?? {};
    // Other S3 servers have other rules and policies.
    if (target?.kind !== 's3' || target.endpoint !== undefined) return [];
    const { name } = config.cluster;
    const own = repository === undefined ? [folderOf(name), logFolderOf(name)] : [repository.folder];
    const folders = own.map((folder) => `${target.prefix === '' ? '' : `${target.prefix}/`}${folder}/`);
    const until = AbortSignal.any([signal, AbortSignal.timeout(deadlineMs)]);
    return findingsOf('bucket', async () =>
      reviewBucket(await readBucketSetup({ target, region, env }, until), folders),
    );
  });

export const reviewSetup = async (options: ReviewOptions): Promise<readonly Finding[]> =>
  (await Promise.all([...ofGroup(options), ...ofBuckets(options)])).flat();
