/**
 * Tells Orchestrator of a switchover that the agents have performed. Its own polls would take seconds more, in which it would not
 * recognize the new primary's death as a primary's. Pure.
 */

import type { ArbiterView } from '../../model/arbiter.ts';
import type { Facts } from '../../model/facts.ts';
import { peerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { effectOf } from '../../model/state.ts';
import type { Want } from '../../model/want.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { serverIn } from '../../protocol/terms/server-report.ts';
import { type Caller, call, isPlain } from './desired-call.ts';

export interface DiscoveryInput {
  readonly caller: Caller;
  readonly facts: Facts;
  readonly incarnation: string;
  readonly view: ArbiterView;
}

/** For the agent on the raft leader's host. Once per epoch, has each server read that is in its new place, but not in the view. */
export const discoveryWants = ({ caller, facts, incarnation, view }: DiscoveryInput): readonly Want[] => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top?.elected !== 'switchover' || !activationOf(record, top.epoch)) return [];
  const voters = newestVoters(record)?.members ?? [];
  const primary = voters.find(({ instance }) => instance === top.holder.instance)?.address;
  const self = lastKnown(facts.identity)?.value.instance;
  return voters.flatMap(({ instance, address }) => {
    const { readOnly, replicatesFrom } = serverIn(
      instance === self ? facts.published : peerStatus(facts, instance)?.services,
    );
    const seen = view.servers.find((server) => server.address.host === address && server.alive);
    const isNews =
      address === primary
        ? readOnly === false && seen?.readOnly
        : replicatesFrom === primary && seen?.master?.host !== primary;
    const effect = { incarnation, epoch: top.epoch, name: `discover ${address}` };
    if (seen === undefined || !isNews || !isPlain(address) || effectOf(facts.state, effect)) return [];
    const because = `the agents have moved the primary to ${top.holder.instance}`;
    return [
      call(caller, `discover/${address}`, `discover/${address}/${seen.address.port}`, because, { effect }),
    ];
  });
};
