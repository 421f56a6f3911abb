/** Observes this host's ZooKeeper server: its unit, its data volume, and its answers to four-letter commands. */

import { holdersOf } from '../../../cluster/slots/claim.ts';
import type { BaseFacts, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import type { LineAnswer, Lines } from '../../../host/tcp/port.ts';
import { capped } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import { hasCrashed } from '../../../model/units.ts';
import { markerName, parseMarker } from '../../common/marker.ts';
import { attempt, listIf, missingOf, unitOf } from '../../common/observe.ts';
import { isTorn } from '../torn.ts';
import {
  commandRequest,
  type FourLetterCommand,
  readConf,
  readMntr,
  readSrvr,
} from './four-letter-commands.ts';
import { observeLoadError } from './load-error.ts';
import { reportedPorts, slotsIn } from './members.ts';
import type { DataState, Observed } from './observed.ts';
import type { ZookeeperOptions } from './options.ts';
import { type Places, placesOf, replayDropIn, unitName } from './places.ts';
import { type Ports, portsIn, portsOf } from './ports.ts';

/** Timeout, ms. Shorter than the profile's own, so that a hung server does not hide the other observations. */
const commandMs = 900;
/** A leader's answer is long: it covers each follower and each kind of request. */
const maxBytes = 1024 * 1024;

const epochIn = (text: string | undefined): number | undefined =>
  text !== undefined && /^\d+\s*$/.test(text) ? Number(text) : undefined;

const observeData = async (files: Files, places: Places): Promise<DataState> => {
  const apart = places.log !== places.data;
  const [entries, logEntries, marker, logMarker, myid, epoch, settings, snapshot, hasDropIn, ...spaces] =
    await Promise.all([
      listIf(files, places.data),
      apart ? listIf(files, places.log) : [],
      files.read(`${places.data}/${markerName}`),
      apart ? files.read(`${places.log}/${markerName}`) : undefined,
      files.read(places.myid),
      files.read(`${places.data}/version-2/currentEpoch`),
      files.read(places.config),
      files.read(`${places.data}/version-2/snapshot.0`),
      files.exists(replayDropIn),
      files.space(places.data),
      files.space(places.log),
    ]);
  const [space] = spaces.toSorted((a, b) => a.freeBytes / a.totalBytes - b.freeBytes / b.totalBytes);
  const currentEpoch = epochIn(epoch);
  // The agent's configuration is written before `myid`.
  const ports = myid === undefined ? undefined : portsIn(settings ?? '');
  return {
    marker: parseMarker(marker),
    logMarker: parseMarker(logMarker),
    entries,
    logEntries,
    ...(myid === undefined ? {} : { myid: myid.trim() }),
    ...(ports === undefined ? {} : { ports, servers: slotsIn(settings ?? '') }),
    ...(currentEpoch === undefined ? {} : { currentEpoch }),
    ...(isTorn(snapshot) && { isFirstSnapshotTorn: true }),
    ...(hasDropIn && { hasReplayDropIn: true }),
    freeBytes: space?.freeBytes ?? 0,
    totalBytes: space?.totalBytes ?? 0,
    ...(apart && space === spaces[1] && { fullest: places.log }),
  };
};

const isEverywhere = ({ bind }: Pick<ZookeeperOptions, 'bind'>): boolean => /^(0\.0\.0\.0|::)$/.test(bind);

/** Where clients reach this host's server; undefined while the host's address is unknown. */
export const clientHost = ({ bind }: ZookeeperOptions, { identity }: BaseFacts): string | undefined =>
  isEverywhere({ bind }) ? lastKnown(identity)?.value.address : bind;

/** A server that accepts no connection may be behind a firewall that opens only the quorum ports between servers. */
const isReached = ({ kind }: LineAnswer): boolean => kind !== 'unreachable' && kind !== 'unconnected';

const askOthers = async (
  { service, options }: ProfileInput<ZookeeperOptions>,
  { identity, roles }: BaseFacts,
  { client_port: port }: Ports,
  lines: Lines,
  brief: CallContext,
): Promise<Observed['others']> => {
  const record = lastKnown(roles)?.value;
  const self = lastKnown(identity)?.value.instance;
  // If each server binds its own address for clients, the role record does not have that address.
  if (record === undefined || !isEverywhere(options)) return {};
  const others = [...holdersOf(record, service).values()].filter(({ instance }) => instance !== self);
  const asked = others.map(async ({ slot, address: host }) => {
    const answer = await lines.ask({ host, port, ...commandRequest('mntr'), maxBytes }, brief);
    return isReached(answer) ? [[slot, readMntr(answer)] as const] : [];
  });
  return Object.fromEntries((await Promise.all(asked)).flat());
};

/** Sends the commands to the client address and port, in parallel, each on its own connection. */
const sendCommands = async (
  input: ProfileInput<ZookeeperOptions>,
  base: BaseFacts,
  listens: Ports,
  { lines }: ServicePorts,
  ctx: CallContext,
): Promise<Pick<Observed, 'srvr' | 'mntr' | 'conf' | 'others'>> => {
  const host = clientHost(input.options, base);
  if (host === undefined) {
    const blind = { kind: 'unreachable', because: 'the address of this host is not known' } as const;
    return { srvr: blind, mntr: blind, conf: blind, others: {} };
  }
  const brief = capped(ctx, commandMs);
  const ask = (line: FourLetterCommand) =>
    lines.ask({ host, port: listens.client_port, ...commandRequest(line), maxBytes }, brief);
  const [srvr, mntr, conf, others] = await Promise.all([
    ask('srvr'),
    ask('mntr'),
    ask('conf'),
    askOthers(input, base, listens, lines, brief),
  ]);
  return { srvr: readSrvr(srvr), mntr: readMntr(mntr), conf: readConf(conf), others };
};

/** Observes the server. Never throws, unless the caller aborts. */
export const observe = async (
  input: ProfileInput<ZookeeperOptions>,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Observed> => {
  const places = placesOf(input.options);
  const needed = [input.options.java, places.libraries];
  const data = await attempt(base.at, () => observeData(ports.files, places));
  const listens =
    lastKnown(data)?.value.ports ?? reportedPorts(input.service, base) ?? portsOf(input.options);
  const [missing, unit, replies] = await Promise.all([
    missingOf(ports.files, needed),
    attempt(base.at, () => unitOf(ports.units, unitName, ctx)),
    sendCommands(input, base, listens, ports, ctx),
  ]);
  const loadError =
    (unit.kind === 'known' && hasCrashed(unit.value)) || replies.srvr.kind === 'not-serving'
      ? await observeLoadError(ports, places, ctx).catch(() => undefined)
      : undefined;
  return { missing, unit, data, ports: listens, ...replies, ...(loadError && { loadError }) };
};
