/** Scans a MariaDB binary log while it streams, and reports each transaction's GTID and offset. */

import { BinlogEvents, failedAt, headerBytes } from '../../binlogs/events.ts';
import type { LogScan, OnTransaction } from '../../binlogs/kind.ts';
import { type Gtid, gtidsOf, type Position, positionOf, showGtid } from './gtid.ts';

/** Header, number, domain. */
const gtidBytes = headerBytes + 12;
const types = { gtid: 162, gtidList: 163, startEncryption: 164 } as const;

const gtidAt = (event: Buffer, at: number): Gtid => ({
  domain: event.readUInt32LE(at),
  server: event.readUInt32LE(at + 4),
  number: Number(event.readBigUInt64LE(at + 8)),
});

export class BinlogScan implements LogScan {
  readonly #each: OnTransaction;
  readonly #events = new BinlogEvents({
    needs: (type, length) => (type === types.gtid ? gtidBytes : type === types.gtidList ? length : 0),
    take: (...event) => this.#take(...event),
  });
  #position: Position | undefined;
  before: Position | undefined;
  isBegun = false;

  constructor(each: OnTransaction) {
    this.#each = each;
  }

  feed(chunk: Buffer): void {
    this.#events.feed(chunk);
  }

  #take(type: number, event: Buffer, offset: number, opened: number): void {
    if (type === types.startEncryption)
      failedAt('binary logs that the server encrypts cannot be stored', 'switch off encrypt_binlog');
    if (type === types.gtidList) this.#readList(event);
    if (type !== types.gtid) return;
    const gtid = {
      domain: event.readUInt32LE(headerBytes + 8),
      server: event.readUInt32LE(5),
      number: Number(event.readBigUInt64LE(headerBytes)),
    };
    const others = this.#position
      ? gtidsOf(this.#position).filter(({ domain }) => domain !== gtid.domain)
      : [];
    this.#position = others.length === 0 ? gtid : (positionOf([...others, gtid]) ?? gtid);
    const name = others.length > 0 && { gtid: showGtid(gtid) };
    this.#each({ ...this.#position, ...name, at: event.readUInt32LE(0), offset }, opened);
  }

  /** A domain's newest GTID comes last in the list. */
  #readList(event: Buffer): void {
    const count = event.readUInt32LE(headerBytes) & 0x0fff_ffff;
    const gtids: Gtid[] = [];
    for (let n = 0; n < count; n += 1) gtids.push(gtidAt(event, headerBytes + 4 + 16 * n));
    this.before = positionOf(gtids);
    this.#position = this.before;
    this.isBegun = true;
  }
}
