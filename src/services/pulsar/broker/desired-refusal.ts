/**
 * Takes the topics away from a broker that has refused its canary ever since its start. It gets its previous files back, or is
 * stopped for a while if it has none. Another broker must deliver at that moment, and one that has passed its canary is never
 * stopped. So a cause that all brokers share takes none away. Pure.
 */
import { doublingMs } from '../../../lib/backoff.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote, isNoted, type NoteWrites } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage, UnitWant, Want } from '../../../model/want.ts';
import { servedNote } from '../../common/desired-canary.ts';
import { noteStage } from '../../common/desired-stage.ts';
import { brokersPath, type Observed } from './observed.ts';
import { unitName } from './places.ts';
import { isAt } from './verdict-messages.ts';

export const refusalNote = declareNote('<service>.refusal', 'A new broker process refuses its canary', {
  invocation: field.text("systemd's id of it"),
  since: field.number('when that began, ms since boot'),
});

export const withdrawnNote = declareNote(
  '<service>.withdrawn',
  'A broker was stopped for refusing its canary',
  {
    invocation: field.text("systemd's id of that process"),
    settings: field.text('the fingerprint of its files'),
    because: field.text("the broker's answer"),
    at: field.number('when, Unix ms'),
    times: field.number('how often in a row'),
  },
);

/** A healthy broker refuses requests for a moment while it starts, or while a topic moves. */
const graceMs = 5_000;
/** Each attempt costs clients some seconds. */
const rest = { firstMs: 60_000, capMs: 30 * 60_000 };

type Subject = readonly [service: string, facts: Facts, observed: Observed];

const invocationOf = ({ unit }: Observed): string | undefined => lastKnown(unit)?.value.invocation;

/** The broker's answer, unless ZooKeeper, the bookies or a lost ledger may explain it. */
const refusalIn = ({ canary, lostParts }: Observed): string | undefined =>
  canary?.kind === 'refused' && lostParts?.length === 0 ? canary.because : undefined;

const refusesSince = (...[service, { state, at }, observed]: Subject): number => {
  const { invocation, since = at.mono } = refusalNote(service).read(state);
  return invocation === invocationOf(observed) ? since : at.mono;
};

/** A broker that does not answer may own a topic that this one needs, and so be the cause. */
const isAtFault = (...subject: Subject): boolean => {
  const [, { at }, observed] = subject;
  const { others = [] } = observed;
  return (
    refusalIn(observed) !== undefined &&
    at.mono - refusesSince(...subject) >= graceMs &&
    others.includes('done') &&
    others.every((kind) => kind === 'done' || kind === 'refused')
  );
};

const hasPreviousFiles = (...[service, { state }]: Subject): boolean =>
  (state.stages[service]?.changed ?? []).length > 0 && servedNote(service).exists(state);

export const needsRollback = (...subject: Subject): boolean =>
  isAtFault(...subject) && hasPreviousFiles(...subject);

const isLastBroker = ({ identity }: Facts, { zookeeper: { nodes } }: Observed): boolean =>
  nodes?.children[brokersPath]?.every((name) => isAt(name, lastKnown(identity)?.value.address ?? '')) ===
  true;

/**
 * What is wanted in place of a running broker; undefined if it may run. It is tried again with other settings, after a rest,
 * when an operator starts it, or when no other broker is left.
 */
export const whileWithdrawn = (
  unit: UnitWant,
  ...[service, facts, observed]: Subject
): readonly Want[] | undefined => {
  const { invocation, settings, because, at = 0, times = 1 } = withdrawnNote(service).read(facts.state);
  const until = at + doublingMs(rest, times);
  const isResting = at <= facts.at.wall && facts.at.wall < until;
  const active = lastKnown(observed.unit)?.value.active;
  const isStarted = (active === 'active' || active === 'activating') && invocation !== invocationOf(observed);
  if (settings !== unit.cold || !isResting || isStarted || isLastBroker(facts, observed)) return undefined;
  return [
    { ...unit, running: false, because: 'it refuses messages, and gives its topics to the other brokers' },
    {
      kind: 'refuse',
      exit: 'tempfail',
      because: `the broker is stopped until ${new Date(until).toISOString()}, because it refused messages while another delivered: ${because}`,
      remedy: `correct the settings of ${service}; to try the same ones now: systemctl start ${unitName}`,
    },
  ];
};

const withdrawalOf = (wants: readonly Want[], ...subject: Subject): NoteWrites | undefined => {
  const [service, { state, at }, observed] = subject;
  const note = withdrawnNote(service);
  if (observed.canary?.kind === 'done') return note.clear();
  const unit = wants.find((want) => want.kind === 'unit');
  if (unit?.running !== true || !isAtFault(...subject) || hasPreviousFiles(...subject)) return undefined;
  const { settings, times = 0 } = note.read(state);
  return note.write({
    invocation: invocationOf(observed),
    settings: unit.cold,
    because: refusalIn(observed),
    at: at.wall,
    times: settings === unit.cold ? times + 1 : 1,
  });
};

/** Keeps both notes up to date. `wants`: those of the broker's own stage. */
export const refusalStages = (wants: readonly Want[], ...subject: Subject): readonly DesiredStage[] => {
  const [service, { state }, observed] = subject;
  const refusal =
    refusalIn(observed) === undefined
      ? refusalNote(service).clear()
      : refusalNote(service).write({ invocation: invocationOf(observed), since: refusesSince(...subject) });
  const notes = { ...refusal, ...withdrawalOf(wants, ...subject) };
  return isNoted(state, notes)
    ? []
    : [noteStage(service, 'refusal', notes, 'a broker that refuses messages must not keep topics')];
};
