/** Reads the newest binary log of a former primary that has crashed and has not started again. I/O, reading only. */

import { setTimeout as sleep } from 'node:timers/promises';
import { isInUse, TailScan } from '../../../binlog/tail.ts';
import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { UnitState } from '../../../model/units.ts';
import { perServer } from '../../common/per-server.ts';
import { isUnattached } from '../../common/replication/notes.ts';
import type { Crash, Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { changedAfter, readAriaLog } from './aria-log.ts';
import { failoverProgress, isCutOff } from './failover-outlook.ts';
import { restartHoldFile } from './restart-script.ts';
import { findUnlogged, queueingMs } from './unlogged.ts';

interface Memory {
  /** The log, and when it was last written. */
  readonly key: string;
  readonly reading: Promise<void>;
  tail?: Crash['tail'] | 'closed';
  contactSince: number;
  progress?: string;
}

const memoryOf = perServer<{ last?: Memory }>(() => ({}));

/** A pass waits this long for the reading, ms. A gigabyte takes several passes. */
const patienceMs = 200;

const readTail = async (
  files: Files,
  log: string,
  dialect: Observed['dialect'],
  unloggedFile: () => Promise<string | undefined>,
) => {
  let scan: TailScan | undefined;
  for await (const piece of files.pieces(log)) {
    if (scan === undefined && !isInUse(piece)) break;
    scan ??= new TailScan(dialect);
    scan.feed(piece);
  }
  if (scan === undefined) return 'closed' as const;
  const unlogged = await unloggedFile();
  return unlogged === undefined ? scan.end() : { unlogged };
};

/** The server has no process, and gets none before the agent allows it. */
const staysDown = ({ active, sub }: UnitState, isHeld: boolean): boolean =>
  ['inactive', 'failed'].includes(active) ||
  (isHeld && (sub === 'start-pre' || sub.startsWith('auto-restart')));

const newestLog = (entries: readonly string[]): string | undefined =>
  entries
    .filter((name) => /^binlog\.\d{6,}$/.test(name))
    .toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1))
    .at(-1);

/** Never throws. */
export const observeCrash = async (
  { service, options }: { readonly service: string; readonly options: MysqlOptions },
  base: BaseFacts,
  { files, sql }: ServicePorts,
  { dialect, unit, datadir, server }: Pick<Observed, 'dialect' | 'unit' | 'datadir' | 'server'>,
): Promise<Pick<Observed, 'restartHeld' | 'crash' | 'ariaLog'>> => {
  const isHeld = await files.exists(restartHoldFile).catch(() => false);
  const held = isHeld ? { restartHeld: true as const } : {};
  const entries = lastKnown(datadir)?.value.entries ?? [];
  const name = newestLog(entries);
  const aria = () => readAriaLog(files, options.datadir, entries);
  const isDown = unit.kind === 'known' && staysDown(unit.value, isHeld);
  const memory = memoryOf(sql, options.socket);
  if (server.kind === 'known') {
    delete memory.last;
    const ariaLog = isHeld ? await aria().catch(() => undefined) : undefined;
    return { ...held, ...(ariaLog && { ariaLog }) };
  }
  if (!isDown || name === undefined || !isUnattached(base, service)) return held;
  const log = `${options.datadir}/${name}`;
  const loggedAt = (await files.changedAt(log).catch(() => undefined)) ?? 0;
  const key = `${log} ${loggedAt}`;
  if (memory.last?.key !== key) {
    const unloggedFile = async () =>
      (await findUnlogged(files, options.datadir, loggedAt)) ??
      changedAfter(loggedAt - queueingMs, await aria(), service, base);
    const reading = readTail(files, log, dialect, unloggedFile)
      .catch((error: unknown) => ({ unreadable: messageOf(error) }))
      .then((tail) => {
        next.tail = tail;
      });
    const next: Memory = { key, reading, contactSince: base.at.mono };
    memory.last = next;
    await Promise.race([reading, sleep(patienceMs)]);
  }
  const progress = failoverProgress(service, base);
  if (isCutOff(base) || progress !== memory.last.progress) memory.last.contactSince = base.at.mono;
  memory.last.progress = progress;
  const { tail, contactSince } = memory.last;
  return tail === 'closed' ? held : { ...held, crash: { log, contactSince, ...(tail && { tail }) } };
};
