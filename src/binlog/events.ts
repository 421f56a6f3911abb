/**
 * Splits a binary log into events while it streams. Each event has a header: 4 bytes of time, 1 of type, 4 of server id, 4
 * of length, and 6 that are not used here. All numbers are little-endian.
 */
import { OperatorError } from '../model/errors.ts';

export const headerBytes = 19;
const magic = Buffer.from([0xfe, 0x62, 0x69, 0x6e]);

export const failedAt = (because: string, remedy: string): never => {
  throw new OperatorError('failed', because, remedy);
};

export interface EventReader {
  /** How many bytes of such an event to read, header included. The rest is skipped. */
  readonly needs: (type: number, length: number) => number;
  /** `start`: the event's offset in the log. `opened`: when the log was begun, by its server's clock, in s since 1970. */
  readonly take: (type: number, event: Buffer, start: number, opened: number) => void;
}

export class BinlogEvents {
  readonly #reader: EventReader;
  #opened = 0;
  /** Offset of the current event. */
  #start = 0;
  #passed = 0;
  #held: Buffer = Buffer.alloc(0);
  #wanted = magic.length;

  constructor(reader: EventReader) {
    this.#reader = reader;
  }

  feed(chunk: Buffer): void {
    for (let rest = chunk; rest.length > 0;) {
      const skipped = Math.min(Math.max(0, this.#start - this.#passed), rest.length);
      const part = rest.subarray(skipped, skipped + this.#wanted - this.#held.length);
      this.#held = this.#held.length === 0 ? part : Buffer.concat([this.#held, part]);
      this.#passed += skipped + part.length;
      rest = rest.subarray(skipped + part.length);
      if (this.#held.length === this.#wanted) this.#take(this.#held);
    }
  }

  #next(start: number): void {
    this.#start = start;
    this.#held = Buffer.alloc(0);
    this.#wanted = headerBytes;
  }

  #take(event: Buffer): void {
    if (this.#start > 0) {
      this.#takeEvent(event);
    } else {
      if (!event.equals(magic))
        failedAt('the file is not a binary log, or is encrypted', 'see encrypt_binlog or binlog_encryption');
      this.#next(magic.length);
    }
  }

  #takeEvent(event: Buffer): void {
    const type = event[4] ?? 0;
    const length = event.readUInt32LE(9);
    const needed = Math.max(headerBytes, this.#reader.needs(type, length));
    if (length < needed) this.#refuse();
    if (event.length < needed) {
      this.#wanted = needed;
      return;
    }
    if (this.#start === magic.length) this.#opened = event.readUInt32LE(0);
    try {
      this.#reader.take(type, event, this.#start, this.#opened);
    } catch (error) {
      // The event's content claims more bytes than the event has.
      if (error instanceof RangeError) this.#refuse();
      throw error;
    }
    this.#next(this.#start + length);
  }

  #refuse(): never {
    return failedAt(`the binary log is damaged at byte ${this.#start}`, 'make a backup now');
  }
}
