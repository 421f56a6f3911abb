/** Ranks the voters that could succeed a lost primary (the election rule in docs/internals/protocol.md). Pure. */

import type { ClaimEntry } from '../../../model/roles.ts';
import { arbiter } from '../../arbiter/rules.ts';
import { unionOf } from '../../durability/testimony.ts';
import { receivedIn, type VoterReport, type VoterReports } from '../../durability/voter-reports.ts';
import { whyLastChoice } from '../../terms/premises-report.ts';
import { freshServer } from '../../terms/server-report.ts';
import type { RoleInput } from '../../terms/types.ts';
import {
  hasOutdatedAgent,
  isGone,
  isLeaving,
  isPassive,
  isUnequipped,
  peerOf,
  reportsOf,
} from '../../terms/voters.ts';

const isPaused = (input: RoleInput, instance: string): boolean =>
  instance === input.self.instance ? input.paused === true : peerOf(input, instance)?.status?.paused === true;

const isBlank = (input: RoleInput, instance: string): boolean =>
  instance === input.self.instance ? input.local.blank : freshServer(input, instance).blank !== false;

const isNearlyFull = (input: RoleInput, instance: string): boolean =>
  (instance === input.self.instance ? input.local : freshServer(input, instance)).nearlyFull === true;

const slotCount = (input: RoleInput, instance: string): number =>
  (instance === input.self.instance ? input.local : freshServer(input, instance)).failoverSlots?.length ?? 0;

const mayServe = (input: RoleInput, { voter: { instance, address }, readOnly }: VoterReport): boolean =>
  readOnly === true &&
  !isGone(input, instance) &&
  !isLeaving(input, instance) &&
  !isPaused(input, instance) &&
  !isPassive(input, instance) &&
  !hasOutdatedAgent(input, instance) &&
  !isBlank(input, instance) &&
  !arbiter.isBarred(input, address);

/** Release series as a number: 10.11.6-MariaDB is 10011, and "15 (15.8)" is 15000. */
export const seriesOf = (version: string | undefined): number | undefined => {
  const match = /^(\d+)(?:\.(\d+)| )/.exec(version ?? '');
  return match === null ? undefined : Number(match[1]) * 1_000 + Number(match[2] ?? 0);
};

export const compareRanks = (a: readonly number[], b: readonly number[]): number =>
  a.map((value, i) => value - (b[i] ?? 0)).find((difference) => difference !== 0) ?? 0;

/**
 * The candidates, the best first. `top`: the epoch whose holder is lost. `opened`: the newest that took writes. Any of them may
 * be elected, since it fetches what it lacks. The order only saves time, and keeps the other replicas able to replicate.
 * `requested`: the target of a switchover during which the primary was lost.
 */
export const candidatesOf = (
  input: RoleInput,
  { primary, replicas }: VoterReports,
  top: ClaimEntry,
  opened: ClaimEntry,
  requested?: string,
): readonly VoterReport[] => {
  const { contains } = input.gtid;
  const received = replicas.flatMap((replica) => receivedIn(replica, opened.epoch)?.gtids ?? []);
  const holds = (one: VoterReport): string => unionOf(one.executed, receivedIn(one, opened.epoch)?.gtids);
  // An abstaining server is no candidate: it would have to fetch, and a server that replicates no longer abstains.
  const isRelied = ({ durability }: VoterReport): boolean =>
    opened.lossless !== undefined && durability?.abstains === opened.epoch;
  const able = [...(primary === undefined ? [] : [primary]), ...replicas].filter(
    (one) => one.voter.instance !== top.holder.instance && mayServe(input, one) && !isRelied(one),
  );
  const complete = able.filter((one) => received.every((set) => contains(holds(one), set)));
  const flawsOf = (one: VoterReport): readonly number[] =>
    [
      // A takeover that has put the others below a server may still make that server writable.
      !replicas.some((other) => other.replicatesFrom === one.voter.address && !other.durability?.witness),
      one.voter.instance !== requested,
      whyLastChoice(reportsOf(input, one.voter.instance), input.service) !== undefined,
      one.isOut === true,
      isUnequipped(input, one.voter.instance),
      -slotCount(input, one.voter.instance),
      able.some((other) => (seriesOf(other.version) ?? 0) < (seriesOf(one.version) ?? 0)),
      !contains(holds(one), top.baseGtid),
      !complete.includes(one),
      // What only one replica has beyond all that was received is errant.
      one !== primary && complete.some((other) => !contains(holds(other), one.executed ?? '')),
      isNearlyFull(input, one.voter.instance),
      !received.every((set) => contains(one.executed ?? '', set)),
    ].map(Number);
  return able
    .map((one) => ({ one, flaws: flawsOf(one) }))
    .toSorted(
      (a, b) => compareRanks(a.flaws, b.flaws) || (a.one.voter.instance < b.one.voter.instance ? -1 : 1),
    )
    .map(({ one }) => one);
};
