/** Reads the order of an upgrade, and compares versions with it (the upgrade rule in docs/internals/protocol.md). Pure. */
import * as z from 'zod';
import { parseJson } from '../../lib/json.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { declareReport } from '../../model/report.ts';
import type { UpgradeOrder, UpgradeProgress } from '../../model/upgrade.ts';
import { activeEpoch } from '../../protocol/record/epochs.ts';
import { compareRanks, seriesOf } from '../../protocol/succession/election/candidates.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { isLeaving } from '../../protocol/terms/voters.ts';

const release = z.string().regex(/^\d{1,4}\.\d{1,4}\.\d{1,4}$/);
const id = z.string().regex(/^[\w.-]+$/);
const failure = z.object({ because: z.string(), remedy: z.string() });

export const upgradeOrderNote = declareNote(
  '<service>.upgrade',
  'The newest order to upgrade that this agent has heard of',
  {
    incarnation: field.text('of the cluster'),
    number: z.int().describe('the highest counts'),
    instance: field.text('where it was given, which breaks a tie'),
    run: id.describe('shared by the orders in one direction, and by the steps done for them'),
    goal: z
      .enum(['upgrade', 'finish', 'rollback'])
      .describe('`upgrade` leaves the old primary on the old version'),
    from: release.describe('the old release'),
    to: release.describe('the new release'),
    epoch: z.int().describe('the highest when it was given'),
    backups: field.boolean('backups are made before and after'),
    ended: field.boolean('every host has reached the goal'),
  },
);

export const upgradeStepNote = declareNote(
  '<service>.upgrade-step',
  'The step of an upgrade that was started last',
  {
    step: field.text('its name'),
    at: field.number('when, Unix ms'),
  },
);

export const upgradeSwitchoverNote = declareNote(
  '<service>.upgrade-switchover',
  "An upgrade's last request for a switchover",
  {
    number: field.number('of the order'),
    because: field.text('why it was refused; empty if it began'),
  },
);

export const upgradeStatusReport = declareReport('A MySQL or MariaDB server that was ordered to upgrade', {
  upgrade: z
    .object({
      order: z.object(upgradeOrderNote.fields),
      done: z.array(z.string()),
      state: z.enum(['waiting', 'busy', 'settled']),
      activity: z.string(),
      failure: failure.optional(),
      lacksOldPackages: z.literal(true).optional(),
      successors: z.array(z.string()),
    })
    .describe(
      "the newest order that it has heard of, this host's steps for it, and to whom the primary is to switch over",
    ),
});

const progressShape = z.object({
  run: id,
  done: z.record(z.string(), z.int()),
  packages: z.array(z.string()),
  installing: release.optional(),
  lacksOldPackages: z.literal(true).optional(),
  failed: failure.extend({ step: z.string(), at: z.number() }).optional(),
});

/** The progress of this order's run, from the text of the host's file. */
export const parseProgress = (text: string | undefined, { run }: UpgradeOrder): UpgradeProgress => {
  const saved = progressShape.safeParse(parseJson(text ?? '')).data;
  return saved?.run === run ? saved : { run, done: {}, packages: [], installing: saved?.installing };
};

type OwnFacts = Pick<Facts, 'state' | 'members'>;

const isOfIncarnation = ({ members }: OwnFacts, { incarnation }: UpgradeOrder): boolean =>
  (lastKnown(members)?.value.incarnation ?? incarnation) === incarnation;

/** The order that this agent has saved, also one that has ended. */
export const savedOrder = (facts: OwnFacts, service: string): UpgradeOrder | undefined => {
  const order = upgradeOrderNote(service).whole(facts.state);
  return order && isOfIncarnation(facts, order) ? order : undefined;
};

export const orderInForce = (facts: OwnFacts, service: string): UpgradeOrder | undefined => {
  const order = savedOrder(facts, service);
  return order?.ended === false ? order : undefined;
};

export const isSameOrder = (a: UpgradeOrder, b: UpgradeOrder | undefined): boolean =>
  a.number === b?.number && a.instance === b.instance;

const supersedes = (a: UpgradeOrder, b: UpgradeOrder): boolean => {
  if (isSameOrder(a, b)) return a.ended && !b.ended;
  return a.number === b.number ? a.instance > b.instance : a.number > b.number;
};

/** A peer's order that supersedes this agent's. */
export const newerOrder = (
  facts: OwnFacts & Pick<Facts, 'peers'>,
  service: string,
): UpgradeOrder | undefined => {
  const own = savedOrder(facts, service);
  const newest = facts.peers
    .flatMap(({ status }) => upgradeStatusReport.anyAge(status, service).upgrade?.order ?? [])
    .filter((order) => isOfIncarnation(facts, order))
    .reduce((best, order) => (best === undefined || supersedes(order, best) ? order : best), own);
  return newest === own ? undefined : newest;
};

/** `10.11.14` for `10.11.14-MariaDB-log`. */
export const releaseOf = (version: string): string => /^\d+\.\d+\.\d+/.exec(version)?.[0] ?? version;

const numbersOf = (version: string): readonly number[] => releaseOf(version).split('.').map(Number);

export const isUpgraded = ({ to }: Pick<UpgradeOrder, 'to'>, version: string): boolean =>
  compareRanks(numbersOf(version), numbersOf(to)) >= 0;

export const isAtGoal = (order: UpgradeOrder, version: string): boolean =>
  isUpgraded(order, version) !== (order.goal === 'rollback');

export const wantedRelease = ({ goal, from, to }: UpgradeOrder): string => (goal === 'rollback' ? from : to);

export const changesSeries = ({ from, to }: Pick<UpgradeOrder, 'from' | 'to'>): boolean =>
  seriesOf(from) !== seriesOf(to);

/**
 * Why a server may neither acknowledge nor be promoted: it may be unable to apply what a newer series has written. An operator's
 * rollback lifts that.
 */
export const whyOutdated = (
  facts: OwnFacts & Pick<Facts, 'roles'>,
  service: string,
  version: string,
): string | undefined => {
  const writes = activeEpoch(facts)?.version;
  if (writes === undefined || orderInForce(facts, service)?.goal === 'rollback') return undefined;
  return (seriesOf(version) ?? 0) < (seriesOf(writes) ?? 0)
    ? `it runs ${releaseOf(version)}, an older series than the primary's ${writes}`
    : undefined;
};

/** The server has been outdated for all of this epoch: no rollback has let it acknowledge meanwhile. */
export const hasBeenOutdated = (
  facts: OwnFacts & Pick<Facts, 'roles'>,
  service: string,
  version: string,
  epoch: number,
): boolean =>
  (savedOrder(facts, service)?.epoch ?? epoch) < epoch && whyOutdated(facts, service, version) !== undefined;

/** The release that this server's claims name: once an upgrade was ordered, or while an instance refresh removes an older series. */
export const releaseToRecord = (
  facts: OwnFacts & Pick<Facts, 'peers'>,
  service: string,
  version: string,
): { readonly release?: string } => {
  const isOlder = (peer: PeerAnswer): boolean =>
    (seriesOf(serverReport.anyAge(peer?.status, service).version ?? version) ?? 0) < (seriesOf(version) ?? 0);
  const isRefreshed =
    facts.peers.some((peer) => isLeaving(facts, peer.instance) && isOlder(peer)) &&
    facts.peers.every((peer) => isLeaving(facts, peer.instance) || !isOlder(peer));
  return isRefreshed || savedOrder(facts, service) !== undefined ? { release: releaseOf(version) } : {};
};
