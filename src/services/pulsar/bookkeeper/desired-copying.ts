/** Declares the unit that re-replicates all of one bookie's ledgers to the others, and then decommissions it. Pure. */

import { describeWork } from '../../../cluster/reports/ledgers.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { UnitWant, Want } from '../../../model/want.ts';
import { unitFile } from '../../common/desired-files.ts';
import { runningUnit } from '../../common/desired-stage.ts';
import type { UnitPlaces } from '../../common/places.ts';
import { rootFile } from '../../common/wants.ts';
import { copierFlags, copierLauncher, copierSource } from './copier.ts';
import { workOf } from './copies/pace.ts';
import { isUnreadable } from './copies/standing.ts';
import { groupsOn, type LedgerView } from './copies/view.ts';
import { toolCommand } from './desired-files.ts';
import type { BookkeeperOptions } from './options.ts';
import { placesOf } from './places.ts';

/** No ledger names the bookie, and no new one will. */
export const isEmptied = (view: LedgerView, id: string): boolean =>
  view.isComplete && !view.registry.writable.includes(id) && groupsOn(view, id).length === 0;

/**
 * `recover` opens every ledger of the cluster, and fails at one that it cannot read. If it is told to skip those, it also skips
 * copies that it failed to make. So it may then delete the cookie only once no ledger names the bookie.
 */
const flagsOf = (view: LedgerView | undefined, id: string): readonly string[] => {
  if (!view?.groups?.some((group) => isUnreadable(group, view.standingOf))) return ['-deleteCookie'];
  return ['-skipUnrecoverableLedgers', ...(isEmptied(view, id) ? ['-deleteCookie'] : [])];
};

/** False if the bookie has only ledgers left that cannot be read. */
export const canCopyFrom = (view: LedgerView, id: string): boolean => {
  const groups = groupsOn(view, id);
  return groups.length === 0 || groups.some((group) => !isUnreadable(group, view.standingOf));
};

/** A clause with a leading semicolon, or nothing. */
export const leftToCopy = (view: LedgerView, id: string): string => {
  const work = workOf(groupsOn(view, id), view.rate);
  return work.ledgers === 0 ? '' : `; ${describeWork(work)}`;
};

/** Without `view`, the unit is stopped. */
export const copyingWants = (
  { options }: ProfileInput<BookkeeperOptions>,
  places: UnitPlaces,
  id: string,
  view: LedgerView | undefined,
  because: string,
): readonly Want[] => {
  const { home, user, config } = placesOf(options);
  const stem = `${home}/conf/${places.unitName.replace(/\.service$/, '')}`;
  const source = rootFile(`${stem}.java`, [copierSource], because);
  const launcher = rootFile(`${stem}.sh`, [copierLauncher], because);
  const recover = ['-conf', config, 'recover', '-force', ...flagsOf(view, id), id];
  const file = unitFile(places, {
    description: 'Copies of what a BookKeeper server holds, for the others',
    volumes: [],
    directory: home,
    user,
    command: ['/bin/sh', launcher.path, ...toolCommand(options, copierFlags, [source.path, ...recover])],
    stopSeconds: 10,
    ends: true,
  });
  const rule = { restart: 'held', restartBecause: 'it exits by itself' } as const;
  const unit: UnitWant = {
    ...runningUnit(places.unitName, [file], rule, because),
    running: view !== undefined,
  };
  return [file, ...(unit.running ? [source, launcher] : []), unit];
};
