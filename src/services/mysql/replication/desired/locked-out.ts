/**
 * Restarts a lossless primary that lets no replica in (docs/durability.md): it has no connection left, or hangs on a replica's
 * former one. Each waiting commit keeps its connection until a replica acknowledges, so that state never ends by itself. Killing
 * single connections would not do: MariaDB answers other waiting commits with OK then. Pure.
 */
import { activationOf, highestClaim, sameHolder } from '../../../../cluster/record/epochs.ts';
import { publishedBy } from '../../../../failover/role/voters.ts';
import type { Facts } from '../../../../model/facts.ts';
import type { JsonObject } from '../../../../model/json.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Want } from '../../../../model/want.ts';
import { command, note } from '../../desired/steps.ts';
import { dialects } from '../../dialect/index.ts';
import { noteKeys } from '../../notes.ts';
import type { Observed } from '../../observed.ts';
import { isStalled } from '../durability.ts';
import { markerOf } from './role-input.ts';

/** How long replicas are locked out before the restart, ms. They try each second, and a client may leave meanwhile. */
const patienceMs = 10_000;

const isLosslessPrimary = (facts: Facts, observed: Observed): boolean => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  const [instance, server] = [lastKnown(facts.identity)?.value.instance, markerOf(observed)?.server];
  if (record === undefined || top?.lossless === undefined || instance === undefined || server === undefined)
    return false;
  return sameHolder(top.holder, { instance, server }) && activationOf(record, top.epoch) !== undefined;
};

/** No replica acknowledges, and one would if it got in: it is trying, or its agent stopped it for a failover. */
const isReplicaOutside = ({ peers, identity }: Facts, service: string): boolean => {
  const reports = peers.map((peer) => ({
    ...publishedBy(peer, service),
    isHalted: peer.status?.services[service]?.['halted'] !== undefined,
  }));
  return (
    !reports.some(({ durability }) => durability?.acknowledges === true) &&
    reports.some(
      ({ replicatesFrom, isHalted, durability, passive }) =>
        passive === undefined &&
        replicatesFrom === lastKnown(identity)?.value.address &&
        (!isHalted || durability?.received?.final === true),
    )
  );
};

/** Times the lockout, then restarts the server. Needs no answer from the server, which may have refused the agent too. */
export const lockedOutWants = (
  stage: string,
  service: string,
  facts: Facts,
  observed: Observed,
): readonly Want[] => {
  const { server, unit, connectionsFull } = observed;
  if (unit.kind === 'unknown' || unit.value.active !== 'active') return [];
  const key = noteKeys.lockedOut(service);
  const { start, since } = facts.state.notes[key] ?? {};
  const noting = (value: JsonObject, because: string): Want =>
    note(stage, 'locked-out', { notes: { [key]: value } }, because);
  const hangs = server.kind === 'known' && server.value.semiSync?.senderHangs === true;
  const isLockedOut =
    (hangs || (connectionsFull === true && isReplicaOutside(facts, service))) &&
    (server.kind === 'unknown' || isStalled(server.value)) &&
    isLosslessPrimary(facts, observed);
  if (!isLockedOut) return since === undefined ? [] : [noting({}, 'no replica is locked out')];
  const why = hangs ? "it hangs on a replica's former connection" : 'its connections are used up';
  const because = `${why}, so no replica can connect and acknowledge the commits that wait`;
  const begun = noting({ start: unit.value.invocation, since: facts.at.mono }, because);
  if (start !== unit.value.invocation || typeof since !== 'number') return [begun];
  if (facts.at.mono - since < patienceMs && !hangs) return [];
  // The unit's ExecStop= fences the server first.
  const restart = ['systemctl', 'restart', '--no-block', dialects[observed.dialect].unit];
  return [begun, command(stage, 'restart', restart, because)];
};
