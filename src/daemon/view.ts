/** What the listeners see of the daemon. */
import type { ProofsGiven } from '../failover/lease/proofs-given.ts';
import type { Clock } from '../host/clock/port.ts';
import type { PeerStatus } from '../model/peer.ts';
import { lastKnown } from '../model/reading.ts';
import type { SecretBundle } from '../model/secret.ts';
import type { Serving } from '../model/verdict.ts';
import type { BaseFacts, ServicePorts } from '../services/profile.ts';
import { aboutOf } from './about.ts';
import type { PresentAgent } from './agent.ts';
import type { Guard } from './guard.ts';
import type { OwnView, PeerKey } from './http/view-port.ts';
import { daemonSamples, imageSamples } from './samples.ts';
import { ServingCache } from './serving.ts';
import { type Board, withLease } from './snapshot.ts';
import type { Wakeups } from './wakeups.ts';

export interface ViewDeps {
  readonly clock: Clock;
  readonly board: Board;
  readonly wakeups: Wakeups;
  readonly agent: PresentAgent;
  readonly service: ServicePorts;
  /** Undefined when the secret has no entry for it. */
  readonly keyOf: (bundle: SecretBundle) => PeerKey | undefined;
  readonly proofs: ProofsGiven;
  /** Undefined where no daemon looks at it. */
  readonly image?: OwnView['image'];
  /** Undefined where nobody keeps leases. */
  readonly guard?: Pick<Guard, 'serving' | 'remainingMs' | 'longestPauseMs' | 'looked'> &
    Partial<Pick<Guard, 'view'>>;
  /** Instance to which a switchover of this agent moves the writes. */
  readonly switchesTo?: () => string | undefined;
}

const askServing = async (deps: ViewDeps, signal: AbortSignal): Promise<Serving | undefined> => {
  const { assembled, facts } = deps.agent;
  if (assembled === undefined || facts === undefined) return undefined;
  const { observed: _, ...base } = facts;
  for (const service of assembled.services) {
    const answer = await service.serving(base satisfies BaseFacts, deps.service, { signal, deadlineMs: 500 });
    if (answer !== undefined) return answer;
  }
  return undefined;
};

/** The guard's newest look, if the server is as the newest pass has told it; ms since boot. */
const confirmedAt = ({ agent, guard }: ViewDeps): number => {
  const looked = guard?.looked;
  const told = looked && agent.facts?.openness?.[looked.service]?.open;
  return looked !== undefined && looked.open === told ? looked.mono : 0;
};

/**
 * At rest an agent is woken by any news: what it tells holds. In a cycle it is as old as the newest look at the server, and
 * so it is at all times while cycles fail: then no rest follows from a look.
 */
const ageOf = (deps: ViewDeps): number => {
  const { wakeups, agent, clock, board } = deps;
  const restedAt = board.isFailing ? 0 : wakeups.busySince;
  if (restedAt === undefined) return 0;
  const newest = Math.max(restedAt, agent.facts?.at.mono ?? 0, confirmedAt(deps));
  return Math.max(0, Math.round(clock.now().mono - newest));
};

/** Rounded down: what others make of it must not be too early. */
const lastProofOf = ({ proofs, clock }: ViewDeps, { acknowledged }: PeerStatus): number =>
  Math.max(0, Math.floor(clock.now().mono - proofs.lastBelow(acknowledged)));

/** Tells by throwing nothing: an agent without its key answers peers with 503. */
const keyFor = (deps: ViewDeps): PeerKey | undefined => {
  const { latest } = deps.agent;
  const bundle = latest === undefined ? undefined : lastKnown(latest.secrets)?.value;
  return bundle === undefined ? undefined : deps.keyOf(bundle);
};

const aboutOwn = ({ agent, board, clock, guard, switchesTo }: ViewDeps): Pick<PeerStatus, 'about'> => {
  const { facts, latest } = agent;
  const hostname = facts?.host.hostname ?? (latest && lastKnown(latest.identity)?.value.hostname);
  if (hostname === undefined) return {};
  return {
    about: aboutOf({ hostname, board, now: clock.now(), lease: guard?.view, switchesTo: switchesTo?.() }),
  };
};

export const viewOf = (deps: ViewDeps): OwnView => {
  const serving = new ServingCache(deps.clock, (signal) => askServing(deps, signal));
  return {
    snapshot: () => {
      const [{ latest }, lease] = [deps.board, deps.guard?.view];
      // The lease of the last cycle may be over.
      return latest && lease ? withLease(latest, lease) : latest;
    },
    refused: () => deps.board.refused,
    image: () => deps.image?.(),
    ownStatus: () => {
      const { told } = deps.agent;
      return told && { ...told, ageMs: ageOf(deps), lastProofMs: lastProofOf(deps, told), ...aboutOwn(deps) };
    },
    serving: async () => {
      const seen = await serving.get();
      return deps.guard === undefined ? seen : deps.guard.serving(seen);
    },
    peerKey: () => keyFor(deps),
    wake: (because) => deps.wakeups.wake(because),
    proved: (epoch) => deps.proofs.gave(epoch, deps.clock.now().mono),
    metrics: () => [
      ...daemonSamples(deps.board, deps.clock.now(), deps.guard),
      ...imageSamples(deps.image?.()),
    ],
  };
};
