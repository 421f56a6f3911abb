/**
 * Clones another MySQL server's data into a separate directory. CLONE needs a running local server, so a blank private one
 * is started next to the copy and is gone afterwards. The donor stores nothing on its own disk.
 */

import { join } from 'node:path';
import type { Row, Sql, SqlEndpoint } from '../../../../host/sql/port.ts';
import { longestMs } from '../../../../lib/deadline.ts';
import { repeat } from '../../../../lib/poll.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { encodeSecret, encodeText, type Text } from '../../../../model/secret.ts';
import { metadataLike, mysqlUnit } from '../../../runner/instance-metadata.ts';
import { shareHere } from '../../../runner/share.ts';
import { runTool } from '../../../runner/tool.ts';
import { whileWatched } from '../../../runner/watched.ts';
import { spaceOf } from '../../../store/room.ts';
import { type Progress, tooFull } from '../../seed/progress.ts';
import { asOwnerOf, type OwnServer, startOwnServer } from '../own-server.ts';
import type { MysqlPrograms } from './programs.ts';

export type DonorEndpoint = Extract<SqlEndpoint, { host: string }>;

export interface CloneInput {
  readonly from: DonorEndpoint;
  /** The files with `from.tls`, which the server's user can read. `server` has the key and the certificate. */
  readonly tlsFiles?: { readonly authority: string; readonly server: string };
  /** Does not exist yet. */
  readonly data: string;
  /** A private directory on the same disk, owned by the user who will own the data. */
  readonly scratch: string;
  /** Server arguments that are needed to open the donor's data. */
  readonly layout: readonly string[];
  /** Rate limit; 0 for none. */
  readonly bytesPerSecond: number;
  readonly progress: Progress;
  readonly sql: Sql;
  readonly signal: AbortSignal;
  readonly programs: MysqlPrograms;
}

const mib = 1024 * 1024;
const pollMs = 1_000;

/** CLONE checks who issued the donor's certificate. It has no check of the name. */
const tlsArguments = ({ from: { tls }, tlsFiles }: CloneInput): readonly string[] => {
  if (tls === undefined) return [];
  if (tlsFiles === undefined) throw new Error('a verified clone needs the TLS files');
  const own = tls.cert === undefined ? [] : ['cert', 'key'];
  return [
    `--loose-clone-ssl-ca=${tlsFiles.authority}`,
    ...own.map((part) => `--loose-clone-ssl-${part}=${tlsFiles.server}`),
  ];
};

const startBlank = async (input: CloneInput): Promise<OwnServer> => {
  const { from, scratch, layout, bytesPerSecond, sql, signal, programs } = input;
  const datadir = join(scratch, 'blank');
  const socket = join(scratch, 's.sock');
  const common = ['--no-defaults', `--datadir=${datadir}`, `--tmpdir=${scratch}`, ...layout];
  const owner = await asOwnerOf(scratch);
  await runTool([...owner, ...programs.server([...common, '--initialize-insecure'])], signal);
  const rate = Math.ceil(bytesPerSecond / mib);
  // Each has a thread on the donor, which is taken to be a machine like this one.
  const { streams } = await shareHere('serving');
  const own = [
    `--socket=${socket}`,
    `--pid-file=${socket}.pid`,
    '--skip-networking',
    '--skip-log-bin',
    '--loose-mysqlx=OFF',
    '--innodb-buffer-pool-size=32M',
    // The package's default need not exist.
    '--secure-file-priv=NULL',
    '--plugin-load-add=mysql_clone.so',
    `--loose-clone-valid-donor-list=${from.host}:${from.port}`,
    ...tlsArguments(input),
    // It would begin with one thread, and add the others only over time.
    '--loose-clone-autotune-concurrency=OFF',
    `--loose-clone-max-concurrency=${bytesPerSecond === 0 ? streams : 1}`,
    `--loose-clone-max-network-bandwidth=${rate}`,
  ];
  const failed = (why: string) =>
    new OperatorError(
      'failed',
      `the temporary server that receives the clone does not start: ${why}`,
      'check the installation of the MySQL server package',
    );
  const argv = [...(await metadataLike(mysqlUnit)), ...owner, ...programs.server([...common, ...own])];
  return startOwnServer({ argv, socket, sql, signal, failed });
};

const statement = ({ from: { host, port, credential }, data }: CloneInput): Text => [
  `CLONE INSTANCE FROM '${encodeText(credential.username, 'sql')}'@'${host}':${port} IDENTIFIED BY '`,
  encodeSecret(credential.password, 'sql'),
  `' DATA DIRECTORY = '${encodeText(data, 'sql')}' REQUIRE SSL`,
];

const question = `SELECT SUM(data) AS data, SUM(estimate) AS estimate FROM performance_schema.clone_progress`;

/** Each call reports the progress. It rejects if the copy would not fit on the disk. */
const reporter = ({ sql, data, progress }: CloneInput, socket: string): (() => Promise<void>) => {
  let bytes = 0;
  let total = 0;
  return async () => {
    // Errors are ignored here: if the server stops answering, the clone itself fails.
    const limits = { signal: AbortSignal.timeout(pollMs * 5), deadlineMs: pollMs * 5 };
    const [[row] = []]: readonly (readonly Row[])[] = await sql
      .query({ socket }, [[question]], limits)
      .catch(() => []);
    const now = Number(row?.['data'] ?? 0);
    const estimate = Number(row?.['estimate'] ?? 0);
    if (now > bytes) progress.add(now - bytes);
    bytes = Math.max(bytes, now);
    if (estimate <= total) return;
    total = estimate;
    await progress.say({ phase: 'receiving', total });
    const full = tooFull(data, await spaceOf(join(data, '..')), total - bytes);
    if (full !== undefined) throw full;
  };
};

const complaint = 'SELECT error_no AS code, error_message AS said FROM performance_schema.clone_status';

/** Asks the server why the clone failed. The error of a statement that contains a password gives only its number. */
const reasonOf = async ({ sql, from }: CloneInput, socket: string, error: unknown): Promise<unknown> => {
  const limits = { signal: AbortSignal.timeout(5_000), deadlineMs: 5_000 };
  const [[row] = []] = await sql.query({ socket }, [[complaint]], limits).catch(() => []);
  if (row === undefined || Number(row['code']) === 0) return error;
  return new OperatorError(
    'failed',
    `${from.host}:${from.port}: ${row['said']} (error ${row['code']})`,
    'no action needed: the agent copies the data again',
    { cause: error },
  );
};

export const cloneInto = async (input: CloneInput): Promise<void> => {
  const { sql, signal } = input;
  const server = await startBlank(input);
  const { socket } = server;
  const report = reporter(input, socket);
  const watch = (over: AbortSignal) => repeat({ everyMs: pollMs, signal: over, isDelayed: true }, report);
  const clone = (either: AbortSignal) =>
    sql
      .query({ socket }, [statement(input)], { signal: either, deadlineMs: longestMs })
      .catch(async (error: unknown) => {
        either.throwIfAborted();
        throw await reasonOf(input, socket, error);
      });
  try {
    await whileWatched(signal, watch, clone);
    // The last second has brought data too. It is all on the disk, so the room no longer counts.
    await report().catch(() => undefined);
  } finally {
    await server.stop();
  }
};
