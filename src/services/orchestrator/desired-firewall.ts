/** Keeps raft's port, which has neither TLS nor a login, to Orchestrator's user on the members. Pure. */
import { newestVoters } from '../../cluster/voters/listed.ts';
import type { ProfileInput } from '../../engine/profile/profile.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage, UnitWant, Want } from '../../model/want.ts';
import { sideStage } from '../common/desired-stage.ts';
import { fingerprintOf } from '../common/fingerprint.ts';
import { note } from '../common/replication/steps.ts';
import { rootFile } from '../common/wants.ts';
import type { Observed } from './observe.ts';
import type { OrchestratorOptions } from './options.ts';
import { firewallPaths, paths } from './paths.ts';

const table = 'ip hostkeel_raft';
const because = "raft's port has no login, so only Orchestrator on the members may reach it";
const { nft, rules, unit, unitFile } = firewallPaths;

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

const unitText = `# Written by hostkeel; changes are overwritten.
[Unit]
Description=hostkeel: keeps raft's port to the members
# That unit flushes all tables.
After=nftables.service
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${nft} -f ${rules}
ExecReload=${nft} -f ${rules}
ExecStop=-${nft} delete table ${table}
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

const running: UnitWant = {
  kind: 'unit',
  name: unit,
  enabled: false,
  running: true,
  cold: '',
  hot: '',
  reads: [rules, unitFile],
  reload: 'signal',
  restart: 'free',
  restartBecause: 'it has no process',
  noWayBack: true,
  because,
};

/** The rules' file goes last, because it shows that something is left to remove. */
const removal: readonly Want[] = [
  { ...running, running: false, ifPresent: true, because: 'raft_firewall is off' },
  ...[unitFile, rules].map((path): Want => ({ kind: 'absent', path, because: 'raft_firewall is off' })),
];

/** Rules that somebody keeps flushing are loaded again no more often, ms. */
const repairMs = 60_000;

export const firewallNote = declareNote(unit, "The firewall of raft's port", {
  repaired: field.number('when its rules were last loaded again, Unix ms'),
});

const repair = (stage: string, { at, state }: Facts, loaded: UnitWant): readonly Want[] => {
  const last = firewallNote().read(state).repaired ?? 0;
  if (state.loaded[unit] === undefined || Math.abs(at.wall - last) < repairMs) return [loaded];
  const why = "raft's port is open to other users, so the rules are gone";
  return [
    note(stage, 'repair', { notes: firewallNote().write({ repaired: at.wall }) }, why),
    { ...loaded, again: { restart: 'free', restartBecause: loaded.restartBecause, because: why } },
  ];
};

/** An optional stage on which nothing depends. Members without a vote have it too, because the voters admit their address. */
export const firewallStages = (
  { service, options }: ProfileInput<OrchestratorOptions>,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] => {
  const { firewall } = observed;
  const side = { service, name: `${service}/firewall`, timeoutMs: 60_000 };
  if (firewall?.kind === 'unwanted') return [sideStage(side, removal)];
  const own = lastKnown(facts.identity)?.value.address ?? '';
  if (firewall?.kind !== 'wanted' || !isAddress(own)) return [];
  const text = firewallRules(own, admitted(own, facts, observed), options.raft_port);
  const files = [rootFile(rules, [text], because), rootFile(unitFile, [unitText], because)];
  const loaded = { ...running, hot: fingerprintOf(files) };
  return [sideStage(side, [...files, ...(firewall.isOpen ? repair(side.name, facts, loaded) : [loaded])])];
};
