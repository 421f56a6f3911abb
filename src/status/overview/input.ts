/** What an overview is made from, and each host as it is known from that. Pure. */

import { type Named, namesOf } from '../../cluster/members/names.ts';
import { raftReport } from '../../cluster/reports/raft.ts';
import { zookeeperReport } from '../../cluster/reports/zookeeper.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { ServiceRecords } from '../../model/footprint.ts';
import type { Member } from '../../model/membership.ts';
import type { Overview, OverviewMember, OverviewPart, Problem } from '../../model/overview.ts';
import type { PeerStatus, Reasons } from '../../model/peer.ts';
import type { StageResult } from '../../model/plan.ts';
import { lastKnown } from '../../model/reading.ts';
import type { ReplicatedDatabase } from '../../model/replicated.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { DrillInput } from '../../operations/drill/case.ts';
import { statusesOf } from '../../operations/switchover/snapshot.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import type { Finding } from './causes.ts';
import type { ServicesInput } from './services.ts';

/** This host's reasons, with all its stages and checks. */
export interface OwnDetails extends Reasons {
  readonly stages: readonly StageResult[];
  readonly verdicts: readonly Verdict[];
}

export interface OverviewInput {
  /** With the peers' newest answers. */
  readonly facts: Facts;
  readonly own: PeerStatus;
  readonly details: OwnDetails;
  /** The profile of each service of the configuration, whichever host runs it. */
  readonly profiles: { readonly [service: string]: string };
  /** The one among them that has a primary and replicas. */
  readonly database?: Pick<ReplicatedDatabase, 'service' | 'protocol'> | undefined;
  /** The services of the configuration, with their options. */
  readonly configured?: readonly Pick<AgentConfig['services'][string], 'profile' | 'options'>[];
  /** Each peer's last status, however old, so that an unreachable host keeps its name and its services. */
  readonly remembered: ReadonlyMap<string, PeerStatus>;
  /** The time since a primary last asked this host to renew its lease, ms. */
  readonly sinceRenewalMs?: number | undefined;
  /** This host's services that need no cluster. `alone`: it has no others, and no peers. */
  readonly here?: Omit<ServicesInput, 'stages' | 'verdicts'> & { readonly alone: boolean };
  /** What services have left on this host, as of now. */
  readonly records?: ServiceRecords;
  /** For the loss of the primary. */
  readonly failover: Pick<DrillInput, 'errant' | 'settings'>;
}

export interface Host {
  readonly member: Member;
  readonly name: string;
  readonly self: boolean;
  /** Absent while its agent does not answer. */
  readonly status: PeerStatus | undefined;
  /** Why its agent does not answer. */
  readonly whyUnreachable: string;
  /** Not even the host has answered. */
  readonly isUnreachable?: boolean;
  readonly unreachableMs?: number | undefined;
  /** What its services published, now or when the host last answered. */
  readonly services: PeerStatus['services'];
}

/** Why the loss of a zone would not be survived. */
export interface ZoneRisk extends Pick<Problem, 'because' | 'remedy'> {
  readonly zone: string;
}

/** The evaluation of the hosts that is specific to a kind of cluster, such as MySQL or Pulsar. */
export interface ClusterEvaluation
  extends Pick<
    Overview,
    | 'sentence'
    | 'epoch'
    | 'survives'
    | 'failsOver'
    | 'brokenPremises'
    | 'differing'
    | 'moving'
    | 'writerless'
    | 'durability'
    | 'backlog'
    | 'remarks'
    | 'warnings'
  > {
  readonly problems: readonly Finding[];
  readonly standby?: Pick<Overview, 'source' | 'withoutSource'>;
  /** Absent if the zones cannot be evaluated. */
  readonly zoneRisks?: readonly ZoneRisk[] | undefined;
  /** Whether clients are served; undefined if this host cannot determine that. */
  readonly serves: boolean | undefined;
  /** Overrides for the table's rows, by instance. */
  readonly rows: ReadonlyMap<string, Partial<OverviewMember>>;
  /** Checks, as `service/check`, that its rows and problems stand for. */
  readonly covers?: readonly string[];
  /** Orders all problems, and adds the causes that only this kind of cluster knows. */
  readonly arrange?: (findings: readonly Finding[]) => readonly Finding[];
}

type Known = Pick<OverviewInput, 'facts' | 'own' | 'remembered'>;

/** The group's members except terminated ones and the warm pool, plus any other host that this agent polls. */
const membersOf = ({ facts, own }: Known): readonly Member[] => {
  const asked = [own, ...facts.peers];
  const listed = (lastKnown(facts.members)?.value.members ?? []).filter(
    ({ id, lifecycle }) => !['gone', 'reserve'].includes(lifecycle) || asked.some((p) => p.instance === id),
  );
  const others = asked
    .filter(({ instance }) => !listed.some(({ id }) => id === instance))
    .map(
      ({ instance, address }): Member => ({
        id: instance,
        address,
        lifecycle: 'unknown',
        because: 'not listed',
        tags: {},
      }),
    );
  return [...listed, ...others];
};

export const namedOf = (known: Known): readonly Named[] =>
  membersOf(known).map((member) => {
    const published = member.id === known.own.instance ? known.own : known.remembered.get(member.id);
    return published?.about === undefined ? member : { ...member, hostname: published.about.hostname };
  });

const byName = new Intl.Collator('en', { numeric: true });

/** In the order of their names: a row stays where it is when the roles change. */
export const hostsOf = (known: Known): readonly Host[] => {
  const { facts, own, remembered } = known;
  const names = namesOf(namedOf(known));
  const statuses = statusesOf(known);
  const hostOf = (member: Member): Host => {
    const status = statuses.get(member.id);
    const answer = facts.peers.find((p) => p.instance === member.id);
    const other = answer?.status === undefined ? 'it has no address yet' : 'it answers for another cluster';
    return {
      member,
      name: names[member.id] ?? member.id,
      self: member.id === own.instance,
      status,
      whyUnreachable: answer?.because ?? other,
      isUnreachable: answer?.unreachable === true,
      unreachableMs: answer?.unreachableMs,
      services: (status ?? remembered.get(member.id))?.services ?? {},
    };
  };
  return membersOf(known)
    .map(hostOf)
    .toSorted((a, b) => byName.compare(a.name, b.name));
};

/** A service that elects a leader publishes its `raft.state` or its `mode`. */
const roleOf = (host: Host, service: string): string => {
  if (serviceReport.anyAge(host, service).spare) return `${service} spare`;
  const { raft } = raftReport.anyAge(host, service);
  if (raft?.state !== undefined) return `raft ${raft.state.toLowerCase()}`;
  const { mode } = zookeeperReport.anyAge(host, service);
  return mode === undefined ? service : `${service} ${mode}`;
};

/** Without what a build appends: `10.11.6-MariaDB-0+deb12u1-log` is `10.11.6-MariaDB`. `17 (17.2)` is `17.2`. */
const shortVersion = (version: string): string =>
  /^(?:\d+ \()?(\d[\d.]*(?:-MariaDB)?)/.exec(version)?.[1] ?? version;

/** The services of a host with their roles. An unreachable host's last role is not shown, as it may have changed. */
export const partsOf = (host: Host): readonly OverviewPart[] =>
  Object.keys(host.services).map((service) => {
    const { version } = serviceReport.anyAge(host, service);
    const role = host.status === undefined ? service : roleOf(host, service);
    return { service, role, ...(version !== undefined && { version: shortVersion(version) }) };
  });

/** `agent resume`, or `on orders-2: agent resume`. The host comes first: after the command it would be typed as arguments. */
export const onHost = (command: string, { self, name }: Pick<Host, 'self' | 'name'>): string =>
  self ? command : `on ${name}: ${command}`;

/** Undefined for an agent that has not answered a status request. */
export const reasonsAt = (host: Host, own: OwnDetails): Reasons | undefined =>
  host.self ? own : host.status?.reasons;

export const problemOf = (
  host: Host,
  severity: Problem['severity'],
  because: string,
  remedy: string,
): Problem => ({ severity, instance: host.member.id, because: `${host.name}: ${because}`, remedy });
