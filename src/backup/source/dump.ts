/** Streams a consistent dump of the source into a private server, and finds its GTID position. It needs neither SUPER nor RELOAD. */
import { Readable } from 'node:stream';
import { consume, produce } from '../../host/processes/stream.ts';
import { reveal } from '../../host/reveal.ts';
import { withSession } from '../../host/sql/mysql2.ts';
import type { Session } from '../../host/sql/port.ts';
import { isAtLeast } from '../../lib/version.ts';
import { OperatorError } from '../../model/errors.ts';
import { column, executedIn, executedQuery, qualified } from '../../services/standby.ts';
import { serverKinds } from '../full/kinds.ts';
import { withoutStraySemicolons } from './bodies.ts';
import { databasesOn, tablesOn } from './catalog.ts';
import type { Reached } from './open.ts';

export interface Dump extends Reached {
  readonly authority: string | undefined;
  /** The private server's. */
  readonly socket: string;
  readonly onBytes: (bytes: number) => void;
  readonly signal: AbortSignal;
}

const common = ['--max-allowed-packet=1G', '--default-character-set=utf8mb4'];

const tlsOptions = ({ server, authority }: Dump): readonly string[] => {
  const isMysql = server.dialect === 'mysql';
  if (authority !== undefined)
    return [`--ssl-ca=${authority}`, isMysql ? '--ssl-mode=VERIFY_IDENTITY' : '--ssl-verify-server-cert'];
  return isMysql
    ? ['--get-server-public-key']
    : ['--skip-ssl-verify-server-cert', server.offersTls ? '--ssl' : '--skip-ssl'];
};

/** `watch` sees each piece before the server does. */
const transfer = async (
  dump: Dump,
  what: readonly string[],
  watch?: (piece: Buffer) => Promise<void> | void,
): Promise<void> => {
  const { server, endpoint, socket, signal } = dump;
  const [{ clients }, { host, port, credential }] = [serverKinds[server.dialect], endpoint];
  const from = ['--protocol=tcp', `--host=${host}`, `--port=${port}`, `--user=${credential.username}`];
  const how = ['--single-transaction', '--hex-blob', '--no-tablespaces', '--skip-add-locks'];
  const env = { MYSQL_PWD: reveal([credential.password]) };
  const rows = produce([...clients.dump, ...common, ...from, ...tlsOptions(dump), ...how, ...what], {
    signal,
    env,
  });
  async function* watched(): AsyncGenerator<Buffer> {
    for await (const piece of rows.output) {
      dump.onBytes(piece.length);
      await watch?.(piece);
      yield piece;
    }
  }
  // In binary mode the client runs none of its own commands, such as \!, whatever the dump has.
  const into = ['--binary-mode', '--comments', '--user=root', `--socket=${socket}`, '--database=mysql'];
  await consume([...clients.load, ...common, ...into], Readable.from(withoutStraySemicolons(watched())), {
    signal,
  }).finally(rows.end);
};

const noPosition = (why: string) =>
  new OperatorError(
    'tempfail',
    `the dump has no GTID position: ${why}`,
    'no action needed: the agent tries again',
  );

const edgeBytes = 8_192;

/** MariaDB knows the position of a snapshot. Its tool prints that at the start or at the end, by version. */
const dumpMariadb = async (dump: Dump, what: readonly string[]): Promise<string> => {
  let [head, tail] = ['', ''];
  const history = isAtLeast(dump.server.version, 10, 11) ? ['--dump-history'] : [];
  await transfer(dump, ['--master-data=2', '--gtid', ...history, ...what], (piece) => {
    if (head.length < edgeBytes) head += piece.toString('latin1', 0, edgeBytes);
    tail = (tail + piece.subarray(-edgeBytes).toString('latin1')).slice(-edgeBytes);
  });
  const position = /^-- SET GLOBAL gtid_slave_pos='([\d,-]+)';$/m.exec(`${head}\n${tail}`)?.[1];
  if (position === undefined) throw noPosition('mariadb-dump printed none');
  return position;
};

/** MySQL does not, so its tables are locked until the snapshot has begun. The source ends the lock after 10 s by itself. */
const dumpMysql = async (dump: Dump, what: readonly string[], source: Session): Promise<string> => {
  const locks = (await tablesOn(source)).map((table) => `${qualified(table)} READ`);
  await source.ask('SET SESSION lock_wait_timeout = 2, wait_timeout = 10');
  if (locks.length > 0) await source.ask(`LOCK TABLES ${locks.join(', ')}`);
  const executed = async () => executedIn(await source.ask(executedQuery('mysql')));
  const position = await executed();
  let head = '';
  const hasBegun = (): boolean => head.includes('\nCREATE DATABASE ');
  await transfer(dump, what, async (piece) => {
    if (hasBegun()) return;
    head += piece.toString('latin1', 0, edgeBytes);
    if (!hasBegun()) return;
    const now = await executed();
    await source.ask('UNLOCK TABLES');
    if (now !== position) throw noPosition('the source committed while its tables were locked');
  });
  if (!hasBegun()) throw noPosition('mysqldump printed no database');
  return position;
};

/** Returns the position of the loaded data. */
export const loadDump = (dump: Dump): Promise<string> =>
  withSession(dump.endpoint, dump.signal, async (source) => {
    const isMariadb = dump.server.dialect === 'mariadb';
    const system = column(
      await source.ask(
        "SELECT table_name AS name FROM information_schema.tables WHERE table_schema = 'mysql'",
      ),
      'name',
    );
    const named = (prefix: string) => system.filter((name) => name.startsWith(prefix));
    // Replicated statements may name a time zone, or one of RDS's tables.
    await transfer(dump, [
      '--no-create-info',
      '--skip-triggers',
      '--skip-disable-keys',
      '--',
      'mysql',
      'time_zone',
      ...named('time_zone_'),
    ]);
    if (isMariadb && named('rds_').length > 0)
      await transfer(dump, ['--skip-triggers', '--', 'mysql', ...named('rds_')]);
    const what = ['--routines', '--events', '--databases', '--', ...(await databasesOn(source))];
    return isMariadb ? dumpMariadb(dump, what) : dumpMysql(dump, what, source);
  });
