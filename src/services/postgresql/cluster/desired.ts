/** The replication driver of PostgreSQL, and the stages of a cluster's member. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { decideRole } from '../../../protocol/role/decide.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import type { RoleDecision } from '../../../protocol/terms/types.ts';
import { missingKeys, peerKeyUse } from '../../common/desired-secret.ts';
import { ownStage } from '../../common/desired-stage.ts';
import { coordinatorStages } from '../../common/replication/coordinator.ts';
import type { ReplicationDriver, ServerView } from '../../common/replication/driver.ts';
import { effectStages } from '../../common/replication/effects.ts';
import type { Primary } from '../../common/replication/in-sync.ts';
import { inSyncStages, inSyncWants, mutedVoters } from '../../common/replication/in-sync.ts';
import { recordWants } from '../../common/replication/record-stage.ts';
import { returnedStages } from '../../common/replication/returned.ts';
import {
  closeStage,
  fencingStageWants,
  resignStage,
  roleStage,
  roleStageWants,
  withRoleStages,
} from '../../common/replication/role-stages.ts';
import { refuse, waitFor } from '../../common/wants.ts';
import { statisticsStages } from '../desired-statistics.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { failoverSlotStages } from '../slots/index.ts';
import { sourceStages } from '../standby/desired.ts';
import { asPhysicalStandby, copyWants, standbyDriver } from '../standby/desired-role.ts';
import { checkpointStages } from './desired-checkpoint.ts';
import { heartbeatStages } from './desired-delay.ts';
import { drillStages } from './desired-drill.ts';
import {
  changeWants,
  hungWants,
  plannedStop,
  promotionWants,
  quorumSteps,
  resignWants,
  serveWants,
} from './desired-primary.ts';
import { drainWants, fetchWants, followWants, freshWants } from './desired-replica.ts';
import { serverStages } from './desired-server.ts';
import { slotStage } from './desired-slots.ts';
import type { Present } from './present.ts';
import { type Context, hasReclaimed, lastHeld, presentOf } from './present.ts';
import { forgetStages } from './rebuild.ts';
import {
  incarnationOf,
  isClosed,
  isHolder,
  isKnownClosed,
  isPromoting,
  memberOf,
  serverOf,
  viewOf,
} from './reports.ts';
import { quorumNames } from './role-settings.ts';
import type { Pass } from './steps.ts';
import { fenceStep, untilServer } from './steps.ts';
import { tablespaceProblem } from './verdicts.ts';

const driverOf = (context: Context): ReplicationDriver => {
  const fence = ({ because }: { readonly because: string }) => [
    fenceStep(context, context.role.local.start, because),
  ];
  return {
    close: (decision) =>
      hasReclaimed(context.facts, context.member.server)
        ? plannedStop(context, decision.because)
        : fence(decision),
    disconnect: fence,
    resign: (decision) => resignWants(context, decision),
    beforeChange: changeWants(context),
    drain: ({ because }) => drainWants(context, because),
    apply: ({ because }) => drainWants(context, because),
    fetch: (decision) => fetchWants(context, decision),
    'require-acks': () => quorumSteps(context, true),
    admit: ({ because }) => [untilServer(context, 'the server has restarted as a standby', because)],
    open: (decision) => promotionWants(context, decision),
    serve: (decision) => serveWants(context, decision),
    follow: (decision) => followWants(context, decision),
    ...standbyDriver(context),
  };
};

const decide = (present: Present): RoleDecision => {
  const { facts, observed, member, server, role } = present;
  if (
    server.isMember &&
    isPromoting(observed) &&
    !isHolder(facts, member.server) &&
    lastKnown(facts.roles) !== undefined
  )
    return { kind: 'close', because: 'its promotion was overtaken' };
  if (member.phase === 'single' && server.unlogged.length > 0)
    return refuse(
      `unlogged tables in ${server.unlogged.join(', ')} have rows, and a member empties such tables at each start`,
      "ALTER TABLE … SET LOGGED, or truncate them; to list them: SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'",
    );
  const unfit = member.phase === 'single' ? tablespaceProblem(server) : undefined;
  if (unfit !== undefined) return refuse(unfit.because, unfit.remedy);
  const decision = asPhysicalStandby(present, decideRole(role));
  // A single server's unit would only start it writable again.
  return decision.kind === 'close' && !server.isMember
    ? { kind: 'admit', because: decision.because }
    : decision;
};

/** A sender that has yet to reload the names can only pass on acknowledgements of WAL that is flushed by now. */
const primaryOf = (present: Present): Primary | undefined => {
  const { input, facts, server, role } = present;
  const shutOut =
    server.leads !== undefined || server.standbyNames === quorumNames(present)
      ? mutedVoters(input, facts)
      : [];
  return !role.local.open ? undefined : { role, state: { shutOut, sendsTo: [], position: server.executed } };
};

export const roleWants = (pass: Pass, present: Present | string) => {
  const { service } = pass.input;
  if (typeof present === 'string') {
    // A copy may take hours.
    const scope = memberOf(pass.observed) !== undefined && isMoving(pass.facts) ? 'local' : 'barrier';
    return {
      resign: [],
      inSync: inSyncWants(pass.input, pass.facts, undefined),
      close: hungWants({ ...pass, stage: closeStage(service) }),
      wants: [
        ...freshWants(pass),
        waitFor(scope, `${present} is known`, [service], 'the role decision needs it'),
      ],
    };
  }
  const decision = decide(present);
  const driver = (stage: string) => driverOf({ ...present, stage });
  return {
    resign: decision.kind === 'resign' ? driver(resignStage(service)).resign(decision) : [],
    inSync: inSyncWants(pass.input, pass.facts, primaryOf(present)),
    close: fencingStageWants(decision, driver(closeStage(service))) ?? [],
    wants:
      copyWants({ ...present, ...pass }, decision) ?? roleStageWants(service, decision, driver(pass.stage)),
  };
};

const asStandby = (view: ServerView): ServerView => ({
  ...view,
  state: view.state && { ...view.state, standby: {} },
});

/** A primary that takes the application's writes. A standby's data has to stay as its source has it. */
const isServing = ({ input, facts, server }: Present): boolean =>
  !server.readOnly && server.leads === undefined && !isClosed(input, server) && !isMoving(facts);

export const memberStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const present = presentOf(input, facts, observed);
  const view = viewOf(observed);
  const [own = ownStage(input, [], []), ...side] = serverStages(input, facts, observed);
  const { resign, close, wants, inSync } = roleWants(
    { stage: roleStage(input.service), input, facts, observed },
    present,
  );
  const record = recordWants(input, facts, {
    incarnation: incarnationOf(facts, observed),
    server: view.identity,
    answers: view.state !== undefined,
    isSeenClosed: isKnownClosed(observed),
    fenced: view.state?.readOnly ? lastHeld(facts, view.identity) : undefined,
  });
  const prerequisites = missingKeys(facts, {
    peer: peerKeyUse,
    replication: 'replicas log in to the primary with this password',
  });
  return [
    ...withRoleStages(own, facts, { resign, close, record, role: { dependsOn: [], prerequisites, wants } }),
    ...inSyncStages(input.service, inSync),
    ...side,
    ...(typeof present === 'string'
      ? []
      : [
          slotStage(present),
          ...failoverSlotStages(present),
          ...checkpointStages(present),
          ...drillStages(present),
          ...heartbeatStages(present),
          ...(isServing(present) ? statisticsStages(input, facts, observed) : []),
        ]),
    ...sourceStages(input, facts, observed),
    ...coordinatorStages(input, facts),
    ...effectStages(input, facts, isClosed(input, serverOf(observed)) ? asStandby(view) : view),
    ...returnedStages(input.service, facts),
    ...forgetStages(input, facts),
  ];
};
