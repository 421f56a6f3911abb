/** Closes the clients' sessions before Orchestrator's takeover (the session rule in docs/internals/protocol.md). Pure. */

import { sessionsNote } from '../../../../failover/switchover/sessions.ts';
import type { DesiredStage } from '../../../../model/want.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { closeSessions } from '../../../common/replication/sessions.ts';
import { note } from '../../desired/steps.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { sessionsOf } from './fence.ts';

/** Stage `<service>/sessions`. It tries once: a lock that stops it stops the takeover too, which is then given up. */
export const takeoverStages = (input: Input, { blockers, server }: Observed): readonly DesiredStage[] => {
  if (!blockers?.closing || server.kind === 'unknown') return [];
  const name = `${input.service}/sessions`;
  const because = "Orchestrator's takeover is next";
  const sessions = sessionsOf(input, server.value);
  const notes = sessionsNote().write({ id: blockers.inquiry.id, phase: 'closed' });
  const wants = [
    ...(server.value.readOnly ? [] : [closeSessions(name, { ...sessions, attempt: true }, because)]),
    note(name, 'sessions-closed', { notes }, because),
  ];
  return [{ ...sideStage({ service: input.service, name, timeoutMs: 10_000 }, wants), withoutBackoff: true }];
};
