/** Builders for the steps of a member. Pure. */

import type { Facts } from '../../../model/facts.ts';
import type { Fenceable } from '../../../model/lease.ts';
import { enforcement } from '../../../model/lease.ts';
import type { NoteWrites } from '../../../model/note.ts';
import type { Text } from '../../../model/secret.ts';
import type { SqlTarget, StepKinds } from '../../../model/step.ts';
import type { DoWant, WaitWant } from '../../../model/want.ts';
import { note, write } from '../../common/desired-steps.ts';
import { doStep, removeForGood, waitFor } from '../../common/wants.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { account, placesOf } from '../places.ts';
import type { MemberFile } from './observed.ts';
import { memberPlacesOf } from './places.ts';
import { serverOf } from './reports.ts';

/** One pass of one stage. */
export interface Pass {
  readonly stage: string;
  readonly input: Input;
  readonly facts: Facts;
  readonly observed: Observed;
}

export const sqlStep = (
  { stage, input }: Pass,
  subject: string,
  statements: readonly (string | Text)[],
  because: string,
  { replies, ...limits }: Pick<StepKinds['sql.run'], 'attemptMs'> & Pick<SqlTarget, 'replies'> = {},
): DoWant =>
  doStep(stage, subject, {
    kind: 'sql.run',
    target: { ...memberPlacesOf(input).target, ...(replies && { replies }) },
    statements: statements.map((one) => (typeof one === 'string' ? [one] : one)),
    because,
    ...limits,
  });

export const writeStep = ({ stage }: Pass, path: string, text: string, because: string): DoWant =>
  write(stage, path, account, text, because);

export const removeStep = ({ stage }: Pass, path: string, because: string): DoWant =>
  removeForGood(stage, path, because);

export const noteStep = ({ stage }: Pass, notes: NoteWrites, because: string): DoWant => ({
  kind: 'do',
  step: note(stage, notes, because),
});

export const memberStep = (pass: Pass, member: MemberFile, because: string): DoWant =>
  writeStep(pass, memberPlacesOf(pass.input).member, `${JSON.stringify(member)}\n`, because);

export const untilServer = ({ input }: Pass, until: string, because: string): WaitWant =>
  waitFor('local', until, [placesOf(input).unit], because);

/** SIGINT is the fast shutdown. It ends all sessions at once, and answers no commit that waits. */
export const fencingOf = (input: Input, stragglers: readonly number[] = []): Omit<Fenceable, 'start'> => {
  const { unit, data } = placesOf(input);
  const { target, unpromoted } = memberPlacesOf(input);
  return {
    unit,
    socket: target.socket,
    closing: [],
    stop: {
      signal: 'SIGINT',
      unless: [unpromoted, `${data}/standby.signal`],
      ...(stragglers.length > 0 && { stragglers }),
    },
  };
};

/** A shutdown waits until their consumers have confirmed everything. */
const logicalSenders = (observed: Observed): readonly number[] =>
  (serverOf(observed)?.slotState.all ?? []).flatMap(({ isLogical, pid }) => (isLogical && pid ? [pid] : []));

export const fenceStep = (
  { stage, input, observed }: Pass,
  start: string,
  because: string,
  withinMs: number = enforcement.fenceMs,
): DoWant =>
  doStep(stage, start, {
    kind: 'server.close',
    ...fencingOf(input, logicalSenders(observed)),
    start,
    withinMs,
    because,
    evenPaused: true,
  });
