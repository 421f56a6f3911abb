/**
 * Closes the server whose lease is over while no agent is there to do it: started by the launcher for
 * hostkeel-close.service, which closes its standard input at the lease's end. It needs no configuration: what closing takes
 * stands with the lease. The launcher reads "<code> <line>" from it: 0 when nobody can write any more, else it kills the server itself.
 */
import { readFileSync, writeSync } from 'node:fs';
import { serverKiller } from './compose/kill.ts';
import { climb } from './failover/ladder.ts';
import { unrenewed } from './failover/lease.ts';
import { systemClock } from './host/clock/system.ts';
import { tmpfsLease } from './host/lease/tmpfs.ts';
import { systemProcesses } from './host/processes/system.ts';
import { mysql2Sql } from './host/sql/mysql2.ts';
import { systemdUnits } from './host/units/systemd.ts';
import { runtimeDirectory } from './model/places.ts';

/** F without the time that this program takes to start and the launcher to kill the server in its place, ms. */
const closeMs = 1_200;

/** The lease at the runtime directory's path is over: climbs, and answers what came of it. */
const close = async (runtime: string): Promise<readonly [code: 0 | 1, line: string]> => {
  const file = tmpfsLease(runtime);
  const clock = systemClock();
  const since = clock.now();
  const lease = file.read();
  if (lease === undefined)
    return file.left() === undefined
      ? [0, 'there is no lease any more: the agent has closed the server itself']
      : [1, 'the lease cannot be understood'];
  const { guarded, end } = lease;
  const { service, epoch, start, note } = guarded;
  if (since.mono < end) return [0, `${service} stays open: its lease for epoch ${epoch} was renewed`];
  const processes = systemProcesses();
  const ports = {
    clock,
    sql: mysql2Sql(clock),
    kill: serverKiller(systemdUnits(processes, clock), processes),
  };
  const { by, because, ms, wasOpen } = await climb(guarded, ports, closeMs);
  const why = unrenewed(since.mono - end);
  if (by === 'nothing') return [1, `${service} could not be closed: ${because}; ${why}`];
  // What somebody else had closed is not the agent's to open again.
  if (by === 'read_only' && wasOpen)
    file.leaveClosed({ epoch, start, note, since: since.wall, because: why });
  const how = because === '' ? by : `${by} (${because})`;
  return [0, `${service} was closed in ${ms} ms by ${how}: ${why}`];
};

// To its end, which is the lease's.
readFileSync(0);
const [code, line] = await close(process.argv[2] ?? runtimeDirectory);
writeSync(1, `${code} ${line.replaceAll('\n', ' ')}\n`);
process.exit(code);
