/** Stage `<service>/in-sync`: each agent stores the in-sync set, and the primary's changes it. Pure. */

import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { field } from '../../../model/fields.ts';
import { declareNote, isNoted } from '../../../model/note.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import type { UnitState } from '../../../model/units.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { isNearlyFull } from '../../../operations/disk/decide.ts';
import { decideInSync, type InSyncDecision } from '../../../protocol/durability/in-sync/decide.ts';
import type { PrimaryState } from '../../../protocol/durability/in-sync/evidence.ts';
import { type ReplicaState, whyUnfit } from '../../../protocol/durability/in-sync/fitness.ts';
import { hasHeardSets, setToKeep } from '../../../protocol/durability/in-sync/follow.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { type InSyncSet, inSyncFields, mutedIn, standsIn } from '../../../protocol/terms/in-sync-set.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { RoleInput } from '../../../protocol/terms/types.ts';
import { sideStage } from '../desired-stage.ts';
import { evenPaused, waitFor } from '../wants.ts';
import { currentNote, inIncarnation, lostStateNote, mayHaveForgotten } from './notes.ts';
import { note } from './steps.ts';

type Input = Pick<ProfileInput<unknown>, 'service' | 'config'>;

export const inSyncNote = declareNote('<service>.in-sync', 'The newest in-sync set that this agent knows', {
  ...inSyncFields,
  incarnation: field.text('to which the epoch belongs'),
});

export const unfitNote = declareNote(
  '<service>.unfit',
  'On the primary: the replicas that are not fit to acknowledge',
  {
    start: field.text("the epoch, and systemd's id of the server's start"),
    since: z.record(z.string(), z.number()).describe('by instance, ms since boot'),
  },
);

export const notedSet = (facts: BaseFacts, service: string): InSyncSet | undefined => {
  const noted = currentNote(facts, inSyncNote(service));
  if (noted === undefined) return undefined;
  const { incarnation: _, ...set } = noted;
  return set;
};

const heardBy = ({ service, config }: Input, facts: BaseFacts) => {
  const incarnation = lastKnown(facts.members)?.value.incarnation ?? '';
  return { ...facts, service, cluster: config.cluster.name, incarnation };
};

const knownSet = (input: Input, facts: BaseFacts): InSyncSet | undefined =>
  setToKeep(heardBy(input, facts), notedSet(facts, input.service));

/** The voters that may not acknowledge the commits of the newest activated epoch. */
export const mutedVoters = (input: Input, facts: BaseFacts): readonly string[] => {
  const opened = activeEpoch(facts);
  return opened?.lossless === undefined ? [] : mutedIn(knownSet(input, facts), opened.epoch);
};

/** A set that the agent has forgotten may have muted it. */
export const isMuted = (input: Input, facts: BaseFacts): boolean =>
  currentNote(facts, lostStateNote(input.service)) !== undefined ||
  mutedVoters(input, facts).includes(lastKnown(facts.identity)?.value.instance ?? '');

/** Goes by the set on disk: a stand-in must remember that it has acknowledged. */
export const isStandIn = (facts: BaseFacts, service: string): boolean => {
  const epoch = activeEpoch(facts)?.epoch ?? 0;
  return standsIn(notedSet(facts, service), epoch, lastKnown(facts.identity)?.value.instance ?? '');
};

export interface OwnServer {
  readonly mute: boolean;
  readonly unit: Reading<UnitState>;
  /** Undefined for a primary, and for a server that does not answer. */
  readonly replica: Omit<ReplicaState, 'isMuted'> | undefined;
}

/** The unit of a replica holds its stop up until the server has left the set, and so do a shutdown and a new root. */
const isStopping = ({ roles, identity, notice }: BaseFacts, unit: OwnServer['unit']): boolean => {
  if (activeEpoch({ roles })?.holder.instance === lastKnown(identity)?.value.instance) return false;
  const isGoing = notice?.kind === 'shutdown' || notice?.kind === 'root';
  return isGoing || (unit.kind === 'known' && unit.value.active === 'deactivating');
};

export const publishInSync = (
  input: Input,
  facts: BaseFacts,
  { mute, unit, replica }: OwnServer,
): Published => {
  const set = notedSet(facts, input.service);
  const unfit = isStopping(facts, unit)
    ? 'stopping'
    : replica && whyUnfit({ ...replica, isMuted: isMuted(input, facts) });
  const isAsked = set?.muted.includes(lastKnown(facts.identity)?.value.instance ?? '') === true;
  return serverReport.write({
    inSync: {
      ...(set && { set }),
      ...(isAsked && mute && { mute }),
      ...(mayHaveForgotten(facts, input.service) && { forgot: true }),
      ...(unfit !== undefined && { unfit }),
    },
    ...(replica?.room && isNearlyFull(replica.room) && { nearlyFull: true }),
  });
};

/** A fit replica has not converged until it acknowledges again, so that no other one restarts before. */
export const untilInSync = (
  input: Input,
  facts: BaseFacts & Parameters<typeof serverReport.own>[0],
  primary: string,
): readonly Want[] =>
  isMuted(input, facts) && serverReport.own(facts, input.service).inSync?.unfit === undefined
    ? [
        waitFor(
          'barrier',
          'it is in the in-sync set again',
          [primary],
          'a majority of the agents must store that first',
        ),
      ]
    : [];

const stageName = (service: string): string => `${service}/in-sync`;

const startOf = ({ acknowledged, local }: RoleInput): string => `${acknowledged?.epoch} ${local.start}`;

export interface Primary {
  readonly role: RoleInput;
  readonly state: PrimaryState;
}

export const inSyncDecision = (facts: BaseFacts, { role, state }: Primary): InSyncDecision | undefined => {
  const { start, since = {} } = unfitNote(role.service).read(facts.state);
  return decideInSync(role, state, start === startOf(role) ? since : {});
};

const setText = ({ muted, out, standIns }: InSyncSet): string =>
  [
    ...muted.map(
      (one) => `${one} ${out.includes(one) ? 'is outside the in-sync set' : 'may not acknowledge'}`,
    ),
    ...standIns
      .filter((one) => !muted.includes(one))
      .map((one) => `${one} acknowledges, although it runs an older series`),
  ].join(', ') || 'all voters are in sync';

const storing = (service: string, facts: BaseFacts, set: InSyncSet): Want =>
  evenPaused(
    note(
      stageName(service),
      `set-${set.number}`,
      { notes: inSyncNote(service).write(inIncarnation(facts, set)) },
      setText(set),
    ),
  );

/** A replica's progress wakes nobody, so the primary looks again after this time, ms. */
const againMs = 2_000;

const primaryWants = (facts: BaseFacts, primary: Primary): readonly Want[] => {
  const decision = inSyncDecision(facts, primary);
  if (decision === undefined) return [];
  const { next, unfitSince: since, pending, due } = decision;
  const { service } = primary.role;
  const unfit = unfitNote(service);
  const notes =
    Object.keys(since).length === 0 ? unfit.clear() : unfit.write({ start: startOf(primary.role), since });
  const changing = waitFor(
    'barrier',
    'the in-sync set has changed',
    pending,
    'a failover needs every replica in it',
  );
  return [
    ...(isNoted(facts.state, notes)
      ? []
      : [evenPaused(note(stageName(service), 'unfit', { notes }, "a replica's state has changed"))]),
    ...(next === undefined ? [] : [storing(service, facts, next)]),
    ...(pending.length === 0
      ? []
      : [{ ...changing, idle: true as const, due: due ?? facts.at.mono + againMs }]),
  ];
};

/** For a pass that has stored the newest set that it has heard. */
const rememberingWants = (input: Input, facts: BaseFacts): readonly Want[] => {
  const lost = lostStateNote(input.service);
  const lostIn = currentNote(facts, lost)?.epoch;
  const self = lastKnown(facts.identity)?.value.instance ?? '';
  if (lostIn === undefined || !hasHeardSets(heardBy(input, facts), self, lostIn)) return [];
  const because = 'it has heard every in-sync set that it may have stored before it lost its state';
  return [evenPaused(note(stageName(input.service), 'remembers', { notes: lost.clear() }, because))];
};

/** `primary`: this host's server, if it answers. */
export const inSyncWants = (
  input: Input,
  facts: BaseFacts,
  primary: Primary | undefined,
): readonly Want[] => {
  const noted = notedSet(facts, input.service);
  const known = knownSet(input, facts);
  if (known !== undefined && !isDeepStrictEqual(known, noted)) return [storing(input.service, facts, known)];
  return [...rememberingWants(input, facts), ...(primary === undefined ? [] : primaryWants(facts, primary))];
};

/** A stage of the set exists only while it has work. No other work delays it, and its failure delays no role. */
export const inSyncStages = (
  service: string,
  wants: readonly Want[],
  name = stageName(service),
): readonly DesiredStage[] =>
  wants.length === 0
    ? []
    : [
        {
          ...sideStage({ service, name, timeoutMs: 10_000, because: 'commits wait for replicas' }, wants),
          movesRoles: true,
        },
      ];
