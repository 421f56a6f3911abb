/** `agent upgrade-step JOB`: what hostkeel-upgrade.service runs. It is no command for people. */
import { isFields, parseJson } from '../../lib/json.ts';
import { type UpgradeJob, upgradeSteps } from '../../model/upgrade.ts';
import { UsageError } from '../../model/usage-error.ts';
import { runStep } from '../../upgrade/steps.ts';
import type { Command } from '../command.ts';

const isJob = (job: unknown): job is UpgradeJob =>
  isFields(job) && upgradeSteps.some((step) => step === job['step']);

export const command: Command = {
  usage: ['JOB'],
  about: 'Runs one step of agent upgrade on this host. hostkeel-upgrade.service runs it.',
  options: [],
  maxArgs: 1,
  run: async (ctx) => {
    const job = parseJson(ctx.args[0] ?? '');
    if (!isJob(job)) throw new UsageError('only the daemon runs this command: use agent upgrade');
    await runStep(job, ctx);
    return 'ok';
  },
};
