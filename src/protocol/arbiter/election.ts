/** What Orchestrator changes in the agents' election (the election rule in docs/internals/protocol.md). Pure. */

import type { Election, Outage, OutageCause } from '../../model/election.ts';
import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { highestClaim, lastActivated } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import type { ElectionInput } from '../terms/election-input.ts';
import { freshServer, type ServerReport, serverReport } from '../terms/server-report.ts';
import type { RoleInput } from '../terms/types.ts';
import { chainedTo } from './takeovers.ts';

/**
 * Whether the agents go first after that epoch. `replicas`: the reports of all voters but the lost one. An agent that waits for the
 * arbiter keeps the old order, because it may take no part in elections at all. So does a server that is not known to be read-only: after
 * an aborted recovery, the successor would have to wait for it.
 */
export const agentsGoFirst = (opened: ClaimEntry, replicas: readonly ServerReport[]): boolean =>
  opened.lossless !== undefined &&
  replicas.every(({ goesFirst, readOnly }) => goesFirst && readOnly === true);

/** `holder`: the report about the lost server. A crashed one that is not kept down may be back before a successor could be. */
export const isSkipped = (
  input: ElectionInput,
  record: RoleRecord,
  cause: OutageCause,
  holder: ServerReport | undefined,
): boolean => {
  const opened = lastActivated(record);
  const lost = highestClaim(record)?.holder.instance;
  const replicas = (newestVoters(record)?.members ?? [])
    .filter(({ instance }) => instance !== lost)
    .map(({ instance }) =>
      instance === input.self ? serverReport.decode(input.own) : freshServer(input, instance),
    );
  const staysAway = cause === 'silent' || (cause === 'down' && holder?.givesWay === true && holder.goesFirst);
  return staysAway && opened !== undefined && agentsGoFirst(opened, replicas);
};

/**
 * How long the arbiter has to name a successor, from the beginning of the outage; ms. The whole fence wait comes after the claim
 * where the store renews leases too, and where the agent of a hung server does. An unreachable arbiter may be replacing a leader
 * that was lost with the primary's host. A hung server takes no leader with it. One that has resigned may look alive to the arbiter.
 */
export const headStartMs = (
  { roleStore, arbiter, election }: RoleInput,
  { cause, skipsArbiter }: Outage,
): number => {
  if (election?.elects !== 'backstop' || skipsArbiter) return 0;
  if (cause === 'resigned' || (cause === 'hung' && arbiter?.kind === 'unknown')) return 0;
  return roleStore === 'ssm' && cause !== 'hung' ? 11_000 : 9_000;
};

export const hasChained = (input: RoleInput, record: RoleRecord, address: string): boolean =>
  input.election?.elects === 'backstop' && chainedTo(input, record).includes(address);

/** Whether an operator has excluded the server from promotion in the arbiter. */
export const isBarred = ({ arbiter }: Pick<RoleInput, 'arbiter'>, address: string): boolean =>
  arbiter?.kind === 'known' &&
  arbiter.value.servers.some((s) => s.address.host === address && (s.barred === true || s.excluded === true));

/** The arbiter has not answered since this agent started, and no other agent has seen a primary either. */
export const isStarting = (before: Election | undefined, { arbiter, peers }: ElectionInput): boolean =>
  (before === undefined || before.isColdStart === true) &&
  arbiter?.kind === 'unknown' &&
  peers.every(({ status }) => status?.ballot === undefined || status.ballot.noPrimarySeen === true);

export const seesReadOnly = ({ arbiter }: ElectionInput, address: string | undefined): boolean =>
  arbiter?.kind === 'known' &&
  arbiter.value.servers.some((s) => s.address.host === address && s.alive && s.readOnly);
