/** The check `slots`: consumers that fall behind, slots that a failover would lose, and slots that stayed on a replica. Pure. */
import { parseLsn } from '../../../lib/postgresql-wal.ts';
import { showSize } from '../../../lib/quantity.ts';
import { docPage } from '../../../model/remedies.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import { tipOf } from '../cluster/position.ts';
import { isHolder, memberDiskOf, memberOf, reportBy } from '../cluster/reports.ts';
import { reservedConnections } from '../tuning.ts';
import { consumerSlots } from './names.ts';
import { otherVoters, type Seen, slotsInTheWay, usableSlots } from './report.ts';
import { awaitedVoters, streamsBySlot } from './settings.ts';
import type { Slot } from './state.ts';

/** One that is not `degraded` only warns. */
interface Finding {
  readonly isDegraded?: boolean;
  readonly because: string;
  readonly remedy: string;
}

const dropping = (name: string): string =>
  `agent sql -e "SELECT pg_catalog.pg_drop_replication_slot('${name}')"`;

const keptBytes = ({ server }: Seen, { from }: Slot): number =>
  from === null ? 0 : Math.max(0, Number((tipOf(server.executed)?.end ?? 0n) - parseLsn(from)));

/** The slot has used half of its room. */
const behind = (seen: Seen, slot: Slot): Finding | undefined => {
  const { name, safeBytes, isLost, failover } = slot;
  if (isLost)
    return {
      isDegraded: failover,
      because: `the slot ${name} is lost, so its consumer has to start again`,
      remedy: dropping(name),
    };
  const disk = memberDiskOf(seen.observed);
  const free = disk?.totalBytes ? disk.freeBytes : Number.POSITIVE_INFINITY;
  const room = Math.min(safeBytes ?? free, free);
  const kept = keptBytes(seen, slot);
  if (kept <= room) return undefined;
  const end = room < free ? 'it is lost' : 'the disk is full';
  return {
    isDegraded: true,
    because: `the slot ${name} keeps ${showSize(kept)} of WAL, and ${end} after ${showSize(Math.max(0, room))} more`,
    remedy: `let its consumer catch up, or stop that and run ${dropping(name)}`,
  };
};

const unprotected = ({ input, facts, server }: Seen, { name, failover }: Slot): Finding | undefined => {
  const lacking = otherVoters(facts).filter(
    (one) => !reportBy(input, facts, one).failoverSlots?.includes(name),
  );
  if (lacking.length === 0) return undefined;
  if (failover && server.isFull && !server.reservesConnections)
    return {
      because: `the slot ${name} has no copy on ${lacking.join(', ')}, because clients use all connections, and the worker that copies it needs one`,
      remedy: `shrink the clients' pools, and set reserved_connections: ${reservedConnections} in the option settings`,
    };
  if (failover)
    return {
      because: `the slot ${name} has no copy on ${lacking.join(', ')} yet`,
      remedy: `let its consumer read, and see that those hosts replicate (${docPage('postgresql/slots')})`,
    };
  const psql = `runuser -u postgres -- psql -p ${input.options.port} replication=database`;
  return {
    because: `a change of primary would lose the slot ${name}`,
    remedy: server.slotState.canSync
      ? `while its consumer is stopped: ${psql} -c 'ALTER_REPLICATION_SLOT "${name}" (FAILOVER)'`
      : `slots survive from version 17 on (${docPage('postgresql/slots')})`,
  };
};

const heldBack = (seen: Seen): Finding | undefined => {
  const absent = awaitedVoters(seen).filter((one) => !streamsBySlot(seen, one));
  return absent.length === 0 || usableSlots(seen).length === 0
    ? undefined
    : {
        because: `the consumers of failover slots wait for ${absent.join(', ')}`,
        remedy:
          'see that those hosts replicate, that their agents run, and that max_replication_slots has room',
      };
};

const ofPrimary = (seen: Seen): readonly Finding[] => {
  const slots = consumerSlots(seen.server.slotState);
  return [
    ...slots.map((slot) => behind(seen, slot)),
    heldBack(seen),
    ...slots.map((slot) => unprotected(seen, slot)),
  ].filter((finding) => finding !== undefined);
};

/** Slots stay on a former primary, where no client looks for them. */
const ofReplica = (seen: Seen): readonly Finding[] => {
  const { all, sendsFeedback } = seen.server.slotState;
  return all
    .filter(({ name, isLogical, synced }) => (isLogical ? !synced : !name.startsWith('hostkeel_')))
    .filter((slot) => slot.pid === null && slot.from !== null && !slotsInTheWay(seen).includes(slot))
    .map(({ name, pinsRows }) => ({
      isDegraded: pinsRows && sendsFeedback,
      because: `nobody reads the slot ${name}, which ${pinsRows && sendsFeedback ? "holds up the primary's VACUUM" : 'keeps WAL'}`,
      remedy: dropping(name),
    }));
};

const say = defineCheck(
  'slots',
  'member',
  'no slot that is lost, near its limit, or abandoned on a replica',
  'that consumers apply what they read',
);

export const slotsVerdict = (seen: Seen): CheckVerdict => {
  const { facts, observed, server } = seen;
  const isPrimary = !server.readOnly || isHolder(facts, memberOf(observed)?.server);
  const findings = isPrimary ? ofPrimary(seen) : ofReplica(seen);
  const finding = findings.find(({ isDegraded }) => isDegraded) ?? findings[0];
  const slots = consumerSlots(server.slotState);
  const measured = slots.length > 0 && {
    measure: {
      name: 'slot_retained_bytes',
      help: 'The most WAL that one logical slot keeps on this server. Absent without such a slot.',
      value: Math.max(...slots.map((slot) => keptBytes(seen, slot))),
    },
  };
  if (finding === undefined) {
    const found = slots.map(({ name }) => name).join(', ') || (isPrimary ? 'the primary' : 'none');
    return { ...say('pass', found, 'the server was asked'), ...measured };
  }
  const { isDegraded, because, remedy } = finding;
  return {
    ...say(isDegraded ? 'degraded' : 'pass', because, remedy),
    ...measured,
    warning: { kind: 'limits', because, remedy },
  };
};
