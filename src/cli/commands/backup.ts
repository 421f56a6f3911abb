/** `agent backup now | logs | list | verify [ID] | open FOLDER`: makes, lists, verifies and opens backups of the cluster's data. */

import { showSize } from '../../lib/quantity.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import { dataVolume } from '../../model/scratch.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type Command, type CommandContext, flag, optionFlag, optionText, valued } from '../command.ts';
import { isDirectory } from '../paths.ts';
import { backupsOf, doingOf, emitShown } from './with-backups.ts';

/** Interval between updates of the progress line, ms. */
const showEveryMs = 1_000;

/** A progress line that is overwritten in place; nothing if stderr is no terminal. */
const progress = ({ live, stderr }: CommandContext) => {
  const began = performance.now();
  let shown = began;
  let any = false;
  return {
    bytes: (bytes: number): void => {
      const now = performance.now();
      if (live !== true || now - shown < showEveryMs) return;
      shown = now;
      any = true;
      const rate = showSize(Math.round((bytes * 1_000) / (now - began)));
      stderr.write(`\r\x1b[K${showSize(bytes)} read, ${rate}/s`);
    },
    end: (): void => void (any && stderr.write('\r\x1b[K')),
  };
};

const now = async (ctx: CommandContext): Promise<Exit> => {
  const here = optionFlag(ctx.options, 'here');
  const unencrypted = optionFlag(ctx.options, 'unencrypted');
  const isDue = optionFlag(ctx.options, 'due');
  const isIncremental = optionFlag(ctx.options, 'incremental');
  if (isDue && (here || unencrypted))
    throw new UsageError('--due follows the configuration: leave out --here and --unencrypted');
  if (isDue && isIncremental)
    throw new UsageError('--due follows the configuration: leave out --incremental');
  const backups = await backupsOf(ctx);
  const { bytes, end } = progress(ctx);
  const request = {
    isDue,
    incremental: isIncremental,
    here,
    unencrypted,
    onBytes: bytes,
    doing: doingOf(ctx),
  };
  return emitShown(ctx, await backups.now(request).finally(end));
};

const logs = async (ctx: CommandContext): Promise<Exit> => {
  const result = await (await backupsOf(ctx)).logs({ isDue: optionFlag(ctx.options, 'due') });
  emitShown(ctx, result);
  return result !== undefined && 'hole' in result.report && result.report.hole !== undefined
    ? 'failed'
    : 'ok';
};

const list = async (ctx: CommandContext): Promise<Exit> =>
  emitShown(ctx, await (await backupsOf(ctx)).list());

const verify = async (ctx: CommandContext): Promise<Exit> => {
  const id = ctx.args[1];
  const scratch = optionText(ctx.options, 'scratch');
  const isDue = optionFlag(ctx.options, 'due');
  if (isDue && (id !== undefined || scratch !== undefined))
    throw new UsageError('--due follows the configuration: leave out the ID and --scratch');
  if (scratch !== undefined && scratch !== dataVolume && !isDirectory(scratch))
    throw new OperatorError(
      'unavailable',
      `--scratch ${scratch}: there is no such directory`,
      'name a directory with room for all data',
    );
  const to = optionFlag(ctx.options, 'logs') ? 'latest' : undefined;
  return emitShown(ctx, await (await backupsOf(ctx)).verify({ id, to, isDue, scratch, doing: doingOf(ctx) }));
};

const open = async (ctx: CommandContext): Promise<Exit> => {
  const folder = ctx.args[1];
  if (folder === undefined) throw new UsageError('backup open needs the folder of a backup');
  if (process.stdout.isTTY) throw new UsageError('the data is binary: add > FILE, or | mbstream -x');
  const { openFolder } = await import('../../backup/mysql/jobs/backup-open.ts');
  const { pipeline } = await import('node:stream/promises');
  const data = await openFolder(folder, optionText(ctx.options, 'key-file'), ctx.signal);
  await pipeline(data, process.stdout, { end: false }).catch((error: NodeJS.ErrnoException) => {
    // Its reader has seen enough, as head has.
    if (error.code !== 'EPIPE') throw error;
  });
  return 'ok';
};

const credentials = async (ctx: CommandContext): Promise<Exit> => {
  const file = ctx.args[1];
  if (file === undefined) throw new UsageError('backup credentials needs the file that its unit names');
  await (await import('../wiring/credentials.ts')).serveCredentials(ctx, file);
  return 'ok';
};

const actions: { readonly [action: string]: (ctx: CommandContext) => Promise<Exit> } = {
  now,
  logs,
  list,
  verify,
  open,
  credentials,
};

export const command: Command = {
  usage: [
    'now [--here] [--unencrypted]',
    'now [--incremental] [--service NAME]',
    'now --due',
    'logs [--due]',
    'list',
    'verify [ID] [--logs] [--scratch DIR]',
    'verify --due',
    'open FOLDER [--key-file FILE]',
  ],
  about:
    "Backups are stored at the service's option backup.target. They are compressed, and encrypted if\n" +
    'the secret has the key "backup-encryption". The logs are MySQL\'s binary logs, or the WAL of\n' +
    'PostgreSQL, for which pgBackRest does the work.\n\n' +
    '"now" backs up this host\'s server, or a replica for a primary, and prunes old backups according to\n' +
    'backup.keep. "logs" archives the new logs, which agent restore --to replays. "verify"\n' +
    'restores the newest backup, or the one whose id begins with ID, starts a read-only server without\n' +
    'networking on it, and reads every table. It exits 1 if the backup is unusable.\n\n' +
    'If a run is interrupted, the next one removes what it left behind.',
  actions: {
    now: "back up this host's server",
    logs: "archive the new logs of this host's server",
    list: 'list the backups, the time span that they cover, and those that cannot be restored',
    verify: 'restore a backup into a scratch directory and check it',
    open: 'decrypt and decompress a backup from a local folder to standard output',
    credentials: 'used by a unit, to give pgBackRest credentials for its repository alone',
  },
  maxArgs: 2,
  options: [
    flag('here', 'with now: run even if this host is the primary'),
    flag('unencrypted', 'with now: run without a key, even if the previous backup was encrypted'),
    flag(
      'due',
      'with now, logs or verify: run only if backup.every, .logs or .verify makes it due on this host; used by the timers',
    ),
    flag('incremental', 'with now, for PostgreSQL: back up only what has changed'),
    valued('key-file', 'FILE', 'with open: a file that holds the value of "backup-encryption"'),
    valued('service', 'NAME', 'the service, if several have backups'),
    flag('logs', 'with verify: also replay the archived logs that follow the backup'),
    valued(
      'scratch',
      'DIR',
      'with verify: a directory with room for all data, or data-volume; default backup.scratch',
    ),
  ],
  reach: ({ args: [action], options }) => {
    if (action === 'open' || action === 'credentials' || options['due']) return { effect: 'works' };
    const effect = action === 'list' ? 'looks' : action === 'verify' ? 'works' : 'changes';
    return {
      effect,
      on: options['here'] ? 'host' : 'member',
      safeOptions: ['here', 'incremental', 'service', 'logs'],
    };
  },
  run: async (ctx) => {
    const action = actions[ctx.args[0] ?? ''];
    if (action === undefined) throw new UsageError('backup needs one of: now, logs, list, verify, open');
    return action(ctx);
  },
};
