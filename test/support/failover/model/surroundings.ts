/**
 * What surrounds the agents of the model, and changes: a configuration that mentions no database any more, a file that has
 * the server boot writable, guards that are missing, a store that answers with what was. And what holds all the same.
 */
import type * as fc from 'fast-check';
import { type History, histories } from './events.ts';
import type { Host } from './host.ts';
import type { World } from './world.ts';

export interface Held {
  /** A server that the configuration does not mention stays on its lease. */
  readonly unmentioned: boolean;
  /** A server boots read-only whatever a file says. */
  readonly boot: boolean;
  /** No lease is given where nothing would close the server after its agent's death. */
  readonly guards: boolean;
  /** Only what is read strongly proves a lease. */
  readonly strongReads: boolean;
}

export const heldRules: Held = { unmentioned: true, boot: true, guards: true, strongReads: true };

export const surroundingKinds = [
  'service is forgotten',
  'a file opens the server',
  'guards are missing',
  'store stands still',
  'surroundings are back',
] as const;

export type SurroundingKind = (typeof surroundingKinds)[number];

export const isSurrounding = (kind: string): kind is SurroundingKind =>
  surroundingKinds.some((one) => one === kind);

export const surround = (world: World, host: Host, kind: SurroundingKind): void => {
  switch (kind) {
    case 'service is forgotten':
      host.forgotten = true;
      break;
    case 'a file opens the server':
      host.overruled = true;
      break;
    case 'guards are missing':
      host.unguarded = true;
      break;
    case 'store stands still':
      world.store.still.set(host.index, world.now);
      break;
    case 'surroundings are back':
      restore(world, host);
  }
};

export const restore = (world: World, host: Host): void => {
  Object.assign(host, { forgotten: false, overruled: false, unguarded: false });
  world.store.still.delete(host.index);
};

/** Whether its server takes writes as soon as it runs. */
export const bootsOpen = ({ rules }: World, { overruled }: Host): boolean => overruled && !rules.held.boot;

/**
 * The primary's surroundings change, and then hosts are lost as ever. An agent that dies in the very lease in which
 * its fencing unit is removed leaves nothing to fence the server: those are two guards, lost at once.
 */
export const surrounded = (kind: SurroundingKind): fc.Arbitrary<History> =>
  histories(3).map((history) => {
    const after = kind === 'guards are missing' ? 9_000 : 1_000;
    return { ...history, events: [{ kind, who: 0, other: 0, after }, ...history.events] };
  });
