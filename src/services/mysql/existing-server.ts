/**
 * Finds the server that is already set up on this host, from the files that an agent wrote for it, whatever the
 * configuration says now. That server keeps its data directory, socket and program until it is given up.
 */

import type { BaseFacts, EffectiveOptions, ServicePorts } from '../../engine/profile/profile.ts';
import type { Files } from '../../host/files/port.ts';
import type { CallContext } from '../../model/call.ts';
import type { Guarded } from '../../model/lease.ts';
import type { ActiveState } from '../../model/units.ts';
import { openingNote } from '../common/replication/notes.ts';
import { names } from './datadir/marker.ts';
import { readMarker } from './datadir/observe-datadir.ts';
import { isSamePlace, type Place, waitForPlace } from './desired/place.ts';
import type { Dialect } from './dialect/dialect.ts';
import { dialects } from './dialect/index.ts';
import { reportsWritable } from './dialect/rows.ts';
import { bounded, observedDialect } from './observe.ts';
import type { Input, MysqlOptions } from './options.ts';

/** The data directory and socket in the agent's files for this dialect; undefined if it has written none. */
export const placeOf = async (
  files: Files,
  { name, unitPath, configPath }: Dialect,
): Promise<Place | undefined> => {
  const [unit = '', settings = ''] = await Promise.all([files.read(unitPath), files.read(configPath)]);
  const marker = /^ConditionPathExists=(.+)$/m.exec(unit)?.[1] ?? '';
  const socket = /(?:^|--)socket\s*=\s*(\S+)/m.exec(`${settings}\n${unit}`)?.[1];
  const end = `/${names.marker}`;
  if (socket === undefined || !marker.endsWith(end)) return undefined;
  return { dialect: name, datadir: marker.slice(0, -end.length), socket };
};

const placesIn = async (files: Files): Promise<readonly Place[]> => {
  const found = await Promise.all(Object.values(dialects).map((dialect) => placeOf(files, dialect)));
  return found.filter((place) => place !== undefined);
};

/** A unit that is not known to be stopped counts as running. */
const mayRun = (active: ActiveState | undefined): boolean => active !== 'inactive' && active !== 'failed';

interface ExistingServer {
  readonly place: Place;
  readonly runs: boolean;
  /** The unit's invocation id; empty when it is not known. */
  readonly start: string;
}

/** Files of the other dialect may be left over. Picks the server that runs, or the first if none does or that is unknown. */
const existingServerIn = async (
  places: readonly Place[],
  { units }: ServicePorts,
  ctx: CallContext,
): Promise<ExistingServer | undefined> => {
  const states = await units
    .states(
      places.map(({ dialect }) => dialects[dialect].unit),
      ctx,
    )
    .catch(() => []);
  const all = places.map((place, i): ExistingServer => {
    const unit = states[i];
    return { place, runs: mayRun(unit?.active), start: unit?.invocation ?? '' };
  });
  return all.find(({ runs }) => runs) ?? all[0];
};

export const settle = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  outer: CallContext,
): Promise<EffectiveOptions<MysqlOptions>> => {
  const ctx = bounded(outer);
  const { options } = input;
  const places = await placesIn(ports.files);
  if (places.length === 0) return { input };
  const { dialect } = await observedDialect(ports, options);
  const wanted: Place = { dialect: dialect.name, datadir: options.datadir, socket: options.socket };
  if (places.every((place) => isSamePlace(place, wanted))) return { input };
  const wantedFirst = places.toSorted(
    (a, b) => Number(isSamePlace(b, wanted)) - Number(isSamePlace(a, wanted)),
  );
  const existing = await existingServerIn(wantedFirst, ports, ctx);
  if (existing === undefined || isSamePlace(existing.place, wanted)) return { input };
  const { place, runs } = existing;
  const [marker, next] = await Promise.all([
    readMarker(ports.files, place.datadir),
    readMarker(ports.files, wanted.datadir),
  ]);
  const held = waitForPlace({ place, wanted, runs, marker, next, base });
  return held === undefined ? { input } : { input: { ...input, options: { ...options, ...place } }, held };
};

export const readOnlyQuery = 'SELECT @@global.read_only AS closed';

/** Finds a writable server whose data has the agent's marker. The agent must not fence a server that someone else runs. */
export const findUnconfigured = async (
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Guarded | undefined> => {
  const places = await placesIn(ports.files);
  for (const { socket, datadir, dialect } of places) {
    const rows = await ports.sql.query({ socket }, [[readOnlyQuery]], ctx).catch(() => []);
    if (!reportsWritable(rows[0]?.[0], 'closed')) continue;
    if (!(await ports.files.exists(`${datadir}/${names.marker}`))) continue;
    const existing = await existingServerIn(places, ports, ctx);
    const { unit, closing } = dialects[existing?.place.dialect ?? dialect];
    const start = existing?.start || 'unknown';
    const { key, value } = openingNote('mysql');
    const note = (phase: 'open' | 'closed') => value({ epoch: 0, start, phase });
    return {
      service: 'mysql',
      epoch: 0,
      start,
      open: true,
      unit,
      socket,
      closing,
      note: { key, instead: note('open'), value: note('closed') },
    };
  }
  return undefined;
};
