/** The sizes of open ledgers. Their metadata has none, but each entry has the ledger's length so far. */

import type { Lines } from '../../../../host/tcp/port.ts';
import type { Server } from '../../zookeeper/servers.ts';
import { addressIn } from '../canary.ts';
import { bookiesOf } from '../ledger.ts';
import { asking, readRequest, responseOf, statuses } from '../protocol.ts';
import { type Registry, registrationPath } from '../registry.ts';
import type { ReadZnodes, StoredLedger } from './ledgers.ts';

const lastEntry = -1n;
/** An entry begins with its ledger, its number and the last confirmed one. */
const lengthAt = 24;
const maxBytes = 16 * 1024 ** 2;
const deadlineMs = 3_000;
/** Each takes a connection. The next census asks for the next ones. */
const perCensus = 200;

/** 0 if the bookie has no entry of the ledger. Undefined if it does not say. */
const lengthOn = async (lines: Lines, bookie: Server, ledger: bigint): Promise<number | undefined> => {
  const question = { ...bookie, ...asking(readRequest({ ledger, entry: lastEntry })), maxBytes };
  const answer = await lines.ask(question, { signal: new AbortController().signal, deadlineMs });
  if (answer.kind !== 'answer') return undefined;
  const { status, body } = responseOf(answer);
  if (status === statuses.noLedger || status === statuses.noEntry) return 0;
  return status === statuses.ok ? Number(body.readBigInt64BE(lengthAt)) : undefined;
};

/** Only of ledgers on a bookie that takes no writes: its part of them no longer grows. No census waits for a bookie. */
export class OpenSizes {
  #bytes = new Map<bigint, number>();
  /** The ledgers without a size, and their bookies, the newest first. */
  #wanted = new Map<bigint, readonly string[]>();
  #running: Promise<void> | undefined;

  /** Adds the sizes that are known. */
  async *addTo(all: AsyncIterable<StoredLedger>, { writable }: Registry): AsyncGenerator<StoredLedger> {
    const open = new Map<bigint, readonly string[]>();
    for await (const stored of all) {
      const { id, ledger } = stored;
      const bookies = ledger !== undefined && ledger.entries === undefined ? bookiesOf(ledger) : [];
      if (bookies.some((one) => !writable.includes(one))) open.set(id, bookies);
      yield open.has(id) ? { ...stored, openBytes: this.#bytes.get(id) } : stored;
    }
    this.#bytes = new Map([...this.#bytes].filter(([id]) => open.has(id)));
    this.#wanted = new Map([...open].filter(([id]) => !this.#bytes.has(id)));
  }

  /** Asks for those that the last census lacked, unless autorecovery is off, as in a roll. Never rejects. */
  measure(registry: Registry, read: ReadZnodes, lines: Lines): Promise<void> {
    if (this.#wanted.size > 0 && registry.recovers)
      this.#running ??= this.#ask(registry, read, lines)
        .catch(() => undefined)
        .finally(() => {
          this.#running = undefined;
        });
    return this.#running ?? Promise.resolve();
  }

  async #ask(registry: Registry, read: ReadZnodes, lines: Lines): Promise<void> {
    const wanted = [...this.#wanted];
    this.#wanted.clear();
    const ids = [...registry.writable, ...registry.readOnly];
    const { data } = await read({ data: ids.map((id) => registrationPath(id, registry)), binary: true });
    const addresses = new Map(ids.map((id) => [id, addressIn(data[registrationPath(id, registry)] ?? '')]));
    const readable = wanted.filter(([, bookies]) => bookies.some((id) => addresses.has(id)));
    for (const [ledger, bookies] of readable.slice(0, perCensus))
      for (const id of bookies) {
        const address = addresses.get(id);
        const bytes = address && (await lengthOn(lines, address, ledger));
        if (bytes === undefined) addresses.delete(id);
        else this.#bytes.set(ledger, bytes);
        if (bytes) break;
      }
  }
}
