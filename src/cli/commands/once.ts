/** `agent once [--only STAGE] [--from STAGE] [--wait] [--timeout DURATION]`: one convergence, then a report. */

import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { openPeerListener } from '../../daemon/http/listeners.ts';
import { viewOf } from '../../daemon/status/view.ts';
import { openAgent, peerKeyOf } from '../../daemon/wiring/open.ts';
import { areTwoFiles, needsNoCluster } from '../../daemon/wiring/owner.ts';
import { prepareStored } from '../../daemon/wiring/stored.ts';
import { dueAt } from '../../engine/apply/record.ts';
import { StatusBoard } from '../../engine/cycle/snapshot.ts';
import { Wakeups } from '../../host/clock/wakeups.ts';
import { actingAgent, lockAgent, shownHolder } from '../../host/lock/agent.ts';
import { fileStateStore } from '../../host/state/file.ts';
import { commandStartupMs } from '../../model/call.ts';
import type { Paths } from '../../model/config.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import type { Outcome } from '../../model/plan.ts';
import type { Selection } from '../../model/selection.ts';
import type { AgentState } from '../../model/state.ts';
import { leftBehind } from '../../status/overview/leftovers.ts';
import { differenceOf, fileList } from '../../status/reports/on-disk.ts';
import { outcomeExit, outcomeReport } from '../../status/reports/outcome.ts';
import {
  type Command,
  type CommandContext,
  flag,
  optionFlag,
  optionList,
  optionText,
  repeated,
  valued,
} from '../command.ts';
import { bugReporter } from '../failure.ts';
import { byDaemon, explainTimeout, limitOf, printOutcome } from './cycling.ts';
import { askDaemon, needDaemon } from './daemon-client.ts';
import { askInForce, compareWith, loadFiles } from './on-disk.ts';

/**
 * Whether a service that needs no cluster is still starting, within its stage's timeout. `agent once` waits for those
 * even without `--wait`, because no other host has to act. Only they have a record in `services`.
 */
export const comesUp = ({ stages }: Pick<Outcome, 'stages'>, state: AgentState): boolean =>
  stages.some(({ name, service, result, required, leftOut }) => {
    const trial = state.stages[name]?.trial;
    const isTimed = result === 'waiting' && trial !== undefined && trial.rests !== true;
    return isTimed && required && leftOut !== true && Object.hasOwn(state.services ?? {}, service);
  });

/** By the saved state, so that it also holds for a daemon's cycle. */
export const isComingUp = async (paths: Paths, outcome: Pick<Outcome, 'stages'>): Promise<boolean> =>
  comesUp(outcome, await fileStateStore(`${paths.state}/state.json`).load());

/** A daemon reads only its own file. Another one is accepted if it says the same. */
const refuseOtherFile = async (ctx: CommandContext): Promise<void> => {
  const holder = actingAgent(ctx.paths);
  const given = ctx.paths.config;
  if (holder?.command !== 'agent run' || holder.config === undefined) return;
  const isMistyped = optionText(ctx.options, 'config') !== undefined && !existsSync(given);
  if (!isMistyped && !areTwoFiles(holder.config, given)) return;
  const other = `another agent (${shownHolder(holder)})`;
  const { agent } = await openAgent({ ...ctx, acts: true }).catch((error: unknown) => {
    if (!(error instanceof OperatorError) || error.exit !== 'refused') throw error;
    throw new OperatorError('refused', `${other} runs: ${error.message}`, error.remedy, { cause: error });
  });
  const notice = `${other} runs the cycle, and does not read ${given}`;
  const own = await loadFiles(holder.config);
  if (!isDeepStrictEqual(agent.loaded.raw, own.raw) || !isDeepStrictEqual(agent.config, own.config))
    throw new OperatorError(
      'refused',
      `${notice}, which differs`,
      `make the change in ${holder.config}, then: agent once --config ${holder.config}`,
    );
  ctx.stderr.write(`${notice}\n`);
};

/**
 * Makes a running daemon reload the files on disk, and returns whether it has loaded anything new.
 * Unchanged files are not reloaded: that needs the cloud, and ends the turn
 * of a restart that this host coordinates.
 */
const reloadDaemon = async (ctx: CommandContext, until: number): Promise<boolean> => {
  await refuseOtherFile(ctx);
  const limits = () => ({ deadlineMs: Math.max(1, until - Date.now()) });
  const daemon = await explainTimeout(askInForce(ctx, limits().deadlineMs));
  if (daemon === undefined) return false;
  const disk = await compareWith(daemon, ctx.paths);
  const difference = differenceOf(disk);
  // Half of a new api.peer_listen would be in force: a primary would ask for its lease on a port where no agent listens.
  if (difference !== undefined && disk.state === 'needs-restart')
    throw new OperatorError('refused', difference.because, difference.remedy);
  if (disk.state === 'changed' || daemon.refused)
    await explainTimeout(needDaemon(ctx, 'POST', '/reload', limits()));
  if (disk.state === 'changed') ctx.stderr.write(`reloaded: ${fileList(disk.files)}\n`);
  // If the state cannot be saved, the cycle says so.
  await explainTimeout(askDaemon(ctx, 'POST', '/end-backoff', limits()));
  return disk.state !== 'in-force';
};

const defaultTimeoutMs = 15 * 60_000;

/** Whether to stop: converged, failed for good, or waiting for others without `--wait`. */
const isOver = async (
  ctx: CommandContext,
  exit: Exit,
  outcome: Pick<Outcome, 'stages'>,
): Promise<boolean> => {
  if (exit !== 'tempfail') return true;
  if (optionFlag(ctx.options, 'wait')) return false;
  const hasFailed = outcome.stages.some(({ required, result }) => required && result === 'failed');
  return hasFailed || !(await isComingUp(ctx.paths, outcome));
};

const selectionOf = ({ options }: CommandContext): Selection | undefined => {
  const only = optionList(options, 'only');
  const from = optionList(options, 'from');
  return only.length + from.length === 0 ? undefined : { only, from };
};

/**
 * Holds the agent's lock, so that nothing else acts meanwhile. The peer listener is open: peers must be able to query this host
 * while it waits for them.
 */
const runWithoutDaemon = async (ctx: CommandContext, until: number): Promise<Exit> => {
  using _lock = lockAgent(ctx.paths, 'agent once');
  await prepareStored(ctx);
  const { adapters, agent, state, proofs, journal } = await openAgent({
    ...ctx,
    startupMs: commandStartupMs,
    onBug: bugReporter(ctx),
    acts: true,
  });
  const { clock, files } = adapters;
  const wakeups = new Wakeups(clock);
  const board = new StatusBoard(clock.now());
  const view = viewOf({
    clock,
    board,
    wakeups,
    agent,
    service: adapters,
    keyOf: peerKeyOf,
    proofs,
  });
  const isAlone = agent.config.cluster.provider === 'alone';
  const listener = isAlone ? undefined : await openPeerListener(agent.config.api, view, () => undefined);
  try {
    await files.sweep();
    // An operator who reruns this has probably removed the cause. A cluster's stages keep their backoff, which protects other hosts.
    const own = Object.entries(agent.config.services).flatMap(([name, service]) =>
      needsNoCluster(service) ? [name] : [],
    );
    if (own.length > 0) await state.update((before) => dueAt(before, own, clock.now().wall));
    for (const { because, remedy } of leftBehind(state.now().services, agent.config.services).problems)
      ctx.stderr.write(`${because}: ${remedy}\n`);
    for (let lastPrinted = '', changed = false; ;) {
      await journal();
      const cycle = await agent.run(ctx.signal, undefined, selectionOf(ctx));
      // The last cycle of a wait has nothing to do, but this run had.
      changed ||= cycle.outcome.changed;
      const outcome: Outcome = { ...cycle.outcome, changed };
      const exit = outcomeExit(outcome);
      if ((await isOver(ctx, exit, outcome)) || Date.now() >= until || ctx.signal.aborted)
        return printOutcome(ctx, outcome);
      const { sentence } = outcomeReport(outcome);
      if (sentence !== lastPrinted) ctx.stderr.write(`${sentence}\n`);
      lastPrinted = sentence;
      await wakeups.wait(Math.min(agent.config.timing.formingCycleMs, until - Date.now()), ctx.signal);
    }
  } finally {
    await listener?.close();
  }
};

export const command: Command = {
  usage: ['[--only STAGE]... [--from STAGE]... [--wait] [--timeout DURATION]'],
  about:
    'Applies the configuration on disk. If the daemon is running, it reloads what has changed and runs\n' +
    'the cycle.\n\n' +
    "The command waits for services that need no cluster, up to their stage's timeout. If it would have\n" +
    'to wait for other hosts, it names them and exits 75. With --wait it continues until the host has\n' +
    'converged or --timeout has passed.\n\n' +
    'With --only or --from, the other stages keep their last results. A selected stage is refused until\n' +
    'the stages that it depends on have completed.',
  options: [
    repeated('only', 'STAGE', 'run only this stage'),
    repeated('from', 'STAGE', 'run this stage and all that depend on it'),
    flag('wait', 'also wait for other hosts'),
    valued('timeout', 'DURATION', 'the time limit for the whole command; default 15m'),
  ],
  reach: () => ({ effect: 'changes', on: 'host' }),
  run: async (ctx) => {
    const until = Date.now() + limitOf(ctx, defaultTimeoutMs);
    const request = { selection: selectionOf(ctx), reloaded: await reloadDaemon(ctx, until) };
    // A running daemon holds the lock. It runs the cycles, and this process only shows the outcome.
    return (
      (await byDaemon(ctx, until, (exit, outcome) => isOver(ctx, exit, outcome), request)) ??
      runWithoutDaemon(ctx, until)
    );
  },
};
