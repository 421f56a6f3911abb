/** The wants that close the clients' sessions before a planned step (the session rule in docs/internals/protocol.md). Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { StepKinds } from '../../../model/step.ts';
import { routerNoticeMs } from '../../../model/verdict.ts';
import type { DoWant, Want } from '../../../model/want.ts';
import { sessionsNote } from '../../../operations/switchover/sessions.ts';
import { doStep, waitFor } from '../wants.ts';
import { note } from './steps.ts';

export const closeSessions = (stage: string, how: StepKinds['sessions.close'], because: string): DoWant =>
  doStep(stage, 'clients', { kind: 'sessions.close', ...how, because });

/** Before a restart of PostgreSQL's primary. */
export const drainPoolers = (
  stage: string,
  target: StepKinds['sessions.close']['target'],
  because: string,
): DoWant => closeSessions(stage, { protocol: 'postgresql', target, spared: [], onlyPoolers: true }, because);

/**
 * What comes before the primary's claim that changes the durability; empty once it is done. It is done once in an epoch, so a claim
 * that keeps failing costs the clients nothing more. `first` runs while they are still served.
 */
export const beforeChange = (
  { stage, facts }: { readonly stage: string; readonly facts: Facts },
  { ends: epoch, because }: { readonly ends: number; readonly because: string },
  sessions: StepKinds['sessions.close'],
  ...first: readonly Want[]
): readonly Want[] => {
  const id = `${lastKnown(facts.members)?.value.incarnation}/${epoch}`;
  const since = facts.at.wall;
  const noted = sessionsNote().read(facts.state);
  const enter = (phase: 'holding' | 'closed'): readonly Want[] => [
    note(stage, `sessions-${phase}`, { notes: sessionsNote().write({ id, phase, epoch, since }) }, because),
    waitFor('local', 'the server is read again', ['the server'], because),
  ];
  // Routers are told only by the facts of the next pass.
  if (noted.id !== id) return [...first, ...enter('holding')];
  if (noted.phase === 'closed') return [];
  const closing = closeSessions(stage, { ...sessions, afterMs: routerNoticeMs, attempt: true }, because);
  return [closing, ...enter('closed')];
};
