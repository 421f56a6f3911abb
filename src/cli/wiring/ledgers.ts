/** Runs the forms of `agent ledgers` on this host. */
import { openAgent } from '../../daemon/wiring/open.ts';
import { counted } from '../../lib/style.ts';
import { commandStartupMs } from '../../model/call.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import { lastKnown } from '../../model/reading.ts';
import { eachLedger } from '../../services/pulsar/bookkeeper/copies/ledgers.ts';
import { isRegistered } from '../../services/pulsar/bookkeeper/registry.ts';
import { giveUp, namespacesOf } from '../../services/pulsar/loss/give-up.ts';
import { type Ledgers, openLedgers } from '../../services/pulsar/loss/open.ts';
import { recoverFrom } from '../../services/pulsar/loss/recover.ts';
import { type Survey, surveyLedgers } from '../../services/pulsar/loss/survey.ts';
import { consequenceLines, surveyLines, waysOut } from '../../services/pulsar/loss/text.ts';
import { type CommandContext, emit, needsYes, optionFlag, optionList } from '../command.ts';
import { needDaemon, tryDaemon } from '../commands/daemon-client.ts';

const open = async (ctx: CommandContext) => {
  const { agent, state } = await openAgent(ctx);
  const { config, services, collector, ports } = await agent.assembly(ctx.signal);
  const call = { signal: ctx.signal, deadlineMs: 30_000, startupMs: commandStartupMs };
  const base = await collector.base(state.now(), { membersMs: 0, secretsMs: 0, rolesMs: 0 }, false, call);
  const ledgers = await openLedgers({ config, services, base, ports: ports.service, call });
  return { ledgers, ports: ports.service, group: lastKnown(base.identity)?.value.group };
};

const survey = ({ options }: CommandContext, { view, read, unmendable }: Ledgers): Promise<Survey> => {
  const gone = optionList(options, 'gone');
  const stopped = view.registry.known.filter((id) => !isRegistered(id, view.registry));
  const wrong = gone.find((id) => !stopped.includes(id));
  if (wrong !== undefined)
    throw new OperatorError(
      'refused',
      `${wrong} is not a stopped bookie`,
      stopped.length === 0 ? 'leave out --gone: all bookies run' : `name one of ${stopped.join(', ')}`,
    );
  return surveyLedgers(
    eachLedger(read),
    (id) => (gone.includes(id) ? 'gone' : view.standingOf(id)),
    unmendable,
  );
};

const print = (ctx: CommandContext, fields: object, lines: readonly string[]): void =>
  emit(ctx, { schema: 'hostkeel/ledgers/1', ...fields }, () => `${lines.join('\n')}\n`);

const wake = (ctx: CommandContext) => tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 500 });

export const listLedgers = async (ctx: CommandContext): Promise<Exit> => {
  const { ledgers, group } = await open(ctx);
  const found = await survey(ctx, ledgers);
  print(ctx, found, [
    ...surveyLines(found, ledgers.nameOf),
    ...(found.lost.length > 0 ? waysOut(group) : []),
  ]);
  return found.short + found.unreachable.length + found.lost.length > 0 ? 'failed' : 'ok';
};

export const recoverLedgers = async (ctx: CommandContext, volumes: readonly string[]): Promise<Exit> => {
  const { ledgers, ports } = await open(ctx);
  if (ledgers.bookie === undefined)
    throw new OperatorError(
      'usage',
      'this host runs no bookie',
      'attach the volumes to a host that does, and run it there',
    );
  await needDaemon(ctx, 'GET', '/overview', { deadlineMs: 30_000 });
  const goes = optionFlag(ctx.options, 'yes');
  const doing = (line: string): void => void ctx.stderr.write(`${line}\n`);
  const recovery = {
    ledgers,
    ports,
    doing,
    options: ledgers.bookie,
    signal: ctx.signal,
    wake: () => wake(ctx),
  };
  const { bookie } = await recoverFrom(recovery, volumes, goes);
  const found = await survey(ctx, goes ? (await open(ctx)).ledgers : ledgers);
  const name = ledgers.nameOf(bookie);
  const held = [...found.lost, ...found.unreachable].filter(({ bookies }) => bookies.includes(bookie)).length;
  print(ctx, { ...found, bookie, result: goes ? 'done' : 'planned' }, [
    goes
      ? `The other bookies have copies of all that ${name} held. Its volumes can be detached.`
      : `These volumes have the data of ${name}, with ${counted(held, 'ledger')} that cannot be read now.`,
    ...surveyLines(found, ledgers.nameOf),
  ]);
  return goes ? 'ok' : needsYes(ctx);
};

export const giveUpLedgers = async (ctx: CommandContext): Promise<Exit> => {
  const { ledgers } = await open(ctx);
  const { unload, nameOf } = ledgers;
  if (unload === undefined)
    throw new OperatorError(
      'usage',
      'this host runs no broker',
      "run it on a broker's host; in another group, with --gone BOOKIE",
    );
  const found = await survey(ctx, ledgers);
  const [{ lost, unreachable }, lines] = [found, surveyLines(found, nameOf)];
  if (lost.length === 0 && unreachable.length > 0) {
    const down = new Set(
      unreachable.flatMap(({ bookies }) => bookies).filter((id) => ledgers.view.standingOf(id) === 'down'),
    );
    throw new OperatorError(
      'refused',
      `no ledger is lost: ${[...down].map(nameOf).join(', ')} may come back`,
      `start it; only if its data is gone for good, add ${[...down].map((id) => `--gone ${id}`).join(' ')}`,
    );
  }
  if (lost.length > 0 && !optionFlag(ctx.options, 'yes')) {
    print(ctx, { ...found, result: 'planned' }, [...lines, ...consequenceLines(lost, namespacesOf(lost))]);
    return needsYes(ctx);
  }
  const stillListing = await giveUp({ ...ledgers, unload }, lost);
  await wake(ctx);
  print(ctx, { ...found, stillListing, result: 'done' }, [
    ...lines,
    '',
    `Gave up ${counted(lost.length, 'ledger')}.`,
    ...stillListing.map(
      (topic) =>
        `${topic} has compressed metadata: its readers need autoSkipNonRecoverableData: true in the brokers' settings.`,
    ),
  ]);
  return 'ok';
};
