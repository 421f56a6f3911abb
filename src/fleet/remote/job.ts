/** Runs a program on hosts at most once, and brings back its exit code and all of its output. */
import { createHash, randomUUID } from 'node:crypto';
import { createReadStream, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { replyBytes } from '../files/carrier.ts';
import { type Download, download } from '../files/download.ts';
import type { Fleet, Order } from '../port.ts';
import { dispatch, type Miss, type Reply, spool } from './dispatch.ts';
import { type Job, scriptOf, stopScript } from './job-script.ts';

export interface Piece {
  readonly stream: 'stdout' | 'stderr';
  readonly bytes: Buffer;
}

export interface Result {
  /** Absent if the program did not run to completion. */
  readonly code?: number;
  /** Why the exit code or the output is missing. */
  readonly miss?: Miss;
  /** All of stdout, then all of stderr. Can be read until the function that got it returns. */
  readonly output: () => AsyncIterable<Piece>;
}

async function* piecesOf(packed: Readable, stdoutBytes: number): AsyncIterable<Piece> {
  let left = stdoutBytes;
  // An error of either stream ends the loop below.
  for await (const bytes of pipeline(packed, createGunzip(), () => undefined) as AsyncIterable<Buffer>) {
    if (left > 0) yield { stream: 'stdout', bytes: bytes.subarray(0, left) };
    if (bytes.length > left) yield { stream: 'stderr', bytes: bytes.subarray(left) };
    left = Math.max(0, left - bytes.length);
  }
}

const withoutOutput = (miss: Miss): Result => ({ miss, output: () => Readable.from([]) });

const restarted: Miss = {
  kind: 'failed',
  because: 'the command started and was interrupted, perhaps by a reboot',
};

export interface JobSummary {
  readonly end: Omit<Result, 'output'>;
  readonly stdoutBytes: number;
  readonly bytes: number;
  readonly sha256: string;
  /** Undefined if the output is too long for a reply. */
  readonly inline: Buffer | undefined;
}

export const parseJobSummary = (text: string, cut: Miss): JobSummary | undefined => {
  const [, code, out, size, sha256, data = ''] =
    /^(\d+|-) (\d+) (\d+) ([0-9a-f]{64})\n(.*)$/.exec(text) ?? [];
  if (sha256 === undefined) return undefined;
  const inline = Number(size) > replyBytes ? undefined : Buffer.from(data, 'base64');
  if (inline !== undefined && createHash('sha256').update(inline).digest('hex') !== sha256) return undefined;
  const end = code === '-' ? { miss: cut } : { code: Number(code) };
  return { end, stdoutBytes: Number(out), bytes: Number(size), sha256, inline };
};

type TakeResult = (id: string, result: Result) => Promise<void> | void;

/** Long outputs are fetched when all hosts have ended, so that one command reads the same part on 50 of them. */
const fetchLong = async (
  fleet: Fleet,
  folder: string,
  long: ReadonlyMap<string, JobSummary>,
  take: TakeResult,
) => {
  using local = mkdtempDisposableSync(join(tmpdir(), 'hostkeel-output-'));
  const wanted = [...long].map(
    ([id, { bytes, sha256 }]): Download => ({ id, bytes, sha256, file: join(local.path, id) }),
  );
  const misses = await download(fleet, `${folder}/output`, wanted);
  for (const [id, { end, stdoutBytes }] of long) {
    const miss = misses.get(id);
    const because = `its output stays in ${folder}/output on the host (gzip): ${miss?.because}`;
    const output = () => piecesOf(createReadStream(join(local.path, id)), stdoutBytes);
    await take(
      id,
      miss === undefined ? { ...end, output } : { ...end, ...withoutOutput({ ...miss, because }) },
    );
  }
  const fetched = [...long.keys()].filter((id) => !misses.has(id));
  const cleanup = {
    script: `rm -f ${folder}/output`,
    seconds: 60,
    comment: 'hostkeel: remove fetched output',
  };
  await dispatch(fleet, fetched, cleanup, () => undefined);
};

/** Calls `take` once for each host. A program that was killed at its time limit still has its output. */
export const runJob = async (
  fleet: Fleet,
  ids: readonly string[],
  job: Job,
  take: TakeResult,
): Promise<void> => {
  const folder = `${spool}/job-${job.name ?? randomUUID()}`;
  const order: Order = { script: scriptOf(job, folder, true), seconds: job.seconds, comment: job.comment };
  const long = new Map<string, JobSummary>();
  const killed = new Map<string, Miss>();
  const read = (id: string, reply: Reply): Promise<void> | void => {
    if (reply.kind !== 'replied') return take(id, withoutOutput(killed.get(id) ?? reply));
    const summary = parseJobSummary(reply.text, killed.get(id) ?? restarted);
    if (summary === undefined)
      return take(id, withoutOutput({ kind: 'lost', because: 'its reply is damaged' }));
    const { inline, end, stdoutBytes } = summary;
    if (inline === undefined) return void long.set(id, summary);
    return take(id, { ...end, output: () => piecesOf(Readable.from([inline]), stdoutBytes) });
  };
  const cancelled: string[] = [];
  await dispatch(fleet, ids, order, (id, reply) => {
    if (reply.kind === 'cancelled' && !job.isReading) cancelled.push(id);
    return reply.kind === 'timed-out' && !job.isReading ? void killed.set(id, reply) : read(id, reply);
  });
  // After a lost answer of AWS a job was sent twice, and only the second command's id is known.
  const stop = { script: stopScript(folder), seconds: 30, comment: 'hostkeel: stop a job' };
  await dispatch({ ...fleet, signal: AbortSignal.timeout(10_000) }, cancelled, stop, () => undefined);
  await dispatch(
    fleet,
    [...killed.keys()],
    { ...order, script: scriptOf(job, folder, false), seconds: 600 },
    read,
  );
  if (long.size > 0) await fetchLong(fleet, folder, long, take);
};

/** What is read into memory of one host's output. */
export const mostTextBytes = 64 * 1024 ** 2;

/** Undefined if there is more than `mostTextBytes`. */
export const textOf = async ({ output }: Result): Promise<{ stdout: string; stderr: string } | undefined> => {
  const pieces: { stdout: Buffer[]; stderr: Buffer[] } = { stdout: [], stderr: [] };
  let size = 0;
  for await (const { stream, bytes } of output()) {
    size += bytes.length;
    if (size > mostTextBytes) return undefined;
    pieces[stream].push(bytes);
  }
  return { stdout: Buffer.concat(pieces.stdout).toString(), stderr: Buffer.concat(pieces.stderr).toString() };
};
