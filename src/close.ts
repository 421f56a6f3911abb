/**
 * Fences a server whose lease has expired while no agent runs. The launcher starts this program for hostkeel-close.service, and
 * closes its standard input when the lease expires. It needs no configuration: the lease file has all that fencing needs. It
 * prints "<code> <line>" for the launcher, which kills the server itself unless the code is 0.
 *
 * With a process id as its second argument, it fences that server at once, because its unit is being stopped.
 */

import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { serverKiller } from './guard/fence/kill.ts';
import { type FencePorts, type FenceResult, fenceServer } from './guard/fence/server.ts';
import { sqlFence } from './guard/fence/sql.ts';
import { withStopFence } from './guard/fence/stop.ts';
import { systemGate } from './guard/gate/system.ts';
import { tmpfsLease } from './guard/lease-file/tmpfs.ts';
import { systemClock } from './host/clock/system.ts';
import { markFenced } from './host/events/fence-marks.ts';
import { systemProcesses } from './host/processes/system.ts';
import { mysql2Sql } from './host/sql/mysql2.ts';
import { systemdUnits } from './host/units/systemd.ts';
import { enforcement, type Guarded } from './model/lease.ts';
import { runtimeDirectory } from './model/places.ts';
import { fenceTime, unrenewed } from './protocol/lease/terms.ts';

/** Deadlines before a stop, ms: for the semi-sync query, and for fencing. Generous, because a kill costs a crash recovery. */
const askMs = 2_000;
const stopMs = 10_000;

/**
 * Fences a primary before its unit stops it, if its commits wait for replicas: at SIGTERM, MySQL answers all waiting commits with
 * OK, and MariaDB some (the fencing rule in docs/internals/protocol.md). Undefined for any other server.
 */
const fenceBeforeStop = async (guarded: Guarded, ports: FencePorts): Promise<FenceResult | undefined> => {
  const limits = { signal: new AbortController().signal, deadlineMs: askMs };
  // Waiting commits may have used up the server's connections.
  const waits = await ports.fence.awaitsReplicas(guarded, limits).catch(() => guarded.semiSync === true);
  return waits ? fenceServer(guarded, ports, stopMs) : undefined;
};

/** The deadline for fencing, ms. The launcher kills the server at the end of the grace, whatever this program does. */
const fenceMs = ({ mayLapse }: Guarded): number => (mayLapse ? enforcement.fenceMs : enforcement.graceMs);
/** Lifting the gate takes no longer than this from the lease's end, so that the answer comes within the grace; ms. */
const answerMs = ({ mayLapse }: Guarded): number =>
  (mayLapse ? enforcement.lapsing : enforcement).graceMs - 150;
const warmUpMs = 1_400;

type Answer = readonly [code: 0 | 1, line: string];

const runtime = process.argv[2] ?? runtimeDirectory;
const file = tmpfsLease(runtime);
const clock = systemClock();
const sql = mysql2Sql(clock);
const fence = sqlFence(sql);

/** Loads the SQL client in advance. On a busy machine, loading would use up the deadline, and a healthy server would be killed. */
const warmUp = async (): Promise<void> => {
  const { socket, stop } = file.read()?.guarded ?? {};
  const limits = { signal: new AbortController().signal, deadlineMs: warmUpMs };
  if (socket !== undefined && stop === undefined) await sql.query({ socket }, [['SELECT 1']], limits);
};

/** Fences the server, unless its lease was renewed or removed meanwhile. */
const fenceExpired = async (): Promise<Answer> => {
  const since = clock.now();
  const lease = file.read();
  if (lease === undefined)
    return file.left() === undefined
      ? [0, 'there is no lease any more: the agent has already fenced the server']
      : [1, 'the lease file cannot be parsed'];
  const { guarded, end } = lease;
  const { service, epoch, start, note } = guarded;
  // Only an agent's renewal counts here: after that of hostkeel.renew.service, nothing else would fence the server.
  if (since.mono < fenceTime(end, guarded))
    return [0, `${service} stays writable: its lease for epoch ${epoch} was renewed`];
  const processes = systemProcesses();
  const units = systemdUnits(processes, clock);
  const ports = {
    clock,
    fence: withStopFence(fence, { clock, units, processes }, () =>
      markFenced(runtime, guarded, { by: 'stop', cause: 'unattended' }),
    ),
    kill: serverKiller(units, processes, undefined, () =>
      markFenced(runtime, guarded, { by: 'kill', cause: 'unattended' }),
    ),
  };
  // The agent's chain, because that agent is gone.
  const gate = systemGate('agent', { clock, processes });
  const ended = gate.shut(gate.asAgentKept({ ...guarded, open: true }));
  if (guarded.mayLapse) await ended;
  const { by, because, ms, wasOpen } = await fenceServer(guarded, ports, fenceMs(guarded));
  const why = unrenewed(Math.max(0, since.mono - Math.max(end, file.renewal()?.end ?? 0)));
  if (by === 'nothing') return [1, `${service} could not be fenced: ${because}; ${why}`];
  // The agent may reactivate only a server that it fenced, not one that an operator had made read-only.
  if (by === 'read_only' && wasOpen)
    file.leaveClosed({ epoch, start, note, since: since.wall, because: why });
  const lifted = gate.lift(() => file.read()?.end === end);
  await Promise.race([lifted, sleep(Math.max(0, since.mono + answerMs(guarded) - clock.now().mono))]);
  const how = because === '' ? by : `${by} (${because})`;
  return [0, `${service} was fenced in ${ms} ms by ${how}: ${why}`];
};

const afterLease = async (): Promise<Answer> => {
  // Not awaited: the server may hang.
  warmUp().catch(() => undefined);
  // The launcher closes standard input when the lease expires.
  await once(process.stdin.resume(), 'end');
  return fenceExpired();
};

/** Kills by pid, because `systemctl kill` would also hit this process, which runs in the server's unit. */
const beforeStop = async (pid: number): Promise<Answer> => {
  const guarded = file.read()?.guarded;
  if (guarded === undefined) return [1, 'the lease file is missing or cannot be parsed'];
  const kill = async (): Promise<void> => void process.kill(pid, 'SIGKILL');
  const fenced = await fenceBeforeStop(guarded, { clock, fence, kill });
  if (fenced === undefined) return [0, ''];
  const { by, because, ms } = fenced;
  if (by === 'nothing') return [1, `${guarded.service} could not be fenced: ${because}`];
  const how = because === '' ? by : `${by} (${because})`;
  return [
    0,
    `${guarded.service} was fenced in ${ms} ms by ${how}: its commits wait for replicas, and it is being stopped`,
  ];
};

const stopping = process.argv[3];
const [code, line] = await (stopping === undefined ? afterLease() : beforeStop(Number(stopping)));
// If the lease was renewed, the launcher has exited and the pipe is closed.
process.stdout.on('error', () => undefined);
process.stdout.write(`${code} ${line.replaceAll('\n', ' ')}\n`, () => process.exit(code));
