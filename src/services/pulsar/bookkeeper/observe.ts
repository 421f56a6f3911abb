/** Observes this host's bookie: its unit, its volumes, the state that it reports, and its entries in ZooKeeper. */

import type { BaseFacts, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { capped } from '../../../lib/deadline.ts';
import { isFields } from '../../../lib/json.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { UnitState } from '../../../model/units.ts';
import { systemPaths } from '../../../model/volume.ts';
import { needsCanary, startCanaryMs } from '../../common/desired-canary.ts';
import { nft } from '../../common/firewall.ts';
import { markerName, parseMarker } from '../../common/marker.ts';
import {
  attempt,
  listIf,
  missingOf,
  observeProcess,
  queryOwnState,
  type Started,
  unitOf,
} from '../../common/observe.ts';
import type { UnitPlaces } from '../../common/places.ts';
import { readSettingsFiles } from '../java/defaults.ts';
import { versionOf } from '../java/installed-version.ts';
import { librariesOf } from '../java/places.ts';
import { isTorn } from '../torn.ts';
import { reach } from '../zookeeper/reach.ts';
import { serversIn, serversOf } from '../zookeeper/servers.ts';
import { storeCanary } from './canary.ts';
import { cookiePath, parseCookie } from './cookie.ts';
import { observeCopies } from './copies/observe.ts';
import { observeDamage } from './doubt/observe.ts';
import { exitCauseOf, fullJournalOf } from './exit-cause.ts';
import { type BookieState, type BookieVolume, bookieOn, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import {
  apiUrl,
  copyingUnit,
  type Listens,
  listensNames,
  lostUnit,
  placesOf,
  unitName,
  verifyingUnit,
  volumesOf,
} from './places.ts';
import { withRacks } from './racks.ts';
import { registryPaths } from './registry.ts';
import { statsProvidersIn } from './stats-provider.ts';

type Input = ProfileInput<BookkeeperOptions>;

/** Timeout, ms. Shorter than the profile's own, so that a hung bookie does not hide the other observations. */
const stateMs = 900;
/** Enough for a failed start's cause and a few stack traces. */
const journalLines = 200;

const observeVolume = async (files: Files, path: string): Promise<BookieVolume> => {
  const [entries, marker, version, space, system] = await Promise.all([
    listIf(files, path),
    files.read(`${path}/${markerName}`),
    files.read(cookiePath(path)),
    files.space(path),
    Promise.all(systemPaths.map((one) => files.space(one))),
  ]);
  const cookie = version === undefined ? undefined : parseCookie(version);
  return {
    path,
    marker: parseMarker(marker),
    entries,
    ...(cookie === undefined ? {} : { cookie }),
    ...(isTorn(version) && { isCookieTorn: true }),
    ...space,
    onRoot: system.some(({ device }) => device === space.device),
  };
};

const stateOf = async (listens: Listens, { http }: ServicePorts, ctx: CallContext): Promise<BookieState> => {
  const url = apiUrl(listens, 'bookie/state');
  const { status, body } = await http.request({ method: 'GET', url }, capped(ctx, stateMs));
  const parsed: unknown = status === 200 ? JSON.parse(body) : undefined;
  if (!isFields(parsed) || !('running' in parsed) || !('readOnly' in parsed))
    throw new Error(`${url} is not a bookie: HTTP ${status}`);
  return { running: parsed.running === true, readOnly: parsed.readOnly === true };
};

const endedBecause = async (
  unit: Reading<UnitState>,
  { units }: ServicePorts,
  ctx: CallContext,
): Promise<string | undefined> => {
  const active = unit.kind === 'known' ? unit.value.active : undefined;
  if (unit.kind === 'unknown' || (active !== 'failed' && active !== 'activating')) return undefined;
  return exitCauseOf(await units.journal(unit.value.name, journalLines, ctx));
};

export const processOf = (
  { service, options }: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Started<Listens>> => {
  const { port, http_port, http_bind } = options;
  const listens = { port, http_port, http_bind };
  const path = placesOf(options).config;
  return observeProcess({ service, unitName, path, names: listensNames, listens }, base, ports, ctx);
};

/**
 * Observes the bookie. Never throws, unless the caller aborts. `started` lets a caller share its own observation of the
 * process. Checks unset `forPlan`: they run the canary themselves, and do not need the units that copy ledgers.
 */
export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
  started = processOf(input, base, ports, ctx),
  forPlan = true,
): Promise<Observed> => {
  const { options, config } = input;
  // The volumes come first: only they give the bookie id to look up in ZooKeeper.
  const volumes = await attempt(base.at, () =>
    Promise.all(volumesOf(options).map((path) => observeVolume(ports.files, path))),
  );
  const id = bookieOn(volumes);
  const { unit, settings, listens } = await started;
  const written = serversIn(settings);
  const { servers } = serversOf(options.zookeeper, config, base, written);
  const lastEnd = async ({ unitName: name }: UnitPlaces) =>
    endedBecause(await attempt(base.at, () => unitOf(ports.units, name, ctx)), ports, ctx);
  const places = placesOf(options);
  const folders = forPlan ? librariesOf(options, places) : [];
  const paths = options.racks === 'off' ? registryPaths(id) : withRacks(registryPaths(id));
  const host = lastKnown(base.identity)?.value.address;
  const isOnTrial = forPlan && host !== undefined && needsCanary(input.service, base.state, unit);
  const brief = capped(ctx, startCanaryMs);
  const [
    damage,
    missing,
    version,
    { said: state, silent },
    zookeeper,
    logged,
    copyingEnded,
    recoveringEnded,
    canary,
  ] = await Promise.all([
    observeDamage(input.service, base, { volumes, unit }, ports, ctx, () => lastEnd(verifyingUnit)),
    missingOf(ports.files, [options.java, places.libraries]),
    attempt(base.at, () => versionOf(ports.files, places, 'bookkeeper-server')),
    queryOwnState(base.at, () => stateOf(listens, ports, ctx)),
    reach(ports.lines, servers, paths, ctx, forPlan ? 'plan' : 'check'),
    endedBecause(unit, ports, ctx),
    forPlan ? lastEnd(copyingUnit) : undefined,
    forPlan ? lastEnd(lostUnit) : undefined,
    isOnTrial ? storeCanary(ports.lines, { host, port: listens.port }, base.at.wall, brief) : undefined,
  ]);
  const ended =
    (state.kind === 'unknown' ? fullJournalOf(lastKnown(volumes)?.value ?? []) : undefined) ?? logged;
  return {
    missing,
    ...((await ports.files.exists(nft)) && { hasNft: true }),
    version,
    statsProviders: await statsProvidersIn(ports.files, folders, settings),
    unit,
    listens,
    written,
    ...(forPlan && { settingsFiles: await readSettingsFiles(ports.files, places, folders, base.at) }),
    volumes,
    state,
    ...(damage && { damage }),
    ...(damage?.doubt && { doubt: damage.doubt.because }),
    ...(canary && { canary }),
    ...(silent ? { silent } : {}),
    zookeeper,
    ...(await observeCopies({ id, zookeeper, settings, forPlan }, base, ports, ctx)),
    ...(ended === undefined ? {} : { ended }),
    ...(copyingEnded === undefined ? {} : { copyingEnded }),
    ...(recoveringEnded === undefined ? {} : { recoveringEnded }),
  };
};
