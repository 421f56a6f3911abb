/** What a collector keeps from one pass to the next, and what of that outlives a reload of the configuration. */

import { isDeepStrictEqual } from 'node:util';
import { newStability, type StabilityTrack } from '../../cluster/members/stability.ts';
import type { Clock } from '../../host/clock/port.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { Identity, MemberList } from '../../model/membership.ts';
import type { Known } from '../../model/reading.ts';
import type { RoleRecord } from '../../model/roles.ts';
import type { SecretBundle } from '../../model/secret.ts';
import type { AgentState } from '../../model/state.ts';
import type { Claimed } from '../../protocol/lease/claimed.ts';
import type { Tracked } from '../../protocol/succession/election/outage.ts';
import type { WritabilityBy } from '../../protocol/terms/writability.ts';
import { Cached } from './cache.ts';
import { EpochEntries } from './epoch-entries.ts';
import { PeerReader } from './peer-reader.ts';

export interface Listed {
  readonly number: number;
  readonly mono: number;
}

export interface Memory {
  readonly identity: Cached<Identity>;
  readonly members: Cached<MemberList>;
  readonly secrets: Cached<SecretBundle>;
  readonly roles: Cached<RoleRecord>;
  readonly epochEntries: EpochEntries;
  readonly peers: PeerReader;
  stability: StabilityTrack;
  merged: Known<MemberList> | undefined;
  claimed: Claimed | undefined;
  firstClaim: Claimed | undefined;
  /** The newest list of voters, and when it was first read, ms since boot. */
  listed: Listed | undefined;
  /** This agent's acknowledgement as the peers can currently see it. */
  publishedAck: AgentState['acknowledged'];
  published: Facts['published'];
  writability: WritabilityBy;
  election: Tracked | undefined;
}

/** What is known before the first reading: the host's identity, and the last readings of the agent before. */
export interface Kept {
  readonly identity: Known<Identity>;
  readonly secrets?: Known<SecretBundle>;
  readonly roles?: Known<RoleRecord>;
  /** `roles` was read since the host's boot, so its disk has not been put back from a snapshot since. */
  readonly isOfThisBoot?: boolean;
}

export const newMemory = (clock: Clock, state: AgentState, kept?: Kept): Memory => ({
  identity: new Cached(clock, kept?.identity),
  members: new Cached(clock, state.members),
  secrets: new Cached(clock, kept?.secrets),
  roles: new Cached(clock, kept?.roles),
  epochEntries: new EpochEntries(),
  peers: new PeerReader(clock),
  stability: newStability,
  merged: state.members,
  claimed: undefined,
  firstClaim: undefined,
  listed: undefined,
  publishedAck: undefined,
  published: undefined,
  writability: {},
  election: undefined,
});

/** Makes the next pass read every source again, however fresh its answer is. */
export const expire = ({ identity, members, secrets, roles }: Memory): void => {
  for (const cache of [identity, members, secrets, roles]) cache.expire();
};

/** The settings that decide where the identity, the members and the role record's prefix come from. */
const placeOf = ({ cluster: { name, provider, members, incarnation, group, groupTags } }: AgentConfig) => ({
  name,
  provider,
  members,
  incarnation,
  group,
  groupTags,
});

/**
 * Carries readings over a reload, for each source whose configuration is unchanged. While the cloud, the secret or the store
 * is unreachable, guarding this host, answering peers and deciding all depend on the last good readings. Everything kept is
 * marked stale, so it is read again.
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
  const { secrets } = isDeepStrictEqual(before.config.secrets, config.secrets) ? memory : fresh;
  const writability = Object.fromEntries(
    Object.entries(memory.writability).filter(([service]) =>
      isDeepStrictEqual(before.config.services[service], config.services[service]),
    ),
  );
  // All other fields derive from the role record.
  const { peers } = memory;
  const kept = {
    ...(isStore ? memory : fresh),
    peers,
    identity,
    members,
    stability,
    merged,
    secrets,
    writability,
  };
  expire(kept);
  return kept;
};
