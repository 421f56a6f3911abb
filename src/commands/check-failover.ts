/** The verdict of `agent check` on a cluster with a primary: only the running agent has what it is judged by. */
import type { CommandContext } from '../cli/command.ts';
import type { Verdict } from '../model/verdict.ts';
import { failoverVerdict } from '../report/overview/health.ts';
import { startingOverview } from '../report/overview/index.ts';
import { askOverview } from './overview-client.ts';

/**
 * `anywhere`: the whole cluster was asked for. Otherwise only the primary's host tells, so that one ill replica raises one alarm
 * beside its own, and a check that is run without a daemon says what it can see.
 */
export const checkFailover = async (
  ctx: CommandContext,
  service: string,
  anywhere: boolean,
): Promise<readonly Verdict[]> => {
  const began = performance.now();
  const seen = await askOverview(ctx).catch(() => undefined);
  const isPrimary = seen?.members.some(({ self, primary }) => self && primary) === true;
  if (!anywhere && !isPrimary) return [];
  const overview = seen ?? {
    ...startingOverview('', 0, undefined),
    sentence: "this host's agent does not answer: systemctl status hostkeel",
  };
  return [failoverVerdict(service, overview, Math.round(performance.now() - began))];
};
