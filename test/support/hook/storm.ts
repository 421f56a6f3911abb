/** A storm of hooks as a plan: which are called in which order, what comes twice, and what garbage lies among them. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { phases } from '../../../src/operations/hooks/events/phases.ts';

/** Numbers below 1 that follow from the seed. */
export const randomFrom = (seed: number): (() => number) => {
  let state = seed;
  return () => {
    state = (state * 1_664_525 + 1_013_904_223) % 2 ** 32;
    return state / 2 ** 32;
  };
};

export interface StormHook {
  readonly argv: readonly string[];
  readonly env: { readonly [name: string]: string };
}

const environment = (recovery: number, random: () => number): StormHook['env'] => ({
  ORC_FAILURE_TYPE: 'DeadMaster',
  ORC_FAILED_HOST: `10.0.0.${recovery % 250}`,
  ORC_FAILED_PORT: random() < 0.05 ? '{failedPort}' : '3306',
  ORC_FAILURE_CLUSTER: '10.0.0.1:3306',
  ORC_RECOVERY_UID: `17000000000000${recovery}:abc`,
  ORC_COMMAND: random() < 0.05 ? 'a\u0007b' : '',
  ORC_REPLICA_HOSTS: 'r'.repeat(Math.floor(random() ** 8 * 60_000)),
});

/** In no order, some of them twice, with values that are none. */
export const stormHooks = (count: number, random: () => number): readonly StormHook[] => {
  const planned = Array.from({ length: count }, (_, i): StormHook => {
    const phase = phases[i % phases.length]?.name ?? '';
    return { argv: ['--phase', phase], env: environment(Math.floor(i / phases.length), random) };
  });
  const order = planned.map((hook, i) => ({ hook, at: i + random() * 40 })).toSorted((a, b) => a.at - b.at);
  return order.flatMap(({ hook }) => (random() < 0.1 ? [hook, hook] : [hook])).slice(0, count);
};

export interface Garbage {
  /** The name of the event that comes of it; undefined where none does. */
  readonly id?: string;
  lay(inbox: string): void;
}

type Kind = readonly [name: (id: string) => string, lay: (path: string) => void, isEvent: boolean];

const same = (id: string): string => id;
const kinds: readonly Kind[] = [
  [same, (path) => writeFileSync(path, 'not json'), true],
  [same, (path) => writeFileSync(path, ''), true],
  [same, (path) => writeFileSync(path, '{"phase":"pre","values":{"A":[]}}'), true],
  [same, (path) => writeFileSync(path, Buffer.alloc(2_000_000, 0xff)), true],
  [same, (path) => symlinkSync('/etc/hostname', path), true],
  [same, (path) => void execFileSync('mkfifo', [path]), true],
  [same, (path) => void mkdirSync(path), true],
  [
    (id) => `.${id}.tmp`,
    (path) => {
      writeFileSync(path, '{"v":1,"pha');
      utimesSync(path, 1_000, 1_000);
    },
    true,
  ],
  [(id) => `${id}.bak`, (path) => writeFileSync(path, '{}'), false],
];

/** `count` pieces, of every kind. `at`: ms, for their names. */
export const garbage = (count: number, at: number): readonly Garbage[] =>
  Array.from({ length: count }, (_, i): Garbage => {
    const [name, lay, isEvent] = kinds[i % kinds.length] ?? [same, () => undefined, false];
    const id = `${at + i}-1-${i.toString(16)}.json`;
    return { lay: (inbox) => lay(join(inbox, name(id))), ...(isEvent && { id }) };
  });
