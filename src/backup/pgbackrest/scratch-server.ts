/** Runs a server on restored data, apart from the host's own: no network, a private socket, and nothing is archived. */
import { join } from 'node:path';
import { readFile, rm } from '../../host/files/guarded.ts';
import { complaint, succeeded } from '../../host/processes/failed.ts';
import { again, poll } from '../../lib/poll.ts';
import { OperatorError } from '../../model/errors.ts';
import { unitNameOf } from '../../model/program.ts';
import { metadataLike } from '../runner/instance-metadata.ts';
import { runTool } from '../runner/tool.ts';
import { outputOf, programOf, runAsServer, type Socket, type Work, writeAsServer } from './tool.ts';

export type Settings = { readonly [name: string]: string };

export interface PgScratchOptions extends Work {
  readonly service: string;
  readonly directory: string;
  readonly version: string;
  /** A directory for the socket and the settings, which is made and removed here. Its path must be short. */
  readonly runtime: string;
  readonly settings: Settings;
  /** Runs before the server, as root. */
  readonly prefix?: readonly string[];
  /** The server's program, if only `prefix` makes it visible. */
  readonly program?: string;
  /** It needs no clean shutdown. */
  readonly isThrowaway?: boolean;
}

const port = 5432;

/** As arguments these override what ALTER SYSTEM left in the data. */
const isolated = (runtime: string): Settings => ({
  config_file: join(runtime, 'empty.conf'),
  hba_file: join(runtime, 'hba.conf'),
  ident_file: join(runtime, 'empty.conf'),
  listen_addresses: '',
  port: `${port}`,
  unix_socket_directories: runtime,
  ssl: 'off',
  archive_mode: 'off',
  // It takes logins only after the recovery, and does not need the limits of the server that wrote the WAL.
  hot_standby: 'off',
  shared_buffers: '128MB',
  huge_pages: 'off',
  // Preloaded libraries start no workers, such as pg_cron's scheduler.
  max_worker_processes: '0',
  synchronous_standby_names: '',
  // A subscription would take changes away from the host's own server.
  max_logical_replication_workers: '0',
  max_prepared_transactions: '200',
  max_locks_per_transaction: '256',
  max_replication_slots: '100',
  wal_level: 'logical',
  autovacuum: 'off',
  logging_collector: 'off',
  log_destination: 'stderr',
  log_min_messages: 'fatal',
  log_line_prefix: '',
  lc_messages: 'C',
});

/** The lowest limits with which data starts. `prepared`: how many prepared transactions it has, which need room for their locks too. */
export const lowLimits = (prepared: number): Settings => ({
  max_connections: '20',
  max_wal_senders: '0',
  max_prepared_transactions: `${prepared}`,
  ...(prepared === 0 && { max_locks_per_transaction: '10' }),
});

/** The libraries that the server which wrote this data preloaded: its WAL and its tables may need them. Only installed ones count. */
export const preloadedIn = async (work: Work, directory: string, version: string): Promise<string> => {
  const postgres = await programOf(work, version, 'postgres');
  const asked = await runAsServer(work, [postgres, '-D', directory, '-C', 'shared_preload_libraries']);
  // The settings may include a file that this host lacks.
  const names = succeeded(asked) ? asked.stdout.split(',') : [];
  return names
    .map((name) => name.replaceAll(/["\s]/g, '').replace(/^\$libdir\//, ''))
    .filter((name) => /^\w[\w.-]*$/.test(name))
    .join();
};

/** The eighth line of postmaster.pid is the server's state. */
const isReady = async (directory: string): Promise<boolean> =>
  (await readFile(join(directory, 'postmaster.pid'), 'utf8').catch(() => '')).split('\n')[7]?.trim() ===
  'ready';

const endedEarly = (exitOutput: string): OperatorError =>
  exitOutput.includes('recovery ended before configured recovery target')
    ? new OperatorError(
        'unavailable',
        'the archive has no transaction at or after that moment',
        'take all that is archived with "latest", or run agent backup logs first if the server still runs',
      )
    : new OperatorError(
        'failed',
        `the server on the restored data exited: ${exitOutput}`,
        exitOutput.includes('could not access file')
          ? 'install the extension that has this library'
          : 'fix the cause, or try an older backup',
      );

/** Waits for the end of the recovery, calls `use`, and shuts the server down cleanly. */
export const withScratchServer = async <T>(
  apart: PgScratchOptions,
  use: (at: Socket) => Promise<T>,
): Promise<T> => {
  const { directory, version, runtime, signal } = apart;
  const { user } = apart.repository.server;
  const preloaded = {
    shared_preload_libraries:
      apart.settings['shared_preload_libraries'] ?? (await preloadedIn(apart, directory, version)),
  };
  const settings = Object.entries({ ...isolated(runtime), ...preloaded, ...apart.settings });
  const postgres = apart.program ?? (await programOf(apart, version, 'postgres'));
  const argv = [postgres, '-D', directory, ...settings.map(([k, v]) => `--${k}=${v}`)];
  await runTool(['install', '-d', '-m', '700', '-o', user, '-g', user, runtime], signal);
  await rm(join(runtime, `.s.PGSQL.${port}.lock`), { force: true });
  await writeAsServer(apart, join(runtime, 'empty.conf'), '');
  await writeAsServer(apart, join(runtime, 'hba.conf'), 'local all all trust\n');
  const prefix = [...(await metadataLike(unitNameOf(apart.service))), ...(apart.prefix ?? [])];
  const stop = new AbortController();
  const until = { ...apart, signal: AbortSignal.any([signal, stop.signal]) };
  const running = runAsServer(until, argv, { death: 'QUIT', prefix });
  // The server's hints are for another situation, and would push the cause out of the message.
  const ended = running.then(
    (result) => complaint({ ...result, stderr: result.stderr.replaceAll(/^HINT:.*(\n\t.*)*/gm, '') }),
    () => 'it was stopped',
  );
  try {
    let exitOutput: string | undefined;
    void ended.then((output) => {
      exitOutput = output;
    });
    await poll({ everyMs: 100, signal }, async () => {
      if (await isReady(directory)) return undefined;
      signal.throwIfAborted();
      if (exitOutput !== undefined) throw endedEarly(exitOutput);
      return again;
    });
    const result = await use({ socketDirectory: runtime, port, version });
    if (apart.isThrowaway) return result;
    const pgCtl = await programOf(apart, version, 'pg_ctl');
    await outputOf(apart, [pgCtl, 'stop', '-D', directory, '--mode=fast', '--no-wait']);
    if (!succeeded(await running)) throw endedEarly(await ended);
    return result;
  } finally {
    stop.abort();
    await ended;
    await rm(runtime, { recursive: true, force: true });
  }
};
