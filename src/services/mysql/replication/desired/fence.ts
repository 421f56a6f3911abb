/** The wants that fence this host's server in a pass (the fencing rule in docs/internals/protocol.md). Pure. */

import { adminUser } from '../../../../model/admin-port.ts';
import type { Fenceable } from '../../../../model/lease.ts';
import { enforcement } from '../../../../model/lease.ts';
import type { ClientSessions } from '../../../../model/switchover.ts';
import type { Want } from '../../../../model/want.ts';
import { ownUsers } from '../../accounts/wanted.ts';
import { disconnecting } from '../../dialect/fencing.ts';
import type { ServerState } from '../../observed.ts';
import type { Input } from '../../options.ts';
import type { RoleContext } from './context.ts';

/** No lease ends meanwhile, so a read-only server that is only slow gets longer than F before it is killed, ms. */
const disconnectMs = 10_000;

const closeWant = (
  { stage, input, dialect, present }: RoleContext,
  subject: string,
  how: { readonly closing: Fenceable['closing']; readonly withinMs: number; readonly because: string },
): Want => ({
  kind: 'do',
  step: {
    id: `${stage}/server.close/${subject}`,
    kind: 'server.close',
    unit: dialect.unit,
    start: present.start,
    socket: input.options.socket,
    evenPaused: true,
    ...how,
  },
});

export const sessionsOf = ({ options }: Input, server: ServerState): ClientSessions => ({
  protocol: 'mysql',
  target: { socket: options.socket },
  spared: ownUsers(server),
});

/** Makes a writable server read-only and disconnects its clients, as the guard does. If that fails, kills the server. */
export const fenceWant = (context: RoleContext, because: string): Want =>
  closeWant(context, 'close', { closing: context.dialect.closing, withinMs: enforcement.fenceMs, because });

/**
 * For a former primary that is read-only: disconnects its clients, and stops it from waiting for replicas. If a client's
 * commit waits, kills the server instead. The agent's accounts stay connected: Orchestrator may be in the middle of a takeover.
 */
export const disconnectWant = (context: RoleContext, because: string, keepsWaiting = false): Want => {
  // A session on the admin port can write, as root's can.
  const own = ownUsers(context.present.server).filter((user) => user !== adminUser);
  const closing = disconnecting(context.dialect.name, own, keepsWaiting);
  return closeWant(context, 'disconnect', { closing, withinMs: disconnectMs, because });
};
