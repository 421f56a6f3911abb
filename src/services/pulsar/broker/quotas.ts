/**
 * Finds topics whose backlog quota blocks producers. Statistics show the limit in force, but not whether the broker then
 * blocks or evicts. So a producer, which sends nothing, is opened on a topic over its limit.
 */

import type { Lines } from '../../../host/tcp/port.ts';
import type { Fields } from '../../../lib/json.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Secret } from '../../../model/secret.ts';
import type { CanaryStep } from '../../common/canary.ts';
import type { Broker } from './canary.ts';
import { talkTo } from './canary.ts';
import { commandIn, commandOf, types } from './commands.ts';
import { type Admin, type Stuck, statsOf } from './stuck-topics.ts';
import { backlogsIn, type Choice, namespaceOf, rotated } from './topic-stats.ts';

/** Whether the broker refuses a producer of the topic for its quota. Throws if the broker does not answer. */
export type IsBlocked = (topic: string) => Promise<boolean>;

/** Of ServerError: for the policies producer_request_hold and producer_exception. */
const quotaErrors = [7n, 8n];

export const producerProbe =
  (lines: Lines, broker: Broker | undefined, token: Secret | undefined, ctx: CallContext): IsBlocked =>
  async (topic) => {
    if (broker === undefined) throw new Error('its address could not be read from ZooKeeper');
    const awaits = `producer of ${topic}`;
    const onPacket = (packet: Buffer): CanaryStep => {
      const { type, command } = commandIn(packet);
      if (type === types.connected)
        return {
          send: commandOf(types.producer, [
            [1, topic],
            [2, 0],
            [3, 1],
          ]),
          awaits,
        };
      if (type === types.producerSuccess) return { kind: 'done' };
      if (type !== types.error) return { send: Buffer.alloc(0), awaits };
      return { kind: quotaErrors.includes(command.integer(2) ?? 0n) ? 'read-only' : 'barred' };
    };
    const answer = await talkTo(lines, broker, token, onPacket, ctx);
    if ('because' in answer) throw new Error(answer.because);
    return answer.kind === 'read-only';
  };

/** Describes how a backlog exceeds its quota; undefined if it does not. A negative limit means no limit. */
const excessIn = (stats: Fields): string | undefined => {
  const size = Number(stats['backlogSize']);
  const mostSize = Number(stats['backlogQuotaLimitSize']);
  const age = Number(stats['oldestBacklogMessageAgeSeconds']);
  const mostAge = Number(stats['backlogQuotaLimitTime']);
  if (mostSize >= 0 && size >= mostSize) return `its backlog has ${size} bytes, and may have ${mostSize}`;
  return mostAge > 0 && age > mostAge ? `its backlog is ${age} s old, and may be ${mostAge} s` : undefined;
};

/** The most topics of one broker whose quota is read in one check. */
export const mostQuotas = 30;

/** Topics of a namespace mostly share their quota, so the largest backlog of each comes before the others. */
const inOrder = (stats: Fields, { seed, again }: Choice): readonly string[] => {
  const all = backlogsIn(stats);
  const largest = [...Map.groupBy(all, namespaceOf).values()].flatMap((topics) => topics.slice(0, 1));
  return [
    ...new Set([
      ...all.filter((topic) => again.includes(topic)),
      ...rotated(largest, seed).slice(0, mostQuotas - 10),
      ...rotated(all, seed),
    ]),
  ];
};

/** `stats`: the answer of broker-stats/topics. Returns one attempt for each topic that is tried. */
export const tryQuotas = (admin: Admin, isBlocked: IsBlocked, stats: Fields, choice: Choice) => {
  const topics = inOrder(stats, choice);
  const attempts = topics.slice(0, mostQuotas).map(async (topic): Promise<readonly Stuck[]> => {
    const because = excessIn((await statsOf(admin, { topic }, 'stats')) ?? {});
    return because !== undefined && (await isBlocked(topic)) ? [{ topic, isAwaited: true, because }] : [];
  });
  return { attempts, untried: topics.length - attempts.length };
};
