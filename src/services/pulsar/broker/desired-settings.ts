/** The settings of a broker that depend on what is stored, and on what the bookies accept. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import type { Settings } from '../../common/options.ts';
import type { Base } from '../java/desired-defaults.ts';
import { frameFor, usualMessageBytes } from '../java/message-size.ts';
import { settingsIn } from '../origin/given.ts';
import { idleWait } from '../waits.ts';
import { gapsSetting, safeGaps } from './acknowledgements.ts';
import type { Observed } from './observed.ts';
import type { BrokerOptions } from './options.ts';

/** The newer format of stored acknowledgements. */
const ackFormat = 'managedLedgerPersistIndividualAckAsLongArray';

/** A broker that wrote the newer format keeps it. The key is not added to a file that lacks it: some versions then write it. */
export const baseSettings = ({ settings }: BrokerOptions, { defaults = {}, written }: Base): Settings => {
  if (written === undefined || written[ackFormat] === 'false' || ackFormat in settings) return defaults;
  const all = Object.entries({ ...defaults, [ackFormat]: written[ackFormat] ?? '' });
  return Object.fromEntries(all.filter(([, value]) => value !== ''));
};

/** How soon a broker gives up a dead host (docs/internals/pulsar.md). */
const deadHostTimeouts = {
  // A dead broker keeps its topics for so long. Less would end the sessions of living brokers when ZooKeeper's leader dies.
  metadataStoreSessionTimeoutMillis: 15_000,
  // A slow bookie's kernel still acknowledges packets, so these can be shorter than the timeout of a request.
  bookkeeper_clientTcpUserTimeoutMillis: 4_000,
  bookkeeper_clientConnectTimeoutMillis: 4_000,
};

/** Each connection builds a TLS context of its own, and the first write to a bookie waits for them. Pulsar's default is 16. */
const connectionsPerBookie = { bookkeeperNumberOfChannelsPerBookie: 4 };

export const saferSettings = (options: BrokerOptions): Settings => ({
  ...(settingsIn(options).shortTimeouts && { ...deadHostTimeouts, ...connectionsPerBookie }),
  ...(settingsIn(options).manyGaps && { [gapsSetting]: safeGaps }),
});

export const messageBytesIn = (settings: Settings | undefined): number =>
  Number(settings?.['maxMessageSize'] ?? usualMessageBytes);

/** The size that was allowed so far, while a larger one is wanted and not known to fit every bookie. */
const heldBytes = (
  { settings }: BrokerOptions,
  { settingsFiles, frames = {} }: Observed,
): number | undefined => {
  const present = Math.max(
    messageBytesIn(settingsFiles && lastKnown(settingsFiles)?.value.written) || 0,
    usualMessageBytes,
  );
  const answers = Object.values(frames);
  const fits = answers.length > 0 && answers.every((kind) => kind === 'done');
  return messageBytesIn(settings) > present && !fits ? present : undefined;
};

/**
 * Holds back a larger `maxMessageSize` until all bookies accept it. One message that is too large for a bookie would block
 * its topic.
 */
export const withinFrames = (options: BrokerOptions, observed: Observed): BrokerOptions => {
  if (heldBytes(options, observed) === undefined) return options;
  const before =
    observed.settingsFiles && lastKnown(observed.settingsFiles)?.value.written?.['maxMessageSize'];
  const { maxMessageSize: _, ...others } = options.settings;
  return {
    ...options,
    settings: before === undefined ? others : { ...options.settings, maxMessageSize: before },
  };
};

export const messageSizeStages = (
  { service, options }: ProfileInput<BrokerOptions>,
  observed: Observed,
): readonly DesiredStage[] => {
  const isHeld = heldBytes(options, observed) !== undefined;
  const whom = Object.entries(observed.frames ?? {}).flatMap(([id, kind]) =>
    kind === 'refused' || (isHeld && kind !== 'done') ? [id] : [],
  );
  if (whom.length === 0) return [];
  const bytes = messageBytesIn(options.settings);
  const meanwhile = isHeld
    ? 'the broker keeps its maxMessageSize until then'
    : 'such a message blocks its topic';
  const because = `${meanwhile}; bookies of another configuration need the setting nettyMaxFrameSizeBytes: ${frameFor(bytes)}`;
  const wait = idleWait(`all bookies take messages of ${bytes} bytes`, whom, because);
  return [sideStage({ service, name: `${service}/message-size`, timeoutMs: 10_000 }, [wait])];
};
