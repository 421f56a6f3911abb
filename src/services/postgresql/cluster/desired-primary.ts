/** The wants of the primary: its promotion, its quorum, the replicas' login, and its stop for a switchover. Pure. */

import { historyName } from '../../../lib/postgresql-wal.ts';
import { applicationTimeouts } from '../../../model/postgresql-session.ts';
import { lastKnown } from '../../../model/reading.ts';
import { scramVerifiers, secretTag } from '../../../model/secret.ts';
import { pauseInForce } from '../../../model/state.ts';
import type { ClientSessions } from '../../../model/switchover.ts';
import type { DoWant, Want } from '../../../model/want.ts';
import { nameOfVoter } from '../../../protocol/record/digest.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { activate, noteActivation } from '../../common/replication/activation.ts';
import type { Decided, ReplicationDriver } from '../../common/replication/driver.ts';
import { inIncarnation, resigningNote, unattachedNote } from '../../common/replication/notes.ts';
import { beforeChange, closeSessions } from '../../common/replication/sessions.ts';
import { evenPaused, refuse } from '../../common/wants.ts';
import { uniqueOf } from '../desired-data.ts';
import { replicatorNote, warningsNote } from '../notes.ts';
import { placesOf } from '../places.ts';
import { asked } from '../settings.ts';
import { holdingBack } from '../slots/settings.ts';
import { replicatorPassword } from './connection.ts';
import { memberPlacesOf, replicator } from './places.ts';
import { positions, withTag } from './position.ts';
import type { Context } from './present.ts';
import { isHolder, isPromoting, memberOf, otherWitnesses, reportBy } from './reports.ts';
import { quorumNames, settingSteps } from './role-settings.ts';
import type { Pass } from './steps.ts';
import { fenceStep, memberStep, noteStep, removeStep, sqlStep, untilServer, writeStep } from './steps.ts';

/**
 * ms for the last checkpoint before a switchover, and for the shutdown. After that the server is killed, which loses no commit. Both
 * and an election fit into the life of the order.
 */
const resignMs = { checkpoint: 5_000, shutdown: 5_000 };

export const quorumSteps = (
  context: Context,
  isLossless = activeEpoch(context.facts)?.lossless !== undefined,
): readonly DoWant[] =>
  settingSteps(
    context,
    isLossless
      ? {
          synchronous_standby_names: quorumNames(context),
          synchronous_commit: asked(context.input)['synchronous_commit'] ?? 'on',
          ...holdingBack(context),
        }
      : { synchronous_standby_names: '', ...holdingBack(context) },
    isLossless ? 'a commit waits for the voters that are in sync' : 'commits do not wait in this epoch',
  );

/** A replica that is ahead of its own primary shows that the primary has lost WAL, as after a restore of its disk. */
const lostWal = ({ input, facts, server }: Context): readonly Want[] =>
  otherWitnesses(input, facts).flatMap((voter) => {
    const lacks =
      positions.lacks(server.executed, reportBy(input, facts, voter.instance).executed ?? '') ?? [];
    return lacks.length === 0
      ? []
      : [
          refuse(
            `this server lacks what it has sent to ${nameOfVoter(voter)}: ${lacks.join(', ')}`,
            'wait for the election of another primary: agent status',
          ),
        ];
  });

export const promotionWants = (context: Context, decision: Decided<'open'>): readonly Want[] => {
  const { input, facts, observed, member, server, role } = context;
  const { epoch, because } = decision;
  const history = `${placesOf(input).data}/pg_wal/${historyName(server.timeline)}`;
  const warnings = warningsNote(input.service);
  const notes = {
    ...unattachedNote(input.service).write(inIncarnation(facts, { epoch })),
    ...(server.logsWarnings ? warnings.write({ start: role.local.start }) : warnings.clear()),
  };
  const tagging = [
    noteStep(context, notes, because),
    writeStep(
      context,
      history,
      withTag(server.history, role.local.start.slice(0, 8)),
      'the next timeline gets a tag',
    ),
    removeStep(context, memberPlacesOf(input).unpromoted, because),
  ];
  return [
    ...lostWal(context),
    ...(member.phase === 'blank' ? [memberStep(context, { ...member, phase: 'member' }, because)] : []),
    ...activate(facts, role, decision, {
      before: [...quorumSteps(context), ...(isPromoting(observed) ? [] : tagging)],
      target: memberPlacesOf(input).target,
      statements: [['SELECT pg_promote(true, 1) WHERE pg_is_in_recovery()']],
      until: untilServer(context, 'the server is writable', because),
    }),
  ];
};

/** pg_rewind reads the primary's files, and needs a checkpoint on its timeline. */
const rewindGrants = [
  `GRANT pg_checkpoint TO ${replicator}`,
  `GRANT CONNECT ON DATABASE postgres TO ${replicator}`,
  `GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) TO ${replicator}`,
];

/** pg_rewind and the worker that copies slots use ordinary connections, and leave them idle for a while. */
const sessionRights = [
  `DO $$ BEGIN IF to_regrole('pg_use_reserved_connections') IS NOT NULL THEN GRANT pg_use_reserved_connections TO ${replicator}; END IF; END $$`,
  ...applicationTimeouts.map((name) => `ALTER ROLE ${replicator} SET ${name} = 0`),
  `DO $$ BEGIN IF current_setting('transaction_timeout', true) IS NOT NULL THEN ALTER ROLE ${replicator} SET transaction_timeout = 0; END IF; END $$`,
];

/** This commit waits for no replica, because none may be able to log in without it. */
const replicatorWants = (context: Context): readonly Want[] => {
  const { input, facts, server, role } = context;
  const noted = replicatorNote(input.service);
  const password = replicatorPassword(facts);
  if (password === undefined) return [];
  const set = `${secretTag(password)} ${role.local.start}`;
  if (server.hasReplicator && noted.read(facts.state).set === set) return [];
  const because = 'replicas log in with the key replication';
  const statements = [
    'SET synchronous_commit = local',
    "SET lock_timeout = '1s'",
    'BEGIN',
    `DO $$ BEGIN CREATE ROLE ${replicator}; EXCEPTION WHEN duplicate_object THEN END $$`,
    [
      `ALTER ROLE ${replicator} LOGIN REPLICATION PASSWORD '`,
      ...scramVerifiers(password, uniqueOf(facts, noted.key)),
      "'",
    ],
    ...rewindGrants,
    ...sessionRights,
    'COMMIT',
  ];
  return [
    sqlStep(context, 'replicator', statements, because),
    noteStep(context, noted.write({ set }), because),
  ];
};

/** Once the journal may have missed a warning, it proves nothing about this start any more. */
const warningsWants = (context: Context): readonly Want[] => {
  const noted = warningsNote(context.input.service);
  return context.server.logsWarnings || noted.isEmpty(context.facts.state)
    ? []
    : [evenPaused(noteStep(context, noted.clear(), 'its warnings may no longer reach the journal'))];
};

export const serveWants = (context: Context, { epoch, noted }: Decided<'serve'>): readonly Want[] => [
  ...(noted ? [] : [noteActivation(context.facts, context.role, epoch, 'open')]),
  ...quorumSteps(context),
  ...warningsWants(context),
  ...replicatorWants(context),
];

const sessionsOf = ({ input }: Context): ClientSessions => ({
  protocol: 'postgresql',
  target: memberPlacesOf(input).target,
  spared: [replicator],
});

/** It shortens the shutdown, during which clients wait. */
const lastCheckpoint = (context: Context, because: string): Want =>
  evenPaused(sqlStep(context, 'checkpoint', ['CHECKPOINT'], because, { attemptMs: resignMs.checkpoint }));

export const changeWants =
  (context: Context): ReplicationDriver['beforeChange'] =>
  (change) =>
    beforeChange(context, change, sessionsOf(context), lastCheckpoint(context, change.because));

/** For a primary that still has its lease. */
export const plannedStop = (
  context: Context,
  because: string,
  ...before: readonly Want[]
): readonly Want[] => [
  lastCheckpoint(context, because),
  ...before,
  fenceStep(context, context.role.local.start, because, resignMs.shutdown),
];

export const resignWants = (context: Context, { order, because }: Decided<'resign'>): readonly Want[] =>
  plannedStop(
    context,
    because,
    closeSessions(context.stage, { ...sessionsOf(context), attempt: true }, because),
    noteStep(context, resigningNote(context.input.service).write({ id: order.id }), because),
  );

/** How long a primary may let every login time out, ms. */
const hungMs = 20_000;

/** The senders of a hung postmaster go on, so the replicas never vote against it. Its own agent stops it instead. */
export const hungWants = (pass: Pass): readonly Want[] => {
  const { input, facts, observed } = pass;
  const outage = facts.election?.outage;
  const start = lastKnown(observed.unit)?.value.invocation;
  const isHung =
    observed.cluster?.isSilent && outage?.cause === 'hung' && facts.at.mono - outage.causeSince >= hungMs;
  const mayMove =
    otherWitnesses(input, facts).length > 0 && pauseInForce(facts.state.pause, facts.at) === undefined;
  return isHung && mayMove && start && isHolder(facts, memberOf(observed)?.server)
    ? [fenceStep(pass, start, `it has taken no login for ${hungMs / 1_000} s`)]
    : [];
};
