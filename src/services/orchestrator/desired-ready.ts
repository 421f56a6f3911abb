/** The wants after Orchestrator's start: wait for the API, then for the quorum, then make the API calls. */

import type { Facts } from '../../model/facts.ts';
import type { Identity } from '../../model/membership.ts';
import { lastKnown } from '../../model/reading.ts';
import type { VotersEntry } from '../../model/roles.ts';
import type { Want } from '../../model/want.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { note } from '../common/replication/steps.ts';
import { waitFor } from '../common/wants.ts';
import type { RaftStatus } from './api.ts';
import { call, leaderEndpoint } from './desired-call.ts';
import type { OrchestratorSecrets } from './desired-files.ts';
import { formedNote, hasFormed } from './desired-unit.ts';
import type { Observed } from './observe.ts';
import type { Input } from './options.ts';
import { paths } from './paths.ts';
import { comparePeers, describePeers, differs } from './peers.ts';

export interface Started {
  readonly input: Input;
  readonly facts: Facts;
  readonly observed: Observed;
  readonly secrets: OrchestratorSecrets;
  readonly entry: VotersEntry;
  readonly self: Identity;
  readonly raft: boolean;
}

/** How long a start may take to reach a quorum, in ms. An election takes 2 s, and other hosts may start a little later. */
const electionMs = 30_000;

/**
 * An election needs the other hosts, so this wait is a barrier. Shortly after the start it is a local wait instead: the
 * election is then part of starting up, and need not end the cycle.
 */
const quorumWait = ({ facts, observed, entry, self }: Started, status: RaftStatus): readonly Want[] => {
  if (status.Healthy && status.IsPartOfQuorum && status.Leader !== '') return [];
  const startedAt = observed.unit.kind === 'known' ? observed.unit.value.startedAt : undefined;
  const fresh = startedAt !== undefined && facts.at.wall - startedAt < electionMs;
  return [
    {
      kind: 'wait',
      scope: fresh ? 'local' : 'barrier',
      until: 'raft has a leader and this host is part of its quorum',
      for: entry.members.filter((v) => v.instance !== self.instance).map(nameOfVoter),
      because: `raft is ${status.State} here, ${status.Leader === '' ? 'without a leader' : `leader ${status.Leader}`}`,
    },
  ];
};

/** Notes this host's first quorum, before any other API call. From then on restarts go one host at a time. */
const noteFormed = ({ input, facts }: Started): readonly Want[] => {
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  if (incarnation === undefined || hasFormed(input.service, facts)) return [];
  const { key, write } = formedNote(input.service);
  const because =
    'this host is part of the quorum for the first time: from now on restarts go one host at a time';
  return [note(input.service, key, { notes: write({ incarnation }) }, because)];
};

/** Registers this host's server once Orchestrator can log in to it. A replica gets the account through replication. */
const discoverSelf = ({ input, facts, observed, secrets, self }: Started): readonly Want[] => {
  const { self: seen, login } = observed;
  if (seen.kind === 'unknown' || seen.value !== undefined || login.kind === 'unknown') return [];
  const { mysql_port: mysql } = input.options;
  const caller = { stage: input.service, ...leaderEndpoint(input, facts, observed, secrets) };
  const because = `the topology does not have the server of this host, ${self.address}:${mysql}`;
  return [call(caller, 'discover', `discover/${self.address}/${mysql}`, because, { timeoutMs: 10_000 })];
};

const peersWait = ({ input, entry }: Started, status: RaftStatus): readonly Want[] => {
  const wanted = entry.members.map((v) => `${v.address}:${input.options.raft_port}`);
  const difference = comparePeers(wanted, status.Peers ?? [], input.options.raft_port);
  if (!differs(difference)) return [];
  return [
    waitFor(
      'barrier',
      `the peers of raft are the voters of voters/${entry.number}`,
      [...difference.missing, ...difference.extra],
      describePeers(difference),
    ),
  ];
};

/** The wants that follow the unit's want; they end at the first wait. */
export const afterStart = (started: Started): readonly Want[] => {
  const { facts, observed, raft } = started;
  const answer = raft ? observed.raft : observed.instances;
  if (answer.kind === 'unknown') {
    // One that hangs must not slow every cycle, and with it the server's repairs.
    const { active, startedAt = facts.at.wall } = lastKnown(observed.unit)?.value ?? {};
    const scope = active === 'active' && facts.at.wall - startedAt >= electionMs ? 'barrier' : 'local';
    return [waitFor(scope, 'Orchestrator answers on its API', [paths.unit], answer.because)];
  }
  if (!raft || observed.raft.kind === 'unknown') return discoverSelf(started);
  const status = observed.raft.value;
  const waiting = quorumWait(started, status);
  if (waiting.length > 0) return waiting;
  return [...noteFormed(started), ...discoverSelf(started), ...peersWait(started, status)];
};
