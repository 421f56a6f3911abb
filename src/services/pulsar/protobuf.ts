/** The wire format of Protocol Buffers, for the few small messages that the agent exchanges with servers. */

/** A number is sent as a varint. Text and bytes, which include embedded messages, are sent with their length. */
export type Field = readonly [number: number, value: number | bigint | string | Buffer];

const wire = { varint: 0, fixed64: 1, sized: 2, fixed32: 5 } as const;

/** A negative number takes ten bytes, as for int64. */
const varint = (value: number | bigint): Buffer => {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest >= 128n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Buffer.from([...bytes, Number(rest)]);
};

/** What comes before a field of so many bytes. */
export const sizedHead = (number: number, length: number): Buffer =>
  Buffer.concat([varint(number * 8 + wire.sized), varint(length)]);

export const encodeMessage = (...fields: readonly Field[]): Buffer =>
  Buffer.concat(
    fields.flatMap(([number, value]) => {
      if (typeof value === 'number' || typeof value === 'bigint') return [varint(number * 8), varint(value)];
      const bytes = Buffer.from(value);
      return [sizedHead(number, bytes.length), bytes];
    }),
  );

/** A decoded message. If a field is repeated, the last value counts, except in `all`. */
export interface Message {
  /** As int64. */
  integer(number: number): bigint | undefined;
  /** Empty if it is absent. */
  bytes(number: number): Buffer;
  all(number: number): readonly Buffer[];
}

/** The value and where it ends. Throws a RangeError if it is cut off. */
export const varintAt = (bytes: Buffer, start: number): readonly [value: bigint, end: number] => {
  let value = 0n;
  for (let at = start; at < start + 10; at += 1) {
    const byte = bytes.readUInt8(at);
    value |= BigInt(byte & 127) << BigInt(7 * (at - start));
    if (byte < 128) return [BigInt.asIntN(64, value), at + 1];
  }
  throw new RangeError('a number has no end');
};

/** Throws a RangeError if the bytes are no message. */
export const decodeMessage = (bytes: Buffer): Message => {
  const integers = new Map<number, bigint>();
  const sized: (readonly [number: number, value: Buffer])[] = [];
  for (let at = 0; at < bytes.length;) {
    const [tag, start] = varintAt(bytes, at);
    const number = Number(tag >> 3n);
    const type = Number(tag & 7n);
    if (type === wire.fixed64 || type === wire.fixed32) at = start + (type === wire.fixed64 ? 8 : 4);
    else if (type === wire.varint || type === wire.sized) {
      const [value, end] = varintAt(bytes, start);
      at = type === wire.varint ? end : end + Number(BigInt.asUintN(64, value));
      if (type === wire.varint) integers.set(number, value);
      else sized.push([number, bytes.subarray(end, at)]);
    } else throw new RangeError(`a field has the unknown type ${type}`);
    if (at > bytes.length) throw new RangeError('a field is cut off');
  }
  const all = (wanted: number): readonly Buffer[] =>
    sized.flatMap(([number, value]) => (number === wanted ? [value] : []));
  return {
    integer: (number) => integers.get(number),
    bytes: (number) => all(number).at(-1) ?? Buffer.alloc(0),
    all,
  };
};
