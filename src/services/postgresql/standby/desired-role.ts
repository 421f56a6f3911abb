/** The role of a physical standby's primary: it stays in recovery, and follows the source (the standby rule in docs/internals/protocol.md). Pure. */

import type { Want } from '../../../model/want.ts';
import type { RoleDecision } from '../../../protocol/terms/types.ts';
import { activate, noteActivation } from '../../common/replication/activation.ts';
import type { ReplicationDriver } from '../../common/replication/driver.ts';
import { resigningNote } from '../../common/replication/notes.ts';
import { refuse } from '../../common/wants.ts';
import { orderWants } from '../cluster/desired-fill.ts';
import { drainWants } from '../cluster/desired-replica.ts';
import { leadSetting } from '../cluster/places.ts';
import { isFurther } from '../cluster/position.ts';
import type { Context, Present } from '../cluster/present.ts';
import { isStandbyCluster, reportBy } from '../cluster/reports.ts';
import { receivingFrom, settingChange, settingSteps } from '../cluster/role-settings.ts';
import { noteStep, untilServer } from '../cluster/steps.ts';
import { candidatesIn, isPhysical, sourceConninfo } from './link.ts';

const isFirstClaim = ({ member }: Present, decision: RoleDecision): boolean =>
  member.phase === 'blank' && decision.kind === 'create' && decision.entry.key.startsWith('writer/');

/** The record decides whether the cluster is a standby, whatever the options say or a person has done to the server. */
export const asPhysicalStandby = (present: Present, decision: RoleDecision): RoleDecision => {
  const { input, facts, server } = present;
  if (decision.kind === 'close') return decision;
  if (isStandbyCluster(facts) && !server.readOnly)
    return { kind: 'close', because: 'only agent cutover promotes a standby' };
  if (!isFirstClaim(present, decision) || input.options.source !== undefined) return decision;
  const other = facts.peers.find(({ instance }) => reportBy(input, facts, instance).hasSource);
  return other === undefined
    ? decision
    : refuse(
        `${other.instance} has the option source, and this host would begin an empty cluster`,
        'set it on all hosts, or on none',
      );
};

/** The host that would begin the cluster copies the source first. */
export const copyWants = (context: Context, decision: RoleDecision): readonly Want[] | undefined =>
  isPhysical(context.input) && isFirstClaim(context, decision)
    ? orderWants(context, { method: 'copy', keeps: false }, 'the cluster is a standby', {
        adopted: true,
        copiesSource: true,
      })
    : undefined;

/** How long each of the source's servers is tried, ms. */
const turnMs = 10_000;

/** Undefined if it has yet to find one. Without the source, a member that has more of it will do. */
const upstreamOf = ({ input, facts, observed, server }: Context): string | undefined => {
  const hosts = candidatesIn(observed.cluster?.outside?.servers ?? []).map(({ host }) => host);
  if (hosts.length === 0) {
    const ahead = facts.peers.find(({ instance }) => {
      const { system, executed = '', passive } = reportBy(input, facts, instance);
      return system === server.system && passive === undefined && isFurther(executed, server.executed);
    });
    return (server.streams ? undefined : ahead?.address) ?? server.source;
  }
  return server.streams && hosts.includes(server.source ?? '')
    ? server.source
    : hosts[Math.floor(facts.at.mono / turnMs) % hosts.length];
};

const linkOf = (context: Context) => {
  const host = isPhysical(context.input) ? upstreamOf(context) : undefined;
  if (host === undefined) return {};
  if (context.facts.peers.some(({ address }) => address === host)) return receivingFrom(context, host);
  return {
    primary_conninfo: `${sourceConninfo(context.input, host)} options=-cwal_sender_timeout=15s`,
    wal_receiver_timeout: '15s',
    wal_retrieve_retry_interval: '500ms',
  };
};

/** What differs from the driver of a writable cluster. Any other settings of a role end the lead. */
export const standbyDriver = (context: Context): Partial<ReplicationDriver> => {
  const { input, facts, server, role } = context;
  const mark = { [leadSetting]: server.leads ?? server.executed };
  const open: ReplicationDriver['open'] = (decision) =>
    activate(facts, role, decision, {
      ...settingChange(context, server, mark),
      until: untilServer(context, 'it leads the standby', decision.because),
    });
  if (server.leads === undefined) return isStandbyCluster(facts) ? { open } : {};
  return {
    close: ({ because }) => drainWants(context, because),
    resign: ({ order, because }) => [
      noteStep(context, resigningNote(input.service).write({ id: order.id }), because),
      ...drainWants(context, because),
    ],
    beforeChange: () => [],
    serve: ({ epoch, noted }) =>
      isStandbyCluster(facts)
        ? [
            ...(noted ? [] : [noteActivation(facts, role, epoch, 'open')]),
            ...settingSteps(context, { ...mark, ...linkOf(context) }, 'it follows the source'),
          ]
        : drainWants(context, 'the cluster is no standby any more'),
  };
};
