/** Switches whether this server's commits wait for replicas (docs/durability.md). Only a primary's may. Pure. */

import type { Want } from '../../../../model/want.ts';
import { knownClaim } from '../../../../protocol/record/epochs.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { sql, waitFor } from '../../desired/steps.ts';
import { startWaiting, stopWaiting, type Waiting } from '../../dialect/semi-sync.ts';
import { isStalled } from '../durability.ts';
import type { RoleContext } from './context.ts';
import { disconnectWant } from './fence.ts';

/**
 * `semi-sync` begins only once a replica acknowledges, or all commits would stall until its time-out. At an activation the
 * replicas are not connected yet, so their option counts.
 */
const hasReplica = ({ input, facts, present }: RoleContext): boolean =>
  facts.peers.some((peer) => {
    const { durability, passive } = serverReport.anyAge(peer?.status, input.service);
    if (passive !== undefined || durability === undefined) return false;
    return present.server.readOnly
      ? durability.capable && durability.wanted === 'semi-sync'
      : durability.acknowledges;
  });

/** How the holder of the highest epoch is to wait; undefined if it is not. */
export const waitingOf = (context: RoleContext): Waiting | undefined => {
  const { input, facts, present } = context;
  const lossless = knownClaim(facts)?.lossless;
  if (lossless !== undefined) return lossless;
  // MySQL loads the plugin at its start. Until its pending restart, a server must still become writable and count as
  // healthy.
  if (input.options.durability !== 'semi-sync' || present.server.lacksSemiSync === true) return undefined;
  return present.server.semiSyncSource || hasReplica(context) ? {} : undefined;
};

const waitsAs = ({ present: { server } }: RoleContext, { acks }: Waiting): boolean =>
  server.semiSyncSource &&
  (server.semiSync?.waitsForever ?? false) === (acks !== undefined) &&
  (server.semiSync?.acks ?? 1) === (acks ?? 1);

export const startWaitingWants = (context: RoleContext, waiting: Waiting): readonly Want[] => {
  const { stage, input, dialect } = context;
  const because = `durability: ${waiting.acks === undefined ? 'semi-sync' : 'lossless'}, on the primary`;
  return waitsAs(context, waiting)
    ? []
    : [sql(stage, 'semi-sync', input.options.socket, startWaiting(dialect.name, waiting), because)];
};

/**
 * Turns semi-sync off on a server that is not the primary. That would answer a waiting commit with OK, so the server is
 * fenced first.
 */
export const stopWaitingWants = (context: RoleContext): readonly Want[] => {
  const because = 'only the primary may wait for replicas';
  if (!context.present.server.semiSyncSource) return [];
  return [
    disconnectWant(context, because),
    waitFor('local', "the server's state is read again", [context.dialect.unit], because),
  ];
};

/** Sets how commits wait on the holder of the highest epoch, before it becomes writable and afterwards. */
export const primaryWaitingWants = (context: RoleContext): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const waiting = waitingOf(context);
  if (waiting !== undefined) return startWaitingWants(context, waiting);
  return present.server.semiSyncSource
    ? [sql(stage, 'semi-sync', input.options.socket, stopWaiting(dialect.name), 'durability: async')]
    : [];
};

/** A replicated statement would wait without end, and the whole pass with it. */
export const wouldStall = ({ present: { server } }: RoleContext): boolean => {
  const { semiSync, semiSyncSource } = server;
  return (
    semiSyncSource &&
    semiSync?.waitsForever === true &&
    (semiSync.replicas < semiSync.acks || isStalled(server))
  );
};
