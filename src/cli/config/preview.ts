/** Works out on a member what a new stored configuration would cost, from what its services would then want. It changes nothing, and runs nothing that the file names. */
import { turnsMs } from '../../cluster/restarts/wait.ts';
import { loadConfig } from '../../config/load.ts';
import { partDigests } from '../../config/part-digests.ts';
import { showProblem } from '../../config/problem.ts';
import type { SourceFile } from '../../config/source.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import { runningUnits } from '../../engine/plan/rejected.ts';
import type { BoundService } from '../../engine/profile/bind.ts';
import { commandStartupMs } from '../../model/call.ts';
import type { Facts } from '../../model/facts.ts';
import { differing } from '../../model/in-force.ts';
import { lastKnown } from '../../model/reading.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { profiles } from '../../services/index.ts';
import type { ChangeCost, ConfigPreview } from '../../status/reports/stored-config.ts';
import type { CommandContext } from '../command.ts';
import { needStored } from './member.ts';
import { checkSettings } from './settings-check.ts';

const unitsOf = (service: BoundService, facts: Facts) =>
  service.desired({ ...facts, isPreview: true }).flatMap(runningUnits);

const restartsOf = (
  services: readonly BoundService[],
  facts: Facts,
  intervalMs: number,
): Omit<ChangeCost, 'changes' | 'unknown'> => {
  const units = services.flatMap((service) =>
    unitsOf(service, facts)
      .filter(({ name, cold, hot, reload }) => {
        const loaded = facts.state.loaded[name];
        return (
          name.endsWith('.service') &&
          loaded &&
          (loaded.cold !== cold || (reload === 'none' && loaded.hot !== hot))
        );
      })
      .map((unit) => ({ ...unit, service })),
  );
  const record = lastKnown(facts.roles)?.value;
  const voters = (record && newestVoters(record))?.members.length ?? 1;
  const touchesPrimary = units.some(({ service }) => service.guards);
  const inTurn = units.filter(({ restart }) => restart !== 'free');
  const turns = inTurn.length * (facts.peers.length + 1) + Number(touchesPrimary);
  return {
    seconds: inTurn.length > 0 && facts.peers.length > 0 ? turnsMs(turns, intervalMs) / 1_000 : undefined,
    restarts: [...new Set(units.map(({ service }) => service.name))],
    primary: touchesPrimary ? (voters > 1 ? 'switchover' : 'interruption') : undefined,
    restartsPrimary: (voters > 1 && units.some((unit) => unit.interruptsPrimary)) || undefined,
    window: units.find(({ window }) => window?.isOpen === false)?.window?.times,
  };
};

export const preview = async (ctx: CommandContext, file: SourceFile): Promise<ConfigPreview> => {
  const present = await loadConfig(ctx.paths.config, profiles);
  const { loaded, overridden, elsewhere } = await (await needStored(ctx, () => present.config)).admit(file);
  const candidate: typeof loaded = {
    ...loaded,
    resolve: (...host) => ({ ...loaded.resolve(...host), isUnapproved: true }),
  };
  const { agent, adapters } = await openAgent({ ...ctx, startupMs: commandStartupMs, candidate });
  const { services, cycle, ports } = await agent.assembly(ctx.signal);
  const facts = await cycle.read(ctx.signal);
  const validators = { processes: adapters.processes, sql: ports.service.sql, packages: adapters.packages };
  const doubts: string[] = [];
  for (const service of services)
    doubts.push(...(await checkSettings({ service, facts, ports: validators, signal: ctx.signal })));
  const changes = differing(partDigests(present.raw), partDigests(loaded.raw));
  // Wants end at a wait, such as for a download, and so may not reach the unit.
  const undecided = services.filter(
    (service) => changes.includes(`services.${service.name}`) && unitsOf(service, facts).length === 0,
  );
  const removed = Object.keys(present.config.services).filter((name) => !(name in loaded.config.services));
  return {
    schema: 'hostkeel/config-preview/1',
    cost: {
      changes,
      ...restartsOf(services, facts, loaded.config.timing.restartIntervalMs),
      unknown: [...elsewhere, ...undecided.map(({ name }) => name)],
    },
    warnings: [
      ...loaded.warnings.map(showProblem),
      ...doubts,
      ...overridden.map(
        (key) =>
          `${key} has no effect: ${loaded.origins.get(key)?.file ?? 'a file'} on the host overrides it`,
      ),
      ...removed.map(
        (name) => `the service ${name} is taken out, and keeps running until agent remove ${name}`,
      ),
    ],
  };
};
