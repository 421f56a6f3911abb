/** A bed: hosts, network and helpers under one name, made and ended together. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnWith } from './enter.ts';
import { discardHost, findHosts, layOutHost, type Roster, rosterOf } from './hosts.ts';
import { bedBegan, bedEnds } from './last-lines.ts';
import { launchArgv } from './launch.ts';
import {
  bridgeAddress,
  createNamespace,
  enterNamespace,
  namespaceExists,
  namespaceOf,
  setPartition,
} from './netns.ts';
import { formerJournals, replaceRoot } from './new-root.ts';
import { compileCache } from './paths.ts';
import { newRecord, type Pair, processFolder, readRecord, stateOf, writeRecord } from './record.ts';
import { run } from './run.ts';
import { captureHost, restoreHosts, saveHosts } from './saved.ts';
import { alone, sweepBed, sweepLeftovers } from './sweep.ts';
import { ensureBedTools } from './tools.ts';
import type { Bed, BedOptions, Endpoint, Host, SpawnOptions } from './types.ts';

const hostNamed = (roster: Roster, name: string): Host => {
  const host = roster.hosts.get(name);
  if (host !== undefined) return host;
  const there = [...roster.hosts.keys()].join(', ') || 'none';
  throw new Error(`no host ${name} in bed ${roster.record.name}; there are: ${there}`);
};

const addressOf = (roster: Roster, endpoint: Endpoint): string => {
  if (endpoint === 'bridge') return bridgeAddress;
  return /^[0-9.]+$/.test(endpoint) ? endpoint : hostNamed(roster, endpoint).address;
};

/** Each process beside the hosts has a file of its own that says who it is. */
const spawner = (roster: Roster): Bed['spawnInNamespace'] => {
  let count = 0;
  return (argv, options: SpawnOptions = {}) => {
    const { name } = roster.record;
    count += 1;
    const record = join(processFolder(name), `${process.pid}-${count}`);
    const there = options.cwd === undefined ? [] : ['env', `--chdir=${options.cwd}`];
    const env = {
      PATH: process.env['PATH'],
      HOME: '/root',
      LANG: 'C.UTF-8',
      ...compileCache(),
      ...options.env,
    };
    return spawnWith(launchArgv([...enterNamespace(name), ...there, ...argv], { record }), env, options);
  };
};

/** HOSTKEEL_LOGS names a folder for what the hosts wrote: a bed that is gone explains no failure. */
const keepJournals = async ({ record, hosts }: Roster): Promise<void> => {
  const folder = process.env['HOSTKEEL_LOGS'];
  if (folder === undefined) return;
  const kept = join(folder, `${record.name}-${Date.now()}`);
  mkdirSync(kept, { recursive: true });
  for (const host of hosts.values()) {
    const former = join(host.root, '..', formerJournals);
    const earlier = existsSync(former) ? readFileSync(former, 'utf8') : '';
    writeFileSync(join(kept, `${host.name}.log`), earlier + (await host.journal().catch(String)));
  }
};

const toBed = (roster: Roster): Bed => {
  const { name, directory, image } = roster.record;
  const setCut = (cut: readonly Pair[]): Promise<void> => {
    writeRecord({ ...roster.record, cut });
    return setPartition(name, cut);
  };
  return {
    name,
    directory,
    image,
    address: bridgeAddress,
    namespace: namespaceOf(name),
    get hosts() {
      return [...roster.hosts.values()];
    },
    host: (wanted) => hostNamed(roster, wanted),
    addHost: (spec) => layOutHost(roster, spec),
    removeHost: (host) => discardHost(roster, host),
    replaceRoot: (host, root) => replaceRoot(roster, hostNamed(roster, host), root),
    bootAll: async (until) =>
      void (await Promise.all([...roster.hosts.values()].map((host) => host.boot(until)))),
    spawnInNamespace: spawner(roster),
    execInNamespace: (argv, options) => run([...enterNamespace(name), ...argv], options),
    partition: async (a, b) =>
      setCut([
        ...(roster.record.cut ?? []),
        ...a.flatMap((x) => b.map((y) => [addressOf(roster, x), addressOf(roster, y)] as const)),
      ]),
    heal: async (endpoint) =>
      setCut(
        endpoint === undefined
          ? []
          : (roster.record.cut ?? []).filter((pair) => !pair.includes(addressOf(roster, endpoint))),
      ),
    capture: (host) => captureHost(roster, host),
    save: (key, blob = '') => saveHosts(roster, key, blob),
    restore: (key) => restoreHosts(roster, key),
    down: async () => {
      await bedEnds(roster);
      await keepJournals(roster);
      await alone(() => sweepBed(name));
    },
  };
};

const assertName = (name: string): void => {
  if (/^[a-z][a-z0-9-]{0,30}$/.test(name)) return;
  throw new Error(`${name}: a bed's name is up to 31 lower-case letters, digits and dashes`);
};

/** Makes an empty bed. Rejects when one of this name is in use; sweeps first what killed runs left. */
export const createBed = async (options: BedOptions): Promise<Bed> => {
  const { name, image, detached = false } = options;
  assertName(name);
  await ensureBedTools();
  const record = newRecord(name, image, detached);
  await alone(async () => {
    await sweepLeftovers();
    const other = readRecord(name);
    if (other !== undefined) {
      const maker = other.detached ? 'was left running' : `belongs to process ${other.owner.pid}`;
      throw new Error(`bed ${name} is in use: it ${maker}. Remedy: npm run bed -- down --name ${name}`);
    }
    if (namespaceExists(name)) {
      throw new Error(
        `network namespace ${namespaceOf(name)} exists and no bed made it. Remedy: choose another name.`,
      );
    }
    writeRecord(record);
    mkdirSync(record.directory, { recursive: true });
    await createNamespace(name);
  });
  const roster = rosterOf(record);
  bedBegan(roster);
  return toBed(roster);
};

/** Finds a bed that another process made. */
export const attachBed = (name: string): Bed => {
  const record = readRecord(name);
  if (record === undefined) throw new Error(`no bed ${name} (${stateOf(name)}). Remedy: npm run bed -- up`);
  const roster = rosterOf(record);
  findHosts(roster);
  return toBed(roster);
};

/** A bed for the time of `fn`, gone after it however it ends. */
export const withBed = async <T>(options: BedOptions, fn: (bed: Bed) => Promise<T>): Promise<T> => {
  const bed = await createBed(options);
  try {
    return await fn(bed);
  } finally {
    await bed.down();
  }
};
