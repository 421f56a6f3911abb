/**
 * Stage `<service>/checkpoint`: before a switchover the primary writes its dirty buffers while its clients go on, so that its shutdown has
 * few left. After a promotion it does so at once. Pure.
 */

import type { DesiredStage } from '../../../model/want.ts';
import type { ServerReport } from '../../../protocol/terms/server-report.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { inquiriesIn } from '../../common/replication/switchover.ts';
import { evenFull, evenPaused, waitFor } from '../../common/wants.ts';
import { checkpointNote } from '../notes.ts';
import { placesOf } from '../places.ts';
import type { ServerState } from './observed.ts';
import { checkpointSession } from './places.ts';
import { noteStep, type Pass, sqlStep } from './steps.ts';

type Seen = Omit<Pass, 'stage'> & { readonly server: ServerState };

/** The session goes on after the agent has left it. */
const detach = `SET application_name = '${checkpointSession}'; SET client_connection_check_interval = 0`;

/** Each checkpoint writes what became dirty during the one before. */
const statements = [
  detach,
  // No loop: after a minor upgrade of its package, the running server may be unable to load PL/pgSQL.
  'CHECKPOINT; CHECKPOINT; CHECKPOINT',
];

/** How long a pass waits for them, and how often it looks afterwards; ms. */
const attemptMs = 1_000;
const lookMs = 500;

export const checkpointReport = ({ input, facts, server }: Seen): NonNullable<ServerReport['checkpoint']> => {
  const { id, redo } = checkpointNote(input.service).read(facts.state);
  const running = server.isCheckpointing;
  return { running, ...(id !== undefined && !running && redo !== server.redo && { doneFor: id }) };
};

/**
 * The server spreads its first checkpoint over minutes. Until that ends, its crash recovery and every rewind from it begin at its last
 * restartpoint, and before version 16 pg_rewind misreads its timeline. The replicas attach first, because commits wait for them.
 */
const afterPromotion = (seen: Seen): readonly DesiredStage[] => {
  const { server } = seen;
  const { service } = seen.input;
  const commits = server.acknowledgers > 0 || server.standbyNames === '';
  const isDue = commits && server.redoTimeline < server.timeline && !server.isCheckpointing;
  if (!isDue) return [];
  const stage = `${service}/checkpoint`;
  const because = 'this timeline has no checkpoint yet';
  const step = sqlStep({ ...seen, stage }, 'first', [detach, 'CHECKPOINT'], because, { attemptMs });
  return [sideStage({ service, name: stage, timeoutMs: 60_000, because }, [step])];
};

export const checkpointStages = (seen: Seen): readonly DesiredStage[] => {
  const { input, facts, server } = seen;
  const { service } = input;
  // The same on every pass, if several hosts ask at once.
  const [id] = inquiriesIn(facts)
    .flatMap((inquiry) => (inquiry.checkpoints ? [inquiry.id] : []))
    .toSorted();
  if (server.readOnly) return [];
  if (id === undefined) return afterPromotion(seen);
  if (checkpointReport(seen).doneFor === id) return [];
  const pass = { ...seen, stage: `${service}/checkpoint` };
  const noted = checkpointNote(service);
  const because = 'a switchover will stop the server';
  const steps = [
    ...(noted.read(facts.state).id === id
      ? []
      : [noteStep(pass, noted.write({ id, redo: server.redo }), because)]),
    ...(server.isCheckpointing ? [] : [sqlStep(pass, 'checkpoint', statements, because, { attemptMs })]),
  ];
  const wait = waitFor('barrier', 'its dirty buffers are written', [placesOf(input).unit], because);
  const wants = [...steps.map(evenPaused).map(evenFull), { ...wait, due: facts.at.mono + lookMs }];
  return [sideStage({ service, name: pass.stage, timeoutMs: 60_000, because }, wants)];
};
