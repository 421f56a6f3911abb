/** Reads whether this host's server is a standby's, and asks the source. */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Row, Sql, SqlEndpoint } from '../../../host/sql/port.ts';
import { messageOf } from '../../../lib/message.ts';
import type { CallContext } from '../../../model/call.ts';
import { orderPath } from '../../../model/cutover-order.ts';
import { OperatorError, ProviderError, UnverifiedServer } from '../../../model/errors.ts';
import { lastKnown } from '../../../model/reading.ts';
import { sourceKey } from '../../../model/source.ts';
import type { Seen } from '../../../tls/sources.ts';
import { perServer } from '../../common/per-server.ts';
import { orderInForce } from '../../common/replication/cutover-order.ts';
import { sourceAuthorities } from '../../common/source-authority.ts';
import { unverifiedRemedy } from '../../common/source-option.ts';
import { tlsSettingsOf } from '../../common/tls-option.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { flag, number, reportsWritable, text } from '../dialect/rows.ts';
import type { DialectName, Observed, ServerState } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import type { ObservedSource, SourceServer, SourceSurvey } from './observed.ts';
import type { SourceOptions } from './options.ts';
import {
  accountsTable,
  channel,
  executedVariable,
  isLeading,
  leadValue,
  standbyPrefix,
  standbyTable,
  texts,
} from './statements.ts';

interface Memory {
  /** Set once the server was seen as a standby's. */
  dialect?: DialectName;
  isAsking?: boolean;
  seen?: ObservedSource;
  /** The option with which `seen` was asked. */
  authority?: string | undefined;
  /** The position at which the applier waits for a replica, and since when, ms since boot. */
  wait?: { readonly executed: string; readonly since: number } | undefined;
}

const memoryOf = perServer<Memory>(() => ({}));

const syntaxError = 1064;
const noSuchTable = 1146;
const allChannels = { mariadb: 'SHOW ALL SLAVES STATUS', mysql: 'SHOW REPLICA STATUS' } as const;

export const isLink = (row: Row): boolean => (row['Connection_name'] ?? row['Channel_Name']) === channel;

/** What changes in the state of a standby's server. Any other server is asked nothing. */
export const readStandby = async (
  sql: Sql,
  dialect: Dialect,
  socket: string,
  {
    tables,
    answers,
  }: { readonly tables: ReadonlySet<string>; readonly answers: readonly (readonly Row[])[] },
  ctx: CallContext,
): Promise<Partial<Pick<ServerState, 'standby' | 'leads' | 'readOnly'>>> => {
  const variables = answers[0]?.[0];
  const lead = text(variables, 'applier_init') === leadValue && ({ leads: true, readOnly: false } as const);
  const marks = [...tables].filter((name) => name.startsWith(standbyPrefix));
  if (lead || marks.length > 0) memoryOf(sql, socket).dialect = dialect.name;
  if (marks.length === 0) return { ...lead };
  const questions = texts('SELECT cluster, incarnation FROM hostkeel.identity', allChannels[dialect.name]);
  const [[identity] = [], channels = []] = await sql.query({ socket }, questions, ctx, [noSuchTable]);
  const table = standbyTable({
    cluster: text(identity, 'cluster'),
    incarnation: text(identity, 'incarnation'),
  });
  if (!tables.has(table)) return { ...lead };
  const link = dialect.readReplication(channels.filter(isLink), answers);
  const takesWrites = reportsWritable(variables, 'read_only');
  return {
    ...lead,
    standby: { ownAccounts: tables.has(accountsTable(table)), takesWrites, ...(link && { link }) },
  };
};

/** Whether a read-only server is the primary of a standby. */
export const leadsNow = async (sql: Sql, socket: string, ctx: CallContext): Promise<boolean> => {
  const { dialect } = memoryOf(sql, socket);
  if (dialect === undefined) return false;
  // A cutover may have ended since read_only was read.
  const question = `SELECT ${isLeading(dialect)} AS leads, @@global.read_only AS closed`;
  const [[row] = []] = await sql.query({ socket }, [[question]], ctx);
  return flag(row, 'leads') || reportsWritable(row, 'closed');
};

export type SourceEndpoint = Extract<SqlEndpoint, { readonly host: string }>;

export const sourceEndpoints = async (
  source: SourceOptions,
  tls: MysqlOptions['tls'],
  seen: Seen,
  { files }: Pick<ServicePorts, 'files'>,
): Promise<readonly SourceEndpoint[]> => {
  const { hosts, port } = source;
  const credential = lastKnown(seen.secrets)?.value.credentials[sourceKey];
  if (credential === undefined)
    throw new OperatorError(
      'config',
      `the secret has no key ${sourceKey}, or was not read`,
      `add "${sourceKey}": {"username": "…", "password": "…"}`,
    );
  const ca = await sourceAuthorities(source, tlsSettingsOf(tls).certificates, seen, files);
  return hosts.map((host) => ({ host, port, credential, ...(ca !== undefined && { tls: { ca } }) }));
};

export const executedQuery = (dialect: DialectName): string =>
  `SELECT ${executedVariable(dialect)} AS executed`;

export const executedIn = ([row]: readonly Row[] = []): string => text(row, 'executed').replaceAll(/\s/g, '');

/** The position is read last, so that of a read-only server is final. */
const askSource = async (sql: Sql, endpoint: SourceEndpoint, ctx: CallContext): Promise<SourceServer> => {
  const unknownVariable = 1193;
  const [[row] = [], inits = [], [cipher] = [], mariadb, mysql, ...channels] = await sql.query(
    endpoint,
    texts(
      'SELECT @@version AS version, @@global.read_only AS closed',
      "SHOW GLOBAL VARIABLES WHERE variable_name IN ('init_slave', 'init_replica')",
      "SHOW SESSION STATUS LIKE 'Ssl_cipher'",
      executedQuery('mariadb'),
      executedQuery('mysql'),
      ...Object.values(allChannels),
      'SHOW SLAVE STATUS',
    ),
    ctx,
    [syntaxError, unknownVariable],
  );
  const thread = (one: Row, name: string) => one[`Slave_${name}_Running`] ?? one[`Replica_${name}_Running`];
  const upstream = channels.flat().find((one) => !isLink(one) && thread(one, 'SQL') === 'Yes');
  return {
    host: endpoint.host,
    dialect: /mariadb/i.test(text(row, 'version')) ? 'mariadb' : 'mysql',
    version: text(row, 'version'),
    executed: executedIn(mariadb) || executedIn(mysql),
    readOnly: !reportsWritable(row, 'closed'),
    offersTls: text(cipher, 'Value') !== '',
    leads: inits.some((one) => one['Value'] === leadValue),
    follows: channels
      .flat()
      .some((one) => isLink(one) && ['IO', 'SQL'].every((name) => thread(one, name) === 'Yes')),
    ...(upstream && { upstream: text(upstream, 'Master_Host') || text(upstream, 'Source_Host') }),
    streams:
      upstream !== undefined && thread(upstream, 'IO') === 'Yes' && number(upstream, 'SQL_Delay') === 0,
  };
};

const surveyMs = 5_000;

const failureAt = (host: string, error: unknown): SourceSurvey['failures'][number] =>
  error instanceof UnverifiedServer
    ? { host, because: `${messageOf(error)}; ${unverifiedRemedy}`, isAlive: true, isUnverified: true }
    : {
        host,
        because: messageOf(error),
        isAlive: error instanceof ProviderError && ['denied', 'invalid', 'throttled'].includes(error.fault),
      };

export const surveySource = async (
  sql: Sql,
  endpoints: readonly SourceEndpoint[],
  signal: AbortSignal,
): Promise<SourceSurvey> => {
  const at = Date.now();
  const answers = await Promise.all(
    endpoints.map((endpoint) =>
      askSource(sql, endpoint, { signal, deadlineMs: surveyMs }).catch((error: unknown) =>
        failureAt(endpoint.host, error),
      ),
    ),
  );
  return {
    at,
    servers: answers.filter((one) => 'executed' in one),
    failures: answers.filter((one) => 'because' in one),
  };
};

/** A standby's primary starts a survey, and goes by the previous one: no pass waits for another region. */
export const observeSourceServers = (
  { source, socket, tls }: MysqlOptions,
  base: BaseFacts,
  ports: ServicePorts,
  { standby, leads, executed, semiSync }: ServerState,
): Pick<Observed, 'outside'> => {
  if (source === undefined || standby === undefined) return {};
  const { at } = base;
  const memory = memoryOf(ports.sql, socket);
  if (!leads) memory.seen = {};
  else if (!memory.isAsking && Math.abs(at.wall - (memory.seen?.survey?.at ?? 0)) >= 1_000) {
    memory.isAsking = true;
    void sourceEndpoints(source, tls, base, ports)
      .then((endpoints) => {
        memory.seen = { ...memory.seen, authorities: endpoints[0]?.tls?.ca };
        return surveySource(ports.sql, endpoints, new AbortController().signal);
      })
      .catch((error: unknown): SourceSurvey => {
        const failure = { host: source.hosts.join(', '), because: messageOf(error), isAlive: false };
        return { at: at.wall, servers: [], failures: [failure] };
      })
      .then((survey) => {
        const contact = survey.servers.length > 0 && { lastContact: survey };
        memory.seen = { ...memory.seen, survey: { ...survey, before: executed }, ...contact };
        memory.authority = source.authority;
        memory.isAsking = false;
      });
  }
  // Replication that runs must not be set up anew for a server that the changed option cannot verify.
  const seen = memory.authority === source.authority && memory.seen;
  if (!semiSync?.applierWaits) memory.wait = undefined;
  else if (memory.wait?.executed !== executed) memory.wait = { executed, since: at.mono };
  return {
    outside: { ...seen, ...(memory.wait && { applierWaitedMs: at.mono - memory.wait.since }) },
  };
};

/** What the option `source` adds to an observation. A writable cluster may have an order too, for its demotion. */
export const observeOutside = async (
  { service, options }: Input,
  base: BaseFacts,
  ports: ServicePorts,
  server: ServerState,
): Promise<Pick<Observed, 'outside'>> => {
  if (options.source === undefined) return {};
  const seen = observeSourceServers(options, base, ports, server);
  const order = orderInForce(await ports.files.read(orderPath(service)).catch(() => undefined), base);
  return order === undefined ? seen : { outside: { ...seen.outside, order } };
};
