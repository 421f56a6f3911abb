/** Reads the configuration of `agent up`, locks its home, and chooses between the engine and a replay of its last result. */
import { resolve } from 'node:path';
import type { Broker } from '../config/up/predecessor.ts';
import type { Snapshot } from '../config/up/snapshot.ts';
import type { Wish } from '../config/up/wish.ts';
import type { Lock } from '../host/lock/agent.ts';
import { giveMemoryBack } from '../host/native/memory.ts';
import type { UpDeps } from './foreground.ts';
import { claimHome, publisher } from './foreground-home.ts';
import type { Conductor } from './foreground-programs.ts';
import { findRecipe, hasRecipe, type Kept, keepRecipe, keyOf, type Recipe } from './foreground-recipe.ts';
import { Replay } from './foreground-replay.ts';

type Given = Omit<UpDeps, 'publish' | 'settled' | 'keep' | 'inherited'>;

export interface Prepared {
  readonly lock: Lock;
  /** It has to answer before anything starts. */
  readonly broker: Broker | undefined;
  conductor(given: Given): Conductor;
}

/** The programs that have just been started need the processors more, ms. */
const quietMs = 100;

const completed = ({ home, file }: Wish, given: Given) => ({
  ...given,
  publish: publisher(home, file, (text) => given.voice.say(text, 'error')),
  settled: (): void => void setTimeout(giveMemoryBack, quietMs),
});

/** Throws for a configuration that is wrong, and changes nothing. */
const loadEngine = async (wish: Wish, key: string, earlier?: Snapshot) => {
  const { choose, snapshotSource, Up } = await import('./foreground-engine.ts');
  const source = snapshotSource(earlier);
  const chosen = await choose(wish, source);
  const keep = (recipe: Recipe): void => keepRecipe(wish.home, { key, snapshot: source.snapshot(), recipe });
  return {
    broker: chosen.broker,
    up: (deps: Omit<UpDeps, 'keep'>) => new Up(wish, chosen, { ...deps, keep }),
  };
};

const replayOf = (wish: Wish, { key, snapshot, recipe }: Kept, given: Given): Conductor => {
  const deps = completed(wish, given);
  return new Replay(recipe, {
    ...deps,
    engine: async (inherited) => (await loadEngine(wish, key, snapshot)).up({ ...deps, inherited }),
  });
};

export const prepareUp = async (wish: Wish, version: string): Promise<Prepared> => {
  const claim = (): Promise<Lock> => claimHome(wish.home, resolve(wish.file));
  const key = keyOf(wish, version);
  if (hasRecipe(wish.home)) {
    const lock = await claim();
    const kept = findRecipe(wish.home, key);
    if (kept !== undefined)
      return { lock, broker: kept.recipe.broker, conductor: (given) => replayOf(wish, kept, given) };
    lock.release();
  }
  const { broker, up } = await loadEngine(wish, key);
  return { lock: await claim(), broker, conductor: (given) => up(completed(wish, given)) };
};
