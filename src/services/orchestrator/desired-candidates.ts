/**
 * Tells Orchestrator which servers it must not promote (the pause rule in docs/internals/protocol.md). Only a voter's agent makes
 * a server writable. So a successor would stay read-only if its host is no voter, or its agent is paused, unreachable or leaving.
 *
 * Orchestrator forgets a rule after 60 minutes, so rules are refreshed. These steps also run during a pause, because they are how
 * Orchestrator learns of the pause.
 */

import type { SeenServer, ServerAddress } from '../../model/arbiter.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import { declareNote, isNoted } from '../../model/note.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { isUnobserved } from '../../model/report.ts';
import type { Voter } from '../../model/roles.ts';
import { pauseInForce } from '../../model/state.ts';
import type { Want } from '../../model/want.ts';
import { isOutdatedAgent } from '../../protocol/record/change-over.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import { joinersOf } from '../../protocol/record/voters/change-view.ts';
import { whyLastChoice } from '../../protocol/terms/premises-report.ts';
import { serverIn, serviceOf } from '../../protocol/terms/server-report.ts';
import { note } from '../common/replication/steps.ts';
import { evenPaused } from '../common/wants.ts';
import type { TopologyInstance } from './api.ts';
import { type Caller, call, isPlain } from './desired-call.ts';

export interface CandidatesInput {
  readonly caller: Caller;
  readonly service: string;
  /** The MySQL port. */
  readonly port: number;
  readonly facts: Facts;
  readonly self: string;
  readonly voters: readonly Voter[];
  readonly servers: readonly SeenServer[];
  readonly instances: readonly TopologyInstance[];
  /** DetectPromotionRuleQuery is set, so the servers state their own rules. The agent reverts only rules it registered. */
  readonly detected: boolean;
}

/** A host whose agent is unreachable for this long must not be promoted, in ms. A restarting agent answers sooner. */
export const unreachableMs = 30_000;
export const refreshMs = 10 * 60_000;

export const candidatesNote = declareNote(
  '<service>.candidates',
  'By address, the servers that Orchestrator must not promote',
  {
    since: field.number('when the host became unfit, Unix ms'),
    registered: field.number('when its rule was last registered, Unix ms'),
  },
);

interface Noted {
  readonly since: number;
  readonly registered?: number;
}

const notedOf = ({ facts, service }: CandidatesInput, host: string): Noted | undefined => {
  const { since, registered } = candidatesNote(service).entry(facts.state, host);
  return since === undefined ? undefined : { since, ...(registered !== undefined && { registered }) };
};

interface Unfit {
  readonly because: string;
  /** How long the host must be unfit before it is barred, in ms. */
  readonly afterMs: number;
}

/** This host may be the one that is cut off, so an unreachable peer counts only while a majority of the agents answers. */
const reachesMajority = ({ facts, voters, self }: CandidatesInput): boolean => {
  const answering = voters.filter(
    (v) => v.address === self || facts.peers.some((p) => p.instance === v.instance && p.status !== undefined),
  );
  return answering.length >= quorumOf(voters.length);
};

/** An agent that answers but has never observed its services would not make a server writable. */
const hasObserved = (status: PeerStatus | undefined): boolean => {
  const services = Object.keys(status?.services ?? {});
  return (
    status !== undefined &&
    (services.length === 0 || services.some((service) => !isUnobserved(status, service)))
  );
};

const servicesAt = ({ facts, self }: CandidatesInput, host: string) =>
  (host === self ? facts.published : facts.peers.find(({ address }) => address === host)?.status?.services) ??
  {};

const unfitness = (input: CandidatesInput, host: string): Unfit | undefined => {
  const { facts, self, voters } = input;
  const member = lastKnown(facts.members)?.value.members.find((m) => m.address === host);
  if (member?.lifecycle === 'leaving')
    return { because: `${member.id} leaves: ${member.because}`, afterMs: 0 };
  const peer = facts.peers.find((p) => p.address === host);
  const { passive } = serverIn(servicesAt(input, host));
  if (passive !== undefined) return { because: `${member?.id ?? host}: ${passive}`, afterMs: 0 };
  if (host === self) {
    const pause = pauseInForce(facts.state.pause, facts.at);
    return pause && { because: `paused by ${pause.by}: ${pause.reason}`, afterMs: 0 };
  }
  // A non-voter never claims an epoch, and all hosts would wait for it.
  if (!voters.some((voter) => voter.address === host))
    return { because: `${member?.id ?? host} is not a voter`, afterMs: 0 };
  if (peer?.status?.paused === true)
    return { because: `the agent of ${peer.instance} is paused`, afterMs: 0 };
  if (isOutdatedAgent(lastKnown(facts.roles)?.value, peer?.status))
    return { because: `the agent of ${peer?.instance} has to be upgraded`, afterMs: 0 };
  if (hasObserved(peer?.status) || !reachesMajority(input)) return undefined;
  const says = peer?.status === undefined ? 'answers' : 'reports on its server';
  return { because: `no agent of ${peer?.instance ?? host} ${says}`, afterMs: unreachableMs };
};

/** A server that lacks something, or whose data may differ, is barred while another replica will do. */
const unequipped = (input: CandidatesInput, host: string): Unfit | undefined => {
  const { voters } = input;
  const flawOf = (address: string): string | undefined => {
    const services = servicesAt(input, address);
    const { lacks } = serverIn(services);
    if (lacks.length > 0) return `${address} lacks ${lacks.join(', ')}`;
    const because = whyLastChoice({ services }, serviceOf({ services }) ?? '');
    return because && `on ${address}, ${because}`;
  };
  const willDo = ({ address }: Voter): boolean => {
    const other = serverIn(servicesAt(input, address));
    return (
      other.readOnly === true &&
      Boolean(other.replicatesFrom) &&
      flawOf(address) === undefined &&
      !unfitness(input, address)
    );
  };
  const because = flawOf(host);
  return because !== undefined && voters.some(willDo) ? { because, afterMs: 0 } : undefined;
};

const register = (
  { caller }: CandidatesInput,
  { host, port }: ServerAddress,
  rule: string,
  because: string,
): Want =>
  evenPaused(
    call(caller, `register-candidate/${host}`, `register-candidate/${host}/${port}/${rule}`, because),
  );

interface Outcome {
  readonly noted?: Noted;
  readonly wants: readonly Want[];
}

/** The rule to register for one server, and the note to keep about it. */
const outcomeOf = (input: CandidatesInput, server: ServerAddress): Outcome => {
  const { facts, instances, detected } = input;
  const { host, port } = server;
  const now = facts.at.wall;
  const before = notedOf(input, host);
  const unfit = unfitness(input, host) ?? unequipped(input, host);
  const seen = instances.find(({ Key }) => Key.Hostname === host && Key.Port === port);
  const rule = seen?.PromotionRule;
  if (unfit === undefined) {
    const isOurs = before?.registered !== undefined || !detected;
    const back = rule === 'must_not' && isOurs;
    return { wants: back ? [register(input, server, 'neutral', 'its agent is back')] : [] };
  }
  // A time in the future was noted by a clock that has since been corrected.
  const since = before === undefined || before.since > now ? now : before.since;
  if (now - since < unfit.afterMs) return { noted: { since }, wants: [] };
  const registered = before?.registered;
  const isFresh = registered !== undefined && registered <= now && now - registered < refreshMs;
  if (isFresh && (seen === undefined || rule === 'must_not'))
    return { noted: { since, registered }, wants: [] };
  return { noted: { since, registered: now }, wants: [register(input, server, 'must_not', unfit.because)] };
};

/**
 * Joining hosts whose servers Orchestrator does not see alive yet. Barring them in advance keeps a server from being
 * promoted just as it appears. Orchestrator keeps a rule for a server that it does not know (read in its source).
 */
const coming = ({ facts, voters, servers, port }: CandidatesInput): readonly ServerAddress[] =>
  joinersOf({ voters, members: lastKnown(facts.members)?.value.members ?? [] }).flatMap(
    ({ address: host }) =>
      host === undefined || servers.some((server) => server.alive && server.address.host === host)
        ? []
        : [{ host, port }],
  );

/** Pure. Only for the agent on the raft leader's host. */
export const candidatesWants = (input: CandidatesInput): readonly Want[] => {
  const { facts, service, servers, caller } = input;
  const living = servers.filter(({ alive }) => alive).map(({ address }) => address);
  const outcomes = [...living, ...coming(input)]
    .filter(({ host }) => isPlain(host))
    .map((server) => [server.host, outcomeOf(input, server)] as const);
  const noted = Object.fromEntries(
    outcomes.flatMap(([host, { noted: one }]) => (one === undefined ? [] : [[host, one] as const])),
  );
  const notes = candidatesNote(service).writeEntries(noted);
  const because =
    'records which hosts must not be promoted, since when, and when that was registered in Orchestrator';
  const noting = note(caller.stage, 'candidates', { notes }, because);
  const wants = outcomes.flatMap(([, outcome]) => outcome.wants);
  return [...wants, ...(isNoted(facts.state, notes) ? [] : [evenPaused(noting)])];
};
