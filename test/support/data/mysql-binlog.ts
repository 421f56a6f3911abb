/** Binary logs of MySQL, made of the events that count. */
import { type GtidSet, parseGtidSet } from '../../../src/lib/gtid-set.ts';
import { event, magic, other } from './binlog.ts';

const long = (value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
};

const uuidBytes = (uuid: string): Buffer => Buffer.from(uuid.replaceAll('-', ''), 'hex');

const previous = (set: GtidSet): Buffer =>
  event(
    35,
    Buffer.concat([
      long(set.size),
      ...[...set].flatMap(([uuid, intervals]) => [
        uuidBytes(uuid),
        long(intervals.length),
        ...intervals.flatMap(([from, to]) => [long(from), long(to + 1)]),
      ]),
    ]),
  );

/** `at`: s since 1970, when it was committed. `copied`: by a replica, an hour later. */
const transaction = (gtid: string, at: number, copied = false): Buffer => {
  const [uuid = '', number] = gtid.split(':');
  const time = (seconds: number, mark = 0): Buffer => {
    const bytes = Buffer.alloc(7);
    bytes.writeUIntLE((seconds * 1_000_000) % 2 ** 48, 0, 6);
    bytes[6] = Math.floor((seconds * 1_000_000) / 2 ** 48) + mark;
    return bytes;
  };
  const times = copied ? [time(at + 3_600, 0x80), time(at)] : [time(at), Buffer.alloc(7)];
  const fixed = [Buffer.alloc(1), uuidBytes(uuid), long(Number(number)), Buffer.alloc(17)];
  // The header's time is that of a statement.
  return event(33, Buffer.concat([...fixed, ...times]), at - 60);
};

/** `before`: a set, as the server writes it; each of the others is one transaction, a second after the one before it. */
export const mysqlLog = (before: string, from: number, gtids: readonly string[], copied = false): Buffer =>
  Buffer.concat([
    magic,
    other,
    previous(parseGtidSet(before) ?? new Map()),
    ...gtids.flatMap((gtid, n) => [transaction(gtid, from + n, copied), other]),
  ]);
