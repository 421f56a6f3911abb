/**
 * Keeps autorecovery off while a bookie restarts. A new auditor audits at once, whatever `lostBookieRecoveryDelay` says, and
 * would have all ledgers of its predecessor's bookie copied. The znode that turns autorecovery off says for whom and until when,
 * so any agent can end the hold, and none mistakes an operator's switch for one. Pure.
 */
import * as z from 'zod';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Step } from '../../../model/step.ts';
import type { UnitWant } from '../../../model/want.ts';
import { nameOfServer } from '../zookeeper/servers.ts';
import type { Znodes } from '../zookeeper/znodes.ts';
import { recoveryDelay, zookeeperCommand } from './desired-files.ts';
import type { Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { placesOf } from './places.ts';
import { root } from './registry.ts';

const switchPath = `${root}/underreplication/disable`;

/** `invocation`: of the process that is to end. `until`: ms since 1970. */
const holdSchema = z.object({ bookie: z.string(), invocation: z.string(), until: z.number() });
export type RestartHold = z.output<typeof holdSchema>;

/** Undefined if autorecovery is on, or was turned off for another reason. */
export const restartHoldIn = (nodes: Znodes | undefined): RestartHold | undefined => {
  const text = nodes?.data[switchPath];
  try {
    return text === undefined ? undefined : holdSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
};

/** A failure costs only needless copying, so it must not roll the restart's settings back. */
const atBest = 'timeout 50 "$@" || true';

export const holdingRecovery = (
  unit: UnitWant,
  { service, options }: ProfileInput<BookkeeperOptions>,
  { at }: Pick<Facts, 'at'>,
  observed: Observed,
  bookie: string,
): UnitWant => {
  const { nodes, from } = observed.zookeeper;
  const before = restartHoldIn(nodes);
  const isOff = nodes?.data[switchPath] !== undefined;
  if (unit.restart !== 'governed' || from === undefined || (isOff && before === undefined)) return unit;
  const hold: RestartHold = {
    bookie,
    invocation: lastKnown(observed.unit)?.value.invocation ?? '',
    until: at.wall + 1000 * Number(options.settings['lostBookieRecoveryDelay'] ?? recoveryDelay),
  };
  const write = [isOff ? 'set' : 'create', switchPath, JSON.stringify(hold)];
  const step: Step = {
    id: `${service}/command.run/hold-recovery`,
    kind: 'command.run',
    argv: ['/bin/sh', '-c', atBest, 'hold-recovery', ...zookeeperCommand(options, nameOfServer(from), write)],
    shown: `turn autorecovery off until ${bookie} is back`,
    user: placesOf(options).user,
    timeoutMs: 60_000,
    because: 'a restart loses no copy',
  };
  return { ...unit, beforeRestart: [step] };
};
