/** Repeatable choices. */
import { type Chance, chanceOf } from '../failover/model/chance.ts';

export interface Dice extends Chance {
  readonly whole: (below: number) => number;
  readonly pick: <T>(among: readonly T[]) => T;
}

export const diceOf = (seed: number): Dice => {
  const chance = chanceOf(seed);
  const whole = (below: number): number => Math.floor(chance.number(below));
  return { ...chance, whole, pick: <T>(among: readonly T[]) => among[whole(among.length)] as T };
};
