/** Observes a cluster's member: what a single server has, its replication, and the primary where a decision needs that. */

import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { isSignalTimeout, messageOf } from '../../../lib/message.ts';
import { historyName, parseLsn } from '../../../lib/postgresql-wal.ts';
import type { CallContext } from '../../../model/call.ts';
import { ProviderError } from '../../../model/errors.ts';
import type { Reading } from '../../../model/reading.ts';
import { known, lastKnown, unknown } from '../../../model/reading.ts';
import { tlsMaterial } from '../../../tls/sources.ts';
import { attempt, earlierIn, unitAgain, unitOf, within } from '../../common/observe.ts';
import { observe } from '../observe.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import type { Binaries } from '../places.ts';
import { placesOf } from '../places.ts';
import { observeSource } from '../standby/observe.ts';
import { wasCancelled } from './cancelled-commits.ts';
import { conninfoOf } from './connection.ts';
import { observeEquipment } from './equipment.ts';
import { parseFillOutput } from './fill-output.ts';
import type { MemberCertificate, MemberDisk, MemberSeen, PrimaryAnswer, ServerState } from './observed.ts';
import { parseMemberFile } from './observed.ts';
import { memberPlacesOf } from './places.ts';
import { positionAt } from './position.ts';
import { isFailingToStream, needsAnswer } from './rejoin.ts';
import { hasLittleToReplay } from './replay.ts';
import { holderReport, inProtocol, isClosed, isHolder } from './reports.ts';
import { lastStartOf } from './returned.ts';
import { readServerState } from './server-state.ts';
import { parseShutdown } from './shutdown.ts';
import { certificateSource } from './verification.ts';

const serverMs = 1_500;

const readFiles = async (input: Input, files: Files): Promise<MemberDisk> => {
  const places = memberPlacesOf(input);
  // A fill ends by renaming the order, so this sequence never finds the old member file alone.
  const order = parseMemberFile(await files.read(places.order));
  const [member, roleText = '', fillOutput = '', isUnpromoted, isLowering, space] = await Promise.all([
    files.read(places.member),
    files.read(places.role),
    files.read(places.fillError),
    files.exists(places.unpromoted),
    files.exists(places.lowering),
    files.space(placesOf(input).folder).catch(() => ({ freeBytes: 0, totalBytes: 0 })),
  ]);
  return {
    order,
    isRewinding: order.kind === 'ok' && (await files.exists(places.rewinding)),
    member: parseMemberFile(member),
    roleText,
    ...parseFillOutput(fillOutput),
    isUnpromoted,
    isLowering,
    ...space,
  };
};

const readCertificate = async (input: Input, base: BaseFacts, files: Files): Promise<MemberCertificate> => {
  const { certificate, authority } = memberPlacesOf(input);
  const [material, isOnDisk, trust] = await Promise.all([
    tlsMaterial(certificateSource, base, files),
    files.exists(certificate).catch(() => false),
    files.read(authority).catch(() => undefined),
  ]);
  return { material, isOnDisk, trust };
};

const readServer = async (
  input: Input,
  { at, earlier }: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Pick<MemberSeen, 'server' | 'isDown' | 'isSilent'>> => {
  try {
    const state = await readServerState(input, ports, within(ctx, serverMs), earlier !== undefined);
    return state
      ? { server: known(state, at), isDown: false }
      : { server: unknown('it replays its WAL'), isDown: true };
  } catch (error) {
    const fault = error instanceof ProviderError ? error.fault : undefined;
    return {
      server: unknown(messageOf(error)),
      isDown: fault === 'unreachable',
      isSilent: fault === 'timeout' || isSignalTimeout(error),
    };
  }
};

const readShutdown = async (input: Input, files: Files): Promise<MemberSeen['shutdown']> => {
  const shutdown = parseShutdown((await files.read(memberPlacesOf(input).control)) ?? '');
  if (shutdown === undefined) return undefined;
  const { timeline, end } = shutdown;
  // Every primary was promoted, so its timeline has a history.
  const history = await files.read(`${placesOf(input).data}/pg_wal/${historyName(timeline)}`);
  return history === undefined ? undefined : { ...shutdown, position: positionAt(timeline, history, end) };
};

/** Logs in as the receiver does, which reports its errors only to the log. */
const askPrimary = async (
  conninfo: string,
  { bin }: Binaries,
  address: string,
  { processes }: ServicePorts,
  ctx: CallContext,
): Promise<PrimaryAnswer> => {
  const argv = [`${bin}/psql`, '-XwAt', '--command=IDENTIFY_SYSTEM', `--dbname=${conninfo} replication=true`];
  const env = { LC_ALL: 'C', PGSSLCERT: '/dev/null/none', PGSSLCRL: '/dev/null/none' };
  const { stdout, stderr } = await processes.run(argv, { env }, within(ctx, serverMs));
  const [, timeline, flushed] = stdout.split('|');
  if (flushed === undefined) throw new Error(stderr.trim().split('\n')[0] || `${address} does not answer`);
  return { timeline: Number(timeline), flushed: parseLsn(flushed) };
};

/** For a pass of the roles: what a single server has, from the last whole observation of the same start. */
const ofSameStart = async (
  input: Input,
  base: BaseFacts,
  { units }: ServicePorts,
  ctx: CallContext,
): Promise<Observed | undefined> => {
  const earlier = earlierIn<Observed>(base);
  if (earlier?.cluster?.server.kind !== 'known') return undefined;
  const unit = await attempt(base.at, () => unitAgain(units, placesOf(input).unit, earlier.unit, ctx));
  const isSame =
    unit.kind === 'known' &&
    unit.value.active === 'active' &&
    unit.value.invocation === lastKnown(earlier.unit)?.value.invocation;
  const { disk, binaries, others, isPortTaken, login, tls, missingPreloads } = earlier;
  return isSame
    ? { unit, disk, binaries, others, isPortTaken, login, tls, ...(missingPreloads && { missingPreloads }) }
    : undefined;
};

/** A fill may end between two readings, so the order is read before the data too. */
export const observeMember = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Observed> => {
  const { at } = base;
  const before = await attempt(at, () => readFiles(input, ports.files));
  const isOrdered = lastKnown(before)?.value.order.kind !== 'absent';
  const isFilling =
    isOrdered &&
    (await unitOf(ports.units, memberPlacesOf(input).fillUnit, ctx).then(
      ({ active }) => !['inactive', 'failed'].includes(active),
      () => true,
    ));
  const first = await readServer(input, base, ports, ctx);
  const earlier = earlierIn<Observed>(base);
  const same =
    first.server.kind === 'known' && !isOrdered ? await ofSameStart(input, base, ports, ctx) : undefined;
  const single =
    same ??
    (await observe(input, base, ports, ctx, earlier === undefined && isCalm(input, base, first.server)));
  const files = isOrdered || same ? before : await attempt(at, () => readFiles(input, ports.files));
  // Another server may have the socket, or the one that answered may have ended since.
  const isOther =
    single.unit.kind === 'known' &&
    (single.unit.value.active !== 'active' || (single.unit.value.startedAt ?? 0) > at.wall);
  const outside = await observeSource(input, base, ports, { files, server: first.server }, single.binaries);
  const { member } = lastKnown(files)?.value ?? {};
  const isAwaited = (first.isDown || isOther) && member?.kind === 'ok' && isHolder(base, member.value.server);
  const cluster = {
    ...outside,
    ...(isAwaited && {
      hasLittleToReplay: await hasLittleToReplay(placesOf(input).data, ports.files).catch(() => false),
    }),
    files,
    isFilling,
    shutdown:
      first.server.kind === 'known'
        ? undefined
        : await readShutdown(input, ports.files).catch(() => undefined),
    certificate:
      single.tls && (earlier?.cluster?.certificate ?? (await readCertificate(input, base, ports.files))),
    equipment:
      first.server.kind === 'known' && !isOther ? observeEquipment(input, ports, at.mono) : undefined,
    ...(isOther
      ? { server: unknown<ServerState>('it does not run, or has just started'), isDown: true }
      : first),
  };
  const observed = { ...single, cluster };
  const holder = holderReport(input, base);
  const { binaries } = single;
  if (holder === undefined || binaries === undefined) return observed;
  if (!needsAnswer(input, base, observed, holder)) {
    if (!isFailingToStream(observed, holder)) return observed;
    // Why it fails is left to the cycle: clients may be waiting for this replica's first acknowledgement.
    if (earlier !== undefined) {
      const primary = earlier.cluster?.primary;
      return primary?.kind === 'unknown' ? { ...single, cluster: { ...cluster, primary } } : observed;
    }
  }
  const conninfo = conninfoOf(input, base, single, holder.address);
  const primary = await attempt(at, () => askPrimary(conninfo, binaries, holder.address, ports, ctx));
  const last = lastStartOf(input, base, observed);
  const cancelled = last && { wasCancelled: await wasCancelled(input, last, ports, ctx) };
  return { ...single, cluster: { ...cluster, primary, ...cancelled } };
};

/** The application's login is tried only while no change of primary could have to wait for it. */
const isCalm = (input: Input, base: BaseFacts, server: Reading<ServerState>): boolean =>
  server.kind === 'known' &&
  !isClosed(input, server.value) &&
  (!inProtocol(server.value).readOnly ||
    (server.value.streams && holderReport(input, base)?.readOnly === false));
