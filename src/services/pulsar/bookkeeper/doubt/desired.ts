/** Records a doubt about a bookie's copies, restarts the bookie, has every entry verified, and ends the doubt. Pure. */
import type { BaseFacts, ProfileInput } from '../../../../engine/profile/profile.ts';
import type { Facts } from '../../../../model/facts.ts';
import { isNoted } from '../../../../model/note.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { DesiredStage, UnitWant, Want } from '../../../../model/want.ts';
import { unitFile } from '../../../common/desired-files.ts';
import { noteStage, runningUnit, sideStage } from '../../../common/desired-stage.ts';
import { note, write } from '../../../common/desired-steps.ts';
import { evenPaused, rootFile, waitFor } from '../../../common/wants.ts';
import { bookieReport } from '../../reports.ts';
import { isDrained } from '../desired-drain.ts';
import { toolCommand } from '../desired-files.ts';
import { holderOf, lostBecause, nameOfBookie } from '../holders.ts';
import { bookieOn, fullFrom, isExhausted, type Observed, usedShare } from '../observed.ts';
import type { BookkeeperOptions } from '../options.ts';
import { placesOf, verifyingUnit } from '../places.ts';
import { isRegistered, type Registry, registryOf } from '../registry.ts';
import {
  type Damage,
  type Doubt,
  describeProgress,
  doubtNote,
  doubtPath,
  hasRestarted,
  runOf,
  searchedNote,
  verificationPath,
} from './doubt.ts';
import { verifierName, verifierSource } from './verifier.ts';

type Input = ProfileInput<BookkeeperOptions>;

/** An agent that starts has at most this much of the log to search again, ms. */
const searchedEveryMs = 3_600_000;

/** Whether the bookie could take rewritten entries. */
const hasRoom = (options: BookkeeperOptions, { volumes }: Observed): boolean =>
  volumes.kind === 'known' &&
  !volumes.value.some(isExhausted) &&
  volumes.value.slice(0, -1).some((volume) => usedShare(volume) < fullFrom(options));

/** Another bookie that is away, and may come back. */
const awaitedBookie = (input: Input, facts: BaseFacts, registry: Registry, own: string): string | undefined =>
  registry.known.find(
    (id) =>
      id !== own &&
      !isRegistered(id, registry) &&
      lastKnown(facts.members)?.value.members.some(
        (host) => host.id === holderOf(input.service, facts, id),
      ) &&
      lostBecause(input, facts, registry, own, id) === undefined,
  );

/**
 * The ledgers that may be given up. None while a bookie may still come back with their entries, or may find them in its
 * journal.
 */
export const unmendableLedgers = (
  input: Input,
  facts: BaseFacts,
  { damage, zookeeper: { nodes } }: Observed,
): readonly string[] => {
  if (damage?.doubt === undefined || nodes === undefined) return [];
  const others = facts.peers.map(({ status }) => bookieReport.anyAge(status, input.service));
  const isOpen =
    others.some(({ doubt, stalled }) => doubt && !stalled) ||
    awaitedBookie(input, facts, registryOf(nodes), damage.doubt.bookie) !== undefined;
  return isOpen ? [] : (damage.verification?.unreadable ?? []);
};

/**
 * Adds the restart that a doubt needs. Unlike others, it waits neither for short ledgers nor for other bookies in doubt: they
 * may need what only this bookie's journal has.
 */
export const restartWhenDamaged = (
  unit: UnitWant,
  input: Input,
  facts: Facts,
  observed: Observed,
  registry: Registry,
): UnitWant => {
  const doubt = observed.damage?.doubt;
  if (doubt === undefined || observed.unit.kind === 'unknown') return unit;
  if (hasRestarted(doubt, observed.unit.value) || !hasRoom(input.options, observed)) return unit;
  const away = awaitedBookie(input, facts, registry, doubt.bookie);
  const rule: Pick<UnitWant, 'restart' | 'restartBecause'> =
    away === undefined
      ? { restart: 'governed', restartBecause: 'bookies restart one host at a time' }
      : {
          restart: 'held',
          restartBecause: `${nameOfBookie(input.service, facts, away)} is not registered: a ledger may have its last copy here`,
        };
  const because = `${doubt.because}, and this process may store entries wrongly`;
  return { ...unit, ...rule, again: { ...rule, because, canWait: true } };
};

const rule = { restart: 'free', restartBecause: 'it serves no client' } as const;

const verifierWants = (
  options: BookkeeperOptions,
  { since, because }: Doubt,
  run: string,
): readonly Want[] => {
  const { home, user, config } = placesOf(options);
  const source = rootFile(`${home}/conf/${verifierName}.java`, [verifierSource], because);
  const file = unitFile(verifyingUnit, {
    description: 'Verification of what a BookKeeper server holds',
    volumes: options.ledgers,
    directory: home,
    user,
    command: toolCommand(
      options,
      ['-Xmx256m', '-XX:+ExitOnOutOfMemoryError'],
      [source.path, config, verificationPath(options.ledgers[0] ?? ''), run, String(Math.floor(since))],
    ),
    stopSeconds: 10,
    ends: true,
  });
  return [
    source,
    file,
    { ...runningUnit(verifyingUnit.unitName, [source, file], rule, because), noWayBack: true },
  ];
};

const verifierStopped: UnitWant = {
  ...runningUnit(verifyingUnit.unitName, [], rule, 'there is nothing that it could verify now'),
  running: false,
  ifPresent: true,
};

const mendingWants = (
  stage: string,
  { service, options }: Input,
  facts: Facts,
  observed: Observed,
  damage: Damage,
): readonly Want[] => {
  const { doubt, verification, marked } = damage;
  if (doubt === undefined)
    return marked.map((path) => ({ kind: 'absent', path: doubtPath(path), because: 'the doubt has ended' }));
  if (isDrained(facts, observed)) return [verifierStopped];
  const {
    unit,
    volumes,
    zookeeper: { nodes },
  } = observed;
  const progress = describeProgress(damage, lastKnown(unit)?.value);
  if (verification?.done === true) {
    const step = note(stage, doubtNote(service).write({ ...doubt, ended: true }), progress);
    return [
      verifierStopped,
      { kind: 'do', step: { ...step, event: `${doubt.bookie}: ${doubt.because}; ${progress}` } },
    ];
  }
  const wait = waitFor(
    'barrier',
    `the copies on ${doubt.bookie} are verified`,
    [verifyingUnit.unitName],
    `${doubt.because}; ${progress}`,
  );
  if (unit.kind === 'unknown' || volumes.kind === 'unknown') return [wait];
  const marks = volumes.value
    .filter((one) => one.cookie?.bookie === doubt.bookie && !isExhausted(one) && !marked.includes(one.path))
    .map(({ path }) =>
      write(
        stage,
        doubtPath(path),
        placesOf(options).user,
        JSON.stringify(doubt),
        'the doubt moves with the volume',
      ),
    );
  if (!hasRestarted(doubt, unit.value)) return [...marks, verifierStopped, wait];
  const serves =
    observed.state.kind === 'known' && nodes !== undefined && isRegistered(doubt.bookie, registryOf(nodes));
  return [...marks, ...(serves ? verifierWants(options, doubt, runOf(doubt, unit.value)) : []), wait];
};

/** Optional stages, present only while there is something to record or to mend. */
export const doubtStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const { damage } = observed;
  if (damage === undefined) return [];
  const { doubt, searched } = damage;
  const written = doubt && doubtNote(service).write(doubt);
  if (written !== undefined && !isNoted(facts.state, written)) {
    const name = `${service}/doubt`;
    const because = `its copies are in doubt: ${doubt?.because}`;
    // The signs pass, and a check in another process knows only what is on record.
    const noting = evenPaused({ kind: 'do', step: note(name, written, because) });
    return [sideStage({ service, name, timeoutMs: 10_000, because }, [noting])];
  }
  const name = `${service}/verify`;
  const wants = mendingWants(name, input, facts, observed, damage);
  if (wants.length > 0)
    return [
      sideStage({ service, name, timeoutMs: 86_400_000, because: 'its copies were put in doubt' }, wants),
    ];
  const { until = 0, ...noted } = searchedNote(service).read(facts.state);
  const bookie = bookieOn(observed.volumes);
  if (searched === undefined || (noted.bookie === bookie && Math.abs(searched - until) < searchedEveryMs))
    return [];
  return [
    noteStage(
      service,
      'searched',
      searchedNote(service).write({ bookie, until: searched }),
      "the bookie's log shows no new failed write",
    ),
  ];
};
