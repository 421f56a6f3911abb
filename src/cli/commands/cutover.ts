/** `agent cutover`: makes a standby cluster writable, compares it with its source, or makes a cluster a standby. */

import { isFields } from '../../lib/json.ts';
import { OperatorError } from '../../model/errors.ts';
import type { OverviewReport } from '../../model/overview.ts';
import { replicatedIn } from '../../model/replicated.ts';
import { UsageError } from '../../model/usage-error.ts';
import { cutoverText } from '../../moving-in/report.ts';
import {
  type Command,
  type CommandContext,
  emit,
  flag,
  needsYes,
  optionFlag,
  optionList,
  optionMs,
  repeated,
  valued,
} from '../command.ts';
import { withYes } from '../reach.ts';
import { needDaemon, tryDaemon } from './daemon-client.ts';

const jobs = {
  mysql: () => import('../../moving-in/mysql/run-cutover.ts'),
  physical: () => import('../../moving-in/physical/run-cutover.ts'),
  logical: () => import('../../moving-in/postgresql/run-cutover.ts'),
};

const methodOf = async ({ paths }: CommandContext): Promise<keyof typeof jobs> => {
  const { loadFiles } = await import('./on-disk.ts');
  const services = (await loadFiles(paths.config).catch(() => undefined))?.config.services ?? {};
  const postgresql = Object.values(services).filter(({ profile }) => profile === 'postgresql');
  if (postgresql.length === 0 || replicatedIn(services)?.protocol === 'mysql') return 'mysql';
  const source = postgresql.map(({ options }) => options['source']).find(isFields);
  if (!isFields(source))
    throw new OperatorError(
      'refused',
      'this cluster has no option source',
      'run it on the one that has; to move the writes within a cluster: agent switchover',
    );
  return String(source['replication']).toLowerCase() === 'physical' ? 'physical' : 'logical';
};

export const command: Command = {
  usage: [
    '--check [--accept NAME]…',
    '[--wait DURATION] [--accept NAME]… [--skip-check] [--yes]',
    '--source-gone [--yes]',
    '--demote [--yes]',
    '--detach [--yes]',
  ],
  about:
    'For a cluster that has the option source; its primary does it. It checks that the source is read-only\n' +
    'and that all its transactions have arrived. With --yes it then makes this cluster writable, and prints\n' +
    "how to replicate back. With PostgreSQL's logical replication it closes the source itself, and starts the\nway back; --demote then gives the writes back, with the same options.\n\n" +
    'Exits 0 when it is done, 1 if --check finds differences, 4 if it is refused. Without --yes it exits 2\n' +
    'if it could start.',
  options: [
    flag('check', 'compare tables, accounts and variables with those of the source, while it takes writes'),
    repeated('accept', 'NAME', 'accept the difference in this table, account or variable'),
    valued(
      'wait',
      'DURATION',
      'wait this long for the source to become read-only, or for a logical standby to catch up',
    ),
    flag('skip-check', 'cut over although --check has not passed on this host'),
    flag('source-gone', 'the source is lost: give up what has not arrived'),
    flag('demote', 'on a writable cluster: become the read-only standby of its source'),
    flag('detach', 'end logical replication in either direction, and remove its slots'),
    flag('yes', 'do it'),
  ],
  reach: ({ options }) => ({
    effect: withYes(options, 'works'),
    on: 'member',
    safeOptions: ['check', 'accept', 'wait', 'skip-check', 'source-gone', 'demote', 'detach', 'yes'],
  }),
  run: async (ctx) => {
    const has = (name: string): boolean => optionFlag(ctx.options, name);
    const waitMs = optionMs(ctx.options, 'wait', '90s or 10m');
    const accepts = optionList(ctx.options, 'accept');
    const method = await methodOf(ctx);
    // Going back by logical replication is a cutover like the first.
    const forms = [
      has('check'),
      has('demote') && method !== 'logical',
      has('detach'),
      has('source-gone'),
      waitMs !== undefined ||
        has('skip-check') ||
        (accepts.length > 0 && !has('check')) ||
        (has('demote') && method === 'logical'),
    ];
    if (forms.filter(Boolean).length > 1 || (has('check') && has('yes')))
      throw new UsageError(
        'cutover: --check takes only --accept; --demote, --detach and --source-gone take only --yes',
        'cutover',
      );
    if (has('detach') && method !== 'logical')
      throw new UsageError("cutover: --detach is for PostgreSQL's logical replication", 'cutover');
    const { runCutover } = await jobs[method]();
    const report = await runCutover({
      ...ctx,
      action: (['check', 'demote', 'detach'] as const).find(has) ?? 'cutover',
      goes: has('yes'),
      isGone: has('source-gone'),
      skipsCheck: has('skip-check'),
      accepts,
      waitMs: waitMs ?? 0,
      overview: await needDaemon<OverviewReport>(ctx, 'GET', '/overview', { deadlineMs: 30_000 }),
      wake: () => tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 500 }),
      doing: (line) => void ctx.stderr.write(`${line}\n`),
    });
    emit(ctx, report, () => cutoverText(report));
    if (report.action === 'check')
      return report.result === 'done' && report.comparison?.differences.length === 0 ? 'ok' : 'failed';
    if (report.result === 'done') await tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 30_000 });
    if (report.result === 'planned') return needsYes(ctx);
    return report.result === 'refused' ? 'refused' : 'ok';
  },
};
