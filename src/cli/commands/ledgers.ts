/** `agent ledgers`: lists Pulsar's ledgers that have no copy, brings a kept volume back, or gives them up. */
import { UsageError } from '../../model/usage-error.ts';
import { type Command, flag, optionFlag, optionList, repeated } from '../command.ts';
import { withYes } from '../reach.ts';

export const command: Command = {
  usage: ['[--gone BOOKIE]…', 'recover VOLUME… [--yes]', 'give-up [--gone BOOKIE]… [--yes]'],
  about:
    "Counts the copies of all of Pulsar's ledgers, and lists those that have none, by topic. A ledger is\n" +
    'unreachable while one of its bookies may come back, and lost once all their hosts are terminated.\n\n' +
    "recover runs a lost host's bookie read-only beside this host's own, on the next port, until the others\n" +
    'have copies of all that it holds. Name the volumes of its journal and ledgers: attached EBS volumes by\n' +
    'their ids, devices, or directories. Of several ledger directories, name each as FORMER_PATH=VOLUME.\n' +
    'After Ctrl-C the copying goes on.\n\n' +
    "give-up deletes the lost ledgers, so that readers go on after them. Run it on a broker's host.\n\n" +
    'The list exits 1 if a ledger lacks a copy. Without --yes, the others show what they would do, and exit 2.',
  options: [
    repeated('gone', 'BOOKIE', 'this stopped bookie will never come back, which this host cannot tell'),
    flag('yes', 'do it'),
  ],
  maxArgs: 64,
  reach: ({ args, options }) =>
    args[0] === 'recover'
      ? { effect: withYes(options, 'works'), on: 'host' }
      : { effect: withYes(options, 'looks'), on: 'member', safeOptions: ['gone'] },
  run: async (ctx) => {
    const [verb, ...volumes] = ctx.args;
    if (verb !== undefined && verb !== 'recover' && verb !== 'give-up')
      throw new UsageError(`ledgers takes recover or give-up, not "${verb}"`, 'ledgers');
    if ((verb === 'recover') !== volumes.length > 0)
      throw new UsageError('ledgers recover needs volumes, and give-up takes none', 'ledgers');
    if (
      verb === 'recover'
        ? optionList(ctx.options, 'gone').length > 0
        : verb === undefined && optionFlag(ctx.options, 'yes')
    )
      throw new UsageError(
        'ledgers: --yes is for recover and give-up, and recover takes no --gone',
        'ledgers',
      );
    return (await import('../wiring/ledgers.ts')).runLedgers(ctx, verb ?? 'list', volumes);
  },
};
