/** Reads the names and texts of a class in a jar (the ZIP format, and the constant pool of the JVM's class files). */
import { inflateRawSync } from 'node:zlib';
import { messageOf } from '../../../lib/message.ts';

const directoryEnd = Buffer.from('PK\x05\x06', 'latin1');
/** An entry of the directory begins with this, and has so many bytes before its name. */
const entryMark = 0x02014b50;
const beforeName = 46;
const deflated = 8;
const maxClassBytes = 4 * 1024 * 1024;

/** Where the directory has the file. Its name is searched for, since a jar has thousands of entries. */
const entryOf = (jar: Buffer, name: string): number | undefined => {
  const end = jar.lastIndexOf(directoryEnd);
  if (end < 0) throw new RangeError('it has no directory');
  const first = jar.readUInt32LE(end + 16) + beforeName;
  for (let found = jar.indexOf(name, first); found >= 0; found = jar.indexOf(name, found + 1)) {
    const at = found - beforeName;
    if (jar.readUInt32LE(at) === entryMark && jar.readUInt16LE(at + 28) === Buffer.byteLength(name))
      return at;
  }
  return undefined;
};

/** Extracts a file; undefined if the archive has no such file. */
const fileIn = (jar: Buffer, name: string): Buffer | undefined => {
  const at = entryOf(jar, name);
  if (at === undefined) return undefined;
  const header = jar.readUInt32LE(at + 42);
  const start = header + 30 + jar.readUInt16LE(header + 26) + jar.readUInt16LE(header + 28);
  const packed = jar.subarray(start, start + jar.readUInt32LE(at + 20));
  return jar.readUInt16LE(at + 10) === deflated
    ? inflateRawSync(packed, { maxOutputLength: maxClassBytes, chunkSize: 256 * 1024 })
    : packed;
};

const utf8 = 1;
/** By tag, the bytes that follow it. A constant of eight bytes takes two places in the pool. */
const sizes: { readonly [tag: number]: number } = {
  3: 4,
  4: 4,
  5: 8,
  6: 8,
  7: 2,
  8: 2,
  9: 4,
  10: 4,
  11: 4,
  12: 4,
  15: 3,
  16: 2,
  17: 4,
  18: 4,
  19: 2,
  20: 2,
};

/** It slices one string: the pool has thousands of texts, and each call into Buffer is slow in a process that has just started. */
const textsIn = (file: Buffer): readonly string[] => {
  const texts: string[] = [];
  const bytes = file.toString('latin1');
  for (let at = 10, left = file.readUInt16BE(8) - 1; left > 0;) {
    const tag = bytes.charCodeAt(at);
    const size = tag === utf8 ? 2 + bytes.charCodeAt(at + 1) * 256 + bytes.charCodeAt(at + 2) : sizes[tag];
    if (size === undefined || !(at + size < bytes.length))
      throw new RangeError(`it has no constant at byte ${at} of a class`);
    if (tag === utf8) texts.push(bytes.slice(at + 3, at + 1 + size));
    at += 1 + size;
    left -= tag !== utf8 && size === 8 ? 2 : 1;
  }
  return texts;
};

/** `name` is as in java/lang/String. Empty if the jar has no such class. Throws if the jar is damaged. */
export const textsOf = (jar: Buffer, name: string): readonly string[] => {
  try {
    const file = fileIn(jar, `${name}.class`);
    return file === undefined ? [] : textsIn(file);
  } catch (error) {
    throw new Error(`the jar is damaged: ${messageOf(error)}`, { cause: error });
  }
};
