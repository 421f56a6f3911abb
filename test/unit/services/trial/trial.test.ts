/**
 * A new service is one folder (./cache) and one line in the registry. Real here: configuration, secret, assembly, cycle and the
 * TCP question. Files and systemd are in memory, and the server is a few lines below.
 */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../../../src/config/load.ts';
import { makePaths } from '../../../../src/config/paths.ts';
import { type Assembly, assemble } from '../../../../src/daemon/wiring/assembly.ts';
import { type AnyProfile, binder } from '../../../../src/engine/profile/bind.ts';
import { createAdapters } from '../../../../src/engine/wiring/adapters.ts';
import { createEngine } from '../../../../src/engine/wiring/engine.ts';
import { RenewalsGranted } from '../../../../src/protocol/lease/renewals-granted.ts';
import { profiles } from '../../../../src/services/index.ts';
import { testHost } from '../../../support/builders/host.ts';
import { portOf } from '../../../support/contract/serve.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { cacheProfile } from './cache/index.ts';

const registry = profiles as AnyProfile[];
beforeAll(() => void registry.push(binder(cacheProfile)));
afterAll(() => void registry.pop());

const signal = new AbortController().signal;
const unitOf = (service: string): string => `hostkeel-${service}.service`;

/** Answers its port. It reads its password once for each start of its unit. */
const serve = (machine: EngineHost, service: string): Promise<number> => {
  machine.units.put(unitOf(service));
  const passwords = new Map<string, string | undefined>();
  const server = createServer((socket) =>
    socket.once('data', async (asked) => {
      const { active, invocation } = machine.units.of(unitOf(service));
      if (active !== 'active') return socket.end();
      const settings = (await machine.files.read(`/etc/${service}.conf`)) ?? '';
      if (!passwords.has(invocation)) passwords.set(invocation, /^requirepass (.*)$/m.exec(settings)?.[1]);
      const isLetIn = String(asked).startsWith(`AUTH ${passwords.get(invocation)}\r\nPING\r\n`);
      return socket.end(isLetIn ? '+OK\r\n+PONG\r\n+OK\r\n' : '-WRONGPASS\r\n');
    }),
  );
  onTestFinished(() => void server.close());
  return portOf(server);
};

/** A host with two such services, each with its own key. */
const twoCaches = async () => {
  const host = testHost();
  const machine = new EngineHost();
  onTestFinished(() => host.remove());
  await host.configure(`services:
  pages: { profile: cache, options: { port: ${await serve(machine, 'pages')} } }
  sessions: { profile: cache, options: { port: ${await serve(machine, 'sessions')}, secret_key: web-sessions } }`);
  const { units, users, packages, holder: state } = machine;
  const files = Object.assign(machine.files, { sweep: async () => [] });
  const real = createAdapters(makePaths({ config: host.config, root: host.root }, {}), {});
  const adapters = { ...real, files, units, seenUnits: units, users, packages };
  const assembly: Assembly = await assemble(
    {
      adapters,
      loaded: await loadConfig(host.config, profiles),
      state,
      recordCopy: { path: join(host.root, 'record.json'), writes: false },
      engine: (ports, config) => createEngine({ adapters, state, ports, config, env: {}, online: true }),
      begin: async () => ({ rewind: undefined }),
      see: () => false,
      own: () => ({}),
      proofs: new RenewalsGranted(0),
      before: undefined,
    },
    signal,
  );
  const save = (keys: object): void => {
    writeFileSync(join(host.root, 'secret.json'), JSON.stringify({ peer: 'p33r', ...keys }));
    assembly.collector.expireAll();
  };
  /** One cycle with this secret, and what it did to the servers. */
  const cycle = async (keys: object) => {
    save(keys);
    const snapshot = await assembly.cycle.run(signal);
    return {
      ...snapshot,
      done: units.calls
        .splice(0)
        .filter((call) => /start|stop/.test(call))
        .sort(),
    };
  };
  return { host, state, save, cycle };
};

const keys = { cache: 'first "Pa55"', 'web-sessions': 'second Pä55' };

it('is validated with its files, and has its options in the schema', async () => {
  const { host } = await twoCaches();
  expect(JSON.stringify(await host.json(['config', 'validate']))).toContain('/etc/sessions.conf');
  expect((await host.agent(['config', 'schema'])).stdout).toContain('secret_key');
});

it('is started, and checked with a login by its own key, which shows nowhere', async () => {
  const { cycle, state } = await twoCaches();
  const first = await cycle(keys);
  expect(first.done).toEqual([`start ${unitOf('pages')}`, `start ${unitOf('sessions')}`]);
  expect(first.converged).toBe(true);
  expect(first.verdicts.filter(({ check }) => check === 'ping')).toMatchObject([
    { service: 'pages', outcome: 'pass' },
    { service: 'sessions', outcome: 'pass' },
  ]);
  expect(JSON.stringify([first, state.now()])).not.toMatch(/P[aä]55/);
});

it('is restarted when its key is rotated, and for no other key', async () => {
  const { cycle } = await twoCaches();
  await cycle(keys);
  expect((await cycle({ ...keys, peer: 'another', monitor: 'new' })).done).toEqual([]);
  const rotated = await cycle({ ...keys, 'web-sessions': 'third Pa55' });
  expect(rotated.done).toEqual([`restart ${unitOf('sessions')}`]);
  expect(rotated.converged).toBe(true);
});

it('fails `agent check` while its server has another password', async () => {
  const { host, save, cycle } = await twoCaches();
  await cycle(keys);
  save({ ...keys, cache: 'not yet taken up' });
  const { stdout } = await host.agent(['check']);
  expect(stdout).toMatch(/it refuses \S+\/cache/);
  expect(stdout).not.toMatch(/it refuses \S+\/web-sessions/);
});

it('names its key where that is misspelt, and the other service starts', async () => {
  const { cycle } = await twoCaches();
  const { done, outcome } = await cycle({ cache: keys.cache, web_sessions: 'x' });
  expect(done).toEqual([`start ${unitOf('pages')}`]);
  expect(JSON.stringify(outcome.stages.find(({ name }) => name === 'sessions'))).toMatch(
    /web-sessions.* in secret .*rename it/,
  );
});
