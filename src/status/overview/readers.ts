/** How the read replicas and the delayed one are shown among the servers. Pure. */

import { showDuration } from '../../lib/quantity.ts';
import { noAction } from '../../model/remedies.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { findingOf } from './server-problems.ts';
import type { Server } from './servers.ts';

/** The delayed replica keeps its former source until the new primary's binary logs reach back to it. */
const turning = (server: Server, service: string): Server => {
  const problem = {
    state: 'catching up',
    severity: 'degraded',
    because: 'it applies what it received from the former primary, and then turns to the new one',
    remedy: noAction,
    is: [`role ${service}`],
  } as const;
  return {
    ...server,
    row: { ...server.row, state: problem.state },
    problems: [findingOf(server.host, problem)],
  };
};

/** For a replica that is no voter. `primary`: its address. */
export const asReader = (server: Server, service: string, primary: string | undefined): Server => {
  const {
    passive,
    delaySeconds,
    halted,
    replicatesFrom = primary,
  } = serverReport.anyAge(server.host, service);
  if (passive === undefined) return server;
  const role =
    delaySeconds === undefined ? 'read replica' : `delayed replica (${showDuration(delaySeconds * 1_000)})`;
  const parts = (server.row.parts ?? [])
    .filter((part) => !serviceReport.anyAge(server.host, part.service).spare)
    .map((part) => (part.service === service ? { ...part, role } : part));
  const row = { ...server.row, parts, readReplica: true } as const;
  if (delaySeconds === undefined) return { ...server, row };
  const delayed = { ...server, row: { ...row, delaySeconds } };
  const turns = row.state === 'stopped' && replicatesFrom !== primary && halted === undefined;
  return turns ? turning(delayed, service) : delayed;
};
