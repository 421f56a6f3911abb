/** The answer to a load balancer's probe, from the server's current state and the role record. Pure. */

import type { Serving } from '../../../model/verdict.ts';
import type { ActivationNote } from '../../../protocol/terms/types.ts';
import type { RecordedRole } from '../../common/replication/recorded-role.ts';
import type { ServerState } from '../observed.ts';
import { haltOf } from './desired/broken.ts';

/** A primary is writable and recorded; a replica is read-only, and streams from the recorded primary. */
const servingNow = (server: ServerState, role: RecordedRole): Serving => {
  const nothing = (because: string): Serving => ({ primary: false, replica: false, because });
  if (role.kind === 'unknown' || role.kind === 'undecided') return nothing(role.because);
  if (role.kind === 'writer') {
    return server.readOnly
      ? nothing(`it holds epoch ${role.epoch} but is read-only`)
      : {
          primary: true,
          replica: false,
          because: `it holds epoch ${role.epoch} and ${server.standby ? 'follows the source' : 'is writable'}`,
        };
  }
  if (!server.readOnly)
    return nothing(`another server holds epoch ${role.epoch}, but this server is writable`);
  const { replication } = server;
  if (replication?.io !== 'running' || replication.sql !== 'running')
    return {
      ...nothing('replication does not run'),
      ...(replication && { receives: replication.io === 'running' }),
      ...haltOf(server),
    };
  if (role.address !== undefined && replication.host !== role.address) {
    return nothing(`it replicates from ${replication.host}, the primary is ${role.address}`);
  }
  const { lagSeconds } = replication;
  if (lagSeconds === undefined) return nothing('its lag is not known');
  const because = `it replicates from ${replication.host}, ${lagSeconds} s behind`;
  return { primary: false, replica: true, lagSeconds, because };
};

/** Whether replication is only briefly interrupted. False if an operator stopped it, or the applier has failed. */
const isInterrupted = (
  { readOnly, replication }: ServerState,
  role: RecordedRole,
  isDrained: boolean,
): boolean => {
  if (!readOnly || replication === undefined || replication.applierError !== '') return false;
  const { io, sql, error, host } = replication;
  const isMoving = isDrained || role.kind !== 'replica' || (role.address ?? host) !== host;
  return isMoving || error !== '' || (io !== 'stopped' && sql !== 'stopped');
};

/** `isDrained`: the agent has stopped the receiver for a failover. */
export const evaluateServing = (server: ServerState, role: RecordedRole, isDrained = false): Serving => {
  const now = { ...servingNow(server, role), ...(server.connections?.isFull && { full: true as const }) };
  return !now.replica && isInterrupted(server, role, isDrained) ? { ...now, interrupted: true } : now;
};

/** The answer when a full server has refused the agent too. Such a primary still commits for its clients; the guard covers its lease. */
export const servingWhenFull = (role: RecordedRole, opening: ActivationNote | undefined): Serving => ({
  primary: role.kind === 'writer' && opening?.epoch === role.epoch && opening.phase === 'open',
  replica: false,
  full: true,
  because: 'too many connections',
});
