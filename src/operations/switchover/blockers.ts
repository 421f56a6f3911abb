/** Reads what the primary and its successor have answered to an inquiry before a switchover (docs/failover.md). Pure. */
import * as z from 'zod';
import { showDuration } from '../../lib/quantity.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { declareReport } from '../../model/report.ts';
import { type Inquiry, type Objection, type SwitchoverPlan, stallSeconds } from '../../model/switchover.ts';
import { diskReport } from '../../protocol/terms/disk-report.ts';
import { serverReport, serviceOf } from '../../protocol/terms/server-report.ts';
import { statusesOf } from './snapshot.ts';

export const rollbacksReport = declareReport('A primary of MariaDB or MySQL before a switchover', {
  largeTransactions: z
    .array(z.object({ connection: z.number(), rows: z.number(), seconds: z.number(), isIdle: z.boolean() }))
    .readonly()
    .default([])
    .describe('while there is an inquiry: the open transactions that have changed many rows'),
});

export interface Answers {
  /** Both have answered. */
  readonly complete: boolean;
  readonly blockers: readonly Objection[];
  /** The successor has a backlog, which disconnecting a client would not clear. */
  readonly behind: boolean;
  /** The successor has a smaller backlog, for which the writes would stall too. */
  readonly catchesUp?: true;
  /** For the plan: the transactions whose rollback would take long. They block nothing. */
  readonly rollbacks?: readonly string[];
}

const forced = (to: string): string => `agent switchover --to ${to} --force --yes`;

const rollbacksOn = (instance: string, status: PeerStatus | undefined, service: string): readonly string[] =>
  rollbacksReport.fresh(status, service).largeTransactions.map(({ connection, rows, seconds, isIdle }) => {
    const transaction = `${isIdle ? 'an idle' : 'a running'} transaction, open for ${showDuration(seconds * 1_000)}`;
    return `connection ${connection} on ${instance} has changed ${rows.toLocaleString('en')} rows in ${transaction}: unless it ends first, it is rolled back, and writes may stall until that is done`;
  });

export const answersTo = ({ id, from, to }: Inquiry, facts: Facts, own: PeerStatus): Answers => {
  const statuses = statusesOf({ facts, own });
  const answerOf = (instance: string) => {
    const { blockers } = serverReport.anyAge(statuses.get(instance), serviceOf(own) ?? '');
    return blockers?.id === id ? blockers : undefined;
  };
  const foundOn = (instance: string) => answerOf(instance)?.found;
  const objections = (instance: string, what: string): readonly Objection[] =>
    (foundOn(instance) ?? []).map((found) => ({
      because: `${instance} could not ${what}: ${found}`,
      remedy: `wait until that has ended, or disconnect it: ${forced(to)}`,
    }));
  const rollbacks = rollbacksOn(from, statuses.get(from), serviceOf(own) ?? '');
  return {
    complete: foundOn(from) !== undefined && foundOn(to) !== undefined,
    blockers: [...objections(from, 'become read-only'), ...objections(to, 'apply the last commits')],
    behind: answerOf(to)?.behind === true,
    ...(answerOf(to)?.catchesUp && { catchesUp: true }),
    ...(rollbacks.length > 0 && { rollbacks }),
  };
};

/** How far the primary is with the checkpoints that the inquiry asks for. `idle`: it is not seen working on them. */
export const checkpointStateOf = (
  { id, from }: Inquiry,
  facts: Facts,
  own: PeerStatus,
): 'done' | 'running' | 'idle' => {
  const status = statusesOf({ facts, own }).get(from);
  const service = serviceOf(own) ?? '';
  const { checkpoint } = serverReport.fresh(status, service);
  if (checkpoint?.doneFor === id) return 'done';
  return checkpoint?.running && !diskReport.anyAge(status, service).diskStalled ? 'running' : 'idle';
};

export const noCheckpoint = ({ from, to }: SwitchoverPlan): Objection => ({
  because: `${from.instance} does not complete a checkpoint, so its shutdown may be slow`,
  remedy: `mend its disk or its agent, or accept the stall: ${forced(to.instance)}`,
});

/** The objection to a successor's backlog. `--force` does not help, because the agents give up after that time anyway. */
export const backlogOf = ({ to }: SwitchoverPlan): Objection => ({
  because: `${to.instance} needs more than ${stallSeconds} s to apply what it has received, and writes would stall meanwhile`,
  remedy: 'try again when it has caught up',
});

/** Objects if the target began to shut down, or stopped answering, during the inquiry. */
export const goneMeanwhile = ({ to }: SwitchoverPlan, facts: Facts | undefined): readonly Objection[] => {
  const peer = facts?.peers.find(({ instance }) => instance === to.instance);
  if (peer === undefined || (peer.status !== undefined && peer.status.notice?.kind !== 'shutdown')) return [];
  const what = peer.status === undefined ? 'has stopped answering' : 'is shutting down';
  return [{ because: `${to.instance} ${what}`, remedy: 'try again, or name another host with --to' }];
};
