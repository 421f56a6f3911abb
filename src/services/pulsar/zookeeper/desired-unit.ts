/** Declares the ZooKeeper unit, and when it may be restarted: followers first, the leader last. */
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { SlotEntry } from '../../../model/roles.ts';
import type { FileWant, UnitWant, Want } from '../../../model/want.ts';
import { runningUnit } from '../../common/desired-stage.ts';
import { note, waitFor } from '../../common/desired-steps.ts';
import { dependentsOf } from './clients.ts';
import { isStray } from './in-force.ts';
import {
  type Ensemble,
  ensembleText,
  nameOfHolder,
  outdatedIn,
  wantedEnsemble,
  zookeeperReportIn,
} from './members.ts';
import { isServing, type Observed } from './observed.ts';
import { repairMark, unitName } from './places.ts';

const leads = ({ srvr }: Observed): boolean => srvr.kind === 'said' && srvr.value.mode === 'leader';

/**
 * The other instances that may still need a restart: they run with an older ensemble or do not tell theirs, or their agent asks for
 * one. The latter get no turn before an urgent restart.
 */
const othersBefore = ({ peers }: Facts, ensemble: Ensemble, isUrgent: boolean): readonly string[] => {
  const untold = ensemble.members.filter(({ report }) => report?.ensemble === undefined);
  const older = [...outdatedIn(ensemble), ...untold.map(({ holder }) => holder)].map(
    ({ instance }) => instance,
  );
  const wanting = peers
    .filter((p) => !isUrgent && p.status?.governor?.wants.includes(unitName) === true)
    .map((p) => p.instance);
  const others = new Set(peers.map((p) => p.instance));
  return [...new Set([...older, ...wanting])].filter((instance) => others.has(instance)).toSorted();
};

/** The other slot holders that are not in the quorum. With one more server down, a quorum might be impossible. */
export const absentIn = (
  { identity }: Facts,
  { others }: Observed,
  { members }: Ensemble,
): readonly string[] => {
  const self = lastKnown(identity)?.value.instance;
  const isAway = ({ slot }: SlotEntry): boolean => {
    const kind = others[slot]?.kind;
    return kind === 'not-serving' || kind === 'half-open' || kind === 'refused';
  };
  return members
    .filter(({ holder, report }) => holder.instance !== self && (report?.serving !== true || isAway(holder)))
    .map(({ holder }) => nameOfHolder(holder));
};

/**
 * The number of synced followers, from the leader, or else from its agent, whose report may be a cycle old. Undefined if
 * neither answers.
 */
export const syncedIn = ({ mntr, others }: Observed, { members }: Ensemble): number | undefined =>
  [
    ...[mntr, ...Object.values(others)].map((reported) =>
      reported.kind === 'said' ? reported.value.syncedFollowers : undefined,
    ),
    ...members.map(({ report }) => report?.synced),
  ].find((synced) => synced !== undefined);

/** Why the others cannot do without this server. Undefined if all are in the quorum and, as far as is known, synced. */
export const whyStillNeeded = (facts: Facts, observed: Observed, ensemble: Ensemble): string | undefined => {
  const absent = absentIn(facts, observed, ensemble);
  if (absent.length > 0) return `${absent.join(', ')} must take part in the quorum first`;
  // If this server hangs it is no follower, which is the very reason to restart it.
  const all = ensemble.members.length - (isServing(observed) ? 1 : 2);
  const synced = syncedIn(observed, ensemble);
  return synced !== undefined && synced < all
    ? `${synced} of ${all} followers are synchronised: all must be`
    : undefined;
};

/** Whether a slot has moved to another address since the server started. Outside a quorum it does not report its list. */
const hasMissedMove = (service: string, { roles }: Facts, { unit }: Observed): boolean => {
  const startedAt = lastKnown(unit)?.value.startedAt ?? Number.POSITIVE_INFINITY;
  const claims = (lastKnown(roles)?.value.slots ?? []).filter((claim) => claim.service === service);
  return claims.some(
    ({ slot, epoch, address, at }) =>
      Date.parse(at) > startedAt &&
      claims.some(
        (former) => former.slot === slot && former.epoch === epoch - 1 && former.address !== address,
      ),
  );
};

/** Why a restart of this server is harmless; undefined if it may not be. */
const whyRestartIsHarmless = (service: string, facts: Facts, observed: Observed): string | undefined => {
  if (lastKnown(observed.data)?.value.myid === undefined) return 'it was never part of the ensemble';
  return isStray(service, facts, observed) ||
    (observed.srvr.kind === 'not-serving' && hasMissedMove(service, facts, observed))
    ? 'it takes part in no quorum, and may find the others only with its new settings'
    : undefined;
};

/** Why the clients cannot do without this server. `except`: an instance whose clients do not count. */
export const whyClientsNeed = (
  facts: Facts,
  { members }: Ensemble,
  server: string | undefined,
  except?: string,
): string | undefined => {
  const holders = members.map(({ holder }) => holder);
  const dependents = dependentsOf(facts, holders, server, except);
  return dependents.length === 0
    ? undefined
    : `it is the only living ZooKeeper server that is known to ${dependents.join(', ')}, whose restart comes first`;
};

const restartRule = (service: string, facts: Facts, observed: Observed, ensemble: Ensemble): Rule => {
  const because = whyRestartIsHarmless(service, facts, observed);
  if (because !== undefined) return { restart: 'free', restartBecause: because };
  const problem = whyStillNeeded(facts, observed, ensemble);
  if (problem !== undefined) return { restart: 'held', restartBecause: problem };
  const self = lastKnown(facts.identity)?.value.instance;
  const need = isServing(observed) ? whyClientsNeed(facts, ensemble, self) : undefined;
  if (need !== undefined) return { restart: 'held', restartBecause: need };
  const isUrgent = outdatedIn(ensemble).some(({ instance }) => instance === self);
  const urgency = isUrgent && ({ urgent: true } as const);
  const before = leads(observed) ? othersBefore(facts, ensemble, isUrgent) : [];
  if (before.length === 0)
    return {
      restart: 'governed',
      restartBecause: 'the servers of a quorum restart one host at a time',
      ...urgency,
    };
  // Urgency stops ordinary restarts, and a follower may be waiting for one of those.
  const awaitsClients = before.some((other) => whyClientsNeed(facts, ensemble, other) !== undefined);
  return {
    restart: 'held',
    restartBecause: `it leads: ${before.join(', ')} first`,
    ...(!awaitsClients && urgency),
  };
};

type Rule = Pick<UnitWant, 'restart' | 'restartBecause' | 'urgent'>;

const hourMs = 3_600_000;

export const misreadNote = declareNote(
  '<service>.misread',
  'ZooKeeper was restarted because it ran with another list of servers',
  {
    wanted: field.text('the list in its settings'),
    at: field.number('when, Unix ms'),
  },
);

/**
 * Restarts a server that read its configuration during a change, and so runs with a different server list. At most once an
 * hour for each list: if one restart does not help, another would not either.
 */
const again = (
  service: string,
  { state, at }: Facts,
  { conf }: Observed,
  ensemble: Ensemble,
  rule: Rule,
): Pick<UnitWant, 'again'> => {
  const wanted = wantedEnsemble(ensemble);
  const loaded = conf.kind === 'said' ? ensembleText(conf.value.peers) : wanted;
  if (loaded === wanted) return {};
  const because = `it runs with ${loaded}, and its settings name ${wanted}`;
  const misread = misreadNote(service);
  const before = misread.read(state);
  const since = before.wanted === wanted ? at.wall - Number(before.at) : hourMs;
  if (since >= 0 && since < hourMs) {
    const restartBecause = 'check the server by hand: it was already restarted for this within the last hour';
    return { again: { restart: 'held', restartBecause, because } };
  }
  const attempt = note(
    service,
    misread.write({ wanted, at: at.wall }),
    'an attempt is noted before it is made',
  );
  return { again: { ...rule, beforeRestart: [attempt], because } };
};

export const unitWant = (
  service: string,
  facts: Facts,
  observed: Observed,
  ensemble: Ensemble,
  files: readonly FileWant[],
): UnitWant => {
  const { urgent, ...rule } = restartRule(service, facts, observed, ensemble);
  const repeated = again(service, facts, observed, ensemble, rule);
  // A restart that is left to an operator must not hold up all others.
  const isGivenUp = repeated.again !== undefined && repeated.again.beforeRestart === undefined;
  return {
    ...runningUnit(unitName, files, rule, 'the ZooKeeper server'),
    ...repeated,
    ...(urgent && !isGivenUp && { urgent }),
  };
};

const lostSlot: Rule = { restart: 'held', restartBecause: 'it has lost its slot' };

/** For a server whose slot another has taken. Two servers with one id would both count for the quorum. */
export const stopped: UnitWant = {
  ...runningUnit(unitName, [], lostSlot, 'another server has its slot'),
  running: false,
  cold: '',
};

/** The other hosts whose servers have run with this slot too. Only the role record says who holds it now. */
const rivalsFor = (service: string, { peers }: Pick<Facts, 'peers'>, slot: number): readonly string[] =>
  peers.flatMap(({ instance, address, status }) => {
    const report = zookeeperReportIn(status, service);
    return report?.slot === slot && report.follower_port !== undefined ? [`${instance} (${address})`] : [];
  });

/** After a reboot while the role store is unreachable: starts with the existing files, and records nothing as loaded. */
export const startAsItStands = (
  service: string,
  facts: Pick<Facts, 'peers'>,
  { unit, data }: Observed,
  because: string,
): readonly Want[] => {
  if (unit.kind === 'unknown' || data.kind === 'unknown') return [];
  const { marker, myid, ports, entries } = data.value;
  if (entries.includes(repairMark)) return [];
  const claimed = marker.kind === 'ok' ? marker.value.claimed?.slot : undefined;
  const isDown = unit.value.active === 'inactive' || unit.value.active === 'failed';
  if (!isDown || ports === undefined || claimed === undefined || myid !== String(claimed)) return [];
  const rivals = rivalsFor(service, facts, claimed);
  if (rivals.length > 0) {
    const why = `its data is slot ${claimed}, and so is that of ${rivals.join(', ')}; ${because}`;
    return [
      waitFor('barrier', `the role store shows which host holds slot ${claimed}`, ['the role store'], why),
    ];
  }
  const why = `its data is slot ${claimed}, as before; ${because}`;
  return [
    {
      kind: 'do',
      step: { id: `${service}/unit.start/${unitName}`, kind: 'unit.start', unit: unitName, because: why },
    },
  ];
};
