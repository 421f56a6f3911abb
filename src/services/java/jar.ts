/** Reads the names and texts of a class in a jar (the ZIP format, and the constant pool of the JVM's class files). */
import { inflateRawSync } from 'node:zlib';
import { messageOf } from '../../lib/message.ts';

const directoryEnd = Buffer.from('PK\x05\x06', 'latin1');
const deflated = 8;
const maxClassBytes = 4 * 1024 * 1024;

/** Undefined if the archive has no such file. */
const fileIn = (jar: Buffer, name: string): Buffer | undefined => {
  const end = jar.lastIndexOf(directoryEnd);
  if (end < 0) throw new RangeError('it has no directory');
  const wanted = Buffer.from(name);
  let at = jar.readUInt32LE(end + 16);
  for (let left = jar.readUInt16LE(end + 10); left > 0; left -= 1) {
    const afterName = at + 46 + jar.readUInt16LE(at + 28);
    if (jar.subarray(at + 46, afterName).equals(wanted)) {
      const header = jar.readUInt32LE(at + 42);
      const start = header + 30 + jar.readUInt16LE(header + 26) + jar.readUInt16LE(header + 28);
      const packed = jar.subarray(start, start + jar.readUInt32LE(at + 20));
      return jar.readUInt16LE(at + 10) === deflated
        ? inflateRawSync(packed, { maxOutputLength: maxClassBytes })
        : packed;
    }
    at = afterName + jar.readUInt16LE(at + 30) + jar.readUInt16LE(at + 32);
  }
  return undefined;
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

const textsIn = (file: Buffer): readonly string[] => {
  const texts: string[] = [];
  for (let [at, left] = [10, file.readUInt16BE(8) - 1]; left > 0; ) {
    const tag = file.readUInt8(at);
    const size = tag === utf8 ? 2 + file.readUInt16BE(at + 1) : sizes[tag];
    if (size === undefined) throw new RangeError(`a constant has the unknown tag ${tag}`);
    if (tag === utf8) texts.push(file.toString('latin1', at + 3, at + 1 + size));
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
