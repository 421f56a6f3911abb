/** `agent restore [--from ID] [--to END] --into DIR | --table NAME`: restores a backup into a separate directory, or some of its tables. */

import { restoredText, tableText } from '../../backup/report/backup.ts';
import { styled } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import {
  type Command,
  type CommandContext,
  emit,
  flag,
  needsYes,
  optionFlag,
  optionList,
  optionText,
  repeated,
  valued,
} from '../command.ts';
import { UsageError } from '../usage-error.ts';
import { toOf, toOption } from './to-option.ts';

const loadTables = async (ctx: CommandContext, tables: readonly string[]): Promise<Exit> => {
  const { options } = ctx;
  if (['into', 'begin', 'join', 'service'].some((other) => options[other]))
    throw new UsageError(
      '--table loads into the MySQL or MariaDB of this host: leave out --into, --begin, --join and --service',
    );
  const [replaces, isDry] = [optionFlag(options, 'replace'), optionFlag(options, 'dry-run')];
  const isPending = replaces && !optionFlag(options, 'yes') && !isDry;
  const { restoreTables } = await import('../../backup/jobs/restore-table.ts');
  const report = await restoreTables({
    ...ctx,
    id: optionText(options, 'from'),
    to: toOf(ctx),
    tables,
    as: optionText(options, 'as'),
    replaces,
    scratch: optionText(options, 'scratch'),
    isDry: isDry || isPending,
    doing: (line) => void ctx.stderr.write(`${line}\n`),
  });
  emit(ctx, report, () => tableText(report, styled(ctx.colour)));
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
    'With --table, on the primary, it loads tables into the live cluster under new names, and compares\n' +
    'each with its origin. With --replace --yes, they take the places of the current ones.',
  options: [
    valued(
      'as',
      'NAME',
      'with --table: the name of the restored table, or with --replace the new name of the current one',
    ),
    valued(
      'begin',
      'ID',
      'used by the agent: fetch the backup that a new cluster starts from (backup.begin)',
    ),
    flag('dry-run', 'only show the plan'),
    valued('from', 'ID', 'the id of the backup, or a prefix of it; default the newest'),
    valued('into', 'DIR', 'the directory to create, on a disk with room for all data'),
    flag('join', 'used by the agent: fetch the backup that a new member starts from'),
    flag('replace', 'with --table: replace the current table, which is kept under another name; needs --yes'),
    valued('scratch', 'DIR', 'with --table: a directory with room for all data'),
    valued('service', 'NAME', 'the service, if several have backups'),
    repeated('table', 'NAME', 'load this table, such as shop.orders, into the live cluster; may be repeated'),
    toOption,
    flag('yes', 'with --replace: replace the table'),
  ],
  run: async (ctx) => {
    const [into, tables] = [optionText(ctx.options, 'into'), optionList(ctx.options, 'table')];
    if (tables.length > 0) return loadTables(ctx, tables);
    if (into === undefined) throw new UsageError('restore needs --into DIR, or --table DATABASE.TABLE');
    if (['as', 'replace', 'scratch'].some((other) => ctx.options[other]))
      throw new UsageError('--as, --replace and --scratch need --table');
    const isDry = optionFlag(ctx.options, 'dry-run');
    const which = optionText(ctx.options, 'begin');
    const isJoining = optionFlag(ctx.options, 'join');
    const isAgents = which !== undefined || isJoining;
    if (isAgents && isDry) throw new UsageError('--begin and --join fetch at once: leave out --dry-run');
    const to = toOf(ctx);
    // Without --service, --begin and --join come from MySQL's agent.
    const isMysqls = isJoining || (isAgents && optionText(ctx.options, 'service') === undefined);
    if (!isMysqls && (await (await import('./repository.ts')).restoreWithRepository(ctx, into, to)))
      return 'ok';
    if (isAgents) {
      const { beginHere, joinHere } = await import('../../backup/jobs/restore-bootstrap.ts');
      await (which === undefined ? joinHere({ ...ctx, into }) : beginHere({ ...ctx, which, into }));
      return 'ok';
    }
    const { restoreBackup } = await import('../../backup/jobs/restore.ts');
    const doing = (line: string): void => void ctx.stderr.write(`${line}\n`);
    const report = await restoreBackup({
      ...ctx,
      id: optionText(ctx.options, 'from'),
      into,
      to,
      isDry,
      doing,
    });
    emit(ctx, report, () => (isDry ? '' : restoredText(report, styled(ctx.colour))));
    return 'ok';
  },
};
