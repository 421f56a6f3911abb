/** What lies in AWS, in AWS's words, for tests and demo. */
import type { Ready, Saved } from '../control.ts';
import type { Control } from '../control-client/send.ts';
import type { World } from '../types.ts';
import { clientsAt } from './clients.ts';
import { dataOf } from './data.ts';
import {
  addInstance,
  attach,
  createGroup,
  deleteGroup,
  detach,
  type Maker,
  removeTags,
  runInstance,
  setLaunchImage,
  setTag,
  showGroup,
  start,
  stop,
  tagsOf,
  terminate,
} from './groups.ts';
import { rootVolumesOf } from './root-volumes.ts';

type Overlays = Pick<
  World,
  | 'setDesired'
  | 'forget'
  | 'setLifecycle'
  | 'lifecycle'
  | 'setTargetLifecycle'
  | 'showTags'
  | 'announce'
  | 'setZone'
  | 'zoneOf'
  | 'setAccount'
  | 'become'
  | 'syntheticGroup'
  | 'setPageSize'
  | 'save'
  | 'restore'
>;

const overlaysOf = (control: Control): Overlays => ({
  setDesired: async (group, desired) => void (await control.send('group.desired', { group, desired })),
  forget: async (instance) => void (await control.send('instance.forget', { instance })),
  setLifecycle: async (instance, state, options) => {
    await control.send('lifecycle.set', { instance, ...(state && { state }), ...(options && { options }) });
  },
  lifecycle: async (instance) => (await control.send('lifecycle.show', { instance })) ?? undefined,
  setTargetLifecycle: async (instance, targetState) =>
    void (await control.send('identity.change', { instance, targetState })),
  showTags: async (instance, tagsShown) =>
    void (await control.send('identity.change', { instance, tagsShown })),
  announce: async (instance, announced) =>
    void (await control.send('identity.change', { instance, announced })),
  setZone: async (instance, zone) => void (await control.send('instance.zone', { instance, zone })),
  zoneOf: async (instance) => (await control.send('instance.zone.show', { instance })) ?? undefined,
  setAccount: async (account) => void (await control.send('account.set', account)),
  become: async (instance) => void (await control.send('identity.become', { instance })),
  syntheticGroup: (spec) => control.send('group.synthetic', spec),
  setPageSize: async (action, size) =>
    void (await control.send('page.size', { action, ...(size !== undefined && { size }) })),
  save: async () => JSON.stringify(await control.send('world.save', null)),
  restore: async (saved) => {
    const parsed: Saved = JSON.parse(saved);
    if (parsed.version !== 1) throw new Error(`this state is of version ${parsed.version}, not 1`);
    await control.send('world.restore', parsed);
  },
});

export function makeWorld(control: Control, ready: Ready): World {
  const clients = clientsAt(control.socketPath);
  const loopback = ready.metadataHost.startsWith('127.');
  const metadataEndpoint = (source: string): string =>
    loopback ? `http://${source}:${ready.metadataPort}` : ready.metadataEndpoint;
  const maker: Maker = { clients, control, metadataEndpoint, loopback };
  return {
    clients,
    rootVolumes: rootVolumesOf(maker),
    setLaunchImage: (group, image) => setLaunchImage(maker, group, image),
    createGroup: (spec) => createGroup(maker, spec),
    group: (name) => showGroup(maker, name),
    deleteGroup: (name) => deleteGroup(maker, name),
    addInstance: (group, spec) => addInstance(maker, group, spec),
    runInstance: (spec) => runInstance(maker, spec),
    attach: (group, id) => attach(maker, group, id),
    terminate: (id) => terminate(maker, id),
    stop: (id) => stop(maker, id),
    start: (id) => start(maker, id),
    detach: async (id) => void (await detach(maker, id)),
    setTag: (id, key, value) => setTag(maker, id, key, value),
    removeTags: (id) => removeTags(maker, id),
    tags: (id) => tagsOf(maker, id),
    commands: () => control.send('commands.list', null),
    ...dataOf(clients),
    ...overlaysOf(control),
  };
}
