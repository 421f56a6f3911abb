/** Maps between instances and addresses, and tells whether a server that Orchestrator names is this host's. Pure. */

import type { ServerAddress } from '../../model/arbiter.ts';
import { lastKnown } from '../../model/reading.ts';
import { newestVoters, addressOf as placeOf } from '../record/voters/listed.ts';
import type { RoleInput } from './types.ts';

export const addressOf = (input: RoleInput, instance: string): string | undefined =>
  instance === input.self.instance
    ? input.self.address
    : (placeOf(input, instance) ?? input.peers.find((p) => p.instance === instance)?.address);

export const isHere = (input: RoleInput, server: ServerAddress | undefined): boolean =>
  server?.host === input.self.address;

/** Names the voter at this address for messages, by the newest list of voters. */
export const nameAt = (input: RoleInput, address: string): string => {
  const record = lastKnown(input.roles)?.value;
  const voter =
    record === undefined
      ? undefined
      : newestVoters(record)?.members.find((member) => member.address === address);
  return voter === undefined ? address : `${voter.instance} (${address})`;
};
