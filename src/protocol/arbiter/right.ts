/**
 * Decides whether Orchestrator can still make a server writable (the takeover rule in docs/internals/protocol.md). Only then does a server
 * get time to claim, or a successor wait for one. Pure.
 */

import type { RoleRecord, VotersEntry } from '../../model/roles.ts';
import { lastActivated } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { arbiterRightReport, grantsRight } from '../terms/arbiter-right.ts';
import type { RoleInput } from '../terms/types.ts';
import { reportsOf } from '../terms/voters.ts';

/** Whether the active epoch and every later claim record that the right is gone. An epoch that the reading lacks may not. */
export const recordsNoTakeovers = (record: RoleRecord | undefined): boolean => {
  const opened = record && lastActivated(record);
  if (record === undefined || opened === undefined) return false;
  const epochs = record.writers.filter(({ epoch }) => epoch >= opened.epoch);
  return epochs.every(({ epoch, noTakeovers }) => noTakeovers && epoch < opened.epoch + epochs.length);
};

const hasRightAgain = (input: RoleInput, instance: string): boolean => {
  const status = reportsOf(input, instance);
  const { arbiterRight } = arbiterRightReport.anyAge(status, input.service);
  return arbiterRight === 'held' || grantsRight(status, input.service);
};

/** Whether no takeover can have made a server writable: the record says so, and no voter says otherwise. */
export const rulesOutTakeovers = (input: RoleInput, record: RoleRecord): boolean =>
  recordsNoTakeovers(record) &&
  !newestVoters(record)?.members.some(({ instance }) => hasRightAgain(input, instance));

/**
 * Whether a new claim records that the right is gone. The first to do so needs the word of every voter. Later ones inherit it, because
 * only a primary grants the right, and an agent that would records nothing in its claim.
 */
export const claimsNoTakeovers = (
  input: RoleInput,
  record: RoleRecord | undefined,
  { members }: VotersEntry,
): boolean =>
  (record !== undefined && rulesOutTakeovers(input, record)) ||
  members.every(
    ({ instance }) =>
      arbiterRightReport.fresh(reportsOf(input, instance), input.service).arbiterRight === 'gone',
  );
