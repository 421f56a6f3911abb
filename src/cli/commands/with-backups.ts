/** What the commands for backups share. */
import type { Backups, Cloning, Doing, Shown } from '../../backup/backups.ts';
import { styled } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import type { CommandContext } from '../command.ts';
import { emit, optionText } from '../command.ts';

/** Streams and zod load only here: help and completion must not wait for them. */
export const backupsOf = async (
  ctx: CommandContext,
  service = optionText(ctx.options, 'service'),
): Promise<Backups> => (await import('../../backup/open.ts')).openBackups(ctx, service);

export const cloningOf = async (
  ctx: CommandContext,
  service = optionText(ctx.options, 'service'),
): Promise<Cloning> => (await import('../../backup/open.ts')).openCloning(ctx, service);

export const doingOf =
  (ctx: CommandContext): Doing =>
  (line) =>
    void ctx.stderr.write(`${line}\n`);

/** Prints nothing if there was nothing to do, as for nearly every run of a timer. */
export const emitShown = (
  ctx: CommandContext,
  result: Shown<{ readonly schema: string }> | undefined,
): Exit => {
  if (result !== undefined) emit(ctx, result.report, () => result.text(styled(ctx.colour)));
  return 'ok';
};
