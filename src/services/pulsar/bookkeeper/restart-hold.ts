/**
 * Keeps autorecovery off while a bookie restarts. A new auditor audits at once, whatever `lostBookieRecoveryDelay` says, and
 * would have all ledgers of its predecessor's bookie copied. The znode that turns autorecovery off says for whom and until when,
 * so any agent can end the hold, and none mistakes an operator's switch for one. Pure.
 */

import * as z from 'zod';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { parseJson } from '../../../lib/json.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { rootNote } from '../../../model/root-replacement.ts';
import type { Step } from '../../../model/step.ts';
import type { DesiredStage, UnitWant } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { nameOfServer } from '../zookeeper/servers.ts';
import type { Znodes } from '../zookeeper/znodes.ts';
import { recoveryDelay, zookeeperCommand } from './desired-files.ts';
import { bookieOn, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { placesOf } from './places.ts';
import { switchPath } from './registry.ts';

/** `invocation`: of the process that is to end. `until`: ms since 1970. `root`: its host is to get a new root volume. */
const holdSchema = z.object({
  bookie: z.string(),
  invocation: z.string(),
  until: z.number(),
  root: z.boolean().optional(),
});
export type RestartHold = z.output<typeof holdSchema>;

/** Undefined if autorecovery is on, or was turned off for another reason. */
export const restartHoldIn = (nodes: Znodes | undefined): RestartHold | undefined =>
  holdSchema.safeParse(parseJson(nodes?.data[switchPath] ?? '')).data;

/** A failure costs only needless copying, so it must not roll the restart's settings back. */
const atBest = 'timeout 50 "$@" || true';

/** Undefined if ZooKeeper does not answer, or autorecovery is off for another reason. */
const holdStep = (
  stage: string,
  options: BookkeeperOptions,
  observed: Observed,
  held: Omit<RestartHold, 'invocation'>,
): Step | undefined => {
  const { nodes, from } = observed.zookeeper;
  const isOff = nodes?.data[switchPath] !== undefined;
  if (from === undefined || (isOff && restartHoldIn(nodes) === undefined)) return undefined;
  const hold: RestartHold = { ...held, invocation: lastKnown(observed.unit)?.value.invocation ?? '' };
  const write = [isOff ? 'set' : 'create', switchPath, JSON.stringify(hold)];
  return {
    id: `${stage}/command.run/hold-recovery`,
    kind: 'command.run',
    argv: ['/bin/sh', '-c', atBest, 'hold-recovery', ...zookeeperCommand(options, nameOfServer(from), write)],
    shown: `turn autorecovery off until ${held.bookie} is back`,
    user: placesOf(options).user,
    timeoutMs: 60_000,
    because: 'a restart loses no copy',
  };
};

export const holdingRecovery = (
  unit: UnitWant,
  { service, options }: ProfileInput<BookkeeperOptions>,
  { at }: Pick<Facts, 'at'>,
  observed: Observed,
  bookie: string,
): UnitWant => {
  const until = at.wall + 1000 * Number(options.settings['lostBookieRecoveryDelay'] ?? recoveryDelay);
  const step = unit.restart === 'governed' && holdStep(service, options, observed, { bookie, until });
  return step ? { ...unit, beforeRestart: [step] } : unit;
};

/** An optional stage, present from when the host is prepared for a new root volume until the hold is in ZooKeeper. */
export const rootHoldStages = (
  { service, options }: ProfileInput<BookkeeperOptions>,
  { state }: Pick<Facts, 'state'>,
  observed: Observed,
): readonly DesiredStage[] => {
  const { until } = rootNote().read(state);
  const bookie = bookieOn(observed.volumes);
  if (until === undefined || bookie === undefined || restartHoldIn(observed.zookeeper.nodes)?.until === until)
    return [];
  const name = `${service}/new-root`;
  const step = holdStep(name, options, observed, { bookie, until, root: true });
  if (step === undefined) return [];
  return [sideStage({ service, name, timeoutMs: 60_000, because: step.because }, [{ kind: 'do', step }])];
};
