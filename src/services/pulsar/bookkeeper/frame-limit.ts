/**
 * Finds out whether running bookies accept frames of a size, whoever manages them. A request is followed by only the length of
 * such a frame. A bookie with a lower limit hangs up as soon as it reads that, before it answers.
 */
import type { Lines } from '../../../host/tcp/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { type Canary, runCanary } from '../../common/canary.ts';
import { type Reached, readMore } from '../zookeeper/reach.ts';
import { addressIn } from './canary.ts';
import { infoRequest, toBookie } from './protocol.ts';
import { registrationPath, registryOf } from './registry.ts';

/** By bookie: `done` if it accepts them, `refused` if it does not. */
export type FrameAnswers = { readonly [bookie: string]: Canary['kind'] };

/** `withAbsent`: a bookie that has data and is not registered counts as giving no answer. Never throws, unless the caller aborts. */
export const askFrameLimits = async (
  lines: Lines,
  zookeeper: Reached,
  { bytes, withAbsent }: { readonly bytes: number; readonly withAbsent: boolean },
  ctx: CallContext,
): Promise<FrameAnswers> => {
  if (zookeeper.nodes === undefined) return {};
  const registry = registryOf(zookeeper.nodes);
  const { writable, readOnly, known } = registry;
  const bookies = [...new Set([...writable, ...readOnly, ...(withAbsent ? known : [])])];
  const pathOf = (id: string): string => registrationPath(id, registry);
  const nodes = await readMore(lines, zookeeper, ctx)({ data: bookies.map(pathOf), binary: true });
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes - length.length);
  const question = { ...toBookie, send: Buffer.concat([infoRequest(), length]), awaits: 'answer' };
  const asked = bookies.map(async (id) => {
    const address = addressIn(nodes?.data[pathOf(id)] ?? '');
    const answer =
      address &&
      (await runCanary(lines, { ...address, ...question, onPacket: () => ({ kind: 'done' }) }, ctx));
    return [id, answer?.kind ?? 'none'] as const;
  });
  return Object.fromEntries(await Promise.all(asked));
};
