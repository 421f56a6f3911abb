/** Runs the forms of `agent ledgers` on this host. */
import { openAgent } from '../../daemon/wiring/open.ts';
import { commandStartupMs } from '../../model/call.ts';
import type { Exit } from '../../model/errors.ts';
import { giveUpLedgers, listLedgers, recoverLedgers } from '../../services/ledgers.ts';
import { type CommandContext, emit, needsYes, optionFlag, optionList } from '../command.ts';
import { needDaemon, tryDaemon } from '../commands/daemon-client.ts';
import { askNames } from '../commands/naming.ts';

const forms = { list: listLedgers, recover: recoverLedgers, 'give-up': giveUpLedgers };

const readHost = async (ctx: CommandContext) => {
  const { agent, state } = await openAgent(ctx);
  const { config, services, collector, ports } = await agent.assembly(ctx.signal);
  const call = { signal: ctx.signal, deadlineMs: 30_000, startupMs: commandStartupMs };
  const base = await collector.base(state.now(), { membersMs: 0, secretsMs: 0, rolesMs: 0 }, false, call);
  return { config, services, base, ports: ports.service, call, names: await askNames(ctx) };
};

export const runLedgers = async (
  ctx: CommandContext,
  form: keyof typeof forms,
  volumes: readonly string[],
): Promise<Exit> => {
  if (form === 'recover') await needDaemon(ctx, 'GET', '/overview', { deadlineMs: 30_000 });
  const { lines, ...found } = await forms[form]({
    volumes,
    host: () => readHost(ctx),
    gone: optionList(ctx.options, 'gone'),
    isConfirmed: optionFlag(ctx.options, 'yes'),
    wake: () => tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 500 }),
    doing: (line) => void ctx.stderr.write(`${line}\n`),
  });
  emit(ctx, { schema: 'hostkeel/ledgers/1', ...found }, () => `${lines.join('\n')}\n`);
  if (found.result !== undefined) return found.result === 'done' ? 'ok' : needsYes(ctx);
  return found.short + found.unreachable.length + found.lost.length > 0 ? 'failed' : 'ok';
};
