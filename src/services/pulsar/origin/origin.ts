/** How a Pulsar cluster formed, what it has changed over to since, and the places in which that is kept. Pure. */

import { parseJson } from '../../../lib/json.ts';
import { field } from '../../../model/fields.ts';
import { formedNow, pulsarFactsOf } from '../../../model/formed.ts';
import { declareNote } from '../../../model/note.ts';
import { declareReport } from '../../../model/report.ts';
import type { OnceEntry, PulsarOrigin, RoleRecord } from '../../../model/roles.ts';
import { pulsarOrigin } from '../../../protocol/record/shapes.ts';
import type { Znodes } from '../zookeeper/znodes.ts';

/** Of a cluster whose servers have run without an origin. */
export const unrecorded: PulsarOrigin = { defaults: 0, tls: false, because: 'it formed without TLS' };

/** `obstacle`: why it cannot have TLS by default. `defaults`: those of the cluster that a group joins. */
export const newOrigin = (obstacle?: string, defaults: number = formedNow.pulsar): PulsarOrigin => ({
  defaults: Math.min(defaults, formedNow.pulsar),
  tls: obstacle === undefined,
  ...(obstacle !== undefined && { because: obstacle }),
});

/**
 * The parts of a change-over. `settings`: the time-outs, the limit of gaps and the bookies' firewall. `servers`: ZooKeeper and the
 * bookies take only TLS. `clients`: brokers and proxies require TLS and tokens, which only their options can bring about.
 */
export const changes = ['settings', 'servers', 'clients'] as const;
export type Change = (typeof changes)[number];

export const hasMade = (origin: PulsarOrigin, change: Change): boolean =>
  pulsarFactsOf(origin.defaults).wasSecured || origin.changes?.includes(change) === true;

/** A group's record has `once/pulsar.origin/1`, and such an entry for each change. */
export const taskOf = (subject: 'origin' | Change): string => `pulsar.${subject}`;

export const entryOf = (record: RoleRecord | undefined, subject: 'origin' | Change): OnceEntry | undefined =>
  record?.once?.find(({ service }) => service === taskOf(subject));

export const recordedIn = (record: RoleRecord | undefined): PulsarOrigin | undefined => {
  const origin = entryOf(record, 'origin')?.origin;
  const made = changes.filter((change) => origin?.changes?.includes(change) || entryOf(record, change));
  return made.length === 0 ? origin : { ...(origin ?? unrecorded), changes: made };
};

/** Tells the groups that join later, which have records of their own. */
export const originPath = '/hostkeel-origin';

export const markedIn = ({ data }: Znodes): PulsarOrigin | undefined =>
  pulsarOrigin.safeParse(parseJson(data[originPath] ?? '')).data;

export const originNote = declareNote('<service>.origin', 'The origin of a Pulsar cluster', {
  origin: pulsarOrigin.describe('for a start while the role store cannot be read'),
});

export const watchNote = declareNote(
  '<service>.watch',
  'Who uses ZooKeeper or the bookie before a change-over',
  {
    since: field.number('the beginning of the watch, or else the last sight of an outsider, Unix ms'),
    outsiders: field.list('the addresses of others than members'),
  },
);

export const originReport = declareReport("A server of Pulsar, and its cluster's defaults", {
  forming: field.flag("it will follow the cluster's origin, which is not decided yet"),
  outsiders: field.list(
    'before a change-over: who else than members has lately used ZooKeeper or the bookie',
  ),
  watchEnds: field.number('when this host will have watched long enough without seeing one, Unix ms'),
});
