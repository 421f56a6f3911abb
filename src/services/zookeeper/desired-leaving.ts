/**
 * A server whose host leaves: the cloud may have it once all others carry the ensemble, so that a quorum keeps the data whatever
 * happens next. Two that leave at once would each count on the other, so the record says whose turn it is. Pure.
 */
import { encode } from '../../failover/record/entries.ts';
import { leavingBecause } from '../../membership/leaving.ts';
import { decideOnce } from '../../membership/once.ts';
import type { Facts } from '../../model/facts.ts';
import type { Identity } from '../../model/membership.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage, Want } from '../../model/want.ts';
import { create, waitFor } from '../common/desired-steps.ts';
import { othersTrouble } from './desired-unit.ts';
import { inQuorum } from './in-force.ts';
import { type Ensemble, nameOfHolder, wantedEnsemble } from './members.ts';
import type { Observed } from './observed.ts';

const until = 'the others carry the ensemble without this server';

/** The others may restart meanwhile: some of them have to. */
const wait = (whom: readonly string[], because: string): readonly Want[] => [
  { ...waitFor('barrier', until, whom, because), idle: true },
];

/** Those that may not find each other when they have to elect: an address has changed since they were started. */
const behind = (ensemble: Ensemble, self: string): readonly string[] => {
  const wanted = wantedEnsemble(ensemble);
  return ensemble.members
    .filter(({ holder, told }) => holder.instance !== self && told?.ensemble !== wanted)
    .map(({ holder }) => nameOfHolder(holder));
};

/** Only the cloud's word is final: who is drained by a person may stay, and would keep the turn. */
const turn = (service: string, { at, roles, members }: Facts, self: Identity): readonly Want[] => {
  const member = lastKnown(members)?.value.members.find(({ id }) => id === self.instance);
  if (member?.held !== true) return [];
  const decision = decideOnce({ service: `${service}/leaving`, at, self, roles, members });
  if (decision.kind === 'mine') return [];
  return decision.kind === 'wait'
    ? wait(decision.for, `one host leaves at a time: ${decision.because}`)
    : create(service, encode.once(decision.entry), `it leaves next: ${decision.because}`);
};

/** What has to come before this host may go; nothing where it may. */
const leavingWants = (service: string, facts: Facts, observed: Observed): readonly Want[] => {
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined || facts.roles.kind === 'unknown')
    return wait(['the role store'], 'it is not known who they are');
  const ensemble = inQuorum(service, facts, observed);
  if (!ensemble?.members.some(({ holder }) => holder.instance === self.instance)) return [];
  const { size, members } = ensemble;
  if (size === 1) return wait(['another server'], 'nobody else has the data');
  if (members.length < size)
    return wait(['a server for each slot'], `${members.length} of ${size} are there`);
  const trouble = othersTrouble(facts, observed, ensemble);
  if (trouble !== undefined) return wait(['the other servers'], trouble);
  // It serves nobody, so nobody can count on it.
  if (observed.srvr.kind === 'refused' || observed.srvr.kind === 'not-serving') return [];
  const old = behind(ensemble, self.instance);
  return old.length > 0 ? wait(old, 'they run with an older ensemble') : turn(service, facts, self);
};

export const mayLeave = (service: string, facts: Facts, observed: Observed): boolean =>
  leavingWants(service, facts, observed).length === 0;

/** Only while it leaves and may not go yet. */
export const neededStages = (service: string, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const self = lastKnown(facts.identity)?.value;
  const because = self && leavingBecause(facts, self);
  const wants = because === undefined ? [] : leavingWants(service, facts, observed);
  if (because === undefined || wants.length === 0) return [];
  return [
    {
      name: `${service}/leaving`,
      service,
      dependsOn: [],
      required: true,
      timeoutMs: 60_000,
      shouldRun: { run: true, because },
      prerequisites: [],
      wants,
    },
  ];
};
