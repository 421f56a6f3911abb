/** Answers `agent status` where `agent up` runs. */
import { existsSync } from 'node:fs';
import { type CommandContext, emit, optionText } from '../cli/command.ts';
import { upHome } from '../config/up/places.ts';
import { type Exit, OperatorError } from '../model/errors.ts';
import { styled } from '../report/style.ts';
import { socketOf } from './daemon-client.ts';

/** Undefined if the question is for the host's daemon. */
export const showUp = async (ctx: CommandContext): Promise<Exit | undefined> => {
  const named = optionText(ctx.options, 'home');
  const home = upHome({ home: named, config: optionText(ctx.options, 'config') }, ctx.env);
  if (named === undefined && (ctx.paths.root !== '/' || !existsSync(home))) return undefined;
  const { readReport } = await import('../compose/foreground-home.ts');
  const report = readReport(home);
  if (report === undefined) {
    if (named === undefined && existsSync(socketOf(ctx.paths))) return undefined;
    throw new OperatorError('unavailable', `no agent up runs in ${home}`, 'start it: agent up');
  }
  const { upExit, upText } = await import('../report/foreground.ts');
  emit(ctx, report, () => upText(report, styled(ctx.colour), Date.now()));
  return upExit(report);
};
