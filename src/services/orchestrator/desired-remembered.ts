/**
 * Starts Orchestrator with its existing files when a host comes back while the role store or the secret is unreachable.
 *
 * The remembered voter list is never used to write files. It only confirms the existing file, so that no start forms a raft
 * group that was not agreed. A host waits if it was never in a quorum, or if its file lists other nodes.
 */

import type { Facts } from '../../model/facts.ts';
import type { VotersEntry } from '../../model/roles.ts';
import type { Want } from '../../model/want.ts';
import { rememberedVoters } from '../../protocol/record/voters/remembered.ts';
import { decideVoters } from '../../protocol/record/voters/voters.ts';
import { hasFormed } from './desired-unit.ts';
import type { Observed } from './observe.ts';
import type { Input } from './options.ts';
import { paths } from './paths.ts';
import { comparePeers, differs } from './peers.ts';

/** The voter list from the role store if it could be read, otherwise the remembered list. */
const listOf = (facts: Facts, input: Input): VotersEntry | undefined => {
  const decision = decideVoters(facts, input.config);
  return decision.kind === 'agreed' ? decision.entry : rememberedVoters(facts);
};

/** The voter list that the existing file is known to match; undefined when there is none, or without raft. */
export const listOnDisk = (input: Input, facts: Facts, observed: Observed): VotersEntry | undefined => {
  if (input.config.cluster.expected === 1 || !hasFormed(input.service, facts)) return undefined;
  const entry = listOf(facts, input);
  const listed = observed.listed.kind === 'known' ? observed.listed.value : undefined;
  if (entry === undefined || listed === undefined) return undefined;
  const wanted = entry.members.map(({ address }) => address);
  return differs(comparePeers(wanted, listed, input.options.raft_port)) ? undefined : entry;
};

/** Starts the unit only if it is stopped or failed. What it loaded is checked once its files can be rendered again. */
export const startWithExistingFiles = (
  { service }: Input,
  { unit }: Pick<Observed, 'unit'>,
  because: string,
): readonly Want[] => {
  if (unit.kind === 'unknown') return [];
  const { load, active } = unit.value;
  if (load !== 'loaded' || (active !== 'inactive' && active !== 'failed')) return [];
  return [
    {
      kind: 'do',
      step: {
        id: `${service}/unit.start/${paths.unit}`,
        kind: 'unit.start',
        unit: paths.unit,
        because: `it is ${active}; ${because}, and its file lists the voters that were agreed`,
      },
    },
  ];
};
