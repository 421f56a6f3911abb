/** Observes this host's server: its binary, unit, data directory, and its state over the local socket. */

import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { holdPath } from '../../model/places.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import { lastActivated } from '../../protocol/record/epochs.ts';
import { attempt, earlierIn, unitAgain, unitOf, withinAfterStartup } from '../common/observe.ts';
import { isUnattached } from '../common/replication/notes.ts';
import { memberSql } from './accounts/client.ts';
import {
  copyTool,
  isPrimaryUnreachable,
  observeCopy,
  observeReach,
  observeSource,
} from './datadir/copies.ts';
import { removingUnit } from './datadir/desired/removal.ts';
import { observeIndexes } from './datadir/indexes.ts';
import { isFetched } from './datadir/marker.ts';
import { observeDatadir, observeDatadirAgain } from './datadir/observe-datadir.ts';
import type { Dialect } from './dialect/dialect.ts';
import { chooseDialect, dialects } from './dialect/index.ts';
import { isPortTaken } from './observe-host.ts';
import { earlierOf, observeUpkeep, upkeepIn } from './observe-upkeep.ts';
import { type DatadirState, markerOf, type Observed, type ServerState } from './observed.ts';
import { hasOrchestrator, type Input, type MysqlOptions, packagesOf } from './options.ts';
import { observeTurn } from './readers/observe.ts';
import { observeKilledCommits } from './rejoin/killed-commits.ts';
import { observeCrash } from './rejoin/observe-crash.ts';
import { observeApplierBlockers, observeBlockers } from './replication/blockers.ts';
import { replicationUsers } from './replication/desired/in-sync.ts';
import type { Seen } from './replication/durability.ts';
import { observeEquipment } from './replication/equipment.ts';
import { readLockout } from './replication/lockout.ts';
import { observeWitness } from './replication/observe-witness.ts';
import { withStandstill } from './replication/standstill.ts';
import { beginWatch } from './replication/watched.ts';
import { readServerState } from './server-state.ts';
import { observeSettings } from './settings/observe-settings.ts';
import { observeOutside } from './source/observe.ts';
import { observeTls } from './tls/observe.ts';
import { observeNewerSeries, observeUpgrade } from './upgrade/observe.ts';

/** The timeout in ms, shorter than the profile's own: a hung server must not hide the other readings. */
const callMs = 1_500;

export const bounded = (ctx: CallContext, ms = callMs): CallContext => withinAfterStartup(ctx, ms);

/** Whether old data is being deleted. False when unknown: starting the deletion again does no harm. */
const isRemoving = async (ports: ServicePorts, service: string, ctx: CallContext): Promise<boolean> => {
  const state = await unitOf(ports.units, removingUnit(service), ctx).catch(() => undefined);
  return state !== undefined && !['inactive', 'failed'].includes(state.active);
};

/** Not `inspect`: that would read all of a server's binary for its hash, at every observation. */
const isThere = (ports: ServicePorts, path: string): Promise<boolean> =>
  ports.files.exists(path).catch(() => false);

export const isThrottled = (error: unknown): boolean =>
  error instanceof ProviderError && error.fault === 'throttled';

const observeHold = async ({ files }: ServicePorts): Promise<Pick<Observed, 'hold'>> => {
  const hold = await files.read(holdPath).catch(() => undefined);
  return hold === undefined ? {} : { hold };
};

export const observedDialect = async (ports: ServicePorts, options: MysqlOptions) => {
  const [mariadb, mysql] = await Promise.all([
    isThere(ports, dialects.mariadb.binary),
    isThere(ports, dialects.mysql.binary),
  ]);
  const installed = { mariadb, mysql };
  const name = chooseDialect(options.dialect, installed, packagesOf(options).server);
  return { dialect: dialects[name], installed: installed[name] };
};

/** Adds the settings check to the server's state. If that check fails, the state is returned without it. */
const withSettings = async (
  { options }: Input,
  { at, host, identity, state }: BaseFacts,
  ports: ServicePorts,
  {
    dialect,
    unit,
    datadir,
    server,
    tls,
  }: Omit<Observed, 'installed' | 'dialect'> & { readonly dialect: Dialect },
  ctx: CallContext,
): Promise<Reading<ServerState>> => {
  const address = lastKnown(identity)?.value.address;
  const marker = lastKnown(datadir)?.value.marker;
  if (server.kind === 'unknown' || unit.kind === 'unknown') return server;
  if (address === undefined || marker?.kind !== 'ok') return server;
  const config = {
    dialect,
    options,
    address,
    memoryBytes: host.memoryBytes,
    cpus: host.cpus,
    marker: marker.value,
    tls: tls && { offers: tls.written.offers, requires: false },
  };
  const start = { ...server.value, invocation: unit.value.invocation };
  const settings = await observeSettings(ports, config, start, state.loaded[dialect.unit], at, ctx);
  return settings === undefined ? server : known({ ...server.value, settings }, server.at);
};

const copiesSeen = async (
  { service, options }: Input,
  base: BaseFacts,
  ports: ServicePorts,
  dialect: Dialect,
  datadir: Observed['datadir'],
  ctx: CallContext,
): Promise<Pick<Observed, 'hasCopyTool' | 'source' | 'copy' | 'reach' | 'hasNewerSeries'>> => {
  const tool = dialect.name === 'mariadb' ? { hasCopyTool: await isThere(ports, copyTool) } : {};
  // A server that is to be rebuilt needs a source for its data.
  const isAsked = base.rebuild?.kind === 'look' || base.rebuild?.kind === 'go';
  if (datadir.kind === 'unknown' || (datadir.value.marker.kind !== 'absent' && !isAsked)) return tool;
  const { init } = datadir.value;
  if (isFetched(init) && datadir.value.scratch !== undefined)
    return {
      ...tool,
      copy: await attempt(base.at, () => observeCopy(ports, service, options.datadir, ctx)),
      ...(init.kind === 'ok' && init.value.phase === 'joining'
        ? { reach: await attempt(base.at, () => observeReach(ports, base, dialect, options.port, ctx)) }
        : {}),
    };
  // Each pass of a repair from the remaining replica would wait for the lost primary.
  if (isUnattached(base, service) && isPrimaryUnreachable(base))
    return { ...tool, source: unknown('its agent does not answer') };
  const source = await attempt(base.at, () => observeSource(ports, base, dialect, options.port, ctx));
  if (source.kind === 'unknown') return { ...tool, source: unknown(source.because) };
  if (source.value === undefined) return tool;
  const hasChoice = source.value === 'whole' && options.backup !== undefined;
  const series = hasChoice && (await observeNewerSeries(service, base, ports.processes, dialect.binary, ctx));
  return { ...tool, ...series, source: known(source.value, base.at) };
};

const observeLockout = async (
  { socket }: MysqlOptions,
  base: BaseFacts,
  { sql }: ServicePorts,
  { dialect, marker, server }: Seen,
  ctx: CallContext,
): Promise<Pick<Observed, 'lockout'>> => {
  const record = lastKnown(base.roles)?.value;
  const isHolder = record !== undefined && lastActivated(record)?.holder.server === marker.server;
  const users = isHolder ? replicationUsers(base, server) : undefined;
  const lockout = await attempt(base.at, () =>
    readLockout(
      sql,
      {
        dialect: dialect.name,
        socket,
        users,
        kept: earlierIn(base) !== undefined && server.connections?.isFull === false,
      },
      ctx,
    ),
  );
  return lockout.kind === 'known' ? { lockout: lockout.value } : {};
};

/** Reads the unit, the data directory and the server. `earlier`: set if this pass takes all else from that observation. */
const observeServer = async ({ options }: Input, base: BaseFacts, ports: ServicePorts, ctx: CallContext) => {
  const last = earlierIn<Observed>(base);
  const { dialect, installed } =
    last?.server.kind === 'known'
      ? { dialect: dialects[last.dialect], installed: last.installed }
      : await observedDialect(ports, options);
  const unit = await attempt(base.at, () => unitAgain(ports.units, dialect.unit, last?.unit, ctx));
  const before = earlierOf(base, unit);
  // A server that runs outside its unit still counts: its answer decides whether it must be fenced.
  const run = {
    socket: options.socket,
    start: lastKnown(unit)?.value.invocation ?? '',
    boot: base.host.bootId,
  };
  const readDatadir = (earlier?: DatadirState) =>
    attempt(base.at, () =>
      earlier
        ? observeDatadirAgain(ports.files, options.datadir, earlier)
        : observeDatadir(ports.files, options.datadir),
    );
  const datadir = await readDatadir(before && lastKnown(before.datadir)?.value);
  const asking = readServerState(ports, dialect, run, ctx, before && lastKnown(before.server)?.value);
  const reading = { sql: ports.sql, socket: options.socket, dialect, now: base.at.mono };
  const server = await attempt(base.at, async () => withStandstill(await asking, reading, ctx));
  const isFull = await asking.then(({ semiSync }) => semiSync?.connectionsFull === true, isThrottled);
  const earlier = server.kind === 'known' ? before : undefined;
  // The newest binary log matters once the server has crashed.
  return {
    dialect,
    installed,
    unit,
    datadir: before && !earlier ? await readDatadir() : datadir,
    server,
    isFull,
    run,
    earlier,
  };
};

/** One full observation of the server. Never throws. */
export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  outer: CallContext,
): Promise<Observed> => {
  const { options } = input;
  const ctx = bounded(outer);
  // Before the server, so that a step that has ended is seen with its effect.
  const upgrade = await observeUpgrade(input.service, base, ports, ctx);
  const watch = beginWatch(ports.sql, options.socket);
  const { dialect, installed, unit, datadir, server, isFull, run, earlier } = await observeServer(
    input,
    base,
    ports,
    ctx,
  );
  const stopped = unit.kind === 'known' && !['active', 'reloading'].includes(unit.value.active);
  const because = stopped ? `${dialect.unit} is ${unit.value.active}` : undefined;
  const isDown = unit.kind === 'known' && ['inactive', 'failed'].includes(unit.value.active);
  const isTaken = isDown && server.kind === 'unknown' && (await isPortTaken(ports.files, options.port));
  // Only the server's core package may be there: a program without its unit.
  const unitless = dialect.name === 'mariadb' && unit.kind === 'known' && unit.value.load === 'not-found';
  const { kept, entries = [] } = lastKnown(datadir)?.value ?? {};
  const marker = markerOf({ datadir });
  const replication = server.kind === 'known' ? server.value.replication : undefined;
  const toMembers = { ...ports, sql: memberSql(ports, base.peers) };
  const isMember = marker?.decided === true;
  const tls = earlier ? earlier.tls : await observeTls(input, base, ports.files, { dialect, isMember });
  const asked = { dialect: dialect.name, socket: options.socket, replication };
  const [whole, copies, removing, blockers, applierBlockers, hold] = await Promise.all([
    server.kind === 'unknown' && because !== undefined
      ? unknown<ServerState>(because)
      : withSettings(input, base, ports, { dialect, unit, datadir, server, ...(tls && { tls }) }, ctx),
    earlier && base.rebuild === undefined
      ? earlier.hasCopyTool !== undefined && { hasCopyTool: earlier.hasCopyTool }
      : copiesSeen(input, base, toMembers, dialect, datadir, ctx),
    kept !== undefined && isRemoving(ports, input.service, ctx),
    observeBlockers(base, ports, asked, ctx),
    observeApplierBlockers(base, ports, asked, ctx),
    hasOrchestrator(input.config) ? observeHold(ports) : {},
  ]);
  const seen = marker && whole.kind === 'known' ? { dialect, marker, server: whole.value } : undefined;
  return {
    dialect: dialect.name,
    installed: installed && !unitless,
    unit,
    datadir,
    ...(isTaken ? { portTaken: true as const } : {}),
    ...(isMember &&
      isDown &&
      server.kind === 'unknown' &&
      (await observeIndexes(ports.files, options.datadir, entries))),
    ...(isFull ? { connectionsFull: true as const } : {}),
    server: whole,
    ...(tls && { tls }),
    ...copies,
    ...upgrade,
    ...hold,
    ...(marker &&
      whole.kind === 'known' && {
        watchedSince: watch(dialect, { server: marker.server, executed: whole.value.executed, at: whole.at }),
      }),
    ...(await observeCrash(input, base, ports, { dialect: dialect.name, unit, datadir, server })),
    ...(dialect.name === 'mariadb' && {
      killedCommits: observeKilledCommits(
        ports.sql,
        options.socket,
        run.start,
        whole.kind === 'known' ? whole.value : undefined,
      ),
    }),
    ...(base.rebuild?.kind === 'go' ? { rebuilds: true as const } : {}),
    ...(removing ? { removing: true as const } : {}),
    ...(base.dataBytes === undefined ? {} : { dataBytes: base.dataBytes }),
    ...(whole.kind === 'known'
      ? {
          ...(blockers && { blockers }),
          ...(applierBlockers && { applierBlockers }),
          ...(await observeOutside(input, base, ports, whole.value)),
          ...(isMember && { equipment: observeEquipment(ports.sql, options.socket, base.at.mono) }),
          ...(seen && isMember && (await observeLockout(options, base, ports, seen, ctx))),
          ...(seen && (await observeWitness(input, base, toMembers, seen, ctx))),
          ...(await observeTurn(input, base, toMembers, { dialect, server: whole.value }, ctx)),
        }
      : {}),
    ...(earlier
      ? upkeepIn(earlier)
      : await observeUpkeep(input, base, ports, { dialect, unit, datadir, server: whole }, ctx)),
  };
};
