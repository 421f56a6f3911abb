/** What each control command does inside the emulator's process. */
import type { Handlers, Ready } from './control.ts';
import type { Door } from './front-door/context.ts';
import { syntheticIds } from './front-door/synthetic.ts';
import type { Identities } from './metadata/identities.ts';
import type { MetadataServer } from './metadata/server.ts';

export interface Emulator {
  readonly door: Door;
  readonly identities: Identities;
  readonly metadata: MetadataServer;
  readonly ready: () => Ready;
  readonly stop: () => void;
}

const nothing = (work: () => unknown) => async (): Promise<null> => {
  await work();
  return null;
};

const observing = ({ door }: Emulator) =>
  ({
    'fault.add': (fault) => door.faults.add(fault),
    'fault.clear': ({ id }) => nothing(() => door.faults.clear(id))(),
    'fault.list': () => door.faults.list(),
    'calls.list': (match) => door.log.list(match),
    'calls.clear': nothing(() => door.log.clearCalls()),
    'commands.list': async () => (await door.commands?.())?.kept ?? [],
    'unknown.list': () => door.log.unknowns(),
  }) satisfies Partial<Handlers>;

const overlaying = ({ door: { state }, identities }: Emulator) =>
  ({
    'lifecycle.set': ({ instance, state: to, options }) =>
      nothing(() => {
        state.setLifecycle(instance, to, options);
        const known = identities.all().find(({ id }) => id === instance);
        // What AWS tells the instance itself.
        const inPool = to?.startsWith('Warmed:') ? to : 'InService';
        const targetState = to?.startsWith('Terminating') ? 'Terminated' : inPool;
        if (known !== undefined) identities.set({ ...known, targetState });
      })(),
    'lifecycle.show': ({ instance }) => state.record(instance) ?? null,
    'group.desired': ({ group, desired }) => nothing(() => state.desired.set(group, desired))(),
    'group.synthetic': ({ name, size }) => {
      state.synthetic.set(name, size);
      return syntheticIds(name, size);
    },
    'policy.set': (policy) =>
      nothing(() => {
        state.policy = policy;
      })(),
    'user.add': (user) => {
      const { key = `AKIAUSER${state.users.size}` } = user;
      state.users.set(key, user);
      return key;
    },
    'instance.forget': ({ instance }) => nothing(() => state.forgotten.add(instance))(),
    'instance.zone.show': ({ instance }) => state.zones.get(instance) ?? null,
    'instance.zone': ({ instance, zone }) =>
      nothing(() => {
        state.zones.set(instance, zone);
        const known = identities.all().find(({ id }) => id === instance);
        if (known !== undefined) identities.set({ ...known, zone });
      })(),
    'account.set': (account) =>
      nothing(() => {
        state.account = account;
      })(),
    'page.size': ({ action, size }) =>
      nothing(() =>
        size === undefined ? state.pageSizes.delete(action) : state.pageSizes.set(action, size),
      )(),
  }) satisfies Partial<Handlers>;

const replacing = ({ door: { rootTasks } }: Emulator) =>
  ({
    'image.content': ({ image, content }) => nothing(() => rootTasks?.contents.set(image, content))(),
    'root-task.plan': (plan) => nothing(() => rootTasks?.plans.push(plan))(),
    'root-task.list': () => rootTasks?.all ?? [],
    'root-task.release': nothing(() => rootTasks?.release()),
  }) satisfies Partial<Handlers>;

const identifying = ({ identities, metadata }: Emulator) =>
  ({
    'identity.set': (identity) =>
      nothing(async () => {
        await metadata.alsoAt(identity.source);
        identities.set(identity);
      })(),
    'identity.change': ({ instance, ...changes }) =>
      nothing(() => identities.set({ ...identities.get(instance), ...changes }))(),
    'identity.remove': ({ instance }) => nothing(() => identities.remove(instance))(),
    'identity.become': ({ instance }) => nothing(() => identities.become(instance))(),
    'identity.list': () => identities.all(),
    'metadata.open': nothing(() => metadata.open()),
    'metadata.close': nothing(() => metadata.close()),
  }) satisfies Partial<Handlers>;

const keeping = ({ door, identities, metadata, ready, stop }: Emulator) =>
  ({
    'ready.show': ready,
    'world.save': () => ({
      version: 1,
      changes: door.moto?.changes() ?? [],
      state: door.state.save(),
      identities: identities.all(),
    }),
    'world.restore': (saved) =>
      nothing(async () => {
        await door.moto?.replay(saved.changes);
        door.state.load(saved.state);
        identities.clear();
        for (const identity of saved.identities) {
          await metadata.alsoAt(identity.source);
          identities.set(identity);
        }
      })(),
    'world.reset': nothing(async () => {
      door.faults.clear();
      door.log.clear();
      door.state.clear();
      door.rootTasks?.clear();
      identities.clear();
      metadata.forget();
      await metadata.open();
      await door.moto?.reset();
    }),
    stop: nothing(stop),
  }) satisfies Partial<Handlers>;

export const handlersOf = (emulator: Emulator): Handlers => ({
  ...observing(emulator),
  ...overlaying(emulator),
  ...replacing(emulator),
  ...identifying(emulator),
  ...keeping(emulator),
});
