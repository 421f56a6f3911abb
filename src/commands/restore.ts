/** `agent restore [--from ID] [--to END] --into DIR`: restores a backup into a separate data directory. */
import { type Command, emit, optionFlag, optionText } from '../cli/command.ts';
import { UsageError } from '../cli/usage-error.ts';
import { parseTo, type To } from '../data/backup/logs/to.ts';
import { restoredText } from '../report/backup.ts';
import { styled } from '../report/style.ts';

const endOf = (text: string | undefined): To | undefined => {
  const to = text === undefined ? undefined : parseTo(text);
  if (text === undefined || to !== undefined) return to;
  throw new UsageError(
    `--to ${text} is no moment, no transaction and not "latest": write --to '2026-12-24 08:15:00' (UTC), or one GTID such as --to 0-1-4711`,
  );
};

export const command: Command = {
  usage: [
    '[--from ID] --into DIR',
    "[--from ID] --into DIR --to latest|GTID|'2026-12-24 08:15:00'",
    '[--from ID] --into DIR [--to END] --dry-run',
    '--begin latest --into DIR',
    '--join --into DIR',
  ],
  about:
    'Fetches a backup into a directory that is not there yet, ready for a server of its own, and says how to start one: to fetch\n' +
    'a table back. --to replays the binary logs that are stored (agent backup logs): all of them (latest), up to a moment, or up to\n' +
    'and with a transaction (0-1-4711, of MySQL SERVER_UUID:4711). It says first what it will do, and with --dry-run only that. The\n' +
    'server of this host and its data are not touched. Interrupted, it leaves DIR.hostkeel-restoring, which goes when it is run\n' +
    'again. With --begin the agent itself fetches what a new cluster begins with (backup.begin), with --join what a new member does.\n' +
    'For PostgreSQL, --to replays the archived WAL: all of it, or up to a moment.',
  options: [
    { name: 'begin', type: 'string', value: 'ID', summary: 'for the agent of a cluster without data' },
    { name: 'dry-run', type: 'boolean', summary: 'only say what would happen; exits 0' },
    {
      name: 'from',
      type: 'string',
      value: 'ID',
      summary: 'which backup, or the beginning of its id; default the newest',
    },
    { name: 'into', type: 'string', value: 'DIR', summary: 'where to, on a disk with room for all data' },
    { name: 'join', type: 'boolean', summary: 'for the agent of a new member' },
    { name: 'service', type: 'string', value: 'NAME', summary: 'which one, if several have backups' },
    {
      name: 'to',
      type: 'string',
      value: 'END',
      summary: 'latest, a GTID, or a second in UTC, with everything that was written before it',
    },
  ],
  run: async (ctx) => {
    const into = optionText(ctx.options, 'into');
    if (into === undefined) throw new UsageError('restore needs --into DIR');
    const isDry = optionFlag(ctx.options, 'dry-run');
    const which = optionText(ctx.options, 'begin');
    const isJoining = optionFlag(ctx.options, 'join');
    const isAgents = which !== undefined || isJoining;
    if (isAgents && isDry) throw new UsageError('--begin and --join fetch at once: leave out --dry-run');
    const to = endOf(optionText(ctx.options, 'to'));
    // Without --service, --begin and --join come from MySQL's agent.
    const isMysqls = isJoining || (isAgents && optionText(ctx.options, 'service') === undefined);
    if (!isMysqls && (await (await import('./repository.ts')).restoreWithRepository(ctx, into, to)))
      return 'ok';
    if (isAgents) {
      const { beginHere, joinHere } = await import('../compose/begin.ts');
      await (which === undefined ? joinHere({ ...ctx, into }) : beginHere({ ...ctx, which, into }));
      return 'ok';
    }
    const { restoreBackup } = await import('../compose/restore.ts');
    const doing = (words: string): void => void ctx.stderr.write(`${words}\n`);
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
