/** Observes a PostgreSQL service: its data, its programs, its unit, and whether the application can log in. */

import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { Files } from '../../host/files/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { lastKnown, unknown } from '../../model/reading.ts';
import { attempt, listIf, missingOf, unitOf, within } from '../common/observe.ts';
import { unitPlaces } from '../common/places.ts';
import { memberTlsMode, sslModeOf } from './desired-tls.ts';
import { fileNames } from './edits.ts';
import { missingPreloads } from './libraries.ts';
import { type Login, usableLogin } from './login.ts';
import { type Disk, type LoginAnswer, type Observed, parseDataMarker } from './observed.ts';
import type { Input } from './options.ts';
import { type Binaries, binFolders, type Places, placesOf } from './places.ts';
import { statisticsLibrary } from './statistics.ts';

/** ms for one login. */
const loginMs = 5_000;

const observeDisk = async (places: Places, files: Files): Promise<Disk> => {
  const [folder, data, witness, hasSocketFolder] = await Promise.all([
    listIf(files, places.folder),
    listIf(files, places.data),
    files.read(places.witness),
    files.exists(places.socket),
  ]);
  const read = (name: string) => files.read(`${places.data}/${name}`);
  const [marker, version, pid, states] = await Promise.all([
    files.read(places.marker),
    read('PG_VERSION'),
    read('postmaster.pid'),
    Promise.all(
      Object.entries(fileNames).map(async ([key, name]) => [
        key,
        await files.inspect(`${places.data}/${name}`, { text: true }),
      ]),
    ),
  ]);
  // The fourth line has the port, and the eighth the state (src/include/utils/pidfile.h).
  const lines = pid?.split('\n');
  return {
    folder,
    data,
    marker: parseDataMarker(marker),
    major: Number(version) || undefined,
    witness: witness?.trim(),
    files: Object.fromEntries(states),
    server: lines && { port: Number(lines[3]), isReady: lines[7]?.trim() === 'ready' },
    ...(pid !== undefined && !/^-?[1-9]/.test(pid) && { isLockTorn: true }),
    hasSocketFolder,
  };
};

/** Versions, cached by the binary's path and modification time, so that it is not run in every pass. */
const versions = new Map<string, string>();

/** Beside the folder of the programs: in packages with a version in their path, in one's own build, and on Amazon Linux. */
const libraryFolders = ['lib', 'lib/postgresql', 'lib64/pgsql'];

const binariesIn = async (
  bin: string,
  { files, processes }: ServicePorts,
  ctx: CallContext,
): Promise<Binaries[]> => {
  const postgres = `${bin}/postgres`;
  if ((await missingOf(files, [postgres, `${bin}/initdb`, `${bin}/psql`, `${bin}/pg_ctl`])).length > 0)
    return [];
  const key = `${postgres} ${await files.changedAt(postgres)}`;
  const ask = async (): Promise<string> => {
    const { stdout, stderr } = await processes.run([postgres, '--version'], {}, within(ctx, loginMs));
    const version = /\(PostgreSQL\) (\d\S*)/.exec(stdout)?.[1];
    if (version === undefined) throw new Error(`${postgres} --version names no version: ${stderr.trim()}`);
    return version;
  };
  const version = versions.get(key) ?? (await ask());
  versions.set(key, version);
  const libraries = libraryFolders.map((folder) => `${bin}/../${folder}/${statisticsLibrary}.so`);
  const lacksStatistics = (await missingOf(files, libraries)).length === libraries.length;
  return [{ bin, major: Number.parseInt(version, 10), version, ...(lacksStatistics && { lacksStatistics }) }];
};

/** A preview runs the programs of the option `bin` only if the server's unit does so already. */
const namesUnapprovedPrograms = async (input: Input, files: ServicePorts['files']): Promise<boolean> => {
  if (!input.config.isUnapproved || input.options.bin === undefined) return false;
  const unit = await files.read(unitPlaces(input.service).unitPath);
  return unit?.split(/[\s="']+/).includes(`${input.options.bin}/postgres`) !== true;
};

/** `major`: that of the data, if there is any. */
export const findBinaries = async (
  input: Input,
  major: number | undefined,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Pick<Observed, 'binaries' | 'others'>> => {
  const wanted = input.options.version ?? major;
  const others: Binaries[] = [];
  if (await namesUnapprovedPrograms(input, ports.files)) return { binaries: undefined, others };
  for (const bin of binFolders(input, wanted, process.env.PATH?.split(':') ?? [])) {
    for (const binaries of await binariesIn(bin, ports, ctx)) {
      if (binaries.major === (wanted ?? binaries.major)) return { binaries, others: [] };
      others.push(binaries);
    }
  }
  return { binaries: undefined, others };
};

const kindOf = (message: string): LoginAnswer['kind'] => {
  if (/^FATAL: +password authentication failed/.test(message)) return 'password';
  if (/^FATAL: +database .* does not exist/.test(message)) return 'database';
  if (/^FATAL: +(remaining connection slots|sorry, too many clients)/.test(message)) return 'full';
  const isSilent = /Connection refused|closed the connection unexpectedly|the database system is/.test(
    message,
  );
  return isSilent ? 'silent' : 'refused';
};

/** The answer differs after a new initdb, and for a database that was dropped and created again. */
const dataIdQuery =
  "SELECT system_identifier || '/' || oid FROM pg_control_system(), pg_database WHERE datname = current_database()";

/** Logs in as the application does. The names are in variables, because psql reads an argument as a connection string. */
const logIn = async (
  { bin }: Binaries,
  port: number,
  { user, database, password }: Login,
  { processes }: ServicePorts,
  ctx: CallContext,
  ssl: { readonly [name: string]: string },
): Promise<LoginAnswer> => {
  const argv = [`${bin}/psql`, '-XwAt', '--host=127.0.0.1', `--port=${port}`, `--command=${dataIdQuery}`];
  const env = { PGUSER: user, PGDATABASE: database, PGAPPNAME: 'hostkeel', LC_ALL: 'C', ...ssl };
  try {
    const result = await processes.run(
      argv,
      { env, environment: { PGPASSWORD: [password] } },
      within(ctx, loginMs),
    );
    if (result.timedOut) return { kind: 'silent', said: 'no answer within 5 s' };
    if (result.code === 0) return { kind: 'ok', said: '', dataId: result.stdout.trim() };
    const message = result.stderr.split(/connection to server at .*? failed: /)[1] ?? result.stderr;
    const line = message.trim().replaceAll(/\s+/g, ' ').slice(0, 300);
    return { kind: kindOf(line), said: line };
  } catch (error) {
    return { kind: 'silent', said: messageOf(error) };
  }
};

/** A server that cannot be verified still gets its login set up, and the check `tls` reports it. */
const verifiedLogin = async (
  input: Input,
  ask: (ssl: { readonly [name: string]: string }) => Promise<LoginAnswer>,
): Promise<LoginAnswer> => {
  // Without these, libpq reads files in the user's home.
  const none = { PGSSLCERT: '/dev/null/none', PGSSLCRL: '/dev/null/none', PGSSLROOTCERT: '/dev/null/none' };
  const answer = await ask({
    ...none,
    PGSSLMODE: sslModeOf(input),
    PGSSLROOTCERT: placesOf(input).authority,
  });
  return answer.kind === 'refused'
    ? { ...(await ask({ ...none, PGSSLMODE: 'prefer' })), unverified: answer.said }
    : answer;
};

const tlsOf = async (input: Input, { marker }: Disk, base: BaseFacts, files: Files) =>
  (input.options.replication || marker.kind === 'ok') && memberTlsMode(input.options) !== 'off'
    ? (await import('./observe-tls.ts')).observeTls(input, base, files)
    : undefined;

const isListening = async (port: number, { lines }: ServicePorts, ctx: CallContext): Promise<boolean> => {
  const { kind } = await lines.ask({ host: '127.0.0.1', port, line: '' }, { ...ctx, deadlineMs: 300 });
  return !['refused', 'unreachable', 'unconnected'].includes(kind);
};

/** dpkg renames a new file over the program, and each start makes a new postmaster.pid. A time in the future is a wrong clock's. */
const isProgramNewer = async (
  { bin }: Binaries,
  data: string,
  now: number,
  files: Files,
): Promise<boolean> => {
  const createdAt = async (path: string) => (await files.createdAt(path).catch(() => undefined)) ?? 0;
  const installedAt = await createdAt(`${bin}/postgres`);
  const startedAt = await createdAt(`${data}/postmaster.pid`);
  return startedAt > 0 && installedAt > startedAt && installedAt < now;
};

export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
  logsIn = true,
): Promise<Observed> => {
  const { at, secrets } = base;
  const places = placesOf(input);
  const [unit, seen] = await Promise.all([
    attempt(at, () => unitOf(ports.units, places.unit, ctx)),
    attempt(at, async () => {
      const disk = await observeDisk(places, ports.files);
      const tls = await tlsOf(input, disk, base, ports.files);
      return { disk, tls, ...(await findBinaries(input, disk.major, ports, ctx)) };
    }),
  ]);
  if (seen.kind === 'unknown')
    return {
      unit,
      disk: unknown(seen.because),
      binaries: undefined,
      others: [],
      isPortTaken: false,
      login: undefined,
    };
  const { disk, binaries, others, tls } = seen.value;
  const active = lastKnown(unit)?.value.active;
  const isElsewhere =
    active === 'active' && disk.server?.isReady === true && disk.server.port !== places.port;
  const isDown = active === 'inactive' || active === 'failed';
  const isPortTaken = (isDown || isElsewhere) && (await isListening(places.port, ports, ctx));
  // The login goes only to this service's own server, never to another one on the same port.
  const isUp = active === 'active' && disk.server?.isReady === true && !isElsewhere;
  const wanted = usableLogin(input, lastKnown(secrets)?.value);
  const ask =
    logsIn && isUp && binaries && wanted
      ? logIn.bind(null, binaries, places.port, wanted, ports, ctx)
      : undefined;
  const login = await (ask && tls ? verifiedLogin(input, ask) : ask?.({ PGSSLMODE: 'allow' }));
  const isReplaced =
    isUp &&
    !input.options.replication &&
    binaries !== undefined &&
    (await isProgramNewer(binaries, places.data, at.wall, ports.files));
  const absent = binaries && (await missingPreloads(input, binaries, ports, ctx));
  return {
    unit,
    disk: { ...seen, value: disk },
    binaries,
    others,
    isPortTaken,
    login,
    tls,
    ...(isReplaced && { isReplaced }),
    ...(absent?.length && { missingPreloads: absent }),
  };
};
