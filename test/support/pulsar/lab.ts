/** Real servers on loopback addresses of their own, with one role store and no systemd. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { folderInMemory } from '../../../lab/in-memory.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { Verdict } from '../../../src/model/verdict.ts';
import { clusterConfig, defaultConfig } from '../builders/config.ts';
import { LabHost, type World } from './host.ts';

export interface Lab {
  readonly world: World;
  readonly hosts: LabHost[];
  readonly host: (number: number) => LabHost;
  /** One more member, blank. */
  add(number: number): LabHost;
  /** The cloud says that it is terminated, and so it is. */
  lose(number: number): Promise<void>;
  /** Passes of all hosts in turn, until `done`. */
  until(what: string, done: () => Promise<boolean> | boolean, limitMs?: number): Promise<void>;
  /** Every host looks, so that each knows of the others what is so now. */
  look(): Promise<void>;
  /** A host's verdicts, by check. */
  verdicts(number: number, service?: string): Promise<{ readonly [check: string]: Verdict }>;
  stop(): Promise<void>;
}

export interface LabPlace {
  readonly number: number;
  readonly address: string;
  /** Everything of the host is below it. */
  readonly dir: string;
}

let nextNet = 10 + (process.pid % 200);

/** A profile's options by the name of the service, which is that of the profile. */
export type Services = { readonly [profile: string]: JsonObject };

const stage = { timeoutMs: 300_000, required: true };

/** A test of the default takes the options out again. */
const plainly = (profile: string): JsonObject => ({
  ...(['zookeeper', 'bookkeeper', 'broker', 'pulsar-proxy'].includes(profile) && { tls: 'off' }),
  ...(['broker', 'pulsar-proxy'].includes(profile) && { tokens: 'off' }),
});

/** A pass asks every server, which takes the processor from the one whose start it waits for. */
const idleMs = 1_000;

const doings = (hosts: readonly LabHost[]): string =>
  hosts.map((host) => [host.steps.length, ...host.services.map((service) => service.starts)]).join();

/** `services` lays a host's distribution out and says what it runs. `size`: of the ensemble. */
export const makeLab = (services: (place: LabPlace) => Services, size: 1 | 3 = 3): Lab => {
  const top = folderInMemory('hk-');
  const net = nextNet++;
  const world: World = {
    members: { group: 'zk', incarnation: 'inc-1', desired: size, members: [] },
    store: new Map(),
    published: new Map(),
  };
  const hosts: LabHost[] = [];
  const host = (number: number): LabHost => {
    const found = hosts.find((h) => h.id === `i-${number}`);
    if (found === undefined) throw new Error(`no host ${number}`);
    return found;
  };
  const add = (number: number): LabHost => {
    const id = `i-${number}`;
    const address = `127.78.${net}.${number}`;
    const own = { id, address, lifecycle: 'active', because: 'InService', tags: {} } as const;
    world.members = { ...world.members, members: [...world.members.members, own] };
    const dir = join(top, id);
    const configured = Object.entries(services({ number, address, dir })).map(
      ([profile, options]) =>
        [profile, { profile, dependsOn: [], options: { ...plainly(profile), ...options }, stage }] as const,
    );
    const config = {
      ...defaultConfig,
      cluster: clusterConfig({ provider: 'static', expected: size }),
      services: Object.fromEntries(configured),
    };
    const made = new LabHost(id, address, dir, config, world);
    hosts.push(made);
    return made;
  };
  for (const number of [1, 2, 3].slice(0, size)) add(number);
  const halt = (one: LabHost) => Promise.all(one.services.map((s) => s.kill()));
  return {
    world,
    hosts,
    host,
    add,
    async lose(number) {
      await halt(host(number));
      hosts.splice(hosts.indexOf(host(number)), 1);
      world.published.delete(`i-${number}`);
      const members = world.members.members.map((m) =>
        m.id === `i-${number}` ? ({ ...m, lifecycle: 'gone', machine: 'terminated' } as const) : m,
      );
      world.members = { ...world.members, members };
    },
    async until(what, done, limitMs = 60_000) {
      const end = Date.now() + limitMs;
      for (;;) {
        const stops = [];
        const before = doings(hosts);
        for (const h of hosts) stops.push(await h.pass());
        if (await done()) return;
        if (Date.now() > end) throw new Error(`${what}: not so: ${JSON.stringify(stops, undefined, 1)}`);
        await sleep(doings(hosts) === before ? idleMs : 100);
      }
    },
    async look() {
      for (const h of hosts) await h.look();
    },
    async verdicts(number, service) {
      return Object.fromEntries((await host(number).check(service)).map((v) => [v.check, v]));
    },
    async stop() {
      await Promise.all(hosts.map(halt));
      rmSync(top, { recursive: true, force: true });
    },
  };
};
