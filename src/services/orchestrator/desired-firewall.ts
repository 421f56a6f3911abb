/** Keeps raft's port, which has neither TLS nor a login, to Orchestrator's user on the members. Pure. */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage } from '../../model/want.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { sideStage } from '../common/desired-stage.ts';
import { type Firewall, firewallRemoval, firewallWants } from '../common/firewall.ts';
import type { Observed } from './observe.ts';
import type { Input } from './options.ts';
import { firewallPaths, paths } from './paths.ts';

const table = 'ip hostkeel_raft';
const raft: Firewall = {
  ...firewallPaths,
  table,
  description: "keeps raft's port to the members",
  because: "raft's port has no login, so only Orchestrator on the members may reach it",
};

/**
 * For `nft -f`, which replaces the table in one transaction. The rules only reject, so they open nothing that others close.
 * `dialed` admits a replacement even while this host's agent is down or has an old list: raft itself tells Orchestrator of it.
 */
export const firewallRules = (
  own: string,
  members: readonly string[],
  port: number,
  user: string = paths.user,
): string => `# Written by hostkeel; changes are overwritten.
table ${table}
delete table ${table}
table ${table} {
  set members { type ipv4_addr; elements = { ${members.join(', ')} }; }
  set dialed { type ipv4_addr; flags dynamic, timeout; timeout 1d; size 256; }
  chain inward {
    type filter hook input priority 0; policy accept;
    tcp dport ${port} ip daddr ${own} ip saddr != @members ip saddr != @dialed reject with tcp reset
  }
  chain outward {
    type filter hook output priority 0; policy accept;
    tcp dport != ${port} accept
    tcp flags & (syn | ack) == syn meta skuid "${user}" update @dialed { ip daddr }
    tcp flags & (syn | ack) == syn meta skuid != "${user}" ip daddr @members reject with tcp reset
  }
  # Containers would otherwise arrive with this host's address.
  chain onward {
    type filter hook forward priority 0; policy accept;
    tcp dport ${port} ip daddr @members reject with tcp reset
  }
}
`;

const isAddress = (text: string): boolean => /^((25[0-5]|(2[0-4]|1\d|[1-9]?)\d)\.){4}$/.test(`${text}.`);

/** A member counts from its launch, before it votes. A voter counts even if the cloud no longer lists it. */
const admitted = (own: string, { members, roles }: Facts, { listed }: Observed): readonly string[] => {
  const record = lastKnown(roles)?.value;
  const present = lastKnown(members)?.value.members.filter(({ lifecycle }) => lifecycle !== 'gone') ?? [];
  const voters = (record && newestVoters(record))?.members.map(({ address }) => address);
  const nodes = voters ?? lastKnown(listed)?.value?.map((node) => node.replace(/:\d+$/, '')) ?? [];
  return [...new Set([own, ...nodes, ...present.flatMap(({ address }) => address ?? [])])]
    .filter(isAddress)
    .toSorted();
};

/** An optional stage on which nothing depends. Members without a vote have it too, because the voters admit their address. */
export const firewallStages = (
  { service, options }: Input,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] => {
  const { firewall } = observed;
  const side = { service, name: `${service}/firewall`, timeoutMs: 60_000 };
  if (firewall?.kind === 'unwanted') return [sideStage(side, firewallRemoval(raft, 'raft_firewall is off'))];
  const own = lastKnown(facts.identity)?.value.address ?? '';
  if (firewall?.kind !== 'wanted' || !isAddress(own)) return [];
  const text = firewallRules(own, admitted(own, facts, observed), options.raft_port);
  return [sideStage(side, firewallWants(raft, text, { stage: side.name, isOpen: firewall.isOpen }, facts))];
};
