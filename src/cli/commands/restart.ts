/** `agent restart SERVICE`: asks the daemon or `agent up` for a restart, and waits until the service is ready again. */
import { existsSync } from 'node:fs';
import { again, poll } from '../../lib/poll.ts';
import { showDuration } from '../../lib/quantity.ts';
import { OperatorError } from '../../model/errors.ts';
import { UsageError } from '../../model/usage-error.ts';
import { printable } from '../../status/overview/text.ts';
import type { ServiceReport } from '../../status/reports/service.ts';
import { readOwnReport } from '../../up/home.ts';
import { requestRestart } from '../../up/restart-request.ts';
import { type Command, type CommandContext, emit, flag, optionFlag, optionMs, valued } from '../command.ts';
import { needDaemon, socketOf, withQuery } from './daemon-client.ts';
import { patienceOf } from './patience.ts';
import { askService } from './service-status.ts';
import { askUp, homeOf, homeOption } from './up-status.ts';

const pollMs = 300;
/** Without `--timeout`, the wait ends after this long without progress, ms. */
const stillMs = 600_000;
/** The daemon runs a cycle before it answers. */
const deadlineMs = 120_000;

/** Returns the service as it was before. */
const request = async (ctx: CommandContext, name: string, cancels: boolean): Promise<ServiceReport> => {
  if ((await askUp(ctx, existsSync(socketOf(ctx.paths)))) === undefined)
    return needDaemon(ctx, 'POST', withQuery(cancels ? '/cancel-restart' : '/restart', { name }), {
      deadlineMs,
    });
  if (cancels)
    throw new UsageError(
      'restart: agent up has no turns to wait for, so there is nothing to cancel',
      'restart',
    );
  const before = await askService(ctx, name);
  if (before.pid === undefined)
    throw new OperatorError('refused', `${name} is not restarted: it does not run`, `agent status ${name}`);
  requestRestart(homeOf(ctx), readOwnReport(homeOf(ctx)).pid, before.pid);
  return before;
};

const untilReady = async (
  ctx: CommandContext,
  { name, invocation }: ServiceReport,
  timeoutMs: number | undefined,
): Promise<ServiceReport> => {
  const said = new Set<string>();
  const patience = patienceOf(ctx, stillMs, (line) => ctx.stderr.write(`${line}\n`));
  return poll({ everyMs: pollMs, signal: ctx.signal, isDelayed: true }, async () => {
    const now = await askService(ctx, name);
    const isNew = now.invocation !== invocation;
    if (isNew && now.ready) return now;
    if (isNew && now.state === 'failed' && now.pid === undefined)
      throw new OperatorError(
        'failed',
        printable(now.problems[0]?.because ?? `${name} has failed`),
        `agent logs ${name}`,
      );
    for (const line of now.pending.filter((one) => !said.has(one))) {
      said.add(line);
      ctx.stderr.write(`${printable(line)}\n`);
    }
    if (!(await patience.isOver())) return again;
    const what = isNew ? `${name} is not ready again` : `the restart of ${name} is still pending`;
    const after = timeoutMs === undefined ? '' : ` after ${showDuration(timeoutMs)}`;
    throw new OperatorError('tempfail', `${what}${after}`, `agent status ${name}`);
  });
};

export const command: Command = {
  usage: ['SERVICE [--timeout DURATION]', 'SERVICE --cancel'],
  about:
    'Restarts the service on this host, and waits until it is ready. A member of a cluster waits for its\n' +
    'turn: one host at a time, and only while the others are healthy. A writable primary is refused.\n' +
    'The request stays if this command is interrupted or times out.\n\n' +
    'For all hosts: agent fleet rolling. For the agent itself: systemctl restart --no-block hostkeel.\n\n' +
    'Exits 0 when the service is ready, 1 if it fails to start, 4 if refused, 75 after the timeout.',
  options: [
    valued('timeout', 'DURATION', 'stop waiting after this time; default: after 10m without progress'),
    flag('cancel', 'withdraw a request that waits for its turn'),
    homeOption,
  ],
  maxArgs: 1,
  reach: () => ({ effect: 'changes', on: 'host', safeOptions: ['timeout', 'cancel'] }),
  run: async (ctx) => {
    const [name] = ctx.args;
    if (name === undefined) throw new UsageError('restart: name a service', 'restart');
    const timeoutMs = optionMs(ctx.options, 'timeout', '90s or 10m');
    const cancels = optionFlag(ctx.options, 'cancel');
    const before = await request(ctx, name, cancels);
    if (cancels) emit(ctx, before, () => `no restart of ${name} is requested any more`);
    else emit(ctx, await untilReady(ctx, before, timeoutMs), () => `${name} is restarted and ready`);
    return 'ok';
  },
};
