/**
 * Has a bookie store an entry and read it back. It acknowledges the entry once its journal is synced. The ledger is in no
 * metadata, so no client or auditor sees it, and the bookie's garbage collector removes it. Since BookKeeper 4.16.7 and 4.17.2, a bookie then
 * refuses that ledger as fenced, and remembers it for a week.
 */
import type { Lines } from '../../../host/tcp/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { type Canary, type CanaryStep, runCanary } from '../../common/canary.ts';
import { decodeMessage } from '../protobuf.ts';
import type { ReadMore } from '../zookeeper/reach.ts';
import type { Server } from '../zookeeper/servers.ts';
import {
  addRequest,
  describeStatus,
  type Entry,
  readRequest,
  responseIn,
  statuses,
  toBookie,
} from './protocol.ts';
import { writablePath } from './registry.ts';

/** Clients number their ledgers from 0. */
const firstLedger = 2n ** 62n;
const entriesPerLedger = 60n;

/** One entry a second, and one ledger a minute. Agents that ask in the same second write the same bytes. */
const entryAt = (wall: number): Entry => {
  const second = BigInt(Math.floor(wall / 1000));
  return { ledger: firstLedger + second / entriesPerLedger, entry: second % entriesPerLedger };
};

/** For the rest of a minute whose ledger has been removed. Milliseconds are far larger numbers than minutes, so the ledger is new. */
const spareEntryAt = (wall: number): Entry => ({ ledger: firstLedger + BigInt(Math.floor(wall)), entry: 0n });

/** A bookie takes the ledger, the entry and the last confirmed entry from the first bytes. */
const bodyOf = ({ ledger, entry }: Entry): Buffer => {
  const body = Buffer.alloc(64, 'hostkeel');
  for (const [at, value] of [ledger, entry, -1n, 0n].entries()) body.writeBigInt64BE(value, 8 * at);
  return body;
};

export const storeCanary = (
  lines: Lines,
  bookie: Server,
  wall: number,
  ctx: CallContext,
): Promise<Canary> => {
  const spare = spareEntryAt(wall);
  let entry = entryAt(wall);
  let isRead = false;
  const write = () => ({
    send: addRequest(entry, 'hostkeel', bodyOf(entry)),
    awaits: 'acknowledgement of a write',
  });
  const onPacket = (packet: Buffer): CanaryStep => {
    const { status, body: found } = responseIn(packet);
    if (status === statuses.readOnly) return { kind: 'read-only' };
    if (status === statuses.unauthorised) return { kind: 'barred' };
    // The garbage collector may have come before the write, or between the write and the read.
    const isRemoved = isRead
      ? status === statuses.noLedger || status === statuses.noEntry
      : status === statuses.fenced;
    if (isRemoved && entry !== spare) {
      entry = spare;
      isRead = false;
      return write();
    }
    if (status !== statuses.ok)
      return {
        kind: 'refused',
        because: `it answers a ${isRead ? 'read' : 'write'} with ${describeStatus(status)}`,
      };
    if (!isRead) {
      isRead = true;
      return { send: readRequest(entry), awaits: 'answer to a read' };
    }
    return found.equals(bodyOf(entry))
      ? { kind: 'done' }
      : { kind: 'refused', because: 'the entry read back differs from the one written' };
  };
  return runCanary(lines, { ...bookie, ...toBookie, ...write(), onPacket }, ctx);
};

/** Reads a bookie's address from its registration (BookieServiceInfoFormat). */
export const addressIn = (registration: string): Server | undefined => {
  try {
    const endpoints = decodeMessage(Buffer.from(registration, 'latin1')).all(6).map(decodeMessage);
    const own = endpoints.find((endpoint) => endpoint.bytes(4).toString() === 'bookie-rpc');
    const port = Number(own?.integer(2) ?? 0);
    return own && port > 0 && port < 65_536 ? { host: own.bytes(3).toString(), port } : undefined;
  } catch {
    return undefined;
  }
};

/** The canary's result, by bookie. */
export type Stored = ReadonlyMap<string, Canary>;

/** Runs the canary on each bookie, at the address that brokers use. */
export const storeCanaries = async (
  { lines, read }: { readonly lines: Lines; readonly read: ReadMore },
  bookies: readonly string[],
  wall: number,
  ctx: CallContext,
): Promise<Stored> => {
  const nodes = await read({ data: bookies.map(writablePath), binary: true });
  const tried = bookies.map(async (id): Promise<readonly [string, Canary]> => {
    const address = addressIn(nodes?.data[writablePath(id)] ?? '');
    if (address === undefined)
      return [id, { kind: 'none', because: 'its address could not be read from ZooKeeper' }];
    return [id, await storeCanary(lines, address, wall, ctx)];
  });
  return new Map(await Promise.all(tried));
};

/** The bookies that were reached and did not store, each with the reason. An unreachable bookie may still serve other hosts. */
export const notStoring = (stored: Stored): readonly string[] =>
  [...stored].flatMap(([id, canary]) =>
    canary.kind === 'hangs' || canary.kind === 'refused' ? [`${id}: ${canary.because}`] : [],
  );
