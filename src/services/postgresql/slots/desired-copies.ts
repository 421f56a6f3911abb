/**
 * Stage `<service>/slot-copies`: clears the way for PostgreSQL to copy the primary's failover slots. By itself it copies a slot only
 * once the consumer has passed the oldest position that a slot of the standby keeps, and a consumer that is away never does. Pure.
 */

import { parseLsn } from '../../../lib/postgresql-wal.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DoWant } from '../../../model/want.ts';
import { isCurrentCopy, slotDetailsReport } from '../../../operations/switchover/slots.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { note } from '../../common/replication/steps.ts';
import { inquiriesIn } from '../../common/replication/switchover.ts';
import { earlier, showLsn, tipOf } from '../cluster/position.ts';
import { type Pass, sqlStep } from '../cluster/steps.ts';
import { slotRefreshNote } from '../notes.ts';
import { dropIfIdle, holdSlot, slotNamed } from './names.ts';
import { offerTo, type Seen, slotDetailsOf, slotsInTheWay, usableSlots } from './report.ts';
import { endWorker } from './settings.ts';

type Context = Seen & Pass;

const hex = (value: bigint | number, bytes: number): string => value.toString(16).padStart(2 * bytes, '0');

/** A "standby status update" and a "hot standby feedback" of the replication protocol. No function moves a slot back. */
const repliesFor = (flushed: bigint, catalogXmin: number): readonly string[] => [
  `72${hex(flushed, 8).repeat(3)}${hex(0, 9)}`,
  `68${hex(0, 16)}${hex(catalogXmin % 2 ** 32, 4)}${hex(Math.floor(catalogXmin / 2 ** 32), 4)}`,
];

/** The catalog rows are still here, because the primary's slots have kept them there. */
const holdWants = (context: Context): readonly DoWant[] => {
  const { slotState, oldestWal, executed } = context.server;
  const { recentXid } = slotState;
  const hold = slotNamed(slotState, holdSlot);
  const missing = (offerTo(context)?.slotPositions ?? []).filter(
    ({ name }) => !usableSlots(context).some((slot) => slot.name === name),
  );
  if (missing.length === 0 || !slotState.canSync)
    return hold ? [sqlStep(context, 'release', [dropIfIdle(holdSlot)], 'no slot is left to copy')] : [];
  const needed = missing.map((slot) => parseLsn(slot.from)).reduce(earlier);
  const from = needed - oldestWal > 0n ? needed : oldestWal;
  const held = hold?.from ? parseLsn(hold.from) : undefined;
  if (held === from) return [];
  // The server ignores a transaction that it has yet to replay.
  const catalogXmin = recentXid + Math.min(0, ...missing.map((slot) => (slot.catalogXmin - recentXid) | 0));
  const statements = [
    dropIfIdle(holdSlot),
    `SELECT pg_create_physical_replication_slot('${holdSlot}')`,
    `START_REPLICATION SLOT ${holdSlot} PHYSICAL ${showLsn(tipOf(executed)?.end ?? from)}`,
    // The worker's unfinished copies end with it, and a reload ends its sleep.
    ...(held === undefined || from < held
      ? [
          `${endWorker} AND pid IN (SELECT active_pid FROM pg_replication_slots WHERE temporary)`,
          'SELECT pg_reload_conf()',
        ]
      : []),
  ];
  const because = `this replica needs a copy of ${missing.map(({ name }) => name).join(', ')}`;
  return [sqlStep(context, 'hold', statements, because, { replies: repliesFor(from, catalogXmin) })];
};

/** The worker sleeps for up to 30 s, and meanwhile keeps the copy of a slot that was dropped and created again. */
const refreshWants = (context: Context): readonly DoWant[] => {
  const { stage, input, facts } = context;
  const self = lastKnown(facts.identity)?.value.instance;
  const inquiry = inquiriesIn(facts).find(({ to }) => to === self);
  const refreshed = slotRefreshNote(input.service);
  if (inquiry === undefined || refreshed.read(facts.state).inquiry === inquiry.id) return [];
  const { slotDetails } = slotDetailsReport.anyAge(peerStatus(facts, inquiry.from), input.service);
  const copies = slotDetailsOf(context);
  const isCopied = slotDetails.every((slot) =>
    copies.some((copy) => copy.name === slot.name && isCurrentCopy(slot, copy)),
  );
  if (isCopied) return [];
  const because = "a switchover needs current copies of the primary's slots";
  return [
    sqlStep(context, 'refresh', ['SELECT pg_reload_conf()'], because),
    note(stage, 'refreshed', { notes: refreshed.write({ inquiry: inquiry.id }) }, because),
  ];
};

export const copyWants = (context: Context): readonly DoWant[] => {
  const { facts, server } = context;
  if (isMoving(facts)) return [];
  const isFollowing = server.streams && server.source === offerTo(context)?.address;
  const dropping = (isFollowing ? slotsInTheWay(context) : []).map(({ name }) =>
    sqlStep(
      context,
      `drop-${name}`,
      [
        `SELECT pg_terminate_backend(active_pid, 1000) FROM pg_replication_slots WHERE slot_name = '${name}'`,
        dropIfIdle(name),
      ],
      `a copy of the primary's slot ${name} replaces this server's own`,
    ),
  );
  return [...holdWants(context), ...dropping, ...refreshWants(context)];
};
