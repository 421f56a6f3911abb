/**
 * Stage `<service>/slots`: every server keeps WAL for every other member, because any may be the next primary. The agent moves the
 * slots, so no replica depends on one to connect. Pure.
 */

import { parseLsn } from '../../../lib/postgresql-wal.ts';
import type { MemberList } from '../../../model/membership.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { evenFull, evenPaused } from '../../common/wants.ts';
import { holdSlot, isReceiverSlot } from '../slots/names.ts';
import { standbyName } from './connection.ts';
import { earlier, sharedWith, showLsn, tipOf } from './position.ts';
import type { Present } from './present.ts';
import { reportBy } from './reports.ts';
import { sqlStep } from './steps.ts';

/** A slot is moved once its member is this far ahead, in bytes. */
const strideBytes = 128n << 20n;

/** Any other server may have forked, and so have checkpoints of its own. */
const isAttached = (server: {
  readonly readOnly?: boolean | undefined;
  readonly streams: boolean;
}): boolean => server.readOnly === false || server.streams;

const statementsOf = ({ input, facts, server, role }: Present, members: MemberList): readonly string[] => {
  const others = members.members.filter(
    ({ id, lifecycle }) =>
      id !== role.self.instance && ['joining', 'active', 'standby', 'leaving', 'unknown'].includes(lifecycle),
  );
  const unused = server.slots.filter(
    ({ name }) =>
      name !== holdSlot && !isReceiverSlot(name) && !others.some(({ id }) => standbyName(id) === name),
  );
  const drop = (name: string): string => `SELECT pg_drop_replication_slot('${name}')`;
  const forMember = (id: string): readonly string[] => {
    const name = standbyName(id);
    const report = reportBy(input, facts, id);
    const { executed = '', dialect, blank } = report;
    const slot = server.slots.find((one) => one.name === name);
    // A slot that has passed its limit keeps nothing more for a member that stays away.
    if (slot?.from == null)
      return dialect === undefined
        ? []
        : [...(slot ? [drop(name)] : []), `SELECT pg_create_physical_replication_slot('${name}', true)`];
    if (blank || !isAttached(report) || !isAttached(server)) return [];
    // pg_rewind needs the WAL from the last checkpoint that both servers have, on both.
    const needs = earlier(tipOf(sharedWith(executed, server.executed))?.end ?? 0n, parseLsn(server.redo));
    return needs - parseLsn(slot.from) > strideBytes
      ? [`SELECT pg_replication_slot_advance('${name}', '${showLsn(needs)}')`]
      : [];
  };
  return [...unused.map(({ name }) => drop(name)), ...others.flatMap(({ id }) => forMember(id))];
};

export const slotStage = (present: Present): DesiredStage => {
  const { facts, member } = present;
  const { service } = present.input;
  const stage = `${service}/slots`;
  const statements =
    facts.members.kind === 'known' && member.phase === 'member' && !isMoving(facts)
      ? statementsOf(present, facts.members.value)
      : [];
  const because = 'WAL is kept for the other members, and no longer';
  const step = evenPaused(evenFull(sqlStep({ ...present, stage }, 'slots', statements, because)));
  const wants = statements.length === 0 ? [] : [step];
  return sideStage({ service, name: stage, timeoutMs: 60_000 }, wants);
};
