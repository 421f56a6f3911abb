/** `agent restore [--from ID] [--to END] --into DIR | --table NAME`: restores a backup into a separate directory, or some of its tables. */

import { isCloneBegin } from '../../model/backup.ts';
import type { Exit } from '../../model/errors.ts';
import { sourceBegin } from '../../model/source.ts';
import { UsageError } from '../../model/usage-error.ts';
import {
  type Command,
  type CommandContext,
  flag,
  needsYes,
  optionFlag,
  optionList,
  optionText,
  repeated,
  valued,
} from '../command.ts';
import { toOf, toOption } from './to-option.ts';
import { backupsOf, cloningOf, doingOf, emitShown } from './with-backups.ts';

const loadTables = async (ctx: CommandContext, tables: readonly string[]): Promise<Exit> => {
  const { options } = ctx;
  if (['into', 'begin', 'join'].some((other) => options[other]))
    throw new UsageError('--table loads into the live database: leave out --into, --begin and --join');
  const replaces = optionFlag(options, 'replace');
  const isDry = optionFlag(options, 'dry-run');
  const isPending = replaces && !optionFlag(options, 'yes') && !isDry;
  const request = {
    id: optionText(options, 'from'),
    to: toOf(ctx),
    tables,
    as: optionText(options, 'as'),
    replaces,
    scratch: optionText(options, 'scratch'),
    isDry: isDry || isPending,
    doing: doingOf(ctx),
  };
  emitShown(ctx, await (await backupsOf(ctx)).restoreTables(request));
  return isPending ? needsYes(ctx) : 'ok';
};

export const command: Command = {
  usage: [
    '[--from ID] --into DIR',
    "[--from ID] --into DIR --to latest|GTID|'2026-12-24 08:15:00'",
    '[--from ID] --into DIR [--to END] --dry-run',
    '[--from ID] --table DATABASE.TABLE [--table …] [--to END] [--as NAME] [--replace [--yes]] [--scratch DIR]',
    '--begin latest --into DIR',
    '--join --into DIR',
  ],
  about:
    "Restores a backup into a new directory, and prints how to start a separate server on it. This host's\n" +
    'own server and data are not touched. An interrupted restore leaves DIR.hostkeel-restoring, which the\n' +
    'next run removes.\n\n' +
    '--to also replays the archived binary logs: all of them (latest), up to a point in time, or up to\n' +
    'and including a transaction (0-1-4711 on MariaDB, SERVER_UUID:4711 on MySQL). For PostgreSQL it\n' +
    'replays the archived WAL, entirely or up to a point in time.\n\n' +
    'With --table, the primary loads tables into the live cluster under new names, and compares\n' +
    'each with its origin. With --replace --yes, they take the places of the current ones.\n' +
    'For PostgreSQL, write DATABASE.SCHEMA.TABLE unless the schema is public.',
  options: [
    valued(
      'as',
      'NAME',
      'with --table: the name of the restored table, or with --replace the new name of the current one',
    ),
    valued(
      'begin',
      'ID',
      'used by the agent: fetch the backup that a new cluster starts from (backup.begin, clone)',
    ),
    flag('dry-run', 'only show the plan'),
    valued('from', 'ID', 'the id of the backup, or a prefix of it; default the newest'),
    valued('into', 'DIR', 'the directory to create, on a disk with room for all data'),
    flag('join', 'used by the agent: fetch the backup that a new member starts from'),
    flag('replace', 'with --table: replace the current table, which is kept under another name; needs --yes'),
    valued('scratch', 'DIR', 'with --table: a directory with room for all data, or data-volume'),
    valued('service', 'NAME', 'the service, if several have backups'),
    repeated('table', 'NAME', 'load this table, such as shop.orders, into the live cluster; may be repeated'),
    toOption,
    flag('yes', 'with --replace: replace the table'),
  ],
  reach: ({ options }) => {
    if (options['begin'] !== undefined || options['join']) return { effect: 'works' };
    const isPlan = options['dry-run'] || (options['replace'] && !options['yes']);
    const effect = isPlan ? 'works' : 'changes';
    return options['table'] === undefined
      ? { effect, on: 'member' }
      : {
          effect,
          // One of several services may be a single server, which each host has for itself.
          on: options['service'] === undefined ? 'member' : 'host',
          safeOptions: ['table', 'service', 'from', 'to', 'as', 'replace', 'yes', 'dry-run'],
        };
  },
  run: async (ctx) => {
    const into = optionText(ctx.options, 'into');
    const tables = optionList(ctx.options, 'table');
    if (tables.length > 0) return loadTables(ctx, tables);
    if (into === undefined) throw new UsageError('restore needs --into DIR, or --table DATABASE.TABLE');
    if (['as', 'replace', 'scratch'].some((other) => ctx.options[other]))
      throw new UsageError('--as, --replace and --scratch need --table');
    const isDry = optionFlag(ctx.options, 'dry-run');
    const which = optionText(ctx.options, 'begin');
    const isJoining = optionFlag(ctx.options, 'join');
    if ((which !== undefined || isJoining) && isDry)
      throw new UsageError('--begin and --join fetch at once: leave out --dry-run');
    const to = toOf(ctx);
    if (which === sourceBegin) {
      await (await import('../../moving-in/mysql/begin.ts')).beginFromSource({ ...ctx, into });
      return 'ok';
    }
    const doing = doingOf(ctx);
    if (which !== undefined && isCloneBegin(which)) {
      await (await cloningOf(ctx)).begin({ which, into, doing });
      return 'ok';
    }
    const backups = await backupsOf(ctx);
    if (which !== undefined || isJoining) {
      await (which === undefined ? backups.join({ into }) : backups.begin({ which, into, doing }));
      return 'ok';
    }
    const result = await backups.restore({ id: optionText(ctx.options, 'from'), to, into, isDry, doing });
    // The plan was printed on the way.
    return emitShown(ctx, result && isDry ? { ...result, text: () => '' } : result);
  },
};
