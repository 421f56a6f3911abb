/** Builds the engine of `agent up` from a configuration. It is the daemon's engine, on a host without peers. */
import { resolve } from 'node:path';
import { showProblem } from '../config/problem.ts';
import { runChecks } from '../engine/checks.ts';
import { Collector, type CollectPorts } from '../engine/facts/collect.ts';
import { type BoundService, bindServices } from '../engine/profile/bind.ts';
import { createEngine } from '../engine/wiring/engine.ts';
import { ownersOf } from '../host/files/owners.ts';
import type { StateHolder } from '../host/state/holder.ts';
import type { AgentConfig, Foreground } from '../model/config.ts';
import type { ByName } from '../model/in-force.ts';
import { RenewalsGranted } from '../protocol/lease/renewals-granted.ts';
import { decodeRecord } from '../protocol/record/entries.ts';
import { createAlone } from '../providers/cloud/alone.ts';
import { readLocal } from '../providers/cloud/static.ts';
import { noStore } from '../providers/role-store/none.ts';
import type { Secrets } from '../providers/secrets/port.ts';
import { profiles } from '../services/index.ts';
import type { ForegroundAdapters } from './adapters.ts';
import { loadUp, type UpConfig, type UpLoadRequest } from './config/load.ts';
import { leftOut, type Selection } from './config/select.ts';
import { stampsOf } from './config/stamps.ts';
import { homeWarnings } from './home.ts';
import type { Rig } from './lane.ts';

/** What the command line of `agent up` asks for. */
export interface UpRequest extends Omit<UpLoadRequest, 'foreground' | 'disable'>, Selection {
  readonly home: string;
}

/** A configuration that is valid, and what the options make of it. */
export interface Chosen extends UpConfig {
  readonly stamps: ByName;
  /** The services that do not run, with the reason. */
  readonly left: ReadonlyMap<string, string>;
}

const foregroundOf = async ({ file, home }: UpRequest): Promise<Foreground> => {
  const places = { directory: resolve(file, '..'), home };
  const uid = process.geteuid?.() ?? 0;
  const gid = process.getegid?.() ?? 0;
  if (uid === 0) return places;
  const { owner, group } = await ownersOf('/').names(uid, gid);
  return { ...places, account: { user: owner, group } };
};

/** Reads the files, and changes nothing. */
export const choose = async (request: UpRequest): Promise<Chosen> => {
  const read = await loadUp({ ...request, foreground: await foregroundOf(request) }, profiles);
  const stamps = stampsOf(
    request.file,
    read.loaded.sources.map(({ path }) => path),
  );
  return { ...read, stamps, left: leftOut(read.loaded.config.services, request, read.label) };
};

/** The warnings and notes that `agent up` prints before it starts anything. */
export const remarksOf = (
  { loaded, warnings, left, label }: Chosen,
  { only }: UpRequest,
): readonly string[] => [
  ...warnings.map((warning) => `warning: ${showProblem(warning)}`),
  ...homeWarnings(loaded.config.foreground?.home ?? ''),
  ...(only.length === 0 ? [...left].map(([name, why]) => `${label(name)} is ${why}`) : []),
];

export interface RigDeps {
  readonly adapters: ForegroundAdapters;
  readonly state: StateHolder;
  readonly env: { readonly [name: string]: string | undefined };
  readonly onBug: (error: unknown) => void;
}

/** Loads the code of a provider only if there is one. */
const secretsOf = async (config: AgentConfig, keys: readonly string[], deps: RigDeps): Promise<Secrets> => {
  const { provider, credentials } = config.secrets;
  if (provider === 'none') return { bundle: async () => ({ name: 'none', version: '0', credentials: {} }) };
  if (provider === 'file')
    return (await import('../providers/secrets/file.ts')).createFileSecrets(credentials, keys, true);
  const { createAws } = await import('../providers/aws/client.ts');
  const { createSecrets } = await import('../providers/secrets/index.ts');
  const { clock, http } = deps.adapters;
  return createSecrets(config, { clock, http, aws: createAws(deps.env), keys });
};

export interface Rigged {
  readonly rig: Rig;
  readonly services: readonly BoundService[];
}

/** Throws ConfigProblems for a reference that this host cannot resolve. */
export const rigUp = async ({ loaded, left }: Chosen, deps: RigDeps): Promise<Rigged> => {
  const { adapters, state, env, onBug } = deps;
  const { clock, machine } = adapters;
  const local = readLocal();
  const cloud = createAlone(loaded.config.cluster, () => local);
  const identity = await cloud.identify({ signal: new AbortController().signal, deadlineMs: 1_000 });
  const config = loaded.resolve(identity, await machine.facts(loaded.config.host.memoryBytes));
  const all = bindServices(config, profiles, Object.keys(config.services));
  const keys = all.flatMap(({ secretKeys = [] }) => secretKeys);
  const ports: CollectPorts = {
    clock,
    machine,
    cloud,
    secrets: await secretsOf(config, keys, deps),
    store: () => noStore,
    decode: decodeRecord,
    peers: { ask: async () => [] },
    proofs: new RenewalsGranted(clock.now().mono),
    service: adapters,
  };
  // With the default limit, a few slow tasks would hold up all services.
  const isLimited = (): boolean => config.host.parallelStages !== undefined;
  const rig: Rig = {
    config,
    collector: new Collector(ports, config, state.now()),
    engine: createEngine({ adapters, state, ports, config, isLimited, env, onBug, online: true }),
    sqlClient: async (service, ctx) => service.sqlClient?.(adapters, ctx).catch(() => undefined),
    check: (service, base, ctx) => runChecks([service], base, adapters, ctx),
  };
  return { rig, services: all.filter(({ name }) => !left.has(name)) };
};
