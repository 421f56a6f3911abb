/**
 * Whom Orchestrator may not promote (the pause rule in docs/roles.md): only a voter's agent opens a server, so one whose
 * agent is paused, silent or leaving, or that is no voter, would be a successor that never opens. Orchestrator forgets a
 * rule after 60 minutes, so it is said again. A person's pause does not hold this back: it is what tells Orchestrator of
 * the pause.
 */
import { isFields } from '../../lib/json.ts';
import { quorumOf } from '../../membership/digest.ts';
import { joinersOf } from '../../membership/joiners.ts';
import type { SeenServer } from '../../model/arbiter.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import { pauseInForce } from '../../model/state.ts';
import type { DoWant, Want } from '../../model/want.ts';
import { evenPaused } from '../common/wants.ts';
import type { TopologyInstance } from './api.ts';
import { type Caller, call, isPlain } from './desired-call.ts';

export interface CandidatesInput {
  readonly caller: Caller;
  readonly service: string;
  /** Of the servers. */
  readonly port: number;
  readonly facts: Facts;
  readonly self: string;
  readonly voters: readonly Voter[];
  readonly servers: readonly SeenServer[];
  readonly instances: readonly TopologyInstance[];
  /** The servers' own words decide (DetectPromotionRuleQuery): only what was registered here is taken back. */
  readonly detected: boolean;
}

/** A host whose agent is silent for so long may not be promoted: one that restarts answers sooner, ms. */
export const silenceMs = 30_000;
export const refreshMs = 10 * 60_000;

const noteKey = (service: string): string => `${service}.candidates`;

/** By address: since when it is unfit, and when that was last registered; ms since the epoch. */
interface Noted {
  readonly since: number;
  readonly registered?: number;
}

const notedOf = ({ facts, service }: CandidatesInput, host: string): Noted | undefined => {
  const entry = facts.state.notes[noteKey(service)]?.[host];
  if (!isFields(entry) || typeof entry['since'] !== 'number') return undefined;
  const { since, registered } = entry;
  return typeof registered === 'number' ? { since, registered } : { since };
};

interface Unfit {
  readonly because: string;
  /** How long it must stay so, ms. */
  readonly afterMs: number;
}

/** This host is perhaps the one that is cut off, so silence counts only while a majority of the agents is heard. */
const isHeard = ({ facts, voters, self }: CandidatesInput): boolean => {
  const heard = voters.filter(
    (v) => v.address === self || facts.peers.some((p) => p.instance === v.instance && p.status !== undefined),
  );
  return heard.length >= quorumOf(voters.length);
};

/** One that answers and never gets as far as its services would open nothing. */
const hasLooked = (status: PeerStatus | undefined): boolean => {
  const told = Object.values(status?.services ?? {});
  return status !== undefined && (told.length === 0 || told.some((fields) => Object.keys(fields).length > 0));
};

const unfitness = (input: CandidatesInput, host: string): Unfit | undefined => {
  const { facts, self, voters } = input;
  const member = lastKnown(facts.members)?.value.members.find((m) => m.address === host);
  if (member?.lifecycle === 'leaving')
    return { because: `${member.id} leaves: ${member.because}`, afterMs: 0 };
  if (host === self) {
    const pause = pauseInForce(facts.state.pause, facts.at);
    return pause && { because: `paused by ${pause.by}: ${pause.reason}`, afterMs: 0 };
  }
  // It never claims, and everybody would wait for it.
  if (!voters.some((voter) => voter.address === host))
    return { because: `${member?.id ?? host} is no voter`, afterMs: 0 };
  const peer = facts.peers.find((p) => p.address === host);
  if (peer?.status?.paused === true)
    return { because: `the agent of ${peer.instance} is paused`, afterMs: 0 };
  if (hasLooked(peer?.status) || !isHeard(input)) return undefined;
  const says = peer?.status === undefined ? 'answers' : 'tells of its server';
  return { because: `no agent of ${peer?.instance ?? host} ${says}`, afterMs: silenceMs };
};

const register = (
  { caller }: CandidatesInput,
  server: Pick<SeenServer, 'address'>,
  rule: string,
  because: string,
): Want => {
  const { host, port } = server.address;
  return evenPaused(
    call(caller, `register-candidate/${host}`, `register-candidate/${host}/${port}/${rule}`, because),
  );
};

interface Outcome {
  readonly noted?: Noted;
  readonly wants: readonly Want[];
}

/** What becomes of one server, and what is to be remembered of it. */
const outcomeOf = (input: CandidatesInput, server: Pick<SeenServer, 'address'>): Outcome => {
  const { facts, instances, detected } = input;
  const { host, port } = server.address;
  const now = facts.at.wall;
  const before = notedOf(input, host);
  const unfit = unfitness(input, host);
  const seen = instances.find(({ Key }) => Key.Hostname === host && Key.Port === port);
  const rule = seen?.PromotionRule;
  if (unfit === undefined) {
    const isOurs = before?.registered !== undefined || !detected;
    const back = rule === 'must_not' && isOurs;
    return { wants: back ? [register(input, server, 'neutral', 'its agent is back')] : [] };
  }
  // A time that lies ahead was noted by a clock that has been put right since.
  const since = before === undefined || before.since > now ? now : before.since;
  if (now - since < unfit.afterMs) return { noted: { since }, wants: [] };
  const registered = before?.registered;
  const isFresh = registered !== undefined && registered <= now && now - registered < refreshMs;
  if (isFresh && (seen === undefined || rule === 'must_not'))
    return { noted: { since, registered }, wants: [] };
  return { noted: { since, registered: now }, wants: [register(input, server, 'must_not', unfit.because)] };
};

/**
 * Joiners whose servers Orchestrator does not see alive: told by then, none is a successor in the moment in which it is new.
 * Orchestrator keeps a rule for a server that it does not know (read in its source).
 */
const coming = ({ facts, voters, servers, port }: CandidatesInput): readonly Pick<SeenServer, 'address'>[] =>
  joinersOf({ voters, members: lastKnown(facts.members)?.value.members ?? [] }).flatMap(
    ({ address: host }) =>
      host === undefined || servers.some((server) => server.alive && server.address.host === host)
        ? []
        : [{ address: { host, port } }],
  );

/** Pure. For the agent beside raft's leader alone. */
export const candidatesWants = (input: CandidatesInput): readonly Want[] => {
  const { facts, service, servers, caller } = input;
  const outcomes = [...servers.filter(({ alive }) => alive), ...coming(input)]
    .filter(({ address }) => isPlain(address.host))
    .map((server) => [server.address.host, outcomeOf(input, server)] as const);
  const noted = Object.fromEntries(
    outcomes.flatMap(([host, { noted: one }]) => (one === undefined ? [] : [[host, { ...one }] as const])),
  );
  const before = facts.state.notes[noteKey(service)] ?? {};
  const note: DoWant = {
    kind: 'do',
    step: {
      id: `${caller.stage}/state.note/candidates`,
      kind: 'state.note',
      patch: {},
      notes: { [noteKey(service)]: noted },
      because: 'who may not be promoted, since when, and when Orchestrator was told',
    },
  };
  const wants = outcomes.flatMap(([, outcome]) => outcome.wants);
  return [...wants, ...(JSON.stringify(noted) === JSON.stringify(before) ? [] : [evenPaused(note)])];
};
