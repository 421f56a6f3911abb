/** What `agent backup` and `agent restore` do for a service that pgBackRest backs up. Loaded when they run. */

import type { RestoreGoal } from '../../backup/binlogs/to.ts';
import { archive, backUp, listStored } from '../../backup/pgbackrest/jobs/backup.ts';
import { backUpMember } from '../../backup/pgbackrest/jobs/backup-member.ts';
import { beginFrom } from '../../backup/pgbackrest/jobs/begin.ts';
import { findRepository, type OpenRepository } from '../../backup/pgbackrest/jobs/open.ts';
import { restoreInto, verifyIfDue, verifyRepositoryBackup } from '../../backup/pgbackrest/jobs/restore.ts';
import { takenText } from '../../backup/report/backup.ts';
import { copyText, readText, storedText } from '../../backup/report/repository.ts';
import { styled } from '../../lib/style.ts';
import { type CommandContext, emit, optionFlag, optionText } from '../command.ts';
import { UsageError } from '../usage-error.ts';

type Action = (ctx: CommandContext, open: OpenRepository) => Promise<void>;

const doingOf = (ctx: CommandContext) => (line: string) => void ctx.stderr.write(`${line}\n`);

const actions: { readonly [action: string]: Action } = {
  now: async (ctx, open) => {
    if (optionFlag(ctx.options, 'unencrypted'))
      throw new UsageError(
        "a repository's encryption cannot change: leave out --unencrypted, and set a new backup.name",
      );
    const byHand = optionFlag(ctx.options, 'incremental') ? 'incr' : 'full';
    const wanted = optionFlag(ctx.options, 'due') ? 'due' : byHand;
    const report = open.repository.isShared
      ? await backUpMember(open, { wanted, here: optionFlag(ctx.options, 'here') }, doingOf(ctx))
      : await backUp(open, wanted);
    if (report !== undefined) emit(ctx, report, () => takenText(report, styled(ctx.colour)));
  },
  logs: async (ctx, open) => {
    const report = await archive(open);
    emit(ctx, report, () => styled(ctx.colour).good(`the WAL up to now is in ${report.target}`));
  },
  list: async (ctx, open) => {
    const report = await listStored(open);
    emit(ctx, report, () => storedText(report, Date.now(), styled(ctx.colour)));
  },
  verify: async (ctx, open) => {
    const doing = doingOf(ctx);
    const to = optionFlag(ctx.options, 'logs') ? 'latest' : undefined;
    const report = optionFlag(ctx.options, 'due')
      ? await verifyIfDue(open, doing)
      : await verifyRepositoryBackup(
          open,
          { id: ctx.args[1], to, doing },
          optionText(ctx.options, 'scratch'),
        );
    if (report !== undefined) emit(ctx, report, () => readText(report, styled(ctx.colour)));
  },
};

/** False, and nothing is done, if the command is about MySQL. */
export const backupWithRepository = async (ctx: CommandContext): Promise<boolean> => {
  const open = await findRepository(ctx, optionText(ctx.options, 'service'));
  if (open === undefined) return false;
  await actions[ctx.args[0] ?? '']?.(ctx, open);
  return true;
};

/** False, and nothing is done, if the command is about MySQL. */
export const restoreWithRepository = async (
  ctx: CommandContext,
  into: string,
  to: RestoreGoal | undefined,
): Promise<boolean> => {
  const open = await findRepository(ctx, optionText(ctx.options, 'service'));
  if (open === undefined) return false;
  if (typeof to === 'object' && 'gtid' in to)
    throw new UsageError("PostgreSQL has no GTIDs: write --to latest, or --to '2026-12-24 08:15:00' (UTC)");
  const [begin, isDry, doing] = [
    optionText(ctx.options, 'begin'),
    optionFlag(ctx.options, 'dry-run'),
    doingOf(ctx),
  ];
  if (begin !== undefined) return beginFrom(open, { begin, into, doing }).then(() => true);
  const report = await restoreInto(open, { id: optionText(ctx.options, 'from'), to, doing }, into, isDry);
  emit(ctx, report, () => (isDry ? '' : copyText(report, styled(ctx.colour))));
  return true;
};
