/** Reads which transactions a binary log of MySQL has, and where they begin, from its bytes as they pass. */
import type { Each, LogScan } from '../backup/logs/kind.ts';
import { isExecuted, type Point } from '../backup/logs/point.ts';
import { BinlogEvents, failedAt } from '../binlog-events.ts';
import { type Executed, executedOf, joined, withNext } from './executed.ts';
import { gtidBytes, type OwnGtid, readGtid, readPrevious, readTagged } from './gtid-events.ts';

const types = { gtid: 33, anonymous: 34, previous: 35, tagged: 42 } as const;

const needs = (type: number, length: number): number => {
  if (type === types.gtid) return gtidBytes;
  return type === types.previous || type === types.tagged ? length : 0;
};

export class MysqlScan implements LogScan {
  readonly #each: Each;
  readonly #events = new BinlogEvents({ needs, take: (...event) => this.#take(...event) });
  #reached: Executed | undefined;
  before: Executed | undefined;
  isBegun = false;

  /** `known`: what the log may leave out of what came before it: a server whose data was copied has that in no log. */
  constructor(each: Each, known: Point | undefined) {
    this.#each = each;
    this.before = known !== undefined && isExecuted(known) ? known : undefined;
  }

  feed(chunk: Buffer): void {
    this.#events.feed(chunk);
  }

  #take(type: number, event: Buffer, offset: number, opened: number): void {
    if (type === types.anonymous)
      failedAt('the binary log has transactions without a GTID', 'see that gtid_mode is ON');
    if (type === types.previous) {
      const previous = executedOf(readPrevious(event));
      this.before = joined(this.before, previous.number === 0 ? undefined : previous);
      this.#reached = this.before;
      this.isBegun = true;
    }
    if (type === types.gtid) this.#tell(readGtid(event), offset, opened);
    if (type === types.tagged) this.#tell(readTagged(event), offset, opened);
  }

  #tell({ source, number, at }: OwnGtid, offset: number, opened: number): void {
    this.#reached = withNext(this.#reached, source, number);
    this.#each({ ...this.#reached, at, offset, gtid: `${source}:${number}` }, opened);
  }
}
