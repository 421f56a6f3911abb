/**
 * Who may reach the instance metadata, which hands the host's IAM role to any local user. systemd keeps a unit from it, and on a
 * member nftables keeps users from it.
 */

export type MetadataAccess = 'allow' | 'deny';

export const metadataAddresses = ['169.254.169.254', 'fd00:ec2::254'] as const;

/** A property of a unit. */
export const denyMetadata: string = `IPAddressDeny=${metadataAddresses.join(' ')}`;

export const metadataDropIn = (unit: string): string =>
  `/etc/systemd/system/${unit}.d/hostkeel-metadata.conf`;

export const metadataFirewall = {
  table: 'inet hostkeel_metadata',
  unit: 'hostkeel-metadata.service',
  rules: '/etc/hostkeel-metadata.nft',
} as const;

/** Where the agent answers pgBackRest in place of the instance metadata. */
export const repositoryEndpoint = { host: '127.0.169.254', port: 8702 } as const;

/** What answers there. It is apart from the daemon, because a single server goes on writing while that is stopped. */
export const credentialsUnit = {
  unit: 'hostkeel.credentials.service',
  repositories: '/etc/hostkeel-repositories.json',
} as const;

export interface MetadataFirewallSeen {
  readonly hasRules: boolean;
  readonly hasCredentialsUnit?: boolean;
  /** The agent could connect to `repositoryEndpoint`, which the rules forbid. */
  readonly isOpen: boolean;
  /** By the users' names. */
  readonly uids: { readonly [user: string]: number };
}

/** Whether a service may reach the instance metadata, and what decides that. */
export interface MetadataDecision {
  readonly unit: string | undefined;
  readonly user: string;
  /** `repository`: it gets credentials for its backups alone. Undefined while that is not known. */
  readonly access: MetadataAccess | 'repository' | undefined;
  readonly by: 'option' | 'default' | 'feature';
  readonly feature?: string;
  /** What this service means for the host's other users. A member's server denies them. */
  readonly others: MetadataAccess | undefined;
  /** Undefined on a host that has no rules, and is not to get any. */
  readonly firewall: MetadataFirewallSeen | undefined;
}

/** For the tasks and checks of a described service. */
export const commandRule = (access: MetadataAccess | undefined): { readonly deniesMetadata?: true } =>
  access === 'deny' ? { deniesMetadata: true } : {};
