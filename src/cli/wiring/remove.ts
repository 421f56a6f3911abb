/**
 * Removes a service that has left the configuration. Each step can be repeated, and the records go last. So a removal that
 * was killed is still shown by `agent status`, and the same command finishes it.
 */
import { loadConfig } from '../../config/load.ts';
import { footprintOf } from '../../daemon/wiring/footprints.ts';
import { planRemoval, refuseUnconfirmed } from '../../engine/plan/removal.ts';
import type { Adapters } from '../../engine/wiring/adapters.ts';
import { condemnedName, eraser } from '../../host/files/erase.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import type { CallContext } from '../../model/call.ts';
import type { AgentConfig, Paths } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Removal, RemovalRequest, ServiceRecord } from '../../model/footprint.ts';
import { withoutNotes } from '../../model/note.ts';
import type { AgentState } from '../../model/state.ts';
import { profiles } from '../../services/index.ts';
import type { RemovalReport } from '../../status/reports/removal.ts';

export interface RemoveDeps {
  readonly adapters: Pick<Adapters, 'files' | 'units' | 'processes'>;
  readonly state: StateHolder;
  readonly paths: Pick<Paths, 'root' | 'config'>;
  /** The configuration in force, with its references resolved. */
  readonly config: AgentConfig;
}

/** For a unit to stop, and for the removal of a large directory, ms. */
const removalMs = 30 * 60_000;

const configuredOf = async ({
  paths,
  config,
}: RemoveDeps): Promise<ReadonlyMap<string, readonly string[]>> => {
  const onDisk = (await loadConfig(paths.config, profiles)).config;
  const configured = new Map<string, readonly string[]>();
  for (const one of [config, onDisk])
    for (const name of Object.keys(one.services)) {
      const { units, files, folders, data } = footprintOf(name, one);
      const has = [...units, ...files, ...folders, ...data.map(({ path }) => path)];
      configured.set(name, [...(configured.get(name) ?? []), ...has]);
    }
  return configured;
};

/** Leaves out data that is not there, and keeps what is not the agent's any more. */
const withDataSeen = async (
  removal: Removal,
  { adapters: { files }, state }: RemoveDeps,
): Promise<Removal> => {
  const stays = [...removal.stays];
  const own: string[] = [];
  for (const { path, marker } of state.now().services?.[removal.service]?.data ?? []) {
    if (![...removal.data, ...removal.keptData].includes(path)) continue;
    const { type } = await files.inspect(path);
    if (type === 'absent') {
      if (await files.exists(condemnedName(path))) own.push(path);
    } else if (type !== 'directory') stays.push({ subject: path, because: 'it is no longer a directory' });
    else if (marker === undefined || (await files.exists(marker))) own.push(path);
    else stays.push({ subject: path, because: `${marker} is missing, so the agent did not make it` });
  }
  const only = (paths: readonly string[]) => paths.filter((path) => own.includes(path));
  return { ...removal, data: only(removal.data), keptData: only(removal.keptData), stays };
};

const stopUnit = async (
  name: string,
  { units, processes }: RemoveDeps['adapters'],
  ctx: CallContext,
): Promise<void> => {
  const [before] = await units.states([name], ctx);
  const isDown = (active: string | undefined): boolean => active === 'inactive' || active === 'failed';
  if (before?.enabled === 'enabled') await units.disable(name, ctx);
  const unit = isDown(before?.active) ? before : (await units.stop(name, ctx)).unit;
  if (!isDown(unit?.active))
    throw new OperatorError(
      'failed',
      `${name} did not stop`,
      `systemctl status ${name}, then run this again`,
    );
  // systemd would list a failed unit for ever, even without its file.
  if (unit?.active === 'failed') await processes.run(['systemctl', 'reset-failed', '--', name], {}, ctx);
};

const without = <T>(entries: { readonly [key: string]: T }, isGone: (key: string) => boolean) =>
  Object.fromEntries(Object.entries(entries).filter(([key]) => !isGone(key)));

const changing =
  (service: string, change: Partial<ServiceRecord>) =>
  (state: AgentState): AgentState => {
    const record = state.services?.[service];
    return record === undefined
      ? state
      : { ...state, services: { ...state.services, [service]: { ...record, ...change } } };
  };

/** The notes say what was done to the data, such as migrations. They last as long as it does. */
const withoutNotesOf =
  (service: string) =>
  (state: AgentState): AgentState =>
    withoutNotes(state, (key) => key.startsWith(`${service}.`));

const forgetting = (state: AgentState, { service, units, keptData }: Removal): AgentState => {
  const isStage = (name: string): boolean => name === service || name.startsWith(`${service}/`);
  const { dependsOn = [], data = [] } = state.services?.[service] ?? {};
  const kept = data.filter(({ path }) => keptData.includes(path));
  const rest = { dependsOn, units: [], files: [], folders: [], data: kept, found: [] };
  return {
    ...state,
    loaded: without(state.loaded, (unit) => units.includes(unit)),
    stages: without(state.stages, isStage),
    ...(state.graph && { graph: state.graph.filter(({ name }) => !isStage(name)) }),
    ...(state.work && { work: without(state.work, isStage) }),
    ...(state.rejected && { rejected: without(state.rejected, isStage) }),
    services: {
      ...without(state.services ?? {}, (name) => name === service),
      ...(kept.length === 0 ? {} : { [service]: rest }),
    },
  };
};

const carryOut = async (
  removal: Removal,
  { adapters, state, paths }: RemoveDeps,
  ctx: CallContext,
): Promise<void> => {
  const { files, units, processes } = adapters;
  const { condemn, erase, removeIfEmpty } = eraser(paths.root, processes);
  // The first unit is the service itself. Others, such as the timers of its backups, need it.
  for (const unit of removal.units.toReversed()) await stopUnit(unit, adapters, ctx);
  for (const path of removal.files) {
    await files.remove(path);
    // This replaces the copy that was kept for a rollback. It may hold a secret.
    await files.keep(path);
  }
  if (removal.units.length > 0) await units.daemonReload(ctx);
  if (removal.data.length > 0) {
    await state.update(changing(removal.service, { erasing: true }));
    // An earlier removal may have left something under the name that this one needs.
    for (const path of removal.data) await erase(path, ctx).then(() => condemn(path));
    await state.update(withoutNotesOf(removal.service));
    for (const path of removal.data) await erase(path, ctx);
  }
  // Only now is a data directory known to be empty: a program may write its data as it stops.
  const folders = [...removal.folders, ...removal.keptData];
  for (const path of folders.toSorted((a, b) => b.length - a.length)) await removeIfEmpty(path);
};

/** The caller holds the agent's lock. Throws an OperatorError if the service may not be removed. */
export const removeService = async (
  request: RemovalRequest,
  deps: RemoveDeps,
  signal: AbortSignal,
): Promise<RemovalReport> => {
  const configured = await configuredOf(deps);
  const planned = planRemoval({ request: request, records: deps.state.now().services ?? {}, configured });
  const removals = await Promise.all(planned.map((removal) => withDataSeen(removal, deps)));
  const schema = 'hostkeel/remove/1';
  if (!request.go) return { schema, done: false, removals };
  refuseUnconfirmed(removals, request);
  const done: Removal[] = [];
  for (const removal of removals) {
    await carryOut(removal, deps, { signal, deadlineMs: removalMs });
    done.push({ ...removal, keptData: (await withDataSeen(removal, deps)).keptData });
  }
  await deps.state.update((before) => done.reduce(forgetting, before));
  return { schema, done: true, removals: done };
};
