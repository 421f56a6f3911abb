/** Whether this host's server can give copies of its data, whether it needs a copy itself, and that copy's progress. */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import type { Row, Sql, SqlEndpoint } from '../../../host/sql/port.ts';
import { isFields, parseJson } from '../../../lib/json.ts';
import { parseSize } from '../../../lib/quantity.ts';
import type { CallContext } from '../../../model/call.ts';
import { type CopyProgress, progressFile } from '../../../model/copy.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { PackageWant } from '../../../model/want.ts';
import { beganWithData, highestClaim, knownClaim, lastActivated } from '../../../protocol/record/epochs.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { number, text } from '../dialect/rows.ts';
import type { CopyState, DialectName, LogReach, Observed, PrimaryLogs } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { noCloneBecause } from './clones.ts';
import { names } from './marker.ts';

/** The package's name in Debian, in MariaDB's repositories for other systems, and in Amazon Linux. */
const copyPackages = ['mariadb-backup', 'MariaDB-backup', 'mariadb1011-backup'] as const;
/** The package depends on server packages of the same version. */
export const copyPackageWant = (because: string): PackageWant => ({
  kind: 'package',
  anyOf: copyPackages,
  beside: ['mariadb-server-core', 'mariadb-server', 'MariaDB-server', 'mariadb1011-server'],
  because,
});
export const copyTool = '/usr/bin/mariadb-backup';

export interface CopyPlace {
  readonly port: number;
  /** The rate limit, where the receiver enforces it instead of the sender; 0 means unlimited. */
  readonly bytesPerSecond?: number;
}

/** The unit that receives a copy. Its name is fixed, so every agent of this host finds it and only one runs at a time. */
export const recipientUnit = (service: string): string => `hostkeel-take-${service}.service`;

interface PrimaryEndpoint {
  readonly instance: string;
  readonly endpoint: SqlEndpoint;
}

/** The recorded primary; undefined when there is none or it is this host. Throws while that is not known. */
export const otherPrimary = (
  { identity, roles, peers, secrets }: BaseFacts,
  port: number,
): PrimaryEndpoint | undefined => {
  const record = lastKnown(roles)?.value;
  if (record === undefined) {
    const because = roles.kind === 'unknown' ? `: ${roles.because}` : '';
    throw new Error(`the role record has not been read yet${because}`);
  }
  // No server has written before an epoch was activated.
  const primary = lastActivated(record) && highestClaim(record)?.holder.instance;
  // A recorded primary whose data is gone starts blank: its new identity makes the others take over.
  if (primary === undefined || primary === lastKnown(identity)?.value.instance) return undefined;
  const { address: host, status } = peers.find(({ instance }) => instance === primary) ?? {};
  // MariaDB then answers no question about its binary logs, and each one would keep a connection.
  if (serverReport.ofEach(status?.services).some(({ durability }) => durability?.stalled))
    throw new Error(`the commits of ${primary} wait for a replica`);
  if (host === undefined) throw new Error(`the address of ${primary} is not known`);
  const credential = lastKnown(secrets)?.value.credentials['monitor'];
  if (credential === undefined)
    throw new Error('the secret has no key monitor, or was not read: see agent doctor');
  return { instance: primary, endpoint: { host, port, credential } };
};

/** Another host holds the highest epoch, and its agent does not answer. */
export const isPrimaryUnreachable = (facts: BaseFacts): boolean => {
  const holder = knownClaim(facts)?.holder.instance;
  return facts.peers.some(({ instance, status }) => instance === holder && status === undefined);
};

/**
 * The most that a new member replays from binary logs. A replica replays and flushes one transaction at a time: this much of
 * small ones takes a minute, where a copy takes seconds.
 */
const shortLogs = { bytes: 16 * 1024 ** 2, transactions: 10_000 };

/** Asks the primary about its binary logs. `oldest`: the answer to the dialect's `logsQuery`. */
const askLogs = async (
  sql: Sql,
  { endpoint }: PrimaryEndpoint,
  { name, logsQuery }: Dialect,
  ctx: CallContext,
) => {
  const executed = name === 'mariadb' ? 'gtid_binlog_state' : 'gtid_executed';
  const state = `SELECT @@global.${executed} AS executed, @@global.binlog_expire_logs_seconds AS expiry`;
  // The list comes first: on a full disk MariaDB answers neither, and purges no log whose events a query waits for.
  const questions = [['SHOW BINARY LOGS'], logsQuery, [state]];
  const [files = [], oldest = [], [has] = []] = await sql.query(endpoint, questions, ctx);
  return { oldest, has, logBytes: files.reduce((sum, row) => sum + number(row, 'File_size'), 0) };
};

/**
 * Whether the primary's binary logs hold everything that was ever written. Asks the primary's server itself: its agent's
 * status may be a minute old, and a server that starts blank without those logs stays blank. Undefined when the record names
 * no other primary. Rejects when the primary does not answer or is not known.
 */
export const observeSource = async (
  { sql }: Pick<ServicePorts, 'sql'>,
  base: BaseFacts,
  dialect: Dialect,
  port: number,
  ctx: CallContext,
): Promise<PrimaryLogs | undefined> => {
  const primary = otherPrimary(base, port);
  if (primary === undefined) return undefined;
  const { oldest, has, logBytes } = await askLogs(sql, primary, dialect, ctx);
  const logs = dialect.readLogs(oldest);
  if (logs === undefined)
    throw new Error(`the binary log of ${primary.instance} does not list the GTIDs that precede it`);
  const record = lastKnown(base.roles)?.value;
  // One version may refuse statements that another has logged. Claims name a version from the first upgrade on.
  const wasUpgraded = record?.writers.some(({ version }) => version !== undefined);
  if (logs === 'cut' || beganWithData(record) || wasUpgraded) return 'cut';
  const transactions = dialect.behind('', text(has, 'executed')) ?? 0;
  return logBytes > shortLogs.bytes || transactions > shortLogs.transactions ? 'long' : 'whole';
};

const phases = ['connecting', 'receiving', 'preparing', 'done', 'failed', 'none'];

const isProgress = (value: unknown): value is CopyProgress =>
  isFields(value) &&
  phases.includes(String(value['phase'])) &&
  typeof value['from'] === 'string' &&
  [value['bytes'], value['total'], value['bytesPerSecond']].every((n) => typeof n === 'number');

/** The state of the copy that this host receives. Rejects when it cannot be read. */
export const observeCopy = async (
  { files, units }: { readonly files: Files; readonly units: ServicePorts['units'] },
  service: string,
  datadir: string,
  ctx: CallContext,
): Promise<CopyState> => {
  const [unit] = await units.states([recipientUnit(service)], ctx);
  // Read after the unit's state: once the unit has ended, the file has its final content.
  const progressText = await files.read(`${datadir}/${names.scratch}/${progressFile}`);
  const progress = parseJson(progressText ?? '');
  const runs = unit !== undefined && !['inactive', 'failed'].includes(unit.active);
  return { runs, ...(isProgress(progress) ? { progress } : {}) };
};

/** MySQL needs no tool to give a copy: the receiver logs in to it as replicas do. */
export const givesCopies = (observed: Observed): boolean => {
  const { dialect, hasCopyTool, server } = observed;
  if (dialect === 'mysql') return noCloneBecause(observed) === undefined;
  return hasCopyTool === true && server.kind === 'known' && !server.value.blank;
};

const rateOf = ({ copy }: MysqlOptions): number => parseSize(copy?.rate ?? '') ?? 0;

/** The command that sends a copy over its standard input; undefined when this server has none to give, or is MySQL. */
export const donorCommand = (options: MysqlOptions, observed: Observed): readonly string[] | undefined =>
  observed.dialect === 'mariadb' && givesCopies(observed)
    ? ['/usr/bin/agent', 'give-copy', options.socket, String(rateOf(options))]
    : undefined;

/** Where to request a copy: at the agents' port for MariaDB, at the server's own port for MySQL. */
export const copyPlace = (dialect: DialectName, options: MysqlOptions, peerListen: string): CopyPlace =>
  dialect === 'mysql'
    ? { port: options.port, bytesPerSecond: rateOf(options) }
    : { port: Number(peerListen.split(':').at(-1)) };

/** The command that fills `directory` with a copy. Without a rate here, the sender applies its own limit. */
export const recipientCommand = (
  directory: string,
  { instance, address }: { readonly instance: string; readonly address: string },
  { port, bytesPerSecond }: CopyPlace,
  service: string,
): readonly string[] => {
  const take = ['/usr/bin/agent', 'take-copy'];
  const place = `${address}:${port}`;
  return bytesPerSecond === undefined
    ? [...take, directory, instance, place, service, 'mysql']
    : [...take, 'clone', directory, instance, place, 'mysql', String(bytesPerSecond)];
};

/** The GTIDs that precede the oldest binary log; undefined when the answer does not say. */
const goneOf = (name: DialectName, rows: readonly Row[]): string | undefined => {
  if (name === 'mysql') return rows[0] === undefined ? undefined : text(rows[0], 'purged');
  const list = rows.find((row) => text(row, 'Event_type') === 'Gtid_list');
  return list === undefined ? undefined : text(list, 'Info').replaceAll(/[[\]]/g, '');
};

/** Reads how far back the primary's binary logs reach. Rejects when the primary does not answer or is not known. */
export const observeReach = async (
  { sql }: Pick<ServicePorts, 'sql'>,
  base: BaseFacts,
  dialect: Dialect,
  port: number,
  ctx: CallContext,
): Promise<LogReach> => {
  const primary = otherPrimary(base, port);
  if (primary === undefined) throw new Error('the record names no other primary');
  const { oldest, has, logBytes } = await askLogs(sql, primary, dialect, ctx);
  const gone = goneOf(dialect.name, oldest);
  if (gone === undefined || has === undefined)
    throw new Error(`the binary log of ${primary.instance} does not list the GTIDs that precede it`);
  return { gone, executed: text(has, 'executed'), expiry: number(has, 'expiry'), logBytes };
};
