/** Three hosts with real servers on loopback addresses of their own, one role store, no systemd and no Orchestrator. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { folderInMemory } from '../../../lab/in-memory.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { MemberList } from '../../../src/model/membership.ts';
import type { SecretBundle } from '../../../src/model/secret.ts';
import type { Want } from '../../../src/model/want.ts';
import { bundle, config, ids as three } from '../builders/mysql.ts';
import { LabHost, type World } from './host.ts';
import { findPlace } from './place.ts';
import type { Programs } from './programs.ts';

export interface Lab {
  readonly world: World & { secret: SecretBundle };
  readonly hosts: readonly LabHost[];
  readonly host: (id: string) => LabHost;
  /** Passes of all given hosts, in turn, until each stops at nothing and does nothing. */
  settle(hosts?: readonly LabHost[], limitMs?: number): Promise<void>;
  stop(): Promise<void>;
}

/** ms in which three servers are made and formed, also where much else runs. */
export const formingMs = 240_000;

export const startLab = async (
  programs: Programs,
  options: JsonObject = {},
  ids: readonly string[] = three,
  top = folderInMemory('hk-'),
): Promise<Lab> => {
  const place = await findPlace();
  const address = (id: string): string => place.address(id.slice(2));
  const members: MemberList = {
    group: 'orders',
    incarnation: 'inc-1',
    desired: ids.length,
    members: ids.map((id) => ({
      id,
      address: address(id),
      lifecycle: 'active',
      because: 'InService',
      tags: {},
    })),
  };
  const world = {
    members,
    store: new Map<string, string>(),
    published: new Map(),
    secret: bundle(),
    bundle: (): SecretBundle => world.secret,
  };
  const hosts = ids.map((id) => {
    const dir = join(top, id);
    const own: JsonObject = {
      dialect: programs.dialect,
      socket: join(dir, 's.sock'),
      datadir: join(dir, 'data'),
      bind: address(id),
      port: 33_306,
      ...options,
    };
    return new LabHost(id, address(id), dir, config(own), world, programs);
  });
  const host = (id: string): LabHost => {
    const found = hosts.find((h) => h.id === id);
    if (found === undefined) throw new Error(`no host ${id}`);
    return found;
  };
  const settle = async (which: readonly LabHost[] = hosts, limitMs = 150_000): Promise<void> => {
    const end = Date.now() + limitMs;
    for (;;) {
      const before = which.map((h) => h.steps.length);
      const stops: (Want | undefined)[] = [];
      for (const h of which) stops.push(await h.pass());
      const idle = which.every((h, i) => h.steps.length === before[i]);
      if (idle && stops.every((s) => s === undefined)) return;
      const told = which.map((h, i) => ({ stop: stops[i], last: h.steps.slice(-3) }));
      if (Date.now() > end) throw new Error(`not settled: ${JSON.stringify(told, undefined, 1)}`);
      if (idle) await sleep(150);
    }
  };
  const stop = async (): Promise<void> => {
    await Promise.all(hosts.map((h) => h.process.stop('SIGKILL')));
    place.leave();
    rmSync(top, { recursive: true, force: true });
  };
  return { world, hosts, host, settle, stop };
};
