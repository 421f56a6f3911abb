/** The configuration's schema with all its defaults. `agent config schema` is generated from it. */
import * as z from 'zod';
import { parseDuration, showDuration } from '../lib/quantity.ts';
import { defaultParallelStages, type ServiceConfig } from '../model/config.ts';
import { defaultImageMaxAgeMs } from '../model/image.ts';
import type { Json } from '../model/json.ts';
import { isMemberId } from '../model/member-id.ts';
import { metricsSection } from './metrics.ts';
import { notifySection } from './notify.ts';
import { storedSection } from './stored-section.ts';
import { absolutePath, duration, endpoint, ipv4, isLoopback, name, parsed, size, text } from './values.ts';
import { volumesSchema } from './volumes.ts';

const expected = parsed(
  'text or number',
  {
    wanted: 'auto, 3, 5 or 7 (1 for a single server without raft)',
    description:
      'the number of voters: 3, 5 or 7, or 1 for a single server; auto uses the desired size of the group, or the number of static members',
    example: 3,
  },
  (value) => {
    if (value === 'auto') return 'auto' as const;
    return typeof value === 'number' && [1, 2, 3, 4, 5, 6, 7].includes(value) ? value : undefined;
  },
);

const member = z.strictObject({
  id: text('the machine id or name by which this member is known').refine(
    isMemberId,
    'must be one line, without control characters',
  ),
  address: ipv4().describe('the IPv4 address at which the other members reach this one'),
});

const cluster = z
  .strictObject({
    name: name('the name of the cluster'),
    provider: z
      .enum(['aws-asg', 'static'])
      .describe('the source of the member list: the Auto Scaling group, or cluster.members'),
    expected: expected.prefault('auto'),
    read_replicas: z
      .boolean()
      .optional()
      .describe(
        'for a database: the members beyond expected are replicas for reading, which neither vote nor acknowledge',
      ),
    delayed_replica: duration(1_000)
      .optional()
      .describe(
        'one of the read replicas stays this far behind the primary, and gets no clients; at most 7 days',
      ),
    members: z.array(member).prefault([]).describe('with provider static: all members of the cluster'),
    incarnation: name('a name')
      .optional()
      .describe(
        'distinguishes this cluster from earlier ones of the same name, each with its own role record; required with provider static or group_tags',
      ),
    group: text('the name of an Auto Scaling group')
      .optional()
      .describe(
        "with provider aws-asg: this host's Auto Scaling group, if neither instance metadata nor the API names it",
      ),
    group_tags: z
      .record(z.string().min(1), z.string())
      .refine((tags) => Object.keys(tags).length > 0, { error: 'name a tag, such as component: zookeeper' })
      .optional()
      .describe(
        'with provider aws-asg: the cluster consists of every Auto Scaling group that has all of these tags',
      ),
    termination_hook: text('the name of a lifecycle hook')
      .optional()
      .describe(
        'with provider aws-asg: the lifecycle hook that the agent completes once the cluster no longer needs a terminating host',
      ),
    launch_hook: text('the name of a lifecycle hook')
      .optional()
      .describe(
        'with provider aws-asg: the lifecycle hook that the agent completes once a new host is ready to replace another',
      ),
    settle: duration()
      .prefault('10s')
      .describe('how long the member list must stay unchanged to count as stable'),
    bootstrap_timeout: duration()
      .prefault('15m')
      .describe('how long a new cluster waits for one of its initial voters before it reports a failure'),
  })
  .transform(
    ({
      bootstrap_timeout,
      settle,
      incarnation,
      group,
      group_tags,
      read_replicas,
      delayed_replica,
      termination_hook: leaving,
      launch_hook: launching,
      ...rest
    }) => ({
      ...rest,
      ...(incarnation === undefined ? {} : { incarnation }),
      ...(group === undefined ? {} : { group }),
      ...(group_tags === undefined ? {} : { groupTags: group_tags }),
      ...(leaving === undefined ? {} : { terminationHook: leaving }),
      ...(launching === undefined ? {} : { launchHook: launching }),
      ...(read_replicas === true ? { readReplicas: true as const } : {}),
      ...(delayed_replica === undefined ? {} : { replicaDelayMs: delayed_replica }),
      settleMs: settle,
      bootstrapTimeoutMs: bootstrap_timeout,
    }),
  );

const secrets = z.strictObject({
  provider: z
    .enum(['aws-secrets-manager', 'file'])
    .describe('where the secret with the credentials is stored'),
  credentials: text('the name of the secret, or the path of the file'),
});

const roles = z.strictObject({
  provider: z
    .enum(['ssm', 'dynamodb', 'file'])
    .describe('where the role record is stored; file is only for a single server'),
  path: absolutePath('the prefix of the record, or its directory')
    .prefault('/hostkeel')
    .describe(
      'the location of the role record: a parameter prefix in SSM, a table in DynamoDB (/hostkeel is the table hostkeel), or a directory',
    ),
});

const api = z
  .strictObject({
    listen: endpoint(
      { wanted: 'host:port on loopback, such as 127.0.0.1:8700', example: '127.0.0.1:8700' },
      ['localhost'],
      isLoopback,
    )
      .prefault('127.0.0.1:8700')
      .describe('the loopback host:port of the local HTTP API and the status page'),
    peer_listen: endpoint(
      { wanted: 'host:port with an IPv4 address or "auto", such as auto:8701', example: 'auto:8701' },
      ['auto'],
      () => true,
    )
      .prefault('auto:8701')
      .describe(
        'the host:port for other agents and load balancer health checks; the host auto means the private IPv4 address',
      ),
  })
  .transform(({ listen, peer_listen }) => ({ listen, peerListen: peer_listen }));

const timing = z
  .strictObject({
    cycle: duration(1000).prefault('30s').describe('the interval between cycles on an idle host, ± 20 %'),
    forming_cycle: duration(100)
      .prefault('5s')
      .describe('the interval between cycles while a stage is waiting'),
    discovery: duration(1000)
      .prefault('60s')
      .describe('the interval between reads of the member list in a stable cluster'),
    restart_interval: duration()
      .prefault('60s')
      .describe('the minimum time between two restarts that the agents coordinate'),
    reload_timeout: duration(1000).prefault('30s').describe('how long a systemd unit may take to reload'),
    start_timeout: duration(1000).prefault('120s').describe('how long a systemd unit may take to start'),
    stop_timeout: duration(1000).prefault('120s').describe('how long a systemd unit may take to stop'),
  })
  .transform((t) => ({
    cycleMs: t.cycle,
    formingCycleMs: t.forming_cycle,
    discoveryMs: t.discovery,
    restartIntervalMs: t.restart_interval,
    reloadTimeoutMs: t.reload_timeout,
    startTimeoutMs: t.start_timeout,
    stopTimeoutMs: t.stop_timeout,
  }));

const host = z
  .strictObject({
    memory: size(64 * 1024 ** 2)
      .optional()
      .describe('an upper limit on the host memory from which services are sized'),
    parallel_stages: parsed('text or number', { wanted: 'a whole number from 1', example: 2 }, (value) =>
      typeof value === 'number' && Number.isInteger(value) && value >= 1 ? value : undefined,
    )
      .optional()
      .describe(
        `how many stages run in parallel, not counting those of clustered services; default ${defaultParallelStages}`,
      ),
    image_max_age: parsed<number | 'off'>(
      'text or number',
      { wanted: 'a duration of at least 1d, such as 90d, or off', example: '90d' },
      (value) => {
        if (value === 'off') return value;
        const ms = parseDuration(String(value)) ?? 0;
        return ms >= 86_400_000 ? ms : undefined;
      },
    )
      .optional()
      .describe(
        `the age from which status calls the host's machine image old, or off; default ${showDuration(defaultImageMaxAgeMs)}`,
      ),
    volumes: volumesSchema,
    data_on_root: z
      .boolean()
      .optional()
      .describe('whether new data may begin on the root disk although a volume is not mounted'),
    instance_metadata: z
      .union(
        [
          z.enum(['allow', 'deny']),
          z.array(
            z.union([
              z.string().min(1),
              z
                .int()
                .min(0)
                .max(2 ** 32 - 2),
            ]),
          ),
        ],
        {
          error: 'expected allow, deny or a list of users, such as [cwagent]',
        },
      )
      .optional()
      .describe(
        "whether local users other than root may reach the instance metadata, or a list of those who may; when absent, deny on a cluster's members",
      ),
  })
  .transform(({ memory, parallel_stages, image_max_age, volumes, data_on_root, instance_metadata }) => ({
    ...(data_on_root && { dataOnRoot: true }),
    ...(instance_metadata && { instanceMetadata: instance_metadata }),
    ...(image_max_age && { imageMaxAgeMs: image_max_age }),
    ...(volumes && { volumes }),
    ...(memory === undefined ? {} : { memoryBytes: memory }),
    ...(parallel_stages === undefined ? {} : { parallelStages: parallel_stages }),
  }));

const stage = z
  .strictObject({
    timeout: duration(1000)
      .prefault('5m')
      .describe('how long a stage of this service may take to become ready'),
    required: z
      .boolean()
      .default(true)
      .describe('if false, a failure of this service is only a warning and blocks no other service'),
  })
  .transform(({ timeout, required }) => ({ timeoutMs: timeout, required }));

export const serviceName = z.string().regex(/^[a-z][a-z0-9_-]{0,31}$/, {
  error: 'a service name is lower case letters, digits, "_" and "-", a letter first, at most 32',
});

/** What every service has besides its options. */
export const serviceShape = {
  profile: text('the kind of service'),
  depends_on: z
    .array(z.string())
    .default([])
    .describe('the services that must be ready before this one starts'),
  formerly: z
    .array(serviceName)
    .optional()
    .describe('earlier names of this service, whose data and records it takes over'),
  instance_metadata: z
    .enum(['allow', 'deny'])
    .optional()
    .describe(
      "whether the service may reach the instance metadata, and with it the host's IAM role; when absent, deny for the agent's own servers unless a feature needs it, and allow for a described service",
    ),
  stage: stage.prefault({}).describe('how long the agent waits for this service, and what its failure means'),
};

const options: z.ZodType<{ readonly [key: string]: Json }> = z.record(z.string(), z.json());

/** The schema of any service. Its profile validates the options. */
export const serviceSchema = z.strictObject({ ...serviceShape, options: options.default({}) }).transform(
  ({ depends_on, formerly, instance_metadata, ...rest }): ServiceConfig => ({
    ...rest,
    dependsOn: depends_on,
    ...(formerly && { formerly }),
    ...(instance_metadata && { instanceMetadata: instance_metadata }),
  }),
);

/** All sections but services, whose schema depends on the profiles. */
export const sections = {
  cluster: cluster.describe('the name of the cluster, and how its members are found'),
  secrets: secrets.describe('the secret that holds the passwords and keys of the services'),
  roles: roles.describe('the role record, which names the voters and the primary of each epoch'),
  configuration: storedSection,
  api: api.prefault({}).describe('the addresses on which the agent listens'),
  timing: timing
    .prefault({})
    .describe('intervals and timeouts; in each cycle the agent compares the host with its configuration'),
  notify: notifySection,
  metrics: metricsSection,
  host: host.prefault({}).describe('limits on the resources of this host'),
};
