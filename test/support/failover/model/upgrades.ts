/** Histories in which hosts go over to the next version one after another, in any order and at any time. */
import * as fc from 'fast-check';
import { type History, histories, play } from './events.ts';
import { killAgent } from './host.ts';
import type { Change } from './versions.ts';
import { houseRules, type Rules, type World } from './world.ts';

export interface Upgrades {
  readonly history: History;
  readonly change: Change;
  /** By host: before which event it is upgraded; what comes after the last one stays as it is. */
  readonly before: readonly number[];
}

const flag = fc.boolean();
export const changes: fc.Arbitrary<Change> = fc.record({
  addition: flag,
  raisesPeer: flag,
  raisesRecord: flag,
});

export const upgrades = (change: fc.Arbitrary<Change> = changes): fc.Arbitrary<Upgrades> =>
  fc.record({
    history: histories(3),
    change,
    before: fc.array(fc.nat(9), { minLength: 3, maxLength: 3 }),
  });

/** The package replaces the program, and the agent restarts. */
export const upgrade = (world: World, index: number): void => {
  const host = world.hosts[index];
  if (host === undefined || host.isNext) return;
  host.isNext = true;
  if (host.agent.alive) killAgent(host, world.now, world.now + 1_000);
};

export const playUpgrades = ({ history, change, before }: Upgrades, rules: Rules = houseRules): World =>
  play(history, { ...rules, next: change }, (world, event) => {
    for (const [host, at] of before.entries()) if (at <= event) upgrade(world, host);
  });
