/** `agent fleet status`. */
import { type CommandContext, optionFlag } from '../../cli/command.ts';
import { needHosts } from '../../fleet/hosts.ts';
import { lostBy, rest } from '../../fleet/remote/dispatch.ts';
import { fleetStatus, statusLines } from '../../fleet/status.ts';
import type { Exit } from '../../model/errors.ts';
import { styled } from '../../report/style.ts';
import { durationOf, looked, openFleet } from './options.ts';
import { Screen } from './screen.ts';

export const run = async (ctx: CommandContext): Promise<Exit> => {
  const [selection, pauseMs, isWatched] = [
    looked(ctx),
    durationOf(ctx, 'interval', '10s', 100),
    optionFlag(ctx.options, 'watch'),
  ];
  const fleet = await openFleet(ctx);
  const screen = new Screen(ctx);
  const show = async (): Promise<Exit> => {
    const status = await fleetStatus(fleet, await needHosts(fleet.cloud, selection));
    if (ctx.signal.aborted) return 'tempfail';
    const head = `${ctx.colour ? '\x1b[H\x1b[2J' : ''}--- ${new Date().toISOString()}`;
    screen.result('status', status, () => [
      ...(isWatched ? [head] : []),
      ...statusLines(status, styled(ctx.colour)),
    ]);
    return ({ pass: 'ok', degraded: 'failed', fail: 'failed', unknown: 'unknown' } as const)[status.outcome];
  };
  if (!isWatched) return show();
  do await show().catch((error: unknown) => screen.say(`what stands above is old: ${lostBy(error).because}`));
  while (await rest(pauseMs, ctx.signal));
  return 'ok';
};
