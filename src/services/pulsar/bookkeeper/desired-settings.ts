/** The settings from which a bookie's file starts: its distribution's, fitted to its data and to the brokers. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Settings } from '../../common/options.ts';
import type { Base } from '../java/desired-defaults.ts';
import { brokersMessageBytes, frameFor, usualMessageBytes } from '../java/message-size.ts';
import { settingsIn } from '../origin/given.ts';
import { boundKeys, boundProblems } from './bounds.ts';
import type { BookkeeperOptions } from './options.ts';

/** The base settings for a host that has lost its distribution's file. */
const withoutDistribution: Settings = {
  flushInterval: 60_000,
  journalMaxGroupWaitMSec: 1,
  numHighPriorityWorkerThreads: 8,
  maxPendingReadRequestsPerThread: 2_500,
  rereplicationEntryBatchSize: 100,
  openLedgerRereplicationGracePeriod: 30_000,
};

const journal = 'journalFormatVersionToWrite';
const fileInfo = 'fileInfoFormatVersionToWrite';
/** BookKeeper's default. From this format on, it needs `fileInfo` 1, and before it 0. */
const explicitLac = 6;

const journalIn = (settings: Settings | undefined): number => Number(settings?.[journal]) || explicitLac;

/** Chooses the journal and file info formats. Data that came without a settings file may have BookKeeper's default format. */
const formats = (given: Settings, { defaults, written }: Base, hasData: boolean): Settings => {
  const kept = Math.max(journalIn(defaults ?? written), hasData ? journalIn(written) : 0);
  const fitting = Number(given[fileInfo]) > 0 ? Math.max(kept, explicitLac) : explicitLac - 1;
  const version = Number(given[journal] ?? (fileInfo in given ? fitting : kept));
  return { [journal]: version, [fileInfo]: version >= explicitLac ? 1 : 0 };
};

/** The limit never falls, because autorecovery has to copy the large entries that are stored. */
const frameBytes = (messageBytes: number, { defaults, written }: Base): number =>
  Math.max(
    frameFor(Math.max(messageBytes, usualMessageBytes)),
    ...[defaults, written].map((settings) => Number(settings?.['nettyMaxFrameSizeBytes']) || 0),
  );

/** The operator's settings were validated against BookKeeper's defaults. Those apply where the distribution's would conflict. */
const fitted = (defaults: Settings, given: Settings): Settings => {
  const conflicts = boundProblems({ ...defaults, ...given }).length > 0;
  // The provider of metrics goes by the jars that are installed.
  const dropped = ['statsProviderClass', ...(conflicts ? boundKeys : [])];
  return Object.fromEntries(Object.entries(defaults).filter(([key]) => !dropped.includes(key)));
};

export const baseSettings = (
  { options, config }: Pick<ProfileInput<BookkeeperOptions>, 'options' | 'config'>,
  base: Base,
  hasData: boolean,
): Settings => ({
  // A bookie exits when its ZooKeeper session expires, by BookKeeper's default after 10 s.
  zkTimeout: 30_000,
  ...fitted(base.defaults ?? withoutDistribution, options.settings),
  // Until then, brokers put new ledgers on a dead bookie.
  ...(settingsIn(options).shortTimeouts && { zkTimeout: 20_000 }),
  ...formats(options.settings, base, hasData),
  nettyMaxFrameSizeBytes: frameBytes(brokersMessageBytes(config) ?? 0, base),
});
