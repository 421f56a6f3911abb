/** Records a cluster's origin and the parts of its change-over, and holds the restarts of those during a pause. Pure. */

import { areAllUpgraded } from '../../../cluster/members/upgraded.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { isNoted } from '../../../model/note.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { PulsarOrigin } from '../../../model/roles.ts';
import type { UnitState } from '../../../model/units.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { encode } from '../../../protocol/record/entries.ts';
import { noteStage, sideStage } from '../../common/desired-stage.ts';
import { create, note, waitFor } from '../../common/desired-steps.ts';
import { evenPaused } from '../../common/wants.ts';
import { goalOf } from '../security/goal.ts';
import type { Security } from '../security/observed.ts';
import { acceptsOn } from '../security/posture.ts';
import { dueChanges, isClosed, isPaused, type Outlook, objectionTo, obstacleNow } from './change-over.ts';
import type { Finding } from './observe.ts';
import {
  type Change,
  entryOf,
  hasMade,
  newOrigin,
  originNote,
  recordedIn,
  taskOf,
  unrecorded,
  watchNote,
} from './origin.ts';

type Input = ProfileInput<object>;

export const hasEnsemble = ({ config }: Input): boolean =>
  Object.values(config.services).some(({ profile }) => profile === 'zookeeper');

const recording = (
  stage: string,
  { identity, at }: Facts,
  subject: Change | PulsarOrigin,
  because: string,
): readonly Want[] => {
  const instance = lastKnown(identity)?.value.instance;
  if (instance === undefined)
    return [waitFor('barrier', 'the identity of this host is known', ['identity'], 'it was never read')];
  const entry = { v: 1, epoch: 1, instance, at: new Date(at.wall).toISOString() } as const;
  const more =
    typeof subject === 'string'
      ? { service: taskOf(subject) }
      : { service: taskOf('origin'), origin: subject };
  return create(stage, encode.once({ ...entry, ...more }), because);
};

export const deciding = (input: Input, facts: Facts, finding: Finding): readonly Want[] => {
  const { service } = input;
  if ('kind' in finding) return [finding];
  // The record of an existing group stays as it is.
  if (finding.defaults === 0 && !hasEnsemble(input))
    return [
      {
        kind: 'do',
        step: note(service, originNote(service).write({ origin: unrecorded }), 'the cluster exists'),
      },
      waitFor('local', "the cluster's origin is noted", [service], 'the next pass reads it'),
    ];
  const because = finding.tls ? 'a new cluster has TLS' : `no TLS by default: ${finding.because}`;
  return recording(service, facts, finding, because);
};

/** Keeps the record and the note alike. The record lacks the origin if the cluster begins again on the same hosts. */
export const remembering = (input: Input, facts: Facts): readonly DesiredStage[] => {
  const { service } = input;
  const { roles, state } = facts;
  const origin = recordedIn(lastKnown(roles)?.value);
  const noted = originNote(service).read(state).origin;
  const name = `${service}/origin`;
  if (roles.kind === 'known' && origin === undefined && noted?.defaults)
    return [
      sideStage({ service, name, timeoutMs: 60_000 }, deciding({ ...input, service: name }, facts, noted)),
    ];
  const notes = origin && originNote(service).write({ origin });
  return notes === undefined || isNoted(state, notes)
    ? []
    : [noteStage(service, 'origin', notes, 'it keeps its defaults while the role store cannot be read')];
};

/** The watch outlasts the agent, and goes on during a pause. */
export const watching = (
  service: string,
  { state }: Facts,
  outlook: Outlook | undefined,
): readonly DesiredStage[] => {
  const notes =
    outlook?.watch && watchNote(service).write({ since: outlook.watch.since, outsiders: outlook.outsiders });
  if (notes === undefined || isNoted(state, notes)) return [];
  const name = `${service}/watch`;
  const step = note(name, notes, 'plain ports close only where no outsider has been seen');
  return [sideStage({ service, name, timeoutMs: 10_000 }, [evenPaused({ kind: 'do', step })])];
};

/** All entries go into one pass, so that a server restarts once for them. */
export const changingOver = (
  { service, config }: Input,
  facts: Facts,
  origin: PulsarOrigin,
  outlook: Outlook | undefined,
): readonly DesiredStage[] => {
  // An origin that only this host has noted is recorded first.
  const isRecorded = origin.defaults === 0 || recordedIn(lastKnown(facts.roles)?.value) !== undefined;
  if (facts.roles.kind !== 'known' || !isRecorded || !areAllUpgraded(facts)) return [];
  const restarting =
    outlook === undefined || obstacleNow(config, facts, outlook) !== undefined
      ? []
      : dueChanges(config, origin).filter((one) => objectionTo(one, config, facts, outlook) === undefined);
  // What the options have closed stays so when they are left out.
  const kept = (['servers', 'clients'] as const).filter(
    (change) => origin.tls && !hasMade(origin, change) && isClosed(change, config, facts),
  );
  const name = `${service}/change-over`;
  const wants = [...new Set([...restarting, ...kept])].flatMap((change) =>
    recording(name, facts, change === 'tls' ? newOrigin(undefined, 1) : change, 'the cluster changes over'),
  );
  const steps = wants.filter(({ kind }) => kind === 'do');
  return wants.length === 0
    ? []
    : [sideStage({ service, name, timeoutMs: 60_000 }, [...steps, ...wants.slice(-1)])];
};

interface Running {
  readonly origin?: PulsarOrigin | undefined;
  readonly unit?: Reading<UnitState>;
  readonly security?: Security;
}

/** `input` has the defaults. A restart counts as the change-over's if the process is older, or still takes other connections. */
export const heldWhilePaused = (
  { service, config }: Input,
  facts: Facts,
  { unit, security }: Running,
  stages: readonly DesiredStage[],
): readonly DesiredStage[] => {
  const record = lastKnown(facts.roles)?.value;
  const entry = entryOf(record, 'servers') ?? entryOf(record, 'settings');
  if (entry === undefined || !isPaused(facts)) return stages;
  const { serves, posture } = goalOf(config, service);
  const runs = security?.runs;
  const isBehind =
    ((unit && lastKnown(unit)?.value.startedAt) ?? 0) < Date.parse(entry.at) ||
    serves.some((link) => acceptsOn(runs, link) !== acceptsOn(posture, link)) ||
    posture.speaks.some((link) => !runs?.speaks.includes(link));
  const held = (want: Want): Want =>
    want.kind === 'unit' && want.restart === 'governed' && !want.urgent
      ? {
          ...want,
          restart: 'held',
          restartBecause: 'the change-over waits while the cluster or one of its hosts is paused',
          restartRemedy: 'agent resume --cluster',
        }
      : want;
  return isBehind ? stages.map((stage) => ({ ...stage, wants: stage.wants.map(held) })) : stages;
};
