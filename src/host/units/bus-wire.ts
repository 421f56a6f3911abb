/**
 * As much of D-Bus's wire format as it takes to read a few properties: calls whose arguments are strings, and replies with one
 * value. See "Message Protocol" in the D-Bus specification. Pure.
 */

export interface Call {
  readonly path: string;
  readonly interface: string;
  readonly member: string;
  readonly args: readonly string[];
}

/** Bytes are given in hex, a 64-bit number as a bigint, a job `(uo)` by its number, and a unit's commands as lines. */
export type Value = string | number | bigint | boolean | readonly string[];

export interface Reply {
  /** The serial of the call. */
  readonly to: number;
  /** Undefined for an error. */
  readonly value: Value | undefined;
}

const LITTLE_ENDIAN = 0x6c;
const METHOD_CALL = 1;
const METHOD_RETURN = 2;
const ERROR = 3;
const field = { path: 1, interface: 2, member: 3, replySerial: 5, signature: 8 } as const;
/** Bytes before the fields of a header. */
const FIXED = 16;
/** Bytes of the longest message that is taken. */
const LONGEST = 4 * 1024 * 1024;

const aligned = (at: number, to: number): number => Math.ceil(at / to) * to;

/** Writes into zeroed space, and returns the end. */
const putString = (into: Buffer, from: number, text: string): number => {
  const at = aligned(from, 4);
  const length = into.write(text, at + 4);
  into.writeUInt32LE(length, at);
  return at + 4 + length + 1;
};

const putField = (into: Buffer, from: number, code: number, type: string): number => {
  const at = aligned(from, 8);
  into.write(`${String.fromCharCode(code)}\x01${type}`, at, 'latin1');
  return at + 4;
};

/** `serial` counts from 1. */
export const encodeCall = ({ path, interface: face, member, args }: Call, serial: number): Buffer => {
  const room = [path, face, member, ...args].reduce((sum, text) => sum + Buffer.byteLength(text) + 16, 48);
  const into = Buffer.alloc(room);
  let at = putString(into, putField(into, FIXED, field.path, 'o'), path);
  at = putString(into, putField(into, at, field.interface, 's'), face);
  at = putString(into, putField(into, at, field.member, 's'), member);
  at = putField(into, at, field.signature, 'g');
  at += into.write(`${String.fromCharCode(args.length)}${'s'.repeat(args.length)}`, at, 'latin1') + 1;
  const body = aligned(at, 8);
  const end = args.reduce((from, arg) => putString(into, from, arg), body);
  into.set([LITTLE_ENDIAN, METHOD_CALL, 0, 1]);
  into.writeUInt32LE(end - body, 4);
  into.writeUInt32LE(serial, 8);
  into.writeUInt32LE(at - FIXED, 12);
  return into.subarray(0, end);
};

class Reader {
  at = FIXED;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** Returns where the next `size` bytes begin, and moves past them. */
  take(size: number, alignment = 1): number {
    const from = aligned(this.at, alignment);
    this.at = from + size;
    if (this.at > this.#bytes.length) throw new Error('D-Bus: a message ends too early');
    return from;
  }

  byte(): number {
    return this.#bytes.readUInt8(this.take(1));
  }

  number(): number {
    return this.#bytes.readUInt32LE(this.take(4, 4));
  }

  #text(length: number): string {
    return this.#bytes.toString('utf8', this.take(length + 1), this.at - 1);
  }

  /** An array. */
  #list(alignment: number, item: () => string): readonly string[] {
    const length = this.number();
    const items: string[] = [];
    for (const end = this.take(0, alignment) + length; this.at < end;) items.push(item());
    return items;
  }

  /** Path, arguments, whether a failure is ignored, and the times, pid and status of its last run. */
  #command(): string {
    this.take(0, 8);
    this.value('s');
    const argv = this.#list(4, () => this.#text(this.number()));
    this.value('b');
    this.take(4 * 8 + 3 * 4, 8);
    return argv.join(' ');
  }

  value(type: string): Value {
    if (type === 's' || type === 'o') return this.#text(this.number());
    if (type === 'g') return this.#text(this.byte());
    if (type === 'u') return this.number();
    if (type === 'b') return this.number() !== 0;
    if (type === 't') return this.#bytes.readBigUInt64LE(this.take(8, 8));
    if (type === 'ay') return this.#bytes.toString('hex', this.take(this.number()), this.at);
    if (type === '(uo)') return this.#bytes.readUInt32LE(this.take(4, 8));
    if (type === 'a(sasbttttuii)') return this.#list(8, () => this.#command());
    throw new Error(`D-Bus: a value of type ${type} is not understood`);
  }

  variant(): Value {
    return this.value(this.#text(this.byte()));
  }
}

/** The length of the message with which `bytes` begin. Undefined until all of it is there. */
export const wholeLength = (bytes: Buffer): number | undefined => {
  if (bytes.length < FIXED) return undefined;
  if (bytes[0] !== LITTLE_ENDIAN) throw new Error('D-Bus: no little-endian message');
  const length = aligned(FIXED + bytes.readUInt32LE(12), 8) + bytes.readUInt32LE(4);
  if (length > LONGEST) throw new Error('D-Bus: a message is too long');
  return length <= bytes.length ? length : undefined;
};

/** Undefined for a message that is no reply, such as a signal. Throws on what it does not understand. */
export const decodeReply = (message: Buffer): Reply | undefined => {
  if (message[1] !== METHOD_RETURN && message[1] !== ERROR) return undefined;
  const reader = new Reader(message);
  const fields = new Map<number, Value>();
  for (const end = FIXED + message.readUInt32LE(12); reader.at < end;)
    fields.set(message.readUInt8(reader.take(1, 8)), reader.variant());
  const to = fields.get(field.replySerial);
  if (typeof to !== 'number') throw new Error('D-Bus: a reply names no call');
  if (message[1] === ERROR) return { to, value: undefined };
  reader.take(0, 8);
  const type = String(fields.get(field.signature));
  return { to, value: type === 'v' ? reader.variant() : reader.value(type) };
};
