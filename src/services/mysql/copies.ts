/** Whether this host's server can give copies, whether it needs one itself, and how far that is. */
import { beganWithData, highestWriter, lastOpened } from '../../failover/record/epochs.ts';
import type { Files } from '../../host/files/port.ts';
import type { Row, SqlEndpoint } from '../../host/sql/port.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { parseSize } from '../../lib/quantity.ts';
import type { CallContext } from '../../model/call.ts';
import { type CopyProgress, progressFile } from '../../model/copy.ts';
import { lastKnown } from '../../model/reading.ts';
import type { PackageWant } from '../../model/want.ts';
import type { BaseFacts, ServicePorts } from '../profile.ts';
import { noCloneBecause } from './clones.ts';
import type { Dialect } from './dialect/dialect.ts';
import { number } from './dialect/rows.ts';
import { names } from './marker.ts';
import type { CopyState, DialectName, Observed, WriterLogs } from './observed.ts';
import type { MysqlOptions } from './options.ts';

/** Debian's package, that of MariaDB's own repositories for others, and Amazon's. */
const copyPackages = ['mariadb-backup', 'MariaDB-backup', 'mariadb1011-backup'] as const;
/** It depends on programs of the same version. */
export const copyPackageWant = (because: string): PackageWant => ({
  kind: 'package',
  anyOf: copyPackages,
  beside: ['mariadb-server-core', 'mariadb-server', 'MariaDB-server', 'mariadb1011-server'],
  because,
});
export const copyTool = '/usr/bin/mariadb-backup';

export interface CopyPlace {
  readonly port: number;
  /** Where the taker keeps to a rate, and not the giver; 0: as fast as it goes. */
  readonly bytesPerSecond?: number;
}

/** One at a time, and the same for every agent of this host. */
export const takingUnit = (service: string): string => `hostkeel-take-${service}.service`;

interface Writer {
  readonly instance: string;
  readonly endpoint: SqlEndpoint;
}

/** Undefined where the record names no other writer. Throws while that is not known. */
export const otherWriter = (
  { identity, roles, peers, secrets }: BaseFacts,
  port: number,
): Writer | undefined => {
  const record = lastKnown(roles)?.value;
  if (record === undefined) {
    const because = roles.kind === 'unknown' ? `: ${roles.because}` : '';
    throw new Error(`the record of who writes was not read yet${because}`);
  }
  // Nobody has written before an epoch was opened.
  const writer = lastOpened(record) && highestWriter(record)?.holder.instance;
  // Whose data is gone while the record still names it begins anew: its other identity makes the others take over.
  if (writer === undefined || writer === lastKnown(identity)?.value.instance) return undefined;
  const host = peers.find(({ instance }) => instance === writer)?.address;
  if (host === undefined) throw new Error(`the address of ${writer} is not known`);
  const credential = lastKnown(secrets)?.value.credentials['monitor'];
  if (credential === undefined) throw new Error('the secret has no key monitor, or was not read');
  return { instance: writer, endpoint: { host, port, credential } };
};

/** A replica commits their transactions one by one: minutes for this much, where a copy takes seconds. */
const shortLogsBytes = 1024 ** 3;

/** Of the answer to SHOW BINARY LOGS. */
export const bytesOfLogs = (files: readonly Row[]): number =>
  files.reduce((sum, row) => sum + number(row, 'File_size'), 0);

/**
 * Whether the writer's binary logs hold all that was ever written, by its server itself: what its agent told may be a minute old,
 * and a server that was begun blank without them stays so. Undefined where the record names no other writer. Rejects when it does
 * not answer, and while the record cannot say.
 */
export const observeSource = async (
  { sql }: Pick<ServicePorts, 'sql'>,
  base: BaseFacts,
  dialect: Dialect,
  port: number,
  ctx: CallContext,
): Promise<WriterLogs | undefined> => {
  const writer = otherWriter(base, port);
  if (writer === undefined) return undefined;
  // On a full disk MariaDB answers neither, and removes no log whose events somebody waits for: so the list is asked for first.
  const answers = await sql.query(writer.endpoint, [['SHOW BINARY LOGS'], dialect.logsQuestion], ctx);
  const logs = dialect.readLogs(answers.at(-1) ?? []);
  if (logs === undefined)
    throw new Error(`the binary log of ${writer.instance} does not say what came before it`);
  if (logs === 'cut' || beganWithData(lastKnown(base.roles)?.value)) return 'cut';
  return bytesOfLogs(answers[0] ?? []) > shortLogsBytes ? 'long' : 'whole';
};

const phases = ['connecting', 'receiving', 'preparing', 'done', 'failed', 'none'];

const isProgress = (value: unknown): value is CopyProgress =>
  isFields(value) &&
  phases.includes(String(value['phase'])) &&
  typeof value['from'] === 'string' &&
  [value['bytes'], value['total'], value['bytesPerSecond']].every((n) => typeof n === 'number');

/** Rejects when it could not look. */
export const observeCopy = async (
  { files, units }: { readonly files: Files; readonly units: ServicePorts['units'] },
  service: string,
  datadir: string,
  ctx: CallContext,
): Promise<CopyState> => {
  const [unit] = await units.states([takingUnit(service)], ctx);
  // After the unit: what it wrote last is there once it has ended.
  const said = await files.read(`${datadir}/${names.scratch}/${progressFile}`);
  const progress = parseJson(said ?? '');
  const runs = unit !== undefined && !['inactive', 'failed'].includes(unit.active);
  return { runs, ...(isProgress(progress) ? { progress } : {}) };
};

/** MySQL copies by itself: whoever wants a copy logs in to it as replicas do. */
export const givesCopies = (observed: Observed): boolean => {
  const { dialect, hasCopyTool, server } = observed;
  if (dialect === 'mysql') return noCloneBecause(observed) === undefined;
  return hasCopyTool === true && server.kind === 'known' && !server.value.blank;
};

const rateOf = ({ copy }: MysqlOptions): number => parseSize(copy?.rate ?? '') ?? 0;

/** What gives a copy on its standard input; undefined when this server has none to give, or needs nobody for it. */
export const giverOf = (options: MysqlOptions, observed: Observed): readonly string[] | undefined =>
  observed.dialect === 'mariadb' && givesCopies(observed)
    ? ['/usr/bin/agent', 'give-copy', options.socket, String(rateOf(options))]
    : undefined;

/** Where copies are asked for, by dialect: at the agents' port or at the server's own. */
export const copyPlace = (dialect: DialectName, options: MysqlOptions, peerListen: string): CopyPlace =>
  dialect === 'mysql'
    ? { port: options.port, bytesPerSecond: rateOf(options) }
    : { port: Number(peerListen.split(':').at(-1)) };

/** What fills `directory` with a copy. Where no rate is named the giver keeps to its own. */
export const takerOf = (
  directory: string,
  { instance, address }: { readonly instance: string; readonly address: string },
  { port, bytesPerSecond }: CopyPlace,
  service: string,
): readonly string[] => {
  const [agent, verb, place] = ['/usr/bin/agent', 'take-copy', `${address}:${port}`];
  return bytesPerSecond === undefined
    ? [agent, verb, directory, instance, place, service, 'mysql']
    : [agent, verb, 'clone', directory, instance, place, 'mysql', String(bytesPerSecond)];
};
