/** `agent iam-policy [--profile P] [--region R]`: prints the least-privilege policy for a configuration's hosts. */
import { type Command, emit, optionFlag, optionText } from '../cli/command.ts';

export const command: Command = {
  usage: ['[--profile PROFILE] [--region REGION]', '--compact [--region REGION]'],
  about:
    'Works offline, from the configuration and the calls that the agent makes. Its text is the policy itself:\n' +
    'aws iam put-role-policy … --policy-document "$(agent iam-policy)". Outside of AWS\'s main partition (China,\n' +
    'GovCloud, the sovereign and the isolated clouds) it needs --region.',
  options: [
    { name: 'profile', type: 'string', value: 'PROFILE', summary: 'for hosts that run only its services' },
    { name: 'region', type: 'string', value: 'REGION', summary: 'for this region alone; default any' },
    { name: 'compact', type: 'boolean', summary: 'for the operator who runs agent compact, not for hosts' },
  ],
  run: async (ctx) => {
    const { compactionPolicyOf, policyOf } = await import('../compose/iam-policy.ts');
    const wanted = { profile: optionText(ctx.options, 'profile'), region: optionText(ctx.options, 'region') };
    const policy = optionFlag(ctx.options, 'compact')
      ? await compactionPolicyOf(ctx.paths.config, wanted.region)
      : await policyOf(ctx.paths.config, wanted);
    const isEmpty = policy.Statement.length === 0;
    if (isEmpty) ctx.stderr.write('nothing of AWS is asked: no policy is needed\n');
    emit(ctx, { schema: 'hostkeel/iam-policy/1', ...{ policy } }, () =>
      isEmpty ? '' : JSON.stringify(policy, null, 2),
    );
    return 'ok';
  },
};
