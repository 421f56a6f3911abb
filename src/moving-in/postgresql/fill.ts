/** Gives a new cluster the source's roles, databases and schemas, and subscribes to them. Each step can be repeated. */
import { runChild } from '../../host/processes/child.ts';
import { complaint, succeeded } from '../../host/processes/failed.ts';
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { identifier, literal } from '../../lib/postgresql-quote.ts';
import { OperatorError } from '../../model/errors.ts';
import { superuserSession } from '../../model/postgresql-session.ts';
import { describeText } from '../../model/secret.ts';
import { carrySequences } from './carry.ts';
import { isBlank } from './catalog.ts';
import { atOnce, type Closure, databasesOf, noteClosure, readAccess, shutOut } from './closure.ts';
import { conninfoTo, createSlot, publish, readSubscription, subscribe } from './link.ts';
import { ownersCode } from './owners-code.ts';
import { listDatabases, type SourceDatabase, unaccepted } from './preflight.ts';
import { copyGlobals, copyPasswords, createRoles } from './roles.ts';
import { column, conninfoValue, type Move, type Pair, refusalOf, withPair } from './side.ts';

const createDatabase = ({
  name,
  encoding,
  collate,
  ctype,
  provider,
  locale,
  rules,
}: SourceDatabase): string =>
  [
    `CREATE DATABASE ${identifier(name)} TEMPLATE template0 ENCODING ${literal(encoding)} LC_COLLATE ${literal(collate)} LC_CTYPE ${literal(ctype)}`,
    provider && `LOCALE_PROVIDER ${provider} ${provider}_locale ${literal(locale ?? '')}`,
    rules && `ICU_RULES ${literal(rules)}`,
  ].join(' ');

/** Arguments: the programs' folder, both connections, the schemas to leave out, the snapshot. A change of schema may be waiting behind the dump's locks. */
const schemaScript = `set -o pipefail
PGOPTIONS= "$1/pg_dump" -w --format=custom --schema-only --no-subscriptions --lock-wait-timeout=10s --exclude-schema="$4" --snapshot="$5" --dbname="$2" |
  "$1/pg_restore" -w --single-transaction --no-tablespaces --dbname="$3"`;

/** Returns a snapshot whose schema has no code that nobody has accepted. It lasts until the session's transaction ends. */
const trustedSnapshot = async (move: Move, { database, from }: Pair): Promise<string> => {
  const snapshot = await from.value<string>(
    'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT pg_export_snapshot()',
  );
  const [code] = unaccepted(move, await ownersCode(from, database));
  if (code !== undefined) throw new OperatorError('refused', code.because, code.remedy);
  return snapshot ?? '';
};

const copySchema = async (move: Move, { database, to }: Pair, snapshot: string): Promise<void> => {
  const [socket = '', port] = await column(
    to,
    "SELECT current_setting(unnest('{unix_socket_directories,port}'::text[]))",
  );
  const own = `host=${conninfoValue(socket)} port=${port} user=postgres dbname=${conninfoValue(database)}`;
  const argv = [
    move.bin,
    describeText(conninfoTo(move.source, database)),
    own,
    database === 'postgres' ? 'pg_catalog|hostkeel*' : 'pg_catalog',
    snapshot,
  ];
  const { uid, gid } = move.account;
  const asServer = [
    'env',
    '--chdir=/',
    'setpriv',
    `--reuid=${uid}`,
    `--regid=${gid}`,
    '--init-groups',
    '--no-new-privs',
    '--',
  ];
  const result = await runChild([...asServer, 'bash', '-c', schemaScript, 'schema', ...argv], {
    env: { PGOPTIONS: `${superuserSession} -c session_replication_role=replica` },
    signal: move.signal,
    deadlineMs: Number.POSITIVE_INFINITY,
  });
  if (!succeeded(result))
    throw new OperatorError(
      'failed',
      `the schema of ${database} cannot be copied: ${result.stderr.split('\n')[0] || complaint(result)}`,
      'change that object on the source, or this cluster to suit it; the copy then continues',
    );
};

/** The publications begin empty. Tables are added as later ones are. */
export const fill = async (
  move: Move,
  source: PostgresSession,
  own: PostgresSession,
  closure: Closure,
): Promise<void> => {
  const databases = databasesOf(closure);
  await createRoles(source, own);
  const present = await column(own, 'SELECT datname FROM pg_database');
  await own.ask(
    ...(await listDatabases(source))
      .filter(({ name }) => databases.includes(name) && !present.includes(name))
      .map(createDatabase),
  );
  await atOnce(
    own,
    (await readAccess(own, databases)).flatMap((one) => shutOut(one, [])),
  );
  await copyGlobals(move, source, own, databases);
  await copyPasswords(move, source, own);
  const eachDatabase = async (work: (pair: Pair) => Promise<void>): Promise<void> => {
    for (const database of databases)
      await withPair(move, { from: move.source, to: move.own, databases }, database, work);
  };
  // All schemas come first: while one fails, no slot keeps WAL on the source.
  await eachDatabase(async (pair) => {
    move.doing(`it copies the schema of ${pair.database}`);
    if (await isBlank(pair.to)) await copySchema(move, pair, await trustedSnapshot(move, pair));
  });
  await eachDatabase(async ({ database, from, to }) => {
    move.doing(`it creates a slot in ${database}, once the source's open transactions have ended`);
    await publish(move, from, []);
    if ((await readSubscription(move, to, database)) === undefined)
      await to.ask(...subscribe(move, move.source, database));
    // A sequence that has changed since may refuse the value. The comparison then names it.
    await refusalOf(carrySequences({ database, from, to }, 'all'));
    await from.ask('SET lock_timeout = 0');
    await createSlot(move, from, database);
  });
  await own.ask(noteClosure({ ...closure, phase: 'following' }));
};
