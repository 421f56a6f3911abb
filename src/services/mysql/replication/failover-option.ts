/** Who replaces a lost primary: what the option `failover` says, or else the cluster's default. Pure. */
import { areAllUpgraded } from '../../../cluster/members/upgraded.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Elects } from '../../../model/election.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import { hasSafeDefaults } from '../../../protocol/record/change-over.ts';
import { lastActivated } from '../../../protocol/record/epochs.ts';
import { wantedDurability } from '../../../protocol/terms/origin.ts';
import { hasOrchestrator, type MysqlOptions } from '../options.ts';

type Input = Pick<ProfileInput<MysqlOptions>, 'options' | 'config'>;

/** Whether the agents elect by default, at the latest after a change-over. */
export const isLeftToAgents = ({ options, config }: Input): boolean =>
  options.failover === undefined &&
  options.source === undefined &&
  config.cluster.expected !== 1 &&
  !hasOrchestrator(config);

const isAgentsByDefault = (input: Input, record: RoleRecord | undefined): boolean =>
  isLeftToAgents(input) && hasSafeDefaults(record);

/** Orchestrator would take a standby's primary for a replica of the source, and would make its successor writable. */
export const isByAgents = (input: Input, record: RoleRecord | undefined): boolean =>
  input.options.failover === 'agents' ||
  input.options.source !== undefined ||
  isAgentsByDefault(input, record);

/** Whether the primary's agent replaces lost voters. It does before a change-over too, which waits until no voter is missing. */
export const changesVoters = (input: Input, facts: Pick<Facts, 'roles' | 'peers'>): boolean =>
  isByAgents(input, lastKnown(facts.roles)?.value) || (isLeftToAgents(input) && areAllUpgraded(facts));

/** When the agents move the primary; undefined if never. */
export const electsOf = (input: Input, record: RoleRecord | undefined): Elects | undefined => {
  if (isByAgents(input, record)) return 'first';
  return hasOrchestrator(input.config) ? 'backstop' : undefined;
};

/** Orchestrator's takeover leaves the old primary one replica. A commit that waited for two would keep it from becoming read-only. */
export const mayWaitForTwo = (input: Input, record: RoleRecord | undefined): boolean =>
  input.options.failover === 'agents' || isAgentsByDefault(input, record);

/** Commits are to become lossless, now or by a change-over, and are not yet. No default may cause a failover that would lose some. */
export const isBeforeLossless = ({ options }: Input, record: RoleRecord | undefined): boolean => {
  const active = record && lastActivated(record);
  return (
    active !== undefined &&
    active.lossless === undefined &&
    wantedDurability(options.durability, record, true) === 'lossless'
  );
};

export const awaitsLossless = (input: Input, record: RoleRecord | undefined): boolean =>
  isAgentsByDefault(input, record) && isBeforeLossless(input, record);
