/** Holds a server's restart to the maintenance window, unless that restart may be a repair. */

import type { Facts } from '../../../model/facts.ts';
import { isOpen, windowAt } from '../../../model/maintenance.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import type { UnitWant } from '../../../model/want.ts';
import { activationOf, highestClaim } from '../../../protocol/record/epochs.ts';
import { newestVoters } from '../../../protocol/record/voters/listed.ts';
import type { Observed, ServerState } from '../observed.ts';
import { haltOf } from '../replication/desired/broken.ts';
import type { ConfigInput } from './config-file.ts';

/** A receiver that is reconnecting does not count: a failover must not set off the restarts that wait. */
const isBroken = (server: ServerState): boolean => haltOf(server).halted === 'broken';

const cannotAcknowledge = (server: ServerState, record: RoleRecord | undefined): boolean =>
  server.lacksSemiSync === true && record !== undefined && highestClaim(record)?.lossless !== undefined;

/** A primary is read-only from the middle of its switchover on, but is needed until its successor is active. */
const isMoving = (record: RoleRecord | undefined, self: string | undefined): boolean => {
  const top = record && highestClaim(record);
  if (record === undefined || top === undefined) return false;
  return top.holder.instance === self || activationOf(record, top.epoch) === undefined;
};

export const withWindow = (
  unit: UnitWant,
  { options, marker }: ConfigInput,
  { at, roles, identity }: Facts,
  { server }: Observed,
): UnitWant => {
  if (options.maintenance_window === undefined || unit.restart === 'free' || server.kind === 'unknown')
    return unit;
  const record = lastKnown(roles)?.value;
  if (
    server.value.serverId !== marker?.serverId ||
    isBroken(server.value) ||
    cannotAcknowledge(server.value, record)
  )
    return unit;
  const times = windowAt(options.maintenance_window, at.wall);
  const window = { times, isOpen: isOpen(times, at.wall) };
  // A single server has no successor, so its restart is left to a person.
  if (record !== undefined && newestVoters(record)?.members.length === 1) return unit;
  const waits = unit.restart === 'governed' && isMoving(record, lastKnown(identity)?.value.instance);
  return { ...unit, window: waits ? { times, isOpen: false } : window };
};
