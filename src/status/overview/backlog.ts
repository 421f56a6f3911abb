/** What a replica has received and not applied yet, and about how long that will take. Pure. */

import { showDuration } from '../../lib/quantity.ts';
import { counted } from '../../lib/style.ts';
import type { OverviewBacklog } from '../../model/overview.ts';
import { backlogReport } from '../../operations/backlog/report.ts';
import { awaitedBacklog } from '../../operations/backlog/successors.ts';
import { statusesOf } from '../../operations/switchover/snapshot.ts';
import type { ServerReport } from '../../protocol/terms/server-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { successorLagSeconds } from '../../protocol/terms/voters.ts';
import type { Host, OverviewInput } from './input.ts';

export interface Backlog {
  /** Which transactions, and for how long. */
  readonly what: string;
  /** `1200 transactions left, about 40s`. */
  readonly left: string;
}

/** No more digits than an estimate has. */
const roughly = (seconds: number): string => {
  const step = seconds <= 10 ? 1 : seconds <= 120 ? 5 : 60;
  return showDuration(Math.ceil(seconds / step) * step * 1_000);
};

const paceText = ({ secondsLeft, stillSeconds }: NonNullable<ServerReport['backlog']>): string => {
  if (stillSeconds !== undefined) return `the current one has taken ${showDuration(stillSeconds * 1_000)}`;
  return secondsLeft === undefined ? 'no estimate yet' : `about ${roughly(secondsLeft)}`;
};

/** A replica's backlog after a failover. Undefined if an operator has only stopped its receiver under a writable primary. */
export const backlogOf = ({ status }: Host, primary: Host, service: string): Backlog | undefined => {
  const { backlog, replicatesFrom, durability } = serverReport.anyAge(status, service);
  if (backlog === undefined) return undefined;
  const stays = primary.status?.serving?.primary === true && replicatesFrom === primary.member.address;
  if (stays && durability?.received?.final !== true) return undefined;
  const count = backlog.transactionsLeft;
  const amount = count === undefined ? 'transactions' : counted(count, 'transaction');
  const pace = paceText(backlog);
  return { what: `${backlog.gtids}, ${pace}`, left: `${amount} left, ${pace}` };
};

/** While the primary takes writes: what a failover would wait for, and whether writers are slowed. `text` is for the cluster's sentence. */
export const evaluateBacklog = (
  input: OverviewInput,
  primary: Host,
  service: string,
  survives: boolean | undefined,
): { readonly backlog: OverviewBacklog | undefined; readonly text: string } => {
  const awaited = awaitedBacklog({ facts: input.facts, statuses: statusesOf(input), service });
  const { commitDelayMs = 0, delayedFor, maxBacklogSeconds } = backlogReport.anyAge(primary.status, service);
  const limit = maxBacklogSeconds ?? successorLagSeconds;
  const waits =
    survives && awaited && (awaited.seconds > Math.min(limit, successorLagSeconds) || commitDelayMs > 0)
      ? ` A failover would wait about ${roughly(Math.max(1, awaited.seconds))} for ${awaited.instance} to apply its backlog.`
      : '';
  const slowed =
    commitDelayMs > 0
      ? ` Writers are being slowed by up to ${commitDelayMs} ms a commit, to bring ${delayedFor} within max_backlog (${showDuration(limit * 1_000)}).`
      : '';
  return {
    backlog: awaited && { seconds: awaited.seconds, instance: awaited.instance, commitDelayMs },
    text: `${waits}${slowed}`,
  };
};

/** For the cluster's sentence, while no server takes writes. */
export const catchingUpText = (hosts: readonly Host[], primary: Host, service: string): string =>
  hosts
    .flatMap((host) => {
      const backlog = backlogOf(host, primary, service);
      return backlog === undefined ? [] : [` ${host.name} is catching up: ${backlog.left}.`];
    })
    .join('');
