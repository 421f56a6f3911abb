/** The two servers of a move, and the sessions on them. Most steps work in either direction. */
import type { PostgresEndpoint, PostgresSession } from '../../host/sql/postgres-session.ts';
import { withPostgresSession } from '../../host/sql/postgres-session.ts';
import { messageOf } from '../../lib/message.ts';
import { sha256 } from '../../lib/sha256.ts';
import { ProviderError } from '../../model/errors.ts';
import type { Secret, Text } from '../../model/secret.ts';
import type { Objection } from '../../model/switchover.ts';

export interface Side {
  /** For messages. */
  readonly name: string;
  readonly endpoint: PostgresEndpoint;
  /** How the other side logs in here, without the database. */
  readonly conninfo: Text;
  /** The roles of the move, which stay able to connect while this side is closed. */
  readonly operators: readonly string[];
}

export interface Move {
  /** The name of the publications, and the start of those of the slots and subscriptions. */
  readonly id: string;
  readonly service: string;
  readonly own: Side;
  readonly source: Side;
  /** The source again, as its administrator. */
  readonly admin: Side;
  /** The folder of this host's pg_dump. */
  readonly bin: string;
  /** The account of this host's server, as which pg_dump meets the source. */
  readonly account: { readonly uid: number; readonly gid: number };
  /** The passwords that the secret has for applications, by role. */
  readonly logins: ReadonlyMap<string, Secret>;
  readonly wayBackPassword: Secret;
  readonly accepted: readonly string[];
  readonly signal: AbortSignal;
  readonly doing: (line: string) => void;
}

/** `from` takes the writes, and `to` is closed. */
export interface Direction {
  readonly from: Side;
  readonly to: Side;
  readonly databases: readonly string[];
}

/** An objection that the operator can accept by its name. */
export interface Obstacle extends Objection {
  readonly name: string;
}

/** The role by which the former source follows this cluster. */
export const wayBackRole = 'hostkeel_way_back';

/** Of a database's subscription, and of its slot. */
export const linkName = ({ id }: Pick<Move, 'id'>, database: string): string =>
  `${id}_${sha256(database).slice(0, 8)}`;

export const conninfoValue = (value: string): string => `'${value.replaceAll(/['\\]/g, '\\$&')}'`;

/** Both sides print values alike, and a server frees the locks of a host that has died. */
const settings = `SET role = none; SET search_path = pg_catalog; SET standard_conforming_strings = on; SET client_encoding = 'UTF8';
  SET default_transaction_read_only = off; SET default_transaction_isolation = 'read committed'; SET synchronous_commit = on;
  SET statement_timeout = 0; SET lock_timeout = '5s'; SET idle_in_transaction_session_timeout = 0; SET row_security = off; SET jit = off;
  SET DateStyle = ISO; SET IntervalStyle = postgres; SET TimeZone = 'UTC'; SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C';
  SET tcp_keepalives_idle = 4; SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 3; SET tcp_user_timeout = 10000;
  SELECT set_config(name, '0', false) FROM unnest('{idle_session_timeout,transaction_timeout}'::text[]) AS name WHERE current_setting(name, true) IS NOT NULL`;

type Running = Pick<Move, 'signal'>;

export const inDatabase = <T>(
  { signal }: Running,
  { endpoint }: Pick<Side, 'endpoint'>,
  database: string,
  work: (session: PostgresSession) => Promise<T>,
): Promise<T> =>
  withPostgresSession({ ...endpoint, database }, signal, async (session) => {
    // An application's event triggers would write rows that the source lacks.
    await session.ask(
      'socket' in endpoint ? `${settings}; SET session_replication_role = replica` : settings,
    );
    return work(session);
  });

/** For what all databases share. */
export const onServer = <T>(
  move: Running,
  side: Pick<Side, 'endpoint'>,
  work: (session: PostgresSession) => Promise<T>,
): Promise<T> => inDatabase(move, side, 'postgres', work);

/** One database on both sides. */
export interface Pair {
  readonly database: string;
  readonly from: PostgresSession;
  readonly to: PostgresSession;
}

export const withPair = <T>(
  move: Running,
  direction: Direction,
  database: string,
  work: (pair: Pair) => Promise<T>,
): Promise<T> =>
  inDatabase(move, direction.from, database, (from) =>
    inDatabase(move, direction.to, database, (to) => work({ database, from, to })),
  );

/** Opens all databases at once. */
export const withPairs = <T>(
  move: Running,
  direction: Direction,
  work: (pairs: readonly Pair[]) => Promise<T>,
  open: readonly Pair[] = [],
): Promise<T> => {
  const next = direction.databases[open.length];
  return next === undefined
    ? work(open)
    : withPair(move, direction, next, (pair) => withPairs(move, direction, work, [...open, pair]));
};

/** The values of a query's only column. */
export const column = async (session: PostgresSession, query: string): Promise<readonly string[]> =>
  (await session.value<string[]>(`SELECT ARRAY(${query})::text[]`)) ?? [];

export const majorOf = async (session: PostgresSession): Promise<number> =>
  Math.floor(Number(await session.value('SHOW server_version_num')) / 10_000);

/** The later of the two sides' major versions. */
export const newestOf = async ({ from, to }: Pair): Promise<number> =>
  Math.max(await majorOf(from), await majorOf(to));

/** The server's refusal of a statement, if it refuses. */
export const refusalOf = (asking: Promise<unknown>): Promise<string | undefined> =>
  asking.then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof ProviderError && error.fault === 'invalid') return messageOf(error);
      throw error;
    },
  );

/** One statement locks no more objects than a server's default settings allow. */
export const batches = <T>(all: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(all.length / 200) }, (_, at) => all.slice(at * 200, (at + 1) * 200));
