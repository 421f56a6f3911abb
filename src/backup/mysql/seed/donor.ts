/**
 * The donor's side of a MariaDB data copy: streams one run of the backup tool over one connection. The final message is sent
 * only if both the run and the transfer succeeded.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex, Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { loginOptions } from '../../../host/sql/login-options.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { UntrustedLink } from '../../../model/errors.ts';
import { shareHere } from '../../runner/share.ts';
import { gathered } from '../codec/bytes.ts';
import { backUpMariadb } from '../servers/mariadb/back-up.ts';
import { checkDataLinks } from '../servers/mariadb/data-links.ts';
import type { MariadbPrograms } from '../servers/mariadb/programs.ts';
import { sizeOfData } from '../servers/mariadb/size.ts';
import { dataHead, encodeMessage, framesIn, pieceBytes } from './frames.ts';
import { firstEvent } from './wire.ts';

/** Heartbeat interval, ms. The backup tool sends nothing while it waits for a lock. */
const aliveMs = 5_000;
/** Query timeout, ms. */
const questionMs = 10_000;

export interface GiveInput {
  readonly to: Duplex;
  /** The server's local socket. */
  readonly socket: string;
  readonly sql: Sql;
  /** Rate limit; absent or 0 for none. */
  readonly bytesPerSecond?: number;
  readonly signal: AbortSignal;
  readonly programs?: MariadbPrograms;
}

const question = [
  'SELECT @@version AS version, @@global.gtid_binlog_state AS state, @@datadir AS datadir',
] as const;

const ask = async ({ sql, socket, signal }: GiveInput) => {
  const [rows] = await sql.query({ socket }, [question], { signal, deadlineMs: questionMs });
  const { version, state, datadir } = rows?.[0] ?? {};
  return {
    version: String(version),
    state: String(state).replaceAll(/\s/g, ''),
    datadir: String(datadir).replace(/\/$/, ''),
  };
};

/** A rate limiter: resolves when `bytes` more may be sent. A rate of 0 means no limit. Idle time earns no burst. */
const pacer = (bytesPerSecond: number): ((bytes: number) => Promise<void>) => {
  let free = 0;
  return async (bytes) => {
    if (bytesPerSecond === 0) return;
    const now = performance.now();
    const wait = free - now;
    free = Math.max(free, now) + (bytes / bytesPerSecond) * 1_000;
    if (wait > 0) await sleep(wait);
  };
};

/** Returns the number of bytes sent. Back-pressure from the connection slows the backup tool. */
const send = async (data: Readable, to: Duplex, bytesPerSecond: number): Promise<number> => {
  const pace = pacer(bytesPerSecond);
  let bytes = 0;
  for await (const chunk of gathered(data, pieceBytes)) {
    bytes += chunk.length;
    await pace(chunk.length);
    if (to.destroyed) break;
    to.write(dataHead(chunk.length));
    if (!to.write(chunk)) await firstEvent(to, 'drain', 'close');
  }
  if (to.destroyed) throw new Error('the other host hung up');
  return bytes;
};

const copy = async (input: GiveInput, scratch: string): Promise<void> => {
  const { to, socket, signal, programs, bytesPerSecond = 0 } = input;
  const backup = backUpMariadb({
    socket,
    login: await loginOptions(input.sql, socket, { signal, deadlineMs: questionMs }),
    scratch: join(scratch, 'tool'),
    // The redo log shares a limited stream with the readers, and must not fall behind.
    streams: bytesPerSecond === 0 ? (await shareHere('serving')).streams : 1,
    signal,
    ...(programs === undefined ? {} : { programs }),
  });
  const gone = (): void => void backup.output.destroy(new Error('the other host hung up'));
  to.once('close', gone);
  try {
    const bytes = await send(backup.output, to, bytesPerSecond);
    const { state } = await ask(input);
    to.write(encodeMessage({ complete: true, bytes, position: backup.position(), state }));
  } finally {
    to.off('close', gone);
  }
};

const isWanted = async (to: Duplex): Promise<boolean> => {
  const frames = framesIn(to.iterator({ destroyOnReturn: false }));
  const { value } = await frames.next();
  await frames.return();
  // The recipient sends nothing more, but a paused stream would not notice the end of the connection.
  to.resume();
  return value?.kind === 'message' && value.message['take'] === true;
};

/** Rejects when the copy is unusable. The recipient is then sent the reason, if it is still connected. */
export const giveCopy = async (input: GiveInput): Promise<void> => {
  const { to } = input;
  // The next read or write sees the error. Until then it must not crash the process.
  to.on('error', () => undefined);
  const alive = setInterval(() => to.write(encodeMessage({})), aliveMs);
  const scratch = await mkdtemp(join(tmpdir(), 'hostkeel-copy-'));
  try {
    // What the recipient must know before it accepts the copy.
    const { version, state, datadir } = await ask(input);
    await checkDataLinks(datadir);
    const { sent, needed } = await sizeOfData(datadir);
    to.write(encodeMessage({ v: 1, kind: 'mariadb', version, state, bytes: sent, needed }));
    if (!(await isWanted(to))) throw new Error('the other host declined');
    await copy(input, scratch);
  } catch (error) {
    const remedy = error instanceof UntrustedLink ? `; on that host, ${error.remedy}` : '';
    if (!to.destroyed) to.write(encodeMessage({ failed: `${messageOf(error)}${remedy}` }));
    throw error;
  } finally {
    clearInterval(alive);
    await rm(scratch, { recursive: true, force: true });
    if (!to.destroyed) await new Promise<void>((resolve) => to.end(resolve));
  }
};
