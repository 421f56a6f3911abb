/**
 * Decides when a leaving host's ZooKeeper server may go: once all other servers are in the quorum, so that a quorum keeps
 * the data whatever happens next. Two hosts that leave at once would each rely on the other, so the role record gives them
 * turns. Pure.
 */

import { leavingBecause } from '../../../cluster/lifecycle/leaving.ts';
import { decideOnce } from '../../../cluster/once.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity } from '../../../model/membership.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { encode } from '../../../protocol/record/entries.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { create } from '../../common/desired-steps.ts';
import { idleWait } from '../waits.ts';
import { whyClientsNeed, whyStillNeeded } from './desired-unit.ts';
import { inQuorum } from './in-force.ts';
import { type Ensemble, nameOfHolder, wantedEnsemble } from './members.ts';
import type { Observed } from './observed.ts';

const until = 'the other servers have a quorum without this server';

/** An idle wait, so that the other servers may restart meanwhile. Some of them have to. */
const wait = (whom: readonly string[], because: string): readonly Want[] => [idleWait(until, whom, because)];

/** The servers that may not find each other in an election, because an address has changed since they started. */
const behind = (ensemble: Ensemble, self: string): readonly string[] => {
  const wanted = wantedEnsemble(ensemble);
  return ensemble.members
    .filter(({ holder, report }) => holder.instance !== self && report?.ensemble !== wanted)
    .map(({ holder }) => nameOfHolder(holder));
};

/** Only a host that the cloud is terminating takes a turn. One drained by an operator may stay, and would keep the turn. */
const turn = (service: string, { at, roles, members }: Facts, self: Identity): readonly Want[] => {
  const member = lastKnown(members)?.value.members.find(({ id }) => id === self.instance);
  if (member?.held !== true) return [];
  const decision = decideOnce({ service: `${service}/leaving`, at, self, roles, members });
  if (decision.kind === 'mine') return [];
  return decision.kind === 'wait'
    ? wait(decision.for, `one host leaves at a time: ${decision.because}`)
    : create(service, encode.once(decision.entry), `it leaves next: ${decision.because}`);
};

/** What must happen before this host may leave; empty if it may. */
const leavingWants = (service: string, facts: Facts, observed: Observed): readonly Want[] => {
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined || facts.roles.kind === 'unknown')
    return wait(['the role store'], 'the servers of the ensemble are not known');
  const ensemble = inQuorum(service, facts, observed);
  if (!ensemble?.members.some(({ holder }) => holder.instance === self.instance)) return [];
  const { size, members } = ensemble;
  if (size === 1) return wait(['another server'], 'no other server has the data');
  if (members.length < size)
    return wait(['a server for each slot'], `${members.length} of ${size} are there`);
  const problem = whyStillNeeded(facts, observed, ensemble);
  if (problem !== undefined) return wait(['the other servers'], problem);
  // This server is not serving, so no other can be relying on it.
  if (observed.srvr.kind === 'refused' || observed.srvr.kind === 'not-serving') return [];
  const need = whyClientsNeed(facts, ensemble, self.instance, self.instance);
  if (need !== undefined) return wait(['its clients'], need);
  const old = behind(ensemble, self.instance);
  return old.length > 0 ? wait(old, 'they run with an older ensemble') : turn(service, facts, self);
};

export const mayLeave = (service: string, facts: Facts, observed: Observed): boolean =>
  leavingWants(service, facts, observed).length === 0;

/** This stage exists only while the host is leaving and may not go yet. */
export const neededStages = (service: string, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const self = lastKnown(facts.identity)?.value;
  const because = self && leavingBecause(facts, self);
  const wants = because === undefined ? [] : leavingWants(service, facts, observed);
  if (because === undefined || wants.length === 0) return [];
  const stage = sideStage({ service, name: `${service}/leaving`, timeoutMs: 60_000, because }, wants);
  return [{ ...stage, required: true }];
};
