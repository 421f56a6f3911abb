/** Names the state that a server is in, from one reading (the states in docs/internals/protocol.md). Pure. */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { highestClaim, lastActivated, sameHolder } from '../record/epochs.ts';
import type { VotersDecision } from '../record/voters/listed.ts';
import type { RoleInput } from '../terms/types.ts';
import { mustFence } from './fence.ts';

/** The record, its list of voters and its highest claim. */
export type Standing = readonly [record: RoleRecord, entry: VotersEntry, top: ClaimEntry];

export type RoleState =
  /** The server is writable and must not be. */
  | { readonly name: 'fencing'; readonly because: string }
  /** The role store cannot be read. */
  | { readonly name: 'no store'; readonly because: string }
  /** There is no list of voters yet, or this host is not on it. */
  | {
      readonly name: 'no vote';
      readonly record: RoleRecord;
      readonly voters: Exclude<VotersDecision, { kind: 'agreed' }>;
    }
  /** No epoch has been active yet. */
  | { readonly name: 'forming'; readonly entry: VotersEntry; readonly top: ClaimEntry | undefined }
  /** This server holds the highest epoch. It is not active yet, or is active with a read-only or a writable server. */
  | { readonly name: 'claimed' | 'read-only' | 'serving'; readonly standing: Standing }
  /** Another server holds the highest epoch, which is active, or is not yet. */
  | { readonly name: 'following' | 'between primaries'; readonly standing: Standing };

export const stateOf = (input: RoleInput): RoleState => {
  const { local, roles, voters } = input;
  const because = local.open ? mustFence(input) : undefined;
  if (because !== undefined) return { name: 'fencing', because };
  if (roles.kind === 'unknown') return { name: 'no store', because: roles.because };
  const record = roles.value;
  if (voters.kind !== 'agreed') return { name: 'no vote', record, voters };
  const { entry } = voters;
  const top = highestClaim(record);
  const active = lastActivated(record);
  if (active === undefined || top === undefined) return { name: 'forming', entry, top };
  const standing = [record, entry, top] as const;
  const isActive = active.epoch === top.epoch;
  if (!sameHolder(top.holder, input.self))
    return { name: isActive ? 'following' : 'between primaries', standing };
  if (!isActive) return { name: 'claimed', standing };
  return { name: local.open ? 'serving' : 'read-only', standing };
};
