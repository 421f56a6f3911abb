/** `agent token ROLE [--expires DURATION]`: prints a token with which an application logs in to Pulsar. */
import { UsageError } from '../../model/usage-error.ts';
import { type Command, emit, type Options, optionMs, valued } from '../command.ts';

const mostDays = 36_500;

const lifetimeOf = (options: Options): number | undefined => {
  const ms = options['expires'] === 'never' ? undefined : optionMs(options, 'expires', '12h, 90d or never');
  if (ms === undefined || (ms >= 1_000 && ms <= mostDays * 86_400_000)) return ms;
  throw new UsageError(`--expires must be from 1s to ${mostDays}d, or never`, 'token');
};

export const command: Command = {
  usage: ['ROLE [--expires DURATION]'],
  about:
    "The role may do what the broker's option tenants grants it. Run it as root on a member, or with --group:\n" +
    '  agent token orders --expires 90d > orders.token\n' +
    'While pulsar-tokens is rotated, the new key signs as soon as all brokers and proxies accept it.\n' +
    'agent events records who asked for which role.',
  options: [valued('expires', 'DURATION', 'how long the token is valid, such as 90d; default never')],
  maxArgs: 1,
  // A token is access, so neither another member nor the look-only policy may ask for one.
  reach: () => ({ effect: 'changes', on: 'member' }),
  run: async (ctx) => {
    const [role] = ctx.args;
    if (role === undefined) throw new UsageError('token needs a role, such as orders', 'token');
    const lifetimeMs = lifetimeOf(ctx.options);
    const made = await (await import('../wiring/token.ts')).makeToken(ctx, role, lifetimeMs);
    if (made.warning !== null) ctx.stderr.write(`warning: ${made.warning}\n`);
    emit(ctx, { schema: 'hostkeel/token/1', ...made }, () => made.token);
    return 'ok';
  },
};
