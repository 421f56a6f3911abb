/** `agent failovers [UID]`: each failover's timeline, from this host's hooks, the record and what each agent did. */

import { OperatorError } from '../../model/errors.ts';
import type { EpochsReport } from '../../operations/history/epochs.ts';
import { failoversJson, failoversText, groupFailovers } from '../../operations/history/failovers.ts';
import { readJournal } from '../../operations/hooks/inbox/journal.ts';
import { type Command, type CommandContext, emit, flag, optionFlag } from '../command.ts';
import { tryDaemon } from './daemon-client.ts';
import { naming } from './naming.ts';

/** Timeout for the daemon's answer, ms. The journal is worth showing without it. */
const askMs = 3_000;

const isEpochs = (body: unknown): body is EpochsReport =>
  typeof body === 'object' && body !== null && 'schema' in body && body.schema === 'hostkeel/epochs/1';

const epochsOf = async (ctx: CommandContext): Promise<EpochsReport | undefined> => {
  const answer = await tryDaemon(ctx, 'GET', '/epochs', { deadlineMs: askMs });
  return answer !== undefined && isEpochs(answer.body) ? answer.body : undefined;
};

export const command: Command = {
  usage: ['[UID] [--hooks]'],
  about:
    'Shows all failovers, or the one with the given recovery UID. Hook events appear only on the host\n' +
    'whose Orchestrator was the raft leader at the time, all other steps on every host. The host that\n' +
    'took a step is in brackets. Each time comes from the clock of the host that recorded it.',
  options: [flag('hooks', "also list Orchestrator's hooks that moved no primary")],
  maxArgs: 1,
  reach: () => ({ effect: 'looks', on: 'member', safeOptions: ['hooks'] }),
  run: naming(async (ctx) => {
    const known = await epochsOf(ctx);
    const all = groupFailovers(await readJournal(ctx.paths.journal), known?.epochs);
    const uid = ctx.args[0];
    const shown = uid === undefined ? all : all.filter((f) => f.uid === uid);
    if (uid !== undefined && shown.length === 0) {
      throw new OperatorError(
        'failed',
        `no failover "${uid}" in this host's journal${known === undefined ? '' : ' or in the record'}`,
        'list them: agent failovers',
      );
    }
    const allHooks = uid !== undefined || optionFlag(ctx.options, 'hooks');
    emit(ctx, failoversJson(shown, known), () => failoversText(shown, known, { allHooks }));
    return 'ok';
  }),
};
