/** Builds the loop that holds back the answers to commits that wait for replicas. */

import { HeldAnswers, type HeldAnswersDeps } from '../../guard/answers/held-answers.ts';
import type { Clock } from '../../host/clock/port.ts';
import { libnftables } from '../../host/nftables/libnftables.ts';
import { ssSockets } from '../../host/sockets/ss.ts';
import { KeptConnections } from '../../host/sql/kept.ts';
import { mysql2Sql } from '../../host/sql/mysql2.ts';
import { withPostgres } from '../../host/sql/postgres.ts';
import type { Facts } from '../../model/facts.ts';
import { defaultTerms } from '../../model/lease.ts';
import type { Log } from '../../model/log.ts';
import { lastKnown } from '../../model/reading.ts';
import { createPeers } from '../../providers/peers/index.ts';
import type { RunningAgent } from '../agent.ts';
import { askPeers, observedDatabase } from '../parts.ts';
import type { Opened } from './open.ts';

/** How long the loop keeps its connection, ms. Commits that wait may leave the server no room for another. */
const connectionMs = 3_600_000;

export const askerWithOwnConnection = (clock: Clock): HeldAnswersDeps['ask'] => {
  const mysql = mysql2Sql(clock, undefined, new KeptConnections(connectionMs));
  const sql = withPostgres(mysql, new KeptConnections(connectionMs));
  return (socket, queries, limits) =>
    sql.query(
      { socket, kept: true },
      queries.map((query) => [query]),
      limits,
    );
};

/** A pass that cannot tell leaves the last server in force. */
const primaryIn = (agent: Pick<RunningAgent, 'facts' | 'assembled'>): HeldAnswersDeps['primary'] => {
  let seen: Facts | undefined;
  let primary: ReturnType<HeldAnswersDeps['primary']> = 'unknown';
  return () => {
    const { facts } = agent;
    if (facts === undefined || facts === seen) return primary;
    seen = facts;
    const database = observedDatabase(agent);
    const guarded = database?.serverToGuard(facts);
    if (guarded === 'unknown') return primary;
    const claim = lastKnown(facts.roles)?.value.writers.find(({ epoch }) => epoch === guarded?.epoch);
    const waits = claim && database?.commitWaits(facts, claim);
    primary = guarded && waits && { ...waits, start: guarded.start };
    return primary;
  };
};

export const heldAnswersOf = ({ adapters, agent }: Opened, log: Log): HeldAnswers => {
  const { clock, processes } = adapters;
  const { deadlineMs } = defaultTerms;
  return new HeldAnswers({
    clock,
    log,
    ask: askerWithOwnConnection(clock),
    nftables: libnftables(),
    sockets: ssSockets(processes),
    primary: primaryIn(agent),
    askForReports: () => {
      const parts = { agent, peers: (config: typeof agent.config) => createPeers(config, adapters) };
      const limits = { signal: AbortSignal.timeout(deadlineMs), deadlineMs };
      askPeers(parts, agent.facts, { wake: true }, limits).catch(() => undefined);
    },
  });
};
