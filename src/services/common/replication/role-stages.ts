/** Turns a decision about a server's role into the wants of the stages `role` and `close`, over the database's driver. Pure. */

import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import type { RoleDecision } from '../../../protocol/terms/types.ts';
import { waitFor } from '../wants.ts';
import type { ReplicationDriver } from './driver.ts';
import { recordStage } from './record-stage.ts';
import { create, readBack } from './steps.ts';

export const roleStage = (service: string): string => `${service}/role`;

/**
 * This stage exists only while the server must be fenced, lose its clients or leave its primary. It has no dependencies: a
 * service or package that failed, waits or is paused must delay none of that (the fencing and successor rules in
 * docs/internals/protocol.md).
 */
export const closeStage = (service: string): string => `${service}/close`;

/** This stage exists only in the pass that tries a switchover. Its failure must delay no other stage. */
export const resignStage = (service: string): string => `${service}/resign`;

/** The stage `role` only waits for what the stages `record`, `close` and `resign` do. */
export const roleStageWants = (
  service: string,
  decision: RoleDecision,
  driver: ReplicationDriver,
): readonly Want[] => {
  const seen = (until: string, because: string): Want => waitFor('local', until, ['the server'], because);
  switch (decision.kind) {
    case 'close':
      return [seen('the server is fenced', decision.because)];
    case 'disconnect':
      return [seen('its clients are disconnected', decision.because)];
    case 'resign':
      return [seen('the server is read-only', decision.because)];
    case 'drain':
      return [seen('all that it received is recorded', decision.because)];
    case 'fetch':
      return driver.fetch(decision);
    case 'require-acks':
      return [...driver['require-acks'](decision), seen('its commits wait for replicas', decision.because)];
    case 'create': {
      const { ends, because } = decision;
      const first = ends === undefined ? [] : driver.beforeChange({ ends, because });
      if (first.length > 0) return first;
      // Two candidates may claim at once. The loser reads who has won.
      return [
        create(
          roleStage(service),
          decision.entry,
          decision.because,
          decision.entry.key.startsWith('writer/'),
        ),
        readBack(decision.entry.key),
      ];
    }
    case 'acknowledge': {
      const until = `the acknowledgement of ${decision.epoch} is on disk`;
      return [waitFor('local', until, [recordStage(service)], decision.because)];
    }
    case 'admit':
      return driver.admit(decision);
    case 'apply':
      return driver.apply(decision);
    case 'open':
      return driver.open(decision);
    case 'serve':
      return driver.serve(decision);
    case 'follow':
      return driver.follow(decision);
    case 'wait':
      return [{ ...decision, scope: 'barrier' }];
    case 'refuse':
      return [decision];
  }
};

/** The wants of the stage `close`; undefined if the decision belongs to another stage. */
export const fencingStageWants = (
  decision: RoleDecision,
  driver: ReplicationDriver,
): readonly Want[] | undefined => {
  if (decision.kind === 'close') return driver.close(decision);
  if (decision.kind === 'disconnect') return driver.disconnect(decision);
  return decision.kind === 'drain' ? driver.drain(decision) : undefined;
};

/** A server that serves or follows by the last reading has not converged: its loss would not be survived. */
const untilStore = ({ roles }: Facts): readonly Want[] =>
  roles.kind === 'known'
    ? []
    : [waitFor('barrier', 'the role store is read', ['the role store'], roles.because)];

interface RoleWants {
  readonly resign: readonly Want[];
  readonly close: readonly Want[];
  readonly record: readonly Want[];
  readonly role: Pick<DesiredStage, 'dependsOn' | 'prerequisites' | 'wants'>;
}

/** The server's own stage, among those that a failover needs. */
export const withRoleStages = (
  own: DesiredStage,
  facts: Facts,
  { resign, close, record, role }: RoleWants,
): readonly DesiredStage[] => {
  const { service } = own;
  const shared = {
    ...own,
    dependsOn: [],
    prerequisites: [],
    movesRoles: true as const,
    ...(isMoving(facts) ? { withoutBackoff: true as const } : {}),
  };
  return [
    ...(resign.length === 0
      ? []
      : [{ ...shared, required: false, name: resignStage(service), wants: resign }]),
    ...(close.length === 0 ? [] : [{ ...shared, name: closeStage(service), wants: close }]),
    { ...shared, name: recordStage(service), wants: record },
    own,
    { ...shared, name: roleStage(service), ...role, wants: [...role.wants, ...untilStore(facts)] },
  ];
};
