/**
 * Handles a primary that is alive but stays read-only, where Orchestrator sees nothing to recover (the fencing rule in
 * docs/internals/protocol.md). The agent on the raft leader's host requests one graceful takeover per epoch. If that does not
 * help, it tells the operator what to do.
 */
import { serverIn } from '../../failover/role/server-report.ts';
import type { ArbiterView } from '../../model/arbiter.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { type EffectRecord, effectOf } from '../../model/state.ts';
import type { Want } from '../../model/want.ts';
import { type Caller, call, isPlain, leaveOutPath } from './desired-call.ts';
import { isAgentReachable } from './reachable.ts';

export interface TakeoverInput {
  readonly caller: Caller;
  readonly cluster: string;
  readonly facts: Facts;
  readonly incarnation: string;
  readonly view: ArbiterView;
  /** No recovery runs or has just ended. */
  readonly steady: boolean;
  /** An operator paused the cluster, so no takeover is requested. */
  readonly paused: boolean;
  /** Holder of the highest epoch, which is active according to the record. */
  readonly primary: { readonly epoch: number; readonly instance: string; readonly address: string };
}

/** The wait when the primary's agent is unreachable and so cannot reactivate it, in ms. Longer than a restart of the agent. */
export const unreachableMs = 20_000;
/**
 * The wait when the primary's agent answers, in ms. That agent reactivates the server within a minute if it may (the reactivation
 * rule), or has a reason not to.
 */
export const reachableMs = 120_000;
/**
 * How long the pass waits for a refusal, in ms. The call lasts as long as the takeover, whose hook waits for this agent's next
 * passes.
 */
const callMs = 1_000;
/** How long a takeover may wait for the successor to catch up before it counts as failed, in ms. */
const takeoverMs = 60_000;

/** The primary is alive, read-only and the source of all other servers, so Orchestrator starts no recovery. */
const isLeftReadOnly = ({ view, primary }: TakeoverInput): boolean => {
  const server = view.servers.find((s) => s.address.host === primary.address);
  const others = view.servers.filter((s) => s.address.host !== primary.address && s.alive);
  return (
    server?.alive === true &&
    server.readOnly &&
    server.master === undefined &&
    !server.downtimed &&
    others.length > 0 &&
    others.every((s) => s.readOnly && s.master !== undefined)
  );
};

/** How long the primary has been seen read-only in this epoch, in ms; undefined when it is not. */
const readOnlyForMs = ({ facts: { at, servers }, primary }: TakeoverInput): number | undefined => {
  const seen = servers?.epoch === primary.epoch ? servers.by[primary.address] : undefined;
  return seen?.open === false ? at.mono - seen.since : undefined;
};

const tried = ({ primary }: TakeoverInput, { result, detail }: EffectRecord): Want => ({
  kind: 'refuse',
  exit: 'refused',
  because: `the primary ${primary.instance} (${primary.address}) of epoch ${primary.epoch} stays read-only, and Orchestrator's takeover ${result === 'failed' ? `failed: ${detail ?? 'no reason was given'}` : 'had no effect'}`,
  remedy: `run agent status on ${primary.instance}; bring its agent back, or move the primary with agent switchover`,
});

/** Puts dead replicas in downtime, because Orchestrator would wait for them. */
const leftOut = ({ caller, view, primary }: TakeoverInput): readonly Want[] =>
  view.servers
    .filter((s) => s.master?.host === primary.address && !s.alive && !s.downtimed && isPlain(s.address.host))
    .map(({ address: { host, port } }) =>
      call(
        caller,
        `leave-out/${host}`,
        leaveOutPath(host, port),
        'the replica is dead, so the takeover goes ahead without it',
      ),
    );

/** Pure. For the agent on the raft leader's host. */
export const takeoverWants = (input: TakeoverInput): readonly Want[] => {
  const { caller, cluster, facts, incarnation, view, primary } = input;
  const forMs = readOnlyForMs(input);
  if (forMs === undefined || !isLeftReadOnly(input)) return [];
  const subject = `the primary ${primary.instance} (${primary.address}) of epoch ${primary.epoch} has been alive but read-only`;
  const status = facts.peers.find((p) => p.instance === primary.instance)?.status;
  const isOwn = lastKnown(facts.identity)?.value.instance === primary.instance;
  const hears = isOwn || isAgentReachable(facts, primary.instance);
  // The agents are electing: a takeover would drop the relay logs that they rely on.
  const elects = facts.peers.some(({ status: reported }) => {
    const { received } = serverIn(reported?.services).durability ?? {};
    return reported?.ballot?.lost === primary.epoch && received?.epoch === primary.epoch && received.final;
  });
  const held = elects || input.paused || status?.paused === true || view.enabled !== true || !input.steady;
  if (held || forMs < (hears ? reachableMs : unreachableMs) || !isPlain(cluster)) return [];
  const effect = { incarnation, epoch: primary.epoch, name: 'takeover' };
  const last = effectOf(facts.state, effect);
  if (last !== undefined)
    return last.result === 'done' && facts.at.wall - last.at < takeoverMs ? [] : [tried(input, last)];
  const why = hears ? 'its agent does not make it writable' : 'its agent does not answer';
  const because = `${subject} for ${Math.floor(forMs / 1000)} s; ${why}`;
  const path = `graceful-master-takeover-auto/${cluster}`;
  const more = { effect, timeoutMs: callMs, outlasts: true } as const;
  const takeover = call(caller, `takeover/${primary.instance}`, path, because, more);
  return [...leftOut(input), takeover];
};
