/** What an agent publishes about its database server, on which the other agents base their decisions. Pure. */

import * as z from 'zod';
import { field } from '../../model/fields.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { peerStatus } from '../../model/peer.ts';
import type { ReportOf, ServiceReports } from '../../model/report.ts';
import { declareReport } from '../../model/report.ts';
import { durabilityShape } from './durability-report.ts';
import { inSyncShape } from './in-sync-set.ts';
import { serviceReport } from './service-report.ts';
export const serverReport = declareReport('A replicated database server', {
  dialect: field.text('mariadb, mysql or postgresql'),
  version: serviceReport.fields.version,
  server: field.text('the identity of its data; absent without a data directory of this cluster'),
  adopted: field.flag('its data was adopted, or restored from a backup'),
  blank: field.boolean('it has no transactions'),
  readOnly: field.boolean('absent if the server does not answer'),
  executed: field.text('the position that it has applied'),
  received: field.text('whether what it has received is applied, pending or unknown'),
  replicatesFrom: field.text('the address of its source'),
  streams: field.flag('its receiver is connected'),
  lagSeconds: field.number('absent where replication does not run'),
  halted: field.text(
    '`broken` if replication needs new data or a repair by hand, `stopped` for any other stop',
  ),
  backlog: z
    .object({
      gtids: z.string(),
      transactionsLeft: z.number(),
      secondsLeft: z.number(),
      stillSeconds: z.number(),
    })
    .partial()
    .describe(
      'what its applier has left once nothing more arrives, with an estimate or for how long it has stood still',
    ),
  durability: durabilityShape.describe('its part in durable commits; absent if it does not answer'),
  inSync: inSyncShape.describe('its part in the in-sync set'),
  port: field.number('the port of the server'),
  elects: z
    .enum(['first', 'backstop'])
    .describe('whether the agents elect at once, or after Orchestrator; absent if this agent takes no part'),
  castsNoVote: field.flag('this agent leaves the replacement of a dead primary to Orchestrator'),
  switchesOver: field.flag(
    'this agent performs switchovers itself, although the cluster has an Orchestrator',
  ),
  goesFirst: field.flag('this agent does not wait for Orchestrator after a crash or the loss of a host'),
  noStore: z
    .enum(['brief', 'lasting'])
    .describe('beside Orchestrator: the agent cannot read the role store, and whether that has lasted 4 s'),
  down: field.flag("the server's unit does not run"),
  starts: field.flag('it is down, and is starting again with little to replay'),
  givesWay: field.flag('it has crashed, and its agent keeps it down for a successor'),
  full: field.flag('the server has no connection left for its agent'),
  held: field.flag('it is read-only, and an operator wants that'),
  leased: field.flag('it is read-only, and has the lease on which it would become writable'),
  passive: field.text('why it acknowledges no commit, and is promoted only by an operator'),
  lacks: field.list('what the data or the primary has, and this server cannot offer; it is promoted last'),
  failoverSlots: z
    .array(z.string())
    .describe('the logical slots that it has, or would have as the primary; absent if it cannot copy any'),
  differs: field.list("the settings whose effective values are not the primary's"),
  delaySeconds: field.number('how far it stays behind the primary on purpose'),
  delayedSince: field.number('when it became the delayed replica, Unix ms'),
  declined: field.text('the id of the switchover that this host has given up'),
  blockers: z
    .object({
      id: z.string(),
      found: z.array(z.string()),
      behind: z.boolean().optional(),
      catchesUp: z.boolean().optional(),
    })
    .describe(
      'its answer to the inquiry `id` before a switchover: the clients in the way, whether it is too far behind, and whether it has yet to nearly catch up',
    ),
  checkpoint: z
    .object({ running: z.boolean(), doneFor: z.string().optional() })
    .describe(
      'of a primary that checkpoints before a switchover: whether it does so now, and for which inquiry it has finished',
    ),
  dataBytes: field.number('the size of a copy of its data, once that is measured'),
  awaitsData: field.flag(
    'it has no server and an empty data directory, which is filled once there is a primary',
  ),
  restoring: field.text('for people: how far the restore with which the cluster begins has come'),
  rebuilds: field.flag('it is about to get new data, or is getting it'),
  rejoins: field.flag('it is a former primary that repairs itself, and needs no operator'),
  mayNeedCopy: field.flag(
    'it is a former primary that may have to repair itself with a copy before it can acknowledge',
  ),
  needsCopy: field.flag('it has saved its errant transactions, and can acknowledge only after a copy'),
  awaitsReplica: field.flag(
    'it is the primary, and stays read-only to give a copy, because no other voter could acknowledge',
  ),
  nearlyFull: field.flag('on a replica: under 5 % of its disk is free'),
  hasSource: field.flag('its configuration has the option `source`'),
  source: z
    .object({
      host: z.string(),
      physical: z.literal(true).exactOptional(),
      copying: z.literal(true).exactOptional(),
      lagSeconds: z.number().exactOptional(),
      seenAt: z.number().exactOptional(),
      missing: z.number().exactOptional(),
      missingBytes: z.number().exactOptional(),
    })
    .describe(
      "on a standby's primary: its source, whether the first copy is under way, its lag, when that last answered, and how many transactions or bytes were missing then",
    ),
});

export type ServerReport = ReportOf<typeof serverReport>;

/** What a peer reports about its server now. Nothing, if its status is stale. */
export const freshServer = (
  input: { readonly peers: readonly PeerAnswer[]; readonly service: string },
  instance: string | undefined,
): ServerReport => serverReport.fresh(peerStatus(input, instance), input.service);

/** Finds the service that has a primary: the one that publishes a server identity. */
export const serviceOf = (status: Pick<PeerStatus, 'services'>): string | undefined =>
  Object.keys(status.services).find((name) => serverReport.anyAge(status, name).server !== undefined);

/** What a host publishes about the server of that service, however old. */
export const serverIn = (services: ServiceReports = {}): ServerReport =>
  serverReport.anyAge({ services }, serviceOf({ services }) ?? '');

/** The replication lag of a host's server, s. Infinite if its replication does not run. */
export const lagOf = (services: ServiceReports): number =>
  serverIn(services).lagSeconds ?? Number.POSITIVE_INFINITY;
