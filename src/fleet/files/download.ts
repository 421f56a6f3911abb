/** Fetches one path from many hosts, part by part, and resumes where an earlier attempt stopped. */
import { closeSync, constants, openSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { Fleet } from '../port.ts';
import { allEnded, type Miss } from '../remote/dispatch.ts';
import { carrierFor, digestOfFile, partsAtOnce } from './carrier.ts';

/** The first `bytes` of the host's file, so that a log which grows meanwhile still has its digest. */
export interface Download {
  readonly id: string;
  readonly bytes: number;
  readonly sha256: string;
  /** The local file. The download resumes after its existing content. */
  readonly file: string;
}

/** Called with bytes that have arrived, or that an earlier attempt left. */
export type Advance = (bytes: number, wasThere?: boolean) => void;

const writeAt = async (file: string, bytes: Buffer, offset: number): Promise<void> => {
  await using handle = await open(file, 'r+');
  for (let done = 0; done < bytes.length;)
    done += (await handle.write(bytes, done, bytes.length - done, offset + done)).bytesWritten;
};

/** The parts of a round arrive in any order, so the last round that was begun may have holes. */
const resumeAt = ({ file, bytes }: Download, roundBytes: number): number => {
  closeSync(openSync(file, constants.O_CREAT | constants.O_WRONLY, 0o600));
  const size = Math.min(statSync(file).size, bytes);
  const offset = Math.max(0, Math.ceil(size / roundBytes) - 1) * roundBytes;
  truncateSync(file, offset);
  return offset;
};

const changed: Miss = { kind: 'failed', because: 'the file changed on the host while it was read' };

const fetchAll = async (fleet: Fleet, path: string, wanted: readonly Download[], advance: Advance) => {
  const most = wanted.reduce((size, { bytes }) => Math.max(size, bytes), 0);
  const carrier = carrierFor(fleet, most);
  const roundBytes = partsAtOnce * carrier.pullBytes;
  const byId = new Map(wanted.map((one) => [one.id, { ...one, from: resumeAt(one, roundBytes) }]));
  const misses = new Map<string, Miss>();
  for (const { from } of byId.values()) advance(from, true);
  const fetchPart = (offset: number): Promise<void> => {
    const due = [...byId.values()].filter(
      ({ id, from, bytes }) => !misses.has(id) && from <= offset && offset < bytes,
    );
    return carrier.read(
      due.map(({ id }) => id),
      { path, offset },
      async (id, part) => {
        const one = byId.get(id);
        if (one === undefined) return;
        if (!Buffer.isBuffer(part)) return void misses.set(id, part);
        const length = Math.min(carrier.pullBytes, one.bytes - offset);
        if (part.length < length) return void misses.set(id, changed);
        await writeAt(one.file, part.subarray(0, length), offset);
        advance(length);
      },
    );
  };
  for (let round = 0; round < most; round += roundBytes)
    await allEnded(Array.from({ length: partsAtOnce }, (_, n) => fetchPart(round + n * carrier.pullBytes)));
  const wrong: Download[] = [];
  for (const one of byId.values())
    if (!misses.has(one.id) && (await digestOfFile(one.file)) !== one.sha256) wrong.push(one);
  return { misses, wrong };
};

/** Downloads and verifies the files. Returns the reason for each host whose file is incomplete. */
export const download = async (
  fleet: Fleet,
  path: string,
  wanted: readonly Download[],
  advance: Advance = () => undefined,
): Promise<ReadonlyMap<string, Miss>> => {
  const first = await fetchAll(fleet, path, wanted, advance);
  // What an earlier attempt left may have been damaged.
  for (const { file } of first.wrong) writeFileSync(file, '');
  const second = await fetchAll(fleet, path, first.wrong, () => undefined);
  for (const { file } of second.wrong) rmSync(file);
  return new Map([
    ...first.misses,
    ...second.misses,
    ...second.wrong.map(({ id }) => [id, changed] as const),
  ]);
};
