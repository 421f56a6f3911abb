/** The configuration options of a ZooKeeper server, and their validation. */

import * as z from 'zod';
import { duration } from '../../../config/values.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { needProblems, type Pair, pairProblems } from '../../common/bounds.ts';
import { absolute, memory, port, restartHung, settings } from '../../common/options.ts';
import { commonProblems, distribution } from '../java/options.ts';
import { tls } from '../security/options.ts';

const reasons: readonly (readonly [RegExp, string])[] = [
  [/^(server|group|weight)\./, 'the members of the ensemble come from the slots'],
  [
    /^(datadir|datalogdir|clientport|clientportaddress|ticktime|initlimit|synclimit)$/,
    'it comes from an option of the service, or the agent chooses it',
  ],
  [
    /^(standaloneenabled|reconfigenabled|dynamicconfigfile|peertype|electionalg|quorumlistenonallips)$/,
    'a server must never run outside its ensemble',
  ],
  [/^4lw\.commands\.whitelist$/, 'the checks need these commands, and no others are allowed'],
  [/^admin\./, 'it listens on loopback, at the option admin_port'],
  [
    /^(db\.autocreate|snapshot\.trust\.empty)$/,
    'a server that lost its data must never start a new ensemble',
  ],
  [/^(forcesync|unsafe\..*)$/, 'acknowledged writes must survive a crash'],
  [/^autopurge\.purgeinterval$/, 'old snapshots would fill the disk'],
];

/** Java properties have this prefix and zoo.cfg keys do not, but ZooKeeper accepts both forms. */
const bare = (key: string): string =>
  key
    .trim()
    .toLowerCase()
    .replace(/^zookeeper\./, '');

/** Why the agent manages a setting of zoo.cfg; undefined if an operator may set it. */
const reservedBecause = (key: string): string | undefined =>
  reasons.find(([pattern]) => pattern.test(bare(key)))?.[1];

/** Ticks of 2 s: a follower has ten to connect and sync, and may lag by five. Session timeouts then range from 4 to 40 s. */
export const timing = { tickMs: 2_000, initTicks: 10, syncTicks: 5 } as const;

export const optionsSchema = z.strictObject({
  ...distribution('ZooKeeper', 11),
  data: absolute
    .default('/var/lib/zookeeper')
    .describe(
      "the directory for snapshots and the server's identity; it may be a mount point, and is never emptied",
    ),
  log: absolute
    .optional()
    .describe(
      'the directory for the transaction log, if it has its own volume; the data directory when absent',
    ),
  slot_tag: z
    .string()
    .regex(/^[\w.:/=+@-]{1,128}$/, 'the name of a tag')
    .optional()
    .describe(
      "for aws-asg: the instance tag that holds each server's id; when absent, the members claim ids themselves",
    ),
  bind: z
    .string()
    .regex(/^[\w.:-]+$/, 'an address')
    .default('0.0.0.0')
    .describe('the address on which the server listens for clients'),
  client_port: port(2181).describe('the port on which the server listens for clients'),
  follower_port: port(2888).describe('the port on which followers connect to the leader'),
  election_port: port(3888).describe('the port for leader elections'),
  admin_port: port(9990).describe("the port of ZooKeeper's admin server, on loopback only"),
  heap: memory(32, "the JVM's heap size; an eighth of the host's memory, from 128 MiB to 4 GiB,"),
  direct_memory: memory(16, "the JVM's direct memory; a quarter of the heap, at least 32 MiB,"),
  tls,
  client_watch: duration(1_000)
    .prefault('25h')
    .describe(
      'for how long only members must have used ZooKeeper and the bookies before a running cluster closes their plain ports by itself',
    ),
  restart_hung: restartHung,
  write_probe: z
    .boolean()
    .default(false)
    .describe('makes each health check also test a write, by creating a temporary znode'),
  settings: settings.describe('additional settings for zoo.cfg'),
});

export type ZookeeperOptions = z.output<typeof optionsSchema>;

type Input = ProfileInput<ZookeeperOptions>;

/** Members of a static list have no tags. */
const tagProblem = ({ options, config }: Input): readonly string[] =>
  options.slot_tag !== undefined && config.cluster.provider === 'static'
    ? ['slot_tag: members of the provider static have no tags: leave it out']
    : [];

/** The session timeouts default to 2 and 20 ticks. */
const sessions: Pair = {
  smaller: { key: 'minSessionTimeout', preset: 2 * timing.tickMs },
  larger: { key: 'maxSessionTimeout', preset: 20 * timing.tickMs },
};

const quorumAuth = ['quorum.auth.enableSasl', 'quorum.auth.learnerRequireSasl'];

export const problemsOf = (input: Input): readonly string[] => {
  const { options } = input;
  const { client_port, follower_port, election_port, admin_port } = options;
  return [
    ...commonProblems(input, { client_port, follower_port, election_port, admin_port }, reservedBecause),
    ...tagProblem(input),
    ...pairProblems(options.settings, [sessions]),
    ...needProblems(options.settings, 'quorum.auth.serverRequireSasl', quorumAuth),
    ...(options.log === options.data ? ['log: leave it out where it is the same as data'] : []),
  ];
};
