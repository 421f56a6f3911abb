/** Keeps a member's users from the instance metadata, and sends pgBackRest to the agent instead. Pure. */
import type { BoundService } from '../engine/profile/bind.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import {
  credentialsUnit,
  type MetadataDecision,
  type MetadataFirewallSeen,
  metadataAddresses,
  metadataFirewall,
  repositoryEndpoint,
} from '../model/instance-metadata.ts';
import type { Repository } from '../model/repository.ts';
import type { DesiredStage, Want } from '../model/want.ts';
import { runningUnit, sideStage } from './common/desired-stage.ts';
import { unitPathOf } from './common/desired-timer.ts';
import { type Firewall, firewallRemoval, firewallWants } from './common/firewall.ts';
import { rootFile } from './common/wants.ts';
import { commandUnit } from './postgresql/backup/desired-timers.ts';

const because = "the instance metadata gives the host's IAM role to any local user";

const firewall: Firewall = {
  ...metadataFirewall,
  description: "keeps local users from the instance's role",
  isEnabled: true,
  because,
};

/** The agents of cloud-init and SSM run as root. For EC2 Instance Connect, sshd reads a login's key as a user of its own. */
const alwaysAllowed = ['root', 'ec2-instance-connect'];

export interface MetadataUsers {
  /** Undefined: all. */
  readonly allowed: readonly number[] | undefined;
  /** They get credentials for their backups alone. */
  readonly confined: readonly number[];
}

/**
 * pgBackRest knows only one address of the instance metadata. Its packets are rewritten one by one, because NAT would have the
 * kernel track every connection of the database. `addresses` is for tests.
 */
export const metadataRules = (
  { allowed, confined }: MetadataUsers,
  [v4, v6]: readonly [string, string] = metadataAddresses,
): string => {
  const { host, port } = repositoryEndpoint;
  const rule = (uids: readonly number[] | undefined, text: (set: string) => readonly string[]) =>
    uids === undefined || uids.length === 0 ? [] : text(`{ ${[...new Set(uids)].join(', ')} }`);
  const lines = [
    `ip daddr ${host} tcp dport ${port} reject with tcp reset`,
    ...rule(confined, (set) => [
      `ip daddr ${v4} tcp dport 80 meta skuid ${set} ip daddr set ${host} tcp dport set ${port} accept`,
      `ip6 daddr ${v6} tcp dport 80 meta skuid ${set} reject with tcp reset`,
    ]),
    ...rule(allowed, (set) => [
      `ip daddr ${v4} tcp dport 80 meta skuid != ${set} reject with tcp reset`,
      `ip6 daddr ${v6} tcp dport 80 meta skuid != ${set} reject with tcp reset`,
    ]),
  ];
  return `# Written by hostkeel; changes are overwritten.
table ${firewall.table}
delete table ${firewall.table}
table ${firewall.table} {
  chain outward {
    type route hook output priority mangle; policy accept;
${lines.map((line) => `    ${line}\n`).join('')}  }
  chain back {
    type filter hook postrouting priority 0; policy accept;
    ip saddr ${host} tcp sport ${port} ip daddr != 127.0.0.0/8 ip saddr set ${v4} tcp sport set 80
  }
}
`;
};

export type Decided = MetadataDecision & { readonly service: string };

export const decisionsOf = (services: readonly BoundService[], facts: Facts): readonly Decided[] =>
  services.flatMap(({ name, instanceMetadata }) => {
    const decision = instanceMetadata?.(facts);
    return decision === undefined ? [] : [{ ...decision, service: name }];
  });

/** Undefined while that is not known. */
export const metadataUsersOf = (
  { host: { instanceMetadata: option } }: AgentConfig,
  decided: readonly Decided[],
  { uids, hasRules }: MetadataFirewallSeen,
): MetadataUsers | undefined => {
  if (decided.some(({ access, others }) => access === undefined || others === undefined)) return undefined;
  const usersWith = (access: Decided['access']) =>
    decided.filter((one) => one.access === access).map(({ user }) => user);
  // A service's user is created in the pass that starts it, and would be refused until the next.
  if (!hasRules && [...usersWith('allow'), ...usersWith('repository')].some((user) => !(user in uids)))
    return undefined;
  const idsOf = (users: readonly (string | number)[]) =>
    users.flatMap((user) => (typeof user === 'number' ? user : (uids[user] ?? [])));
  const isClosed =
    option === undefined ? decided.some(({ others }) => others === 'deny') : option !== 'allow';
  const listed = typeof option === 'object' ? option : [];
  return {
    allowed: isClosed ? idsOf([...alwaysAllowed, ...usersWith('allow'), ...listed]) : undefined,
    confined: idsOf(usersWith('repository')),
  };
};

/** `confined`: the repositories of the confined servers. Without any, the unit is removed. */
const credentialsWants = (confined: readonly Repository[], seen: MetadataFirewallSeen): readonly Want[] => {
  const { unit, repositories } = credentialsUnit;
  const why = 'PostgreSQL gets credentials for its backups alone';
  const text = commandUnit(
    "hostkeel: pgBackRest's credentials",
    `backup credentials ${repositories}`,
    'Restart=always\nRestartSec=3\n',
  );
  const files = [
    rootFile(repositories, [JSON.stringify(confined)], why),
    rootFile(unitPathOf(unit), [`${text}\n[Install]\nWantedBy=multi-user.target\n`], why),
  ];
  const running = runningUnit(unit, files, { restart: 'free', restartBecause: 'pgBackRest asks again' }, why);
  if (confined.length > 0) return [...files, { ...running, enabled: true }];
  return seen.hasCredentialsUnit ? firewallRemoval({ unit, rules: repositories }, 'no server needs it') : [];
};

/** An optional stage on which nothing depends. */
export const metadataStages = (
  config: AgentConfig,
  services: readonly BoundService[],
  facts: Facts,
): readonly DesiredStage[] => {
  const decided = decisionsOf(services, facts);
  const { service, firewall: seen } = decided.find((one) => one.firewall !== undefined) ?? {};
  const users = seen && metadataUsersOf(config, decided, seen);
  if (service === undefined || seen === undefined || users === undefined) return [];
  const side = { service, name: `${service}/instance-metadata`, timeoutMs: 300_000 };
  const repositories = services
    .filter(({ name }) => decided.some((one) => one.service === name && one.access === 'repository'))
    .flatMap(({ repository }) => repository ?? []);
  const credentials = credentialsWants(repositories, seen);
  if (users.allowed === undefined && users.confined.length === 0) {
    const removal = seen.hasRules ? firewallRemoval(firewall, 'instance_metadata allows all') : [];
    return removal.length + credentials.length === 0 ? [] : [sideStage(side, [...removal, ...credentials])];
  }
  return [
    sideStage(side, [
      { kind: 'package', anyOf: ['nftables'], because },
      ...credentials,
      ...firewallWants(firewall, metadataRules(users), { stage: side.name, isOpen: seen.isOpen }, facts),
    ]),
  ];
};
