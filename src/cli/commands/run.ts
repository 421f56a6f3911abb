/** `agent run`: the daemon. */

import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import { writableByOthers } from '../../config/permissions.ts';
import { digestOf, diskSource, readSources } from '../../config/source.ts';
import { answerProbe } from '../../daemon/http/repository-endpoint.ts';
import type { RoleWriting } from '../../daemon/operations/cluster-pause.ts';
import { runDaemon } from '../../daemon/run.ts';
import { delayEarlyExit } from '../../daemon/systemd/early-exit.ts';
import { heldAnswersOf } from '../../daemon/wiring/answers.ts';
import type { Assembly } from '../../daemon/wiring/assembly.ts';
import { guardOf } from '../../daemon/wiring/guard.ts';
import { openAgent, peerKeyOf } from '../../daemon/wiring/open.ts';
import { restartOf } from '../../daemon/wiring/renewal.ts';
import { openStored, prepareStored } from '../../daemon/wiring/stored.ts';
import { volumeWatchOf } from '../../daemon/wiring/volumes.ts';
import { fenceUnitCheck } from '../../guard/fence-unit-check.ts';
import { tmpfsLease } from '../../guard/lease-file/tmpfs.ts';
import { afterRenewal } from '../../guard/restart-renewal.ts';
import { systemClock } from '../../host/clock/system.ts';
import { lockAgent } from '../../host/lock/agent.ts';
import { notifier } from '../../host/native/notify.ts';
import { measure } from '../../host/processes/size.ts';
import { linuxDiskActivity } from '../../host/volumes/activity.ts';
import type { Log } from '../../model/log.ts';
import { keepVeto } from '../../operations/hooks/inbox/veto-file.ts';
import { createPeers } from '../../providers/peers/index.ts';
import { cycleSentence } from '../../status/reports/sentence.ts';
import type { Command, CommandContext } from '../command.ts';
import { programVersion } from './version.ts';

/** WATCHDOG_USEC in ms; 0 without a watchdog. */
const watchdogOf = (env: { readonly [name: string]: string | undefined }): number =>
  Number(env['WATCHDOG_USEC'] ?? 0) / 1_000;

const writingOf = ({ ports, collector }: Assembly): RoleWriting => ({
  store: ports.store,
  expire: () => collector.expireRoles(),
});

/** systemd restarts the agent at once, so that a primary is not fenced. An agent that fails at its start can wait. */
const restBeforeEnd = async ({ env, paths, signal }: CommandContext): Promise<void> => {
  if (env['NOTIFY_SOCKET'] === undefined) return;
  const clock = systemClock();
  await delayEarlyExit({
    mark: join(paths.runtime, 'ended'),
    digest: async () => digestOf(await readSources(paths.config, diskSource)),
    lease: tmpfsLease(paths.runtime),
    clock,
    startedAt: clock.now().mono - performance.now(),
    signal,
  });
};

const act = async (ctx: CommandContext, log: Log): Promise<void> => {
  using _lock = lockAgent(ctx.paths, 'agent run');
  const onBug = (err: unknown) => log.error({ err }, 'a stage failed because of a bug in the agent');
  const onLogged = (because: string) => log.warn({}, because);
  const repairs = new EventEmitter();
  const onRepaired = (summary: string) => repairs.emit('repair', summary);
  await prepareStored(ctx);
  const opened = await openAgent({ ...ctx, onBug, onLogged, onRepaired, isDaemon: true });
  const { adapters, state, agent, own, proofs, journal } = opened;
  const swept = await adapters.files.sweep();
  if (swept.length > 0) log.warn({ swept }, 'removed what interrupted writes left behind');
  void writableByOthers(opened.sources).then((warnings) => {
    for (const { found, remedy } of warnings) log.warn({ remedy }, found);
  });
  const notify = notifier(ctx.env['NOTIFY_SOCKET']);
  // systemd turns its watchdog off when it begins to stop the unit, until it is fed again.
  if (watchdogOf(ctx.env) > 0) ctx.signal.addEventListener('abort', () => notify(['WATCHDOG=1']));
  await runDaemon(
    {
      clock: adapters.clock,
      log,
      notify,
      paths: ctx.paths,
      watchdogMs: watchdogOf(ctx.env),
      version: programVersion,
      agent,
      assemble: (signal) => agent.assembly(signal),
      state,
      savedState: opened.savedState,
      own,
      service: adapters,
      poolers: opened.poolers,
      roles: () => agent.assembled && writingOf(agent.assembled),
      departs: async (limits) => agent.assembled?.ports.cloud.departs(limits) ?? false,
      notice: async (limits) => agent.assembled?.ports.cloud.notice(limits),
      launchImages: async (identity, limits) =>
        agent.assembled?.ports.cloud.launchImages(identity, limits) ?? [{}],
      keyOf: peerKeyOf,
      proofs,
      news: opened.news,
      roleLoop: opened.roleLoop,
      missingCloser: fenceUnitCheck(adapters.units, adapters.clock, ctx.env),
      peers: (config) => createPeers(config, adapters),
      guard: guardOf(opened, log, { runtime: ctx.paths.runtime, environment: ctx.env }),
      holdAnswers: (signal) => heldAnswersOf(opened, log).run(signal),
      activity: linuxDiskActivity(),
      journal,
      repairs,
      measure: (directory) => measure(directory, ctx.signal),
      putMetrics: async (datapoints, limits) => {
        const { putMetrics } = await import('../../providers/metrics/cloudwatch.ts');
        const region = agent.assembled?.identity.region;
        return putMetrics({ ...adapters, env: ctx.env, region }, datapoints, limits);
      },
      answerProbe: (signal) => answerProbe(adapters, signal),
      remove: async (request) => {
        const { removeService } = await import('../wiring/remove.ts');
        const { config } = await agent.assembly(ctx.signal);
        return removeService(request, { adapters, state, paths: ctx.paths, config }, ctx.signal);
      },
      volumes: volumeWatchOf(opened, log),
      stored: () => openStored(ctx, () => agent.loaded.config, adapters),
      sentence: cycleSentence,
      ended: ({ facts }) => keepVeto(adapters, facts),
      onHangup: (reload) => {
        process.on('SIGHUP', reload);
        return () => process.off('SIGHUP', reload);
      },
    },
    afterRenewal(ctx.signal, restartOf(opened, log, ctx.paths.runtime)),
  );
};

export const command: Command = {
  usage: [''],
  about:
    'Applies the configuration in cycles until it is stopped. Under systemd it reports READY after the\n' +
    'first converged cycle, or ten seconds after a systemctl reload. SIGHUP reloads the configuration. An\n' +
    'invalid configuration is refused, and the previous one stays in force.',
  options: [],
  run: async (ctx) => {
    const { default: pino } = await import('pino');
    const log = pino({ level: ctx.logLevel, base: null }, process.stderr);
    try {
      await act(ctx, log);
      return 'ok';
    } catch (error) {
      // If /run is full the delay fails. The original error is still reported.
      await restBeforeEnd(ctx).catch(() => undefined);
      throw error;
    }
  },
};
