/** The bookie's unit, and when it may be restarted. Pure. */
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage, FileWant, UnitWant } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { runningUnit, sideStage } from '../../common/desired-stage.ts';
import { settingsIn } from '../origin/given.ts';
import { restartObstacle } from './copies/spare.ts';
import type { LedgerView } from './copies/view.ts';
import { holderOf, nameOfBookie } from './holders.ts';
import type { BookieVolume, Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { unitName } from './places.ts';
import { isRegistered } from './registry.ts';

/** The bookies' service name, the role record (who has each bookie's data), and the member list. */
export interface Seen extends Pick<Facts, 'roles' | 'members'> {
  readonly service: string;
  /** Undefined when ZooKeeper is not serving. */
  readonly view: LedgerView | undefined;
}

type Rule = Pick<UnitWant, 'restart' | 'restartBecause'>;

const held = (restartBecause: string): Rule => ({ restart: 'held', restartBecause });

/** A bookie whose data belongs to no known instance will never come back. */
const mayReturn = (seen: Seen, bookie: string): boolean => {
  const host = holderOf(seen.service, seen, bookie);
  return lastKnown(seen.members)?.value.members.some(({ id }) => id === host) === true;
};

/** Decides whether the bookie may restart. */
const ruleOf = (seen: Seen, id: string, volumes: readonly BookieVolume[]): Rule => {
  const { view } = seen;
  if (view === undefined) return held('the bookie cannot start without ZooKeeper');
  if (volumes.every(({ cookie }) => cookie === undefined))
    return { restart: 'free', restartBecause: 'it never held any data' };
  const { registry, doubted } = view;
  const names = (bookies: readonly string[]): string =>
    bookies.map((name) => nameOfBookie(seen.service, seen, name)).join(', ');
  const away = registry.known.filter(
    (name) => name !== id && !isRegistered(name, registry) && mayReturn(seen, name),
  );
  const inDoubt = doubted.filter((name) => name !== id);
  const causes = [
    ...(away.length === 0 ? [] : [`${names(away)} is not registered`]),
    ...(inDoubt.length === 0 ? [] : [`the copies on ${names(inDoubt)} are in doubt`]),
  ];
  const obstacle = restartObstacle(view, id, causes.length > 0);
  if (obstacle !== undefined) return held([...causes, obstacle].join(': '));
  // Restarting a read-only bookie costs no writes, and may be just what makes it writable again.
  const readOnly = registry.readOnly.includes(id) ? [] : registry.readOnly;
  if (readOnly.length > 0) return held(`${names(readOnly)} takes no writes`);
  return {
    restart: 'governed',
    restartBecause: 'bookies hold ledger copies, so they restart one host at a time',
  };
};

export const unitWant = (
  seen: Seen,
  id: string,
  volumes: readonly BookieVolume[],
  files: readonly FileWant[],
): UnitWant => runningUnit(unitName, files, ruleOf(seen, id, volumes), 'the bookie');

/** For a unit that says `on-failure` until the change-over. systemd applies this to a running bookie. */
export const restartStages = (
  { service, options, config }: ProfileInput<BookkeeperOptions>,
  unit: Observed['unit'],
): readonly DesiredStage[] => {
  const runs = lastKnown(unit)?.value.active === 'active';
  if (!runs || settingsIn(options).shortTimeouts || config.foreground !== undefined) return [];
  const path = `/etc/systemd/system/${unitName}.d/hostkeel-restart.conf`;
  const because = 'a bookie whose session in ZooKeeper has expired exits with 0';
  const dropIn = { ...textFile(path, '[Service]\nRestart=always\n', because), lasting: true } as const;
  return [sideStage({ service, name: `${service}/restart`, timeoutMs: 60_000, because }, [dropIn])];
};
