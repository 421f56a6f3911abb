/** The configuration options of a bookie, and their validation. */
import * as z from 'zod';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { absolute, memory, port, restartHung, settings, user } from '../../common/options.ts';
import { limitProblems } from '../java/message-size.ts';
import { commonProblems, distribution } from '../java/options.ts';
import { tls } from '../security/options.ts';
import { serversOption, serversProblems } from '../zookeeper/servers.ts';
import { boundProblems } from './bounds.ts';

export const optionsSchema = z.strictObject({
  ...distribution('BookKeeper', 17),
  zookeeper: serversOption,
  journal: absolute
    .default('/var/lib/bookkeeper/journal')
    .describe(
      'the journal directory, where writes are synced before they are acknowledged; best on its own volume',
    ),
  ledgers: z
    .array(absolute)
    .min(1)
    .default(['/var/lib/bookkeeper/ledgers'])
    .describe("the data directories, ideally one per volume; the first also holds the bookie's identity"),
  port: port(3181).describe('the port on which the bookie serves clients'),
  http_port: port(8000).describe("the port of the bookie's HTTP API, for state and metrics"),
  http_bind: z
    .string()
    .regex(/^[\w.-]+$/, 'an address')
    .default('127.0.0.1')
    .describe(
      "the address on which the bookie's HTTP API listens; any client that reaches it can change the bookie",
    ),
  http_users: z
    .union([z.literal('all'), z.array(user.unwrap())])
    .optional()
    .describe(
      "the users of this host, besides root, who may reach the bookie's HTTP API; all: everybody; when absent, none",
    ),
  heap: memory(64, "the JVM's heap size; an eighth of the host's memory, from 256 MiB to 8 GiB,"),
  direct_memory: memory(
    64,
    "the JVM's direct memory, half of which is for caches; a quarter of the host's memory, at least 256 MiB,",
  ),
  racks: z
    .enum(['zone', 'off'])
    .optional()
    .describe(
      "zone: use each instance's availability zone as its rack, so that the copies of a message are in different zones, and check the zones; absent: the same without the check, unless bookies have other racks",
    ),
  tls,
  restart_hung: restartHung,
  settings: settings.describe('additional settings for bookkeeper.conf'),
});

export type BookkeeperOptions = z.output<typeof optionsSchema>;

const directoryProblems = ({ journal, ledgers }: BookkeeperOptions): readonly string[] => {
  const all = [...ledgers, journal];
  const inside = all.flatMap((path, i) =>
    all.flatMap((other, j) =>
      i !== j && `${path}/`.startsWith(`${other}/`) ? [`${path} is in ${other}`] : [],
    ),
  );
  return inside.slice(0, 1).map((what) => `ledgers: ${what}: each directory needs a place of its own`);
};

/** The time that a bookie may need for a restart, s. */
const leastDelay = 120;

const delayProblems = ({ settings }: BookkeeperOptions): readonly string[] => {
  const { lostBookieRecoveryDelay: delay = leastDelay } = settings;
  if (Number(delay) >= leastDelay) return [];
  const why = 'with less, the others copy all that a bookie holds whenever it restarts';
  return [`settings.lostBookieRecoveryDelay: is ${delay} and must be at least ${leastDelay} (s): ${why}`];
};

const formatProblems = ({ settings }: BookkeeperOptions): readonly string[] => {
  const { journalFormatVersionToWrite: journal, fileInfoFormatVersionToWrite: fileInfo } = settings;
  if (journal === undefined || fileInfo === undefined || Number(journal) >= 6 === Number(fileInfo) >= 1)
    return [];
  return [
    `settings.fileInfoFormatVersionToWrite: ${fileInfo} does not go with journalFormatVersionToWrite ${journal}: remove the setting, and the agent derives it`,
  ];
};

const reasons: readonly (readonly [RegExp, string])[] = [
  [
    /^(bookieport|httpserver\w*|journaldirector(y|ies)|ledgerdirectories|indexdirectories)$/,
    'it comes from an option of the service, or the agent chooses it',
  ],
  [
    /^(metadataserviceuri|zkservers|zkledgersrootpath|ledgermanagerfactoryclass)$/,
    'it comes from the option zookeeper',
  ],
  [
    /^(bookieid|advertisedaddress|usehostnameasbookieid|useshorthostname)$/,
    'the id of a bookie comes from its data, and its address from the host',
  ],
  [
    /^(journalsyncdata|journalwritedata|ignorelowwatermark|datalogempty|permittedstartupusers)$/,
    'acknowledged writes must survive a crash',
  ],
  [/^ledgerstorageclass$/, 'data written by one storage class cannot be read by another'],
  [/^allowstorageexpansion$/, 'new directories are always accepted, and lost ones never'],
];

/** Why the agent manages a setting; undefined if an operator may set it. */
export const reservedBecause = (key: string): string | undefined =>
  reasons.find(([pattern]) => pattern.test(key.trim().toLowerCase()))?.[1];

export const problemsOf = (input: ProfileInput<BookkeeperOptions>): readonly string[] => {
  const { zookeeper, port, http_port, racks, layout } = input.options;
  return [
    ...serversProblems(zookeeper, input.config),
    ...commonProblems(input, { port, http_port }, reservedBecause),
    ...directoryProblems(input.options),
    ...(racks === 'zone' && layout !== 'pulsar'
      ? ["racks: needs the layout pulsar: only Pulsar's distribution reads racks from ZooKeeper"]
      : []),
    ...delayProblems(input.options),
    ...formatProblems(input.options),
    ...limitProblems(input.config, input.options.settings, 'nettyMaxFrameSizeBytes'),
    ...boundProblems(input.options.settings),
  ];
};
