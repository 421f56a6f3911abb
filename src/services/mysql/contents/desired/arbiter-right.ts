/**
 * Takes the right to change read_only from Orchestrator (the takeover rule in docs/internals/protocol.md). The primary revokes it, and
 * each server then ends the sessions that may have kept it. Pure.
 */

import type { Want } from '../../../../model/want.ts';
import { grantsRight } from '../../../../protocol/terms/arbiter-right.ts';
import { note } from '../../desired/steps.ts';
import { when } from '../../dialect/conditional.ts';
import {
  arbiterUsers,
  endedNote,
  hasEndedSessions,
  isGranted,
  lastGrantingEpoch,
  sessionsOf,
} from '../arbiter-right.ts';
import { quoteGrantee } from '../names.ts';
import type { ArbiterRight } from '../observed.ts';
import { type ContentContext, local, replicated } from './steps.ts';

const revokeWants = (context: ContentContext, { grants }: ArbiterRight): readonly Want[] => {
  const { stage, input, facts } = context;
  const ended = endedNote(input.service);
  const because = 'Orchestrator may not change read_only: only the agents make a server writable';
  const statements = grants.map(
    ({ account, privilege }) => `REVOKE ${privilege} ON *.* FROM ${quoteGrantee(account)}`,
  );
  return [
    ...(ended.isEmpty(facts.state) ? [] : [note(stage, 'granted', { notes: ended.clear() }, because)]),
    ...replicated(context, 'revoke', statements, because),
  ];
};

/** Orchestrator commits nothing, so no kill ends a wait for a replica. It logs in again by itself. */
const sessionWants = (context: ContentContext, { sessions }: ArbiterRight): readonly Want[] => {
  const { stage, input, facts, present } = context;
  const mayBeGranted = facts.peers.some(({ status }) => grantsRight(status, input.service));
  if (mayBeGranted || hasEndedSessions(input.service, facts)) return [];
  const because = 'a session of Orchestrator keeps the rights that it had at its login';
  const open = sessionsOf(arbiterUsers(facts, present.server));
  const kills = sessions.flatMap((id) => when(`EXISTS (${open} AND id = ${id})`, `KILL CONNECTION ${id}`));
  const notes = endedNote(input.service).write({ after: lastGrantingEpoch(facts) });
  return [
    ...(kills.length === 0 ? [] : [local(context, 'disconnect', kills, because)]),
    note(stage, 'ended', { notes }, because),
  ];
};

export const arbiterRightWants = (context: ContentContext): readonly Want[] => {
  const right = context.contents.arbiterRight;
  if (right === undefined) return [];
  return isGranted(right) ? revokeWants(context, right) : sessionWants(context, right);
};
