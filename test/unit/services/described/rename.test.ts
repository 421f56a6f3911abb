/** A service with a new name, on a host in memory. */
import { expect, it } from 'vitest';
import type { ServiceRecord } from '../../../../src/model/footprint.ts';
import { DescribedHost } from './host.ts';

const described = (name: string, formerly = ''): string =>
  `  ${name}: { profile: service, formerly: [${formerly}], options: { command: app, tasks: [{ name: init, command: [init, '\${service.data}'] }] } }`;

const recordOf = (name: string, found: readonly string[] = []): ServiceRecord => ({
  dependsOn: [],
  units: [`hostkeel-${name}.service`],
  files: ['/etc/app.conf'],
  folders: [],
  data: [{ path: `/var/lib/hostkeel-${name}` }],
  found,
});

/** `web` has run. The records are those that a cycle saves before it plans. */
const renamedHost = async () => {
  const host = new DescribedHost(described('web'));
  await host.settle();
  const services = { web: recordOf('web'), shop: recordOf('shop', ['/etc/app.conf']) };
  await host.holder.update((state) => ({ ...state, services, notes: { 'web.seen': { it: true } } }));
  host.services = described('shop', 'web');
  host.succeeds = ([, , , name, from = '', to = '']) => {
    const below = [...host.files.tree.keys()].filter((path) => path.startsWith(`${from}/.hostkeel-tasks/`));
    if (name === 'rename') for (const path of below) host.files.put(path.replace(from, to), '');
    return true;
  };
  return host;
};

it('stops the old unit first, runs no task again, and keeps the records under the new name only', async () => {
  const host = await renamedHost();
  expect(await host.settle()).toEqual({ shop: 'completed: as wanted', done: 'stop web, start shop' });
  expect(host.ran).toHaveLength(1);
  expect(host.state.services).toEqual({ shop: recordOf('shop') });
  expect(host.state.notes['shop.seen']).toEqual({ it: true });
  expect(JSON.stringify(host.state)).not.toContain('web');
  expect(host.textOf('/etc/systemd/system/hostkeel-web.service')).toBeUndefined();
});

it('stops nothing while the data cannot be moved, or below another root', async () => {
  const host = await renamedHost();
  host.online = false;
  expect(await host.settle()).toEqual({ shop: expect.stringContaining('outside --root'), done: '' });
  host.online = true;
  host.succeeds = () => false;
  expect(await host.settle()).toEqual({ shop: expect.stringMatching(/^failed.*can be moved/), done: '' });
});
