/** What a collector keeps from one pass to the next, and what of that outlives a reload of the configuration. */
import { isDeepStrictEqual } from 'node:util';
import type { Claimed } from '../failover/lease/claimed.ts';
import type { OpennessBy } from '../failover/role/openness.ts';
import type { Clock } from '../host/clock/port.ts';
import { newStability, type StabilityTrack } from '../membership/stability.ts';
import type { AgentConfig } from '../model/config.ts';
import type { SeenServers } from '../model/facts.ts';
import type { Identity, MemberList } from '../model/membership.ts';
import type { Known } from '../model/reading.ts';
import type { RoleRecord } from '../model/roles.ts';
import type { SecretBundle } from '../model/secret.ts';
import type { AgentState } from '../model/state.ts';
import { Cached } from './cache.ts';

export interface Listed {
  readonly number: number;
  readonly mono: number;
}

export interface Memory {
  readonly identity: Cached<Identity>;
  readonly members: Cached<MemberList>;
  readonly secrets: Cached<SecretBundle>;
  readonly roles: Cached<RoleRecord>;
  stability: StabilityTrack;
  merged: Known<MemberList> | undefined;
  claimed: Claimed | undefined;
  /** The newest list of voters, and when it was first read, ms since boot. */
  listed: Listed | undefined;
  /** What of this agent's acknowledgement the others can hear. */
  told: AgentState['acknowledged'];
  openness: OpennessBy;
  servers: SeenServers | undefined;
}

export const newMemory = (clock: Clock, state: AgentState): Memory => ({
  identity: new Cached(clock),
  members: new Cached(clock, state.members),
  secrets: new Cached(clock),
  roles: new Cached(clock),
  stability: newStability,
  merged: state.members,
  claimed: undefined,
  listed: undefined,
  told: undefined,
  openness: {},
  servers: undefined,
});

/** Ask next time, however young the answers are. */
export const expire = ({ identity, members, secrets, roles }: Memory): void => {
  for (const cache of [identity, members, secrets, roles]) cache.expire();
};

/** What decides from where identity, members and the prefix of the record are read. */
const placeOf = ({ cluster: { name, provider, members, incarnation, group, groupTags } }: AgentConfig) => ({
  name,
  provider,
  members,
  incarnation,
  group,
  groupTags,
});

/**
 * A reload is no reason to forget: while the cloud, the secret or the store is silent, their last good answers are what
 * this host is guarded, asked and judged by. Kept is what comes from where it came from before; all of it is asked anew.
 */
export const keepMemory = (
  before: { readonly config: AgentConfig; readonly memory: Memory },
  config: AgentConfig,
  fresh: Memory,
): Memory => {
  const { memory } = before;
  const isPlace = isDeepStrictEqual(placeOf(before.config), placeOf(config));
  const isStore = isPlace && isDeepStrictEqual(before.config.roles, config.roles);
  const { identity, members, stability, merged } = isPlace ? memory : fresh;
  const { roles, claimed, listed, told, servers } = isStore ? memory : fresh;
  const { secrets } = isDeepStrictEqual(before.config.secrets, config.secrets) ? memory : fresh;
  const openness = Object.fromEntries(
    Object.entries(memory.openness).filter(([service]) =>
      isDeepStrictEqual(before.config.services[service], config.services[service]),
    ),
  );
  const kept = {
    identity,
    members,
    secrets,
    roles,
    stability,
    merged,
    claimed,
    listed,
    told,
    openness,
    servers,
  };
  expire(kept);
  return kept;
};
