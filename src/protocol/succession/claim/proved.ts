/**
 * Brings a read-only successor to where it has every acknowledged commit (the successor rule in docs/internals/protocol.md).
 * Pure.
 */

import type { RoleRecord } from '../../../model/roles.ts';
import { nameOfVoter } from '../../record/digest.ts';
import { clusterStatuses, lastActivated } from '../../record/epochs.ts';
import { serverReport } from '../../terms/server-report.ts';
import { type RoleDecision, type RoleInput, wait } from '../../terms/types.ts';
import { drainOf } from '../drain.ts';
import { type Evidence, evidenceOf, untilProved } from '../handover.ts';
import { unapplied } from './claimant.ts';

/** A server that has followed a later epoch may have its commits, of which a proof from this reading knows nothing. */
const untilRead = (input: RoleInput, record: RoleRecord): RoleDecision | undefined => {
  const read = lastActivated(record)?.epoch ?? 0;
  const followed = Math.max(
    ...clusterStatuses(input.peers, input.cluster, input.incarnation).map(
      (status) => serverReport.anyAge(status, input.service).durability?.received?.epoch ?? 0,
    ),
  );
  return followed > read
    ? wait(`opened/${followed} is read`, ['the role store'], 'another server has replicated in that epoch')
    : undefined;
};

/**
 * A primary whose commits wait gives no copy. So a former primary that has to acknowledge them takes its copy before the claim, from a
 * witness (the rejoin rule). No proof needs that if it is outside the in-sync set.
 */
const untilRepaired = (
  input: RoleInput,
  { opened, replicas }: Evidence,
  whatFor: string,
): RoleDecision | undefined => {
  const { outage } = input.election ?? {};
  if (opened.lossless === undefined || outage?.epoch !== opened.epoch || outage.cause === 'closed')
    return undefined;
  const others = replicas.filter(({ voter }) => voter.instance !== input.self.instance);
  const repairing = others.filter(({ mayNeedCopy }) => mayNeedCopy).map(({ voter }) => nameOfVoter(voter));
  const able = others.filter(({ mayNeedCopy, readOnly }) => !mayNeedCopy && readOnly === true);
  return repairing.length > 0 && able.length < opened.lossless.acks
    ? wait(
        'the former primary has repaired itself',
        repairing,
        `${whatFor}, and no commit would be acknowledged before that`,
      )
    : undefined;
};

/**
 * The next step, or undefined when nothing is left to do. The server's own relay log comes first, unless it is already
 * receiving from the server that has more. `claimed`: its epoch, once it has one.
 */
export const unproved = (
  input: RoleInput,
  record: RoleRecord,
  whatFor: string,
  claimed?: number,
): RoleDecision | undefined => {
  const { local } = input;
  if (local.open) return undefined;
  const evidence = evidenceOf(input, record, claimed);
  const step =
    untilRead(input, record) ??
    untilProved(input, evidence, whatFor) ??
    (evidence !== undefined && claimed === undefined ? untilRepaired(input, evidence, whatFor) : undefined);
  if (step?.kind === 'fetch' && local.receives === true && local.source === step.from.address) return step;
  return drainOf(input, record)?.next ?? unapplied(input, whatFor) ?? step;
};
