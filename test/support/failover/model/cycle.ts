/** An agent's other loop: the cycle plans to restart a replica's server, and gets to it much later (src/engine/roles/consent.ts). */

import { isSameStanding } from '../../../../src/engine/roles/consent.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { lastKnown } from '../../../../src/model/reading.ts';
import { highestClaim } from '../../../../src/protocol/record/epochs.ts';
import type { RoleInput } from '../../../../src/protocol/terms/types.ts';
import { withElection } from './election.ts';
import type { Host } from './host.ts';
import { lookOf } from './look.ts';
import type { World } from './world.ts';

/** The longest from a plan to its step, ms. */
const latestMs = 30_000;

const standingIn = (world: World, host: Host): RoleInput & Facts => {
  const input = withElection(world, host, lookOf(world, host));
  return { ...input, writability: { mysql: { open: input.local.open, since: 0 } } } as never;
};

const isHolder = ({ roles, self }: RoleInput): boolean => {
  const record = lastKnown(roles)?.value;
  return record === undefined || highestClaim(record)?.holder.instance === self.instance;
};

export const cycle = (world: World, host: Host): void => {
  const { agent, server } = host;
  const { restarts } = world.rules;
  if (restarts === undefined || world.isCalm || !server.up) return;
  if (agent.restart === undefined) {
    const planned = world.delays.happens(0.05) ? standingIn(world, host) : undefined;
    if (planned && !planned.local.open && !isHolder(planned))
      agent.restart = { planned, at: world.now + world.delays.number(latestMs) };
    return;
  }
  const { planned, at } = agent.restart;
  // The consent is a pass of the roles, so it waits for the one under way.
  if (world.now < at || agent.turn !== undefined) return;
  agent.restart = undefined;
  if (restarts === 'with consent' && !isSameStanding(planned, standingIn(world, host))) return;
  if (server.open) world.violations.push(`at ${world.now} ms the cycle of ${host.id} stopped its primary`);
  server.up = false;
  server.replicates = false;
  world.restarts += 1;
};
