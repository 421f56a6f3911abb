/** A server's part in a switchover by the agents (the election rule in docs/internals/protocol.md). Pure. */

import type { SwitchoverOrder } from '../../../model/election.ts';
import type { Facts } from '../../../model/facts.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import { type Inquiry, unclaimedMs } from '../../../model/switchover.ts';
import { knownClaim } from '../../../protocol/record/epochs.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { Gtids } from '../../../protocol/terms/types.ts';
import type { ServerView } from './driver.ts';
import { resigningNote } from './notes.ts';
export const ordersIn = ({
  switchover,
  peers,
}: Pick<Facts, 'switchover' | 'peers'>): readonly SwitchoverOrder[] =>
  [switchover, ...peers.map(({ status }) => status?.switchover)].filter((order) => order !== undefined);

export const inquiriesIn = ({ inquiry, peers }: Pick<Facts, 'inquiry' | 'peers'>): readonly Inquiry[] =>
  [inquiry, ...peers.map(({ status }) => status?.inquiry)].filter((one) => one !== undefined);

/** How long the successor of a switchover may take to apply the primary's last commits, ms. */
const catchUpMs = 2_000;

/** Whether this server has been read-only for as long as a successor may take to claim. */
const isOverdue = (service: string, { election, writability, at }: Facts): boolean =>
  election?.elects === 'backstop' && at.mono - (writability?.[service]?.since ?? at.mono) >= unclaimedMs;

/**
 * The switchover that this host gives up: as a primary that has tried, and is still writable or has waited too long, or as a
 * successor that lags.
 */
export const declinedOrder = (
  service: string,
  facts: Facts,
  server: NonNullable<ServerView['state']>,
  gtid: Gtids,
): string | undefined => {
  const orders = ordersIn(facts);
  const tried = orders.find((order) => order.id === resigningNote(service).read(facts.state).id);
  if (!server.readOnly || (tried !== undefined && isOverdue(service, facts))) return tried?.id;
  const { outage } = facts.election ?? {};
  const self = lastKnown(facts.identity)?.value.instance;
  const order = orders.find((one) => one.to === self && one.epoch === outage?.epoch);
  const top = knownClaim(facts);
  if (order === undefined || top === undefined || outage?.cause !== 'closed') return undefined;
  const { executed = '' } = serverReport.fresh(peerStatus(facts, top.holder.instance), service);
  const isLate = facts.at.mono - outage.causeSince >= catchUpMs;
  return isLate && !gtid.contains(server.executed, executed) ? order.id : undefined;
};
