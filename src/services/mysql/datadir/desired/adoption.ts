/**
 * Adopts existing data (`adopt: true`) as that of the first primary, in a cluster that never had one. Pure.
 *
 * 1. While the existing server runs, nothing is touched: its owner chooses when clients lose it.
 * 2. Once it is stopped, the data gets its marker. The server starts with the agent's settings: read-only, without network.
 * 3. Data without GTIDs gets one that represents all of it. The server then claims the first epoch, marked `adopted`.
 * 4. The other hosts give up their blank servers and get copies (aside.ts).
 */

import type { Facts } from '../../../../model/facts.ts';
import { awaitedPerson } from '../../../../model/plan.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { docPage } from '../../../../model/remedies.ts';
import { describeText } from '../../../../model/secret.ts';
import type { Want } from '../../../../model/want.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { sql, waitFor } from '../../desired/steps.ts';
import type { Dialect } from '../../dialect/dialect.ts';
import { dialects } from '../../dialect/index.ts';
import type { DatadirState, Observed, ServerState } from '../../observed.ts';
import type { Input } from '../../options.ts';
import type { RoleContext } from '../../replication/desired/context.ts';
import type { Marker } from '../marker.ts';
import { foreignEntries } from './foreign.ts';

/** Whether the cluster ever had a primary; undefined until the record is read. */
export const hadPrimary = ({ roles }: Facts): boolean | undefined => {
  const record = lastKnown(roles)?.value;
  return record && record.opened.length > 0;
};

/** Waits while the server is a replica. Promoting it would make a second writable server for this data, next to its source. */
const whileReplica = (dialect: Dialect, { replication }: ServerState): Want | undefined =>
  replication &&
  waitFor(
    'barrier',
    'the server to adopt is no longer a replica',
    [awaitedPerson],
    `it is a replica of ${replication.host}: stop the writes there, let it catch up, then run here: ${dialect.resetReplication.map(describeText).join('; ')}`,
  );

/** Waits until the server to adopt is stopped; undefined once it is. */
const whileRunning = (
  { service, options: { datadir, socket } }: Input,
  { peers }: Facts,
  { unit, server, dialect: name }: Observed,
): Want | undefined => {
  const dialect = dialects[name];
  if (unit.kind === 'unknown')
    return waitFor('local', `whether ${dialect.unit} runs is known`, [dialect.unit], unit.because);
  const isDown = ['inactive', 'failed'].includes(unit.value.active);
  if (server.kind === 'known') {
    const rival = peers.find(({ status }) => serverReport.anyAge(status, service).adopted);
    if (rival !== undefined)
      return waitFor(
        'barrier',
        'only one host has data to adopt',
        [awaitedPerson],
        `${rival.instance} (${rival.address}) has adopted data, too: empty one of the two (${docPage('mysql/adopting')})`,
      );
    const how = isDown ? `stop the server at ${socket}` : `systemctl stop ${dialect.unit}`;
    const because = `the data in ${datadir} is adopted with a restart. When its clients can tolerate the downtime: ${how}`;
    return (
      whileReplica(dialect, server.value) ??
      waitFor('barrier', 'the server to adopt is stopped', [awaitedPerson], because)
    );
  }
  if (isDown) return undefined;
  const until = `the server to adopt is stopped, or lets root in at ${socket} without a password (${docPage('mysql/adopting')})`;
  return waitFor('barrier', until, [dialect.unit], server.because);
};

/** The wait before an adoption; undefined if there is nothing to adopt, or the adoption can start. */
export const waitToAdopt = (
  input: Input,
  facts: Facts,
  observed: Observed,
  state: DatadirState,
): Want | undefined => {
  const isUnmarked = state.marker.kind === 'absent' && state.init.kind === 'absent';
  if (!input.options.adopt || !isUnmarked || foreignEntries(state).length === 0 || hadPrimary(facts))
    return undefined;
  if (facts.roles.kind === 'unknown')
    return waitFor('barrier', 'the role store is read', ['the role store'], facts.roles.because);
  const { unfitLines = [] } = observed;
  return unfitLines.length === 0
    ? whileRunning(input, facts, observed)
    : waitFor(
        'barrier',
        'the server to adopt has settings for a cluster',
        [awaitedPerson],
        `remove ${unfitLines.join(', ')}`,
      );
};

const isBeingAdopted = ({ adopted, restored, decided }: Marker): boolean =>
  adopted && restored === undefined && !decided;

/** Adopted data without any GTID, which would be mistaken for a blank server. */
export const lacksBaseline = (marker: Marker, { executed }: ServerState): boolean =>
  isBeingAdopted(marker) && executed === '';

/** Steps before adopted data may claim. Only before the first primary: later a made-up GTID would pass for the cluster's. */
export const adoptionWants = ({ stage, input, facts, dialect, present }: RoleContext): readonly Want[] => {
  const { marker, server } = present;
  if (!isBeingAdopted(marker) || hadPrimary(facts) !== false) return [];
  const waiting = whileReplica(dialect, server);
  if (waiting !== undefined) return [waiting];
  if (!lacksBaseline(marker, server) || marker.serverId === undefined) return [];
  const because = 'the adopted data has no GTID, and its copies need a position';
  return [
    sql(stage, 'baseline', input.options.socket, dialect.baseline(marker.serverId), because),
    waitFor('local', 'the GTID of the adopted data is seen', [dialect.unit], because),
  ];
};
