/** Builds the view of the daemon that the HTTP listeners read. */

import { showingLease } from '../../engine/cycle/snapshot.ts';
import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { RoleLoop } from '../../engine/roles/loop.ts';
import type { Guard } from '../../guard/guard.ts';
import type { Wakeups } from '../../host/clock/wakeups.ts';
import type { Poolers } from '../../host/sessions/poolers.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { imageAge } from '../../model/image.ts';
import type { News, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { SecretBundle } from '../../model/secret.ts';
import type { Serving } from '../../model/verdict.ts';
import type { RenewalsGranted } from '../../protocol/lease/renewals-granted.ts';
import type { OwnNews } from '../../providers/peers/news.ts';
import type { RunningAgent } from '../agent.ts';
import type { BacklogWatch } from '../backlog-watch.ts';
import type { DiskWatch } from '../disk/watch.ts';
import type { OwnView, PeerKey } from '../http/view-port.ts';
import { Admission } from '../operations/admission.ts';
import type { Notices } from '../operations/notices.ts';
import type { Parts } from '../parts.ts';
import type { ConfigurationWatch } from '../rollout/watch.ts';
import type { VolumeWatch } from '../volumes/watch.ts';
import { ArbiterProbe, aboutOf, RestartProbe, reasonsOf } from './health-summary.ts';
import { appliedKeys } from './keys.ts';
import { daemonSamples, imageSamples, roleSamples } from './metrics.ts';
import { ServingCache } from './serving.ts';

export interface ViewDeps extends Parts<'clock' | 'board'> {
  readonly wakeups: Wakeups;
  readonly agent: RunningAgent;
  readonly service: ServicePorts;
  readonly poolers?: Poolers;
  /** Undefined if the secret has no peer key. */
  readonly keyOf: (bundle: SecretBundle) => PeerKey | undefined;
  readonly proofs: RenewalsGranted;
  readonly news?: Pick<OwnNews, 'after' | 'latest'>;
  readonly roleLoop?: Pick<RoleLoop, 'isActive' | 'busySince'>;
  readonly state?: Pick<StateHolder, 'now'>;
  /** Undefined when no daemon runs. */
  readonly image?: OwnView['image'];
  readonly imageBuiltAt?: number | undefined;
  /** Undefined when no guard keeps leases. */
  readonly guard?: Pick<Guard, 'serving' | 'remainingMs' | 'longestPauseMs' | 'lastPoll'> &
    Partial<Pick<Guard, 'view'>>;
  /** Lets peers see a shutdown at once, without waiting for the next pass. */
  readonly notices?: Pick<Notices, 'current'>;
  readonly volumes?: Pick<VolumeWatch, 'statuses'>;
  readonly configured?: Pick<ConfigurationWatch, 'rollout' | 'details' | 'hurry'>;
  readonly disk?: Pick<DiskWatch, 'amend' | 'hang'>;
  readonly backlog?: Pick<BacklogWatch, 'amend'>;
  /** The instance that this agent's switchover is making the primary. */
  readonly switchesTo?: () => string | undefined;
  readonly oldImage?: () => string | undefined;
}

const askServing = async (deps: ViewDeps, signal: AbortSignal): Promise<Serving | undefined> => {
  const { assembled, facts } = deps.agent;
  if (assembled === undefined || facts === undefined) return undefined;
  const { observed: _, ...read } = facts;
  // The running pass may have noted a step since it read the state, such as stopping the receiver.
  const base = { ...read, state: deps.state?.now() ?? read.state };
  for (const service of assembled.services) {
    const answer = await service.probeRole(base satisfies BaseFacts, deps.service, {
      signal,
      deadlineMs: 500,
    });
    if (answer !== undefined) return answer;
  }
  return undefined;
};

/** When the guard last found the server as the newest pass reported it, ms since boot; 0 if its last poll differs. */
const confirmedAt = ({ agent, guard }: ViewDeps): number => {
  const lastPoll = guard?.lastPoll;
  const publishedOpen = lastPoll && agent.facts?.writability?.[lastPoll.service]?.open;
  return lastPoll !== undefined && lastPoll.open === publishedOpen ? lastPoll.mono : 0;
};

/**
 * Age of this agent's answer, ms. At rest it is 0, because any change wakes the agent. During a pass it is the time since
 * the server was last read. An agent whose passes fail never counts as at rest.
 */
const ageOf = (deps: ViewDeps): number => {
  const { wakeups, agent, clock, board, roleLoop } = deps;
  const restedAt = board.isFailing ? 0 : (roleLoop?.isActive ? roleLoop : wakeups).busySince;
  if (restedAt === undefined) return 0;
  const newest = Math.max(restedAt, agent.facts?.at.mono ?? 0, confirmedAt(deps));
  return Math.max(0, Math.round(clock.now().mono - newest));
};

/** Time since this agent last renewed an older epoch's lease, ms. Rounded down, so that peers do not place that renewal too early. */
const sinceLastRenewal = ({ proofs, clock }: ViewDeps, { acknowledged }: PeerStatus): number =>
  Math.max(0, Math.floor(clock.now().mono - proofs.lastBelow(acknowledged)));

/** The peer key, if it has been read. Never throws: an agent without the key answers peers with 503. */
const keyFor = (deps: ViewDeps): PeerKey | undefined => {
  const { latest } = deps.agent;
  const bundle = latest === undefined ? undefined : lastKnown(latest.secrets)?.value;
  return bundle === undefined ? undefined : deps.keyOf(bundle);
};

const aboutOwn = (
  { agent, board, clock, guard, switchesTo, oldImage, imageBuiltAt }: ViewDeps,
  arbiter: ArbiterProbe,
  starts: RestartProbe,
): Pick<PeerStatus, 'about'> => {
  const { facts, latest } = agent;
  const hostname = facts?.host.hostname ?? (latest && lastKnown(latest.identity)?.value.hostname);
  if (hostname === undefined) return {};
  const summary = aboutOf({
    hostname,
    board,
    now: clock.now(),
    lease: guard?.view,
    switchesTo: switchesTo?.(),
    oldImage: oldImage?.(),
  });
  const image = imageBuiltAt && imageAge(imageBuiltAt, clock.now().wall, agent.config.host.imageMaxAgeMs);
  const misses = (facts?.peers ?? []).filter(({ status }) => !status).map(({ instance }) => instance);
  return {
    about: {
      ...arbiter.amend(starts.amend(summary)),
      ...(image && { image }),
      ...(misses.length > 0 && { misses }),
    },
  };
};

const newsOf = ({ news, agent }: ViewDeps): Pick<OwnView, 'news'> => {
  if (news === undefined) return {};
  const latest = (heldMs: number): News => {
    const incarnation = agent.peerStatus?.incarnation;
    const record = incarnation ? agent.assembled?.collector.record?.news(incarnation) : undefined;
    return { ...news.latest, heldMs, ...(record && { record }) };
  };
  return { news: { after: (id, from) => news.after(id, from), latest } };
};

export const viewOf = (deps: ViewDeps): OwnView => {
  const serving = new ServingCache(deps.clock, (signal) => askServing(deps, signal));
  const admission = new Admission();
  const arbiter = new ArbiterProbe(deps);
  const starts = new RestartProbe(deps.service.units, () => deps.board.latest?.verdicts ?? []);
  return {
    snapshot: () => {
      const { latest } = deps.board;
      const lease = deps.guard?.view;
      // The lease that the last cycle saw may have expired since.
      return latest && lease ? showingLease(latest, lease) : latest;
    },
    newestFacts: () => deps.agent.facts,
    refused: () => deps.board.refused,
    image: () => deps.image?.(),
    ownStatus: () => {
      const { peerStatus } = deps.agent;
      return (
        peerStatus && {
          ...peerStatus,
          ...(deps.notices?.current && { notice: deps.notices.current }),
          ...(deps.volumes?.statuses && { volumes: deps.volumes.statuses }),
          ...(deps.configured?.rollout && { rollout: deps.configured.rollout.status }),
          services: [deps.disk, deps.backlog].reduce(
            (all, watch) => watch?.amend(all) ?? all,
            peerStatus.services,
          ),
          ...appliedKeys(deps.board),
          ageMs: ageOf(deps),
          lastProofMs: sinceLastRenewal(deps, peerStatus),
          ...aboutOwn(deps, arbiter, starts),
        }
      );
    },
    serving: async () => {
      const seen = await serving.get(deps.guard?.view?.kind === 'held');
      return deps.guard === undefined ? seen : deps.guard.serving(seen);
    },
    wasPrimary: () => serving.wasPrimary && deps.guard?.view?.kind === 'held',
    commitsHang: () => deps.disk?.hang !== undefined,
    admits: () => {
      const { facts } = deps.agent;
      const writable = Object.values(facts?.writability ?? {}).find(({ open }) => open);
      return admission.admits(facts, deps.clock.now().mono) && !deps.poolers?.holds(writable?.since);
    },
    heardPooler: (id, isDrained) => deps.poolers?.heard(id, isDrained),
    belongsTo: () => {
      const { peerStatus, latest } = deps.agent;
      return { cluster: peerStatus?.cluster, group: latest && lastKnown(latest.identity)?.value.group };
    },
    probeProcesses: async () => void (await Promise.all([arbiter.read(), starts.read()])),
    reasons: () => ({ ...reasonsOf(deps.board), configuration: deps.configured?.details }),
    peerKey: () => keyFor(deps),
    ...newsOf(deps),
    wake: (because) => {
      deps.agent.assembled?.collector.memory?.peers.askAgain();
      deps.wakeups.wake(because);
    },
    proved: (epoch) => deps.proofs.gave(epoch, deps.clock.now().mono),
    metrics: () => [
      ...daemonSamples(deps.board, deps.clock.now(), deps.guard),
      ...roleSamples(deps.agent.facts, deps.guard?.lastPoll),
      ...imageSamples(deps.image?.(), deps.imageBuiltAt),
    ],
  };
};
