/** `agent explain [SERVICE]`: why each stage is as it is. */

import { styled } from '../../lib/style.ts';
import { type ExplainReport, explainText } from '../../status/reports/explain.ts';
import { checkName } from '../../status/reports/unknown-name.ts';
import { type Command, emit } from '../command.ts';
import { needDaemon } from './daemon-client.ts';
import { naming } from './naming.ts';

export const command: Command = {
  usage: ['[SERVICE]'],
  about:
    'Shows each stage of the last cycle, for one service or for all: its result and the reason, what it\n' +
    'waits for, the steps that remain, and the remedy if it failed. It needs the running daemon.',
  options: [],
  maxArgs: 1,
  reach: () => ({ effect: 'looks', on: 'host', safeOptions: [] }),
  run: naming(async (ctx) => {
    const service = ctx.args[0];
    const all = await needDaemon<ExplainReport>(ctx, 'GET', '/explain');
    const stages = all.stages.filter((s) => service === undefined || s.service === service);
    if (service !== undefined) checkName('service', service, [...new Set(all.stages.map((s) => s.service))]);
    const report = { ...all, stages };
    emit(ctx, report, () => explainText(report, styled(ctx.colour)));
    return 'ok';
  }),
};
