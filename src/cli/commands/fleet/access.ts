/** The operator's side of `agent iam-policy --fleet` and `agent doctor --fleet`. */

import { fleetPolicy } from '../../../fleet/aws/policy.ts';
import { parseSelection } from '../../../fleet/hosts.ts';
import { OperatorError } from '../../../model/errors.ts';
import { type CommandContext, optionList, optionText } from '../../command.ts';
import type { Probe } from '../../doctor/doctor.ts';
import { fleetProbes } from './doctor.ts';
import { bucketOf, fleetUsageError, openFleet, selectionOrDefault } from './options.ts';

export const policyOf = (ctx: CommandContext) => {
  const { filters, names } = parseSelection(optionList(ctx.options, 'select'));
  if (names.length > 0)
    throw fleetUsageError(`--select ${names.join()}: a policy selects by tags, such as team=data`);
  const tags = filters.map(({ name, values }) => [name.slice('tag:'.length), values] as const);
  const groups = optionList(ctx.options, 'group');
  if (groups.includes('')) throw fleetUsageError('--group is empty');
  return fleetPolicy({ region: optionText(ctx.options, 'region'), tags, bucket: bucketOf(ctx), groups });
};

/** Without a region nothing can be asked, which is the finding then. */
export const probesOf = async (ctx: CommandContext): Promise<readonly Probe[]> => {
  const selection = selectionOrDefault(ctx);
  try {
    return fleetProbes(await openFleet(ctx), selection);
  } catch (error) {
    if (!(error instanceof OperatorError) || error.exit === 'usage') throw error;
    return [{ subject: 'region', needs: [], ask: () => Promise.reject(error) }];
  }
};
