/** The events that follow from what an agent keeps anyway: the role record, the alert log and its state. Pure. */

import { type ClusterEvent, keptEvents } from '../../model/event.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import type { AgentState } from '../../model/state.ts';
import { isSwitchover } from '../../protocol/record/epochs.ts';
import { type LossVerdict, lossSummary, verdictOf } from '../../protocol/record/verdict.ts';
import type { Alert } from '../alerts/log.ts';

const moveText = (claim: ClaimEntry, before: ClaimEntry | undefined): string => {
  const to = claim.holder.instance;
  if (before === undefined) return `${to} became the first primary`;
  if (before.holder.instance === to) return `${to} became the primary again`;
  return `${isSwitchover(claim) ? 'switchover' : 'failover'} from ${before.holder.instance} to ${to}`;
};

const lossTexts: { readonly [K in LossVerdict['kind']]: string } = {
  'nothing-lost': 'nothing was lost',
  'may-be-lost': 'commits may be lost',
  unknown: 'it is not known whether commits were lost',
};

const primaryEvents = (record: RoleRecord, incarnation: string): readonly ClusterEvent[] => {
  const activatedAt = new Map(record.opened.map(({ epoch, at }) => [epoch, at]));
  const claims = record.writers.filter(({ epoch }) => activatedAt.has(epoch));
  return [...claims.entries()].slice(-keptEvents.ofOtherKind).flatMap(([index, claim]) => {
    const { epoch, holder } = claim;
    const before = claims[index - 1];
    const event = (what: string, summary: string, at = '', instance?: string): ClusterEvent => ({
      id: `${what}/${incarnation}/${epoch}`,
      at: Date.parse(at),
      kind: 'primary',
      summary,
      instance,
    });
    const summary = `${moveText(claim, before)} (epoch ${epoch})`;
    const move = event('primary', summary, activatedAt.get(epoch), holder.instance);
    const returned = record.returned?.find((entry) => entry.epoch === epoch);
    const verdict = returned && verdictOf(record, claim);
    if (returned === undefined || verdict === undefined) return [move];
    const isQualified = verdict.onlyIfCancelled !== undefined || verdict.broken !== undefined;
    const back = `the primary before epoch ${epoch} has reported: ${isQualified ? lossSummary(verdict) : lossTexts[verdict.kind]}`;
    return [move, event('returned', back, returned.at, before?.holder.instance)];
  });
};

const instancesOf = (list: VotersEntry | undefined) => list?.members.map(({ instance }) => instance) ?? [];

const voterEvents = ({ voters }: RoleRecord, incarnation: string): readonly ClusterEvent[] =>
  [...voters.entries()].slice(-keptEvents.ofOtherKind).flatMap(([index, list]) => {
    const before = instancesOf(voters[index - 1]);
    const after = instancesOf(list);
    const changes = Object.entries({
      joined: after.filter((id) => !before.includes(id)),
      left: before.filter((id) => !after.includes(id)),
    }).flatMap(([verb, ids]) => (ids.length === 0 ? [] : `${ids.join(', ')} ${verb}`));
    if (changes.length === 0) return [];
    const summary = `${changes.join(' and ')} the voters`;
    return { id: `voters/${incarnation}/${list.number}`, at: Date.parse(list.at), kind: 'members', summary };
  });

export const recordEvents = (record: RoleRecord, incarnation: string): readonly ClusterEvent[] => [
  ...primaryEvents(record, incarnation),
  ...voterEvents(record, incarnation),
];

/** A failover has its event from the record. */
export const alertEvents = (log: readonly Alert[]): readonly ClusterEvent[] =>
  log
    .filter(({ kind }) => kind !== 'failover')
    .flatMap(({ id, instance, severity, summary, startedAt, endedAt }) => {
      const fired = { id, at: startedAt, kind: 'alert', instance, summary: `[${severity}] ${summary}` };
      if (endedAt === undefined) return [fired];
      return [fired, { ...fired, id: `${id}/end`, at: endedAt, summary: `[resolved] ${summary}` }];
    });

export const rejectionEvents = ({ rejected = {} }: AgentState, instance: string): readonly ClusterEvent[] =>
  Object.entries(rejected).map(([stage, { at, changed }]) => ({
    id: `rejected/${instance}/${stage}/${at}`,
    at,
    kind: 'configuration',
    instance,
    summary: `${stage} did not come up with the changed ${changed.join(', ')}`,
  }));
