/** `agent iam-policy [--profile P] [--region R]`: prints the least-privilege policy for a configuration's hosts. */
import { lookDocument, lookPolicy } from '../../fleet/aws/look.ts';
import { UsageError } from '../../model/usage-error.ts';
import {
  type Command,
  type CommandContext,
  emit,
  flag,
  optionFlag,
  optionList,
  optionText,
  repeated,
  valued,
} from '../command.ts';

const valuesOf = ({ options }: CommandContext): ReadonlyMap<string, string> =>
  new Map(
    optionList(options, 'set').map((given) => {
      const [, name, value] = /^((?:instance|host)\.[^=]+)=(.+)$/.exec(given) ?? [];
      if (name !== undefined && value !== undefined) return [name, value];
      throw new UsageError(`--set "${given}": write it like instance.tags.Team=data`, 'iam-policy');
    }),
  );

const lookPolicyFor = ({ options }: CommandContext, groups: readonly string[]) => {
  const account = optionText(options, 'account') ?? '';
  if (groups.length > 0 && /^\d{12}$/.test(account))
    return lookPolicy(groups, account, optionText(options, 'region'));
  throw new UsageError(
    '--look needs --group NAME, and --account with the 12 digits of the AWS account',
    'iam-policy',
  );
};

const policyFor = async (ctx: CommandContext) => {
  const { options, paths } = ctx;
  const [kind, second] = (
    ['doctor', 'keys', 'ssm-agent', 'fleet', 'compact', 'look', 'config-apply'] as const
  ).filter((name) => optionFlag(options, name));
  if (kind === 'fleet' && !optionFlag(options, 'look'))
    return (await import('./fleet/access.ts')).policyOf(ctx);
  if (second !== undefined)
    throw new UsageError(
      `--${kind} and --${second} print different policies: give one of them`,
      'iam-policy',
    );
  const stray = ['select', 'bucket'].find((name) => options[name] !== undefined);
  if (stray !== undefined) throw new UsageError(`--${stray} needs --fleet`, 'iam-policy');
  if (kind !== 'look' && options['account'] !== undefined)
    throw new UsageError('--account needs --look', 'iam-policy');
  if (kind === 'ssm-agent') return (await import('../../providers/aws/ssm-agent.ts')).ssmAgentPolicy;
  const groups = optionList(options, 'group');
  if (groups.includes('')) throw new UsageError('--group is empty', 'iam-policy');
  if (kind === 'look') return lookPolicyFor(ctx, groups);
  const { operatorPolicyOf, policyOf, savedGroup } = await import('../wiring/iam-policy.ts');
  const request = {
    profile: optionText(options, 'profile'),
    region: optionText(options, 'region'),
    groups: groups.length === 0 ? undefined : groups,
    ownGroup: await savedGroup(paths),
    values: valuesOf(ctx),
    reviews: kind === 'doctor',
    note: (line: string) => void ctx.stderr.write(`note: ${line}\n`),
  };
  return kind === 'compact' || kind === 'keys' || kind === 'config-apply'
    ? operatorPolicyOf(kind, paths.config, request)
    : policyOf(paths.config, request);
};

export const command: Command = {
  usage: [
    '[--doctor] [--group NAME]… [--profile PROFILE] [--region REGION]',
    '--compact [--region REGION]',
    '--keys [--region REGION]',
    '--config-apply [--region REGION]',
    '--ssm-agent',
    '--look --group NAME… --account ID [--region REGION]',
    '--look-document',
    '--fleet [--select TAG=VALUE]… [--bucket NAME] [--group NAME]… [--region REGION]',
  ],
  about:
    'Derives the policy offline from the configuration. The output is the policy document:\n' +
    '  aws iam put-role-policy … --policy-document "$(agent iam-policy)"\n' +
    'Outside the main AWS partition (China, GovCloud, the sovereign and isolated clouds) it needs\n' +
    '--region.',
  options: [
    valued('profile', 'PROFILE', 'cover only the services with this profile, such as mysql'),
    valued('region', 'REGION', 'limit the policy to this region; default any'),
    repeated(
      'group',
      'NAME',
      "for tags and hooks; default this host's, or the cluster's name; with --fleet: allow new images",
    ),
    repeated('set', 'NAME=VALUE', 'the value of a reference, such as instance.tags.Team=data'),
    flag('doctor', 'also let agent doctor read the group, balancer and bucket'),
    flag('compact', 'print the policy for an operator who runs agent compact'),
    flag('keys', 'print the policy for an operator who rotates keys'),
    flag(
      'config-apply',
      'print the policy for one who stores the configuration, and so is root on the hosts',
    ),
    flag('ssm-agent', 'print what hosts need to be reached by agent fleet'),
    flag('fleet', 'print the policy for an operator who runs agent fleet, or any command with --group'),
    flag('look', 'print the policy for one who may only look at the groups'),
    valued('account', 'ID', 'with --look: the AWS account'),
    flag('look-document', 'print the SSM document hostkeel-look-GROUP, which --look needs'),
    repeated('select', 'TAG=VALUE', 'with --fleet: allow commands only on instances with this tag'),
    valued('bucket', 'NAME', 'with --fleet: the S3 bucket for file transfers'),
  ],
  run: async (ctx) => {
    if (optionFlag(ctx.options, 'look-document')) {
      emit(ctx, { schema: 'hostkeel/look-document/1', document: lookDocument }, () =>
        JSON.stringify(lookDocument, null, 2),
      );
      return 'ok';
    }
    const policy = await policyFor(ctx);
    const isEmpty = policy.Statement.length === 0;
    if (isEmpty) ctx.stderr.write('this configuration makes no AWS calls: no policy is needed\n');
    emit(ctx, { schema: 'hostkeel/iam-policy/1', policy }, () =>
      isEmpty ? '' : JSON.stringify(policy, null, 2),
    );
    return 'ok';
  },
};
