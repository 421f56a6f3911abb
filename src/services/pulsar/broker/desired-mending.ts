/** Deletes the topics of the canary that have lost a ledger. They hold nothing of value, and brokers create them again. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { declareReport } from '../../../model/report.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { note } from '../../common/desired-steps.ts';
import { type LostPart, policiesTopic } from './canary-ledgers.ts';
import { canaryNamespace } from './canary-topics.ts';
import { adminCall } from './desired-call.ts';
import type { Observed } from './observed.ts';

export const brokerReport = declareReport('A broker', {
  canaryLost: field.flag("a topic of the canary has lost a ledger; its owner's agent deletes it"),
});

export const mendedNote = declareNote('<service>.mended', "The last deletion of the canary's lost topics", {
  at: field.number('when it began, Unix ms'),
});

const timeoutMs = 10_000;
/** Time for the other agents to delete what their brokers own. */
const pauseMs = 10_000;

const pathOf = ({ kind, topic }: LostPart): string =>
  kind === 'schema' ? `schemas/${canaryNamespace}/${topic}/schema` : `persistent/${canaryNamespace}/${topic}`;

export const mendingStages = (
  service: string,
  { state, at }: Facts,
  { admin, lostParts = [] }: Observed,
): readonly DesiredStage[] => {
  const { at: last } = mendedNote(service).read(state);
  const isDue = last === undefined || Math.abs(at.wall - last) >= pauseMs;
  if (admin === undefined || lostParts.length === 0 || !isDue) return [];
  const name = `${service}/canary-ledgers`;
  const because = 'no running bookie has one of its ledgers, and it holds only test messages';
  const deletion = (part: LostPart): Want =>
    adminCall(admin, {
      id: `${name}/api.call/${part.kind}-${part.topic}`,
      method: 'DELETE',
      path: `${pathOf(part)}?force=true&authoritative=true`,
      timeoutMs,
      // Another broker owns it, or has deleted it.
      accept: [307, 404],
      because,
    });
  // To delete a topic, a broker reads its policies.
  const first = lostParts.filter(({ topic }) => topic === policiesTopic);
  return [
    sideStage({ service, name, timeoutMs }, [
      { kind: 'do', step: note(name, mendedNote(service).write({ at: at.wall }), because) },
      ...(first.length > 0 ? first : lostParts).map(deletion),
    ]),
  ];
};
