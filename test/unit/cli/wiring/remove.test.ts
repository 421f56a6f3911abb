/** What is recorded of a service, and its removal. Real here: configuration, files and state. systemd is in memory. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { removeService } from '../../../../src/cli/wiring/remove.ts';
import { loadConfig } from '../../../../src/config/load.ts';
import { makePaths } from '../../../../src/config/paths.ts';
import { footprintOf, recordingFootprints } from '../../../../src/daemon/wiring/footprints.ts';
import type { Engine } from '../../../../src/engine/pass-deps.ts';
import { bindServices } from '../../../../src/engine/profile/bind.ts';
import { createAdapters } from '../../../../src/engine/wiring/adapters.ts';
import { decodeState } from '../../../../src/host/state/decode.ts';
import type { RemovalRequest } from '../../../../src/model/footprint.ts';
import { markerName } from '../../../../src/services/common/marker.ts';
import { profiles } from '../../../../src/services/index.ts';
import { leftBehind } from '../../../../src/status/overview/leftovers.ts';
import { removalText } from '../../../../src/status/reports/removal.ts';
import * as by from '../../../support/builders/mysql.ts';
import { EngineHost, Killed } from '../../../support/engine/host.ts';

const signal = new AbortController().signal;

const service = (name: string, dependsOn = '', options = ''): string =>
  `  ${name}: { profile: service, depends_on: [${dependsOn}], options: { command: /bin/true, ${options} } }\n`;
const db = service('db');
const cache = service('cache');
const web = service('web', 'db, cache', 'files: { web.conf: x, /etc/motd: { content: x } }');

const hostOf = () => {
  const root = mkdtempSync(join(tmpdir(), 'hostkeel-remove-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const machine = new EngineHost();
  const paths = makePaths({ root, config: join(root, 'agent.yaml') }, {});
  const adapters = { ...createAdapters(paths, {}), units: machine.units };
  const put = (path: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), 'x');
  };
  const configure = async (services: string) => {
    writeFileSync(paths.config, `secrets: { provider: file, credentials: /s.json }\nservices:\n${services}`);
    return (await loadConfig(paths.config, profiles)).config;
  };
  /** Records the services as a cycle does, then puts in place what its steps would. */
  const install = async (text: string): Promise<void> => {
    const config = await configure(text);
    const services = bindServices(config, profiles, Object.keys(config.services));
    const engine = { remember: async () => {} } as unknown as Engine;
    await recordingFootprints(engine, { config, services, state: machine.holder, ports: adapters }).remember(
      by.facts(),
    );
    for (const { name } of services) {
      const { units, files, data } = footprintOf(name, config);
      for (const path of [...files, ...data.map((place) => `${place.path}/rows`)]) put(path);
      for (const unit of units) {
        machine.units.put(unit);
        await machine.units.start(unit);
      }
    }
    machine.units.calls.splice(0);
  };
  const remove = async (
    left: string,
    wish: Partial<RemovalRequest>,
    around = adapters,
    state = machine.holder,
  ) => {
    const whole = { service: 'web', dependencies: false, data: false, confirmed: [], go: true, ...wish };
    return removeService(whole, { adapters: around, state, paths, config: await configure(left) }, signal);
  };
  const has = (path: string): boolean => existsSync(join(root, path));
  const stopped = () => machine.units.calls.filter((call) => call.startsWith('stop '));
  return { root, machine, adapters, put, install, remove, has, stopped };
};

it('only shows without --yes, then removes unit and files, and keeps data and what was there before', async () => {
  const { machine, put, install, remove, has, stopped } = hostOf();
  put('/etc/motd');
  await install(db + cache + web);
  expect(decodeState(JSON.stringify(machine.state)).kind).toBe('state');
  const shown = removalText(await remove(db + cache, { go: false }));
  expect(shown).toMatch(/keep +\/etc\/motd: it was there before web/);
  expect([stopped(), has('/etc/hostkeel-web/web.conf')]).toEqual([[], true]);
  await remove(db + cache, {});
  expect(stopped()).toEqual(['stop hostkeel-web.service']);
  expect(['/etc/hostkeel-web', '/etc/systemd/system/hostkeel-web.service'].filter(has)).toEqual([]);
  expect(['/etc/motd', '/var/lib/hostkeel-web/rows', '/etc/default/hostkeel-db'].every(has)).toBe(true);
  const remarks = [expect.stringContaining('its data is kept in /var/lib/hostkeel-web')];
  expect(leftBehind(machine.state.services, { db, cache })).toEqual({ problems: [], remarks });
});

it.each([
  ['web', db + cache + web, 'web is still configured'],
  ['db', '', 'web on this host still depends on db'],
  ['wbe', '', 'no record of a service "wbe"'],
  ['constructor', '', 'no record of a service "constructor"'],
])('refuses %s', async (name, left, message) => {
  const { install, remove, stopped } = hostOf();
  await install(db + cache + web);
  await expect(remove(left, { service: name })).rejects.toThrow(message);
  expect(stopped()).toEqual([]);
});

it('takes along only dependencies that are not configured and that nobody else needs, after their owner', async () => {
  const { install, remove, stopped } = hostOf();
  await install(
    db + cache + service('queue') + service('mail', 'queue') + service('web', 'db, cache, queue'),
  );
  await remove(cache, { dependencies: true });
  expect(stopped()).toEqual(['stop hostkeel-web.service', 'stop hostkeel-db.service']);
});

it('removes no data, and nothing else, until each name was typed a second time', async () => {
  const { machine, install, remove, has, stopped } = hostOf();
  await install(db + cache + web);
  const all = { dependencies: true, data: true };
  await expect(remove(cache, { ...all, confirmed: ['web'] })).rejects.toThrow('the data of db would be lost');
  expect(stopped()).toEqual([]);
  await remove(cache, { ...all, confirmed: ['web', 'db'] });
  expect(['web', 'db', 'cache'].filter((name) => has(`/var/lib/hostkeel-${name}`))).toEqual(['cache']);
  expect(Object.keys(machine.state.services ?? {})).toEqual(['cache']);
});

it('keeps data that it did not make, a link in its place, and a file that another service has now', async () => {
  const { root, put, install, remove, has } = hostOf();
  put('/var/lib/hostkeel-db/older');
  await install(db + cache + web);
  put('/elsewhere/rows');
  rmSync(join(root, '/var/lib/hostkeel-cache'), { recursive: true });
  symlinkSync(join(root, 'elsewhere'), join(root, '/var/lib/hostkeel-cache'));
  const renamed = service('shop', '', 'files: { /etc/motd: { content: x } }');
  await remove(renamed, { dependencies: true, data: true, confirmed: ['web', 'db', 'cache'] });
  const kept = ['/var/lib/hostkeel-db/older', '/var/lib/hostkeel-cache/rows', '/etc/motd'];
  expect([...kept, '/var/lib/hostkeel-web'].filter(has)).toEqual(kept);
});

it.each([true, false])(
  "removes PostgreSQL with its owner, and its data only if the agent's marker is in it: %s",
  async (isMarked) => {
    const { put, install, remove, has, stopped } = hostOf();
    await install(`  db: { profile: postgresql, options: { database: shop } }\n${service('web', 'db')}`);
    if (isMarked) put(`/var/lib/hostkeel-db/data/${markerName}`);
    await remove('', { dependencies: true, data: true, confirmed: ['web', 'db'] });
    expect(stopped()).toEqual(['stop hostkeel-web.service', 'stop hostkeel-db.service']);
    expect([has('/etc/hostkeel-db'), has('/var/lib/hostkeel-db')]).toEqual([false, !isMarked]);
  },
);

it('killed before any of its actions, leaves the data whole or out of its place, says so, and is finished by the same command', async () => {
  const wish = { data: true, confirmed: ['web'] };
  for (let at = 0; ; at += 1) {
    const { root, machine, adapters, install, remove, has } = hostOf();
    await install(service('web'));
    let actions = 0;
    const deadly = <Port extends object>(port: Port, names: readonly string[]): Port =>
      new Proxy(port, {
        get: (target, name) => {
          if (names.includes(String(name)) && actions++ === at) throw new Killed();
          const value: unknown = Reflect.get(target, name);
          return typeof value === 'function' ? value.bind(target) : value;
        },
      });
    const dying = {
      ...adapters,
      files: deadly(adapters.files, ['remove']),
      units: deadly(adapters.units, ['stop', 'daemonReload']),
      processes: deadly(adapters.processes, ['run']),
    };
    const end = await remove('', wish, dying, deadly(machine.holder, ['update'])).catch(
      (error: unknown) => error,
    );
    if (!(end instanceof Killed)) return expect([at > 7, end]).toMatchObject([true, { done: true }]);
    machine.reborn();
    expect(has('/var/lib/hostkeel-web/rows')).toBe(has('/var/lib/hostkeel-web'));
    expect(leftBehind(machine.state.services, {}).problems).toHaveLength(1);
    await remove('', wish);
    expect(readdirSync(join(root, '/var/lib')).filter((name) => name.includes('web'))).toEqual([]);
    expect(machine.state.services).toEqual({});
  }
});
