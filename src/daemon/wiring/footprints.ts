/** Records in the state what each service leaves on this host, before the first step makes any of it. */

import { isDeepStrictEqual } from 'node:util';
import { profileOf } from '../../config/profiles.ts';
import type { Engine } from '../../engine/pass-deps.ts';
import type { BoundService } from '../../engine/profile/bind.ts';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { DataPlace, ServiceRecord } from '../../model/footprint.ts';
import { unitNameOf } from '../../model/program.ts';
import { sampleHostOf } from '../../model/sample-host.ts';
import { pauseInForce } from '../../model/state.ts';
import { profiles } from '../../services/index.ts';

type Wanted = Omit<ServiceRecord, 'found'>;
type Ports = Pick<ServicePorts, 'files' | 'units'>;

const nothing: ServiceRecord = { dependsOn: [], units: [], files: [], folders: [], data: [], found: [] };
const readTimeoutMs = 5_000;

/** Everything that this configuration gives a service on the host. For a clustered service, only the files are known. Pure. */
export const footprintOf = (service: string, config: AgentConfig): Wanted => {
  const own = config.services[service];
  const profile = profileOf(profiles, own);
  if (own === undefined || profile === undefined) return nothing;
  const given = { service, config, options: profile.options.parse(own.options) };
  const rendered = profile.render({ ...given, specimen: sampleHostOf(config, profile.secretKeys?.(given)) });
  const { units = [], files = [], folders = [], data = [] } = profile.leaves?.(given) ?? {};
  const paths = [...new Set([...rendered.map(({ path }) => path), ...files])];
  return { dependsOn: own.dependsOn, units, files: paths, folders, data };
};

const isNew = (known: readonly string[]) => (one: string) => !known.includes(one);

/** The units and paths that exist already. Files that are named after the service are the agent's, even if its state was lost. */
const foundOf = async (
  service: string,
  added: Wanted,
  { files, units }: Ports,
): Promise<readonly string[]> => {
  const named = new RegExp(`/hostkeel-${service}([./]|$)`);
  const foreign = added.units.filter((unit) => unit !== unitNameOf(service));
  const limits = { signal: AbortSignal.timeout(readTimeoutMs), deadlineMs: readTimeoutMs };
  const states = foreign.length === 0 ? [] : await units.states(foreign, limits);
  const found = states.filter(({ active }) => active === 'active').map(({ name }) => name);
  const isUsed = async ({ path, marker }: DataPlace): Promise<boolean> =>
    marker === undefined ? files.exists(path) : (await files.list(path)).length > 0;
  // A path that cannot be inspected counts as existing.
  for (const path of [...added.files, ...added.folders])
    if (!named.test(path) && (await files.exists(path).catch(() => true))) found.push(path);
  for (const place of added.data) if (await isUsed(place).catch(() => true)) found.push(place.path);
  return found;
};

const recordOf = async (
  service: string,
  wanted: Wanted,
  before: ServiceRecord,
  ports: Ports,
): Promise<ServiceRecord> => {
  const added = {
    dependsOn: wanted.dependsOn,
    units: wanted.units.filter(isNew(before.units)),
    files: wanted.files.filter(isNew(before.files)),
    folders: wanted.folders.filter(isNew(before.folders)),
    data: wanted.data.filter(({ path }) => !before.data.some((place) => place.path === path)),
  };
  return {
    dependsOn: wanted.dependsOn,
    units: [...before.units, ...added.units],
    files: [...before.files, ...added.files],
    folders: [...before.folders, ...added.folders],
    data: [...before.data, ...added.data],
    found: [...before.found, ...(await foundOf(service, added, ports))],
  };
};

interface Recording {
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly state: StateHolder;
  readonly ports: Ports;
}

/** Wraps the engine to record footprints. Not under `agent up`: its programs exit with it, and everything else is in one folder. */
export const recordingFootprints = (
  engine: Engine,
  { config, services, state, ports }: Recording,
): Engine => {
  if (config.foreground !== undefined) return engine;
  const wanted = services.flatMap(({ name, footprint }) =>
    footprint === undefined ? [] : [[name, footprintOf(name, config)] as const],
  );
  // A service of a cluster may take the name of one that left, and with it the name of its unit.
  const clustered = services.filter(({ footprint }) => footprint === undefined).map(({ name }) => name);
  const record = async (): Promise<void> => {
    const known = new Map(Object.entries(state.now().services ?? {}));
    const now: (readonly [string, ServiceRecord])[] = [];
    for (const [name, footprint] of wanted)
      now.push([name, await recordOf(name, footprint, known.get(name) ?? nothing, ports)]);
    const isSame = now.every(([name, one]) => isDeepStrictEqual(one, known.get(name)));
    if (isSame && !clustered.some((name) => known.has(name))) return;
    await state.update((before) => {
      const others = Object.entries(before.services ?? {}).filter(([name]) => !clustered.includes(name));
      return { ...before, services: Object.fromEntries([...others, ...now]) };
    });
  };
  return {
    ...engine,
    remember: async (facts) => {
      await engine.remember(facts);
      // A paused agent creates nothing, so whatever appears meanwhile is not the agent's.
      if (pauseInForce(facts.state.pause, facts.at) === undefined) await record();
    },
  };
};
