/** The watcher's process in a bed's network: polls every host and writes one JSON line per sample. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { flushCompileCache } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { attachBed, type Host } from '../bed/index.ts';
import { driverOf } from '../database/index.ts';
import { primaryProbe } from './primary-probe.ts';
import { raftProbe } from './raft-probe.ts';
import {
  closed,
  defaultIntervalMs,
  mono,
  off,
  outsideHost,
  primaryIntervalMs,
  raftIntervalMs,
  type Sample,
  type SampleResult,
  type Target,
  type WatchOptions,
} from './sample.ts';
import { knock, shutCode } from './shut.ts';
import { SqlProbe } from './sql-probe.ts';

/** argv: the bed's name, JSON of `WatchOptions`. Environment: WATCH_AUTH, user:password of Orchestrator's API. */
const [name = '', options = '{}'] = process.argv.slice(2);
const { intervalMs = defaultIntervalMs, primary = false, raft = true } = JSON.parse(options) as WatchOptions;
const auth = process.env['WATCH_AUTH'] ?? '';

const write = (sample: Sample): void => void process.stdout.write(`${JSON.stringify(sample)}\n`);

/** How long a host's PID 1 is cached, ms. Finding it costs more than the poll itself. */
const presentMs = 50;

/** The PID 1 of a host that has its power. */
const presence = (host: Host) => {
  let pid: number | undefined;
  let at = Number.NEGATIVE_INFINITY;
  return (now: boolean): number | undefined => {
    if (now || mono() - at > presentMs) {
      pid = host.leaderPid();
      at = mono();
    }
    return pid;
  };
};

/** A host that loses power during a poll is reported as off. */
const probeTarget = async (
  leader: ReturnType<typeof presence>,
  look: (pid: number) => Promise<SampleResult>,
): Promise<SampleResult> => {
  const pid = leader(false);
  if (pid === undefined) return off;
  const found = await look(pid);
  return found.state !== 'answer' && leader(true) !== pid ? off : found;
};

interface Probe {
  look(pid: number): Promise<SampleResult>;
}

/** The hosts whose servers were writable at their last answer. */
const writable = new Set<string>();

/** A server whose lease has lapsed stays writable for a while, and no client reaches it. That is tried only while two are writable. */
const asClient = (host: Host, probe: Probe): Probe => ({
  async look(pid) {
    const isBeside = [...writable].some((name) => name !== host.name);
    const found = await probe.look(pid);
    if (found.readOnly === false) writable.add(host.name);
    else if (found.state !== 'late') writable.delete(host.name);
    if (found.readOnly !== false || !isBeside) return found;
    const [code] = await once(
      spawn('nsenter', [`--net=/proc/${pid}/ns/net`, ...knock(0.3)], { stdio: 'ignore' }),
      'exit',
    );
    return code === shutCode ? closed('no client gets through') : found;
  },
});

const follow = async (host: Host, target: Target, probe: Probe, everyMs: number): Promise<never> => {
  const leader = presence(host);
  for (;;) {
    const asked = mono();
    const found = await probeTarget(leader, (pid) => probe.look(pid));
    const answered = mono();
    if (target === 'sql' && found === off) writable.delete(host.name);
    write({ host: host.name, target, asked, answered, ...found });
    await sleep(Math.max(0, everyMs - (answered - asked)));
  }
};

/** At real-time priority a prober that hogs the processor distorts what it measures, which voids the measurement. */
const mostCpu = 0.75;
let used = process.cpuUsage();
setInterval(() => {
  const { user, system } = process.cpuUsage(used);
  used = process.cpuUsage();
  const share = (user + system) / 1e6 / 10;
  if (share <= mostCpu) return;
  process.stderr.write(`it took ${Math.round(100 * share)} % of a core; ${100 * mostCpu} % is its limit\n`);
  process.exit(1);
}, 10_000);

// It ends by a signal, at which Node writes none.
flushCompileCache();

const members = attachBed(name).hosts.filter((host) => host.name !== outsideHost);
const watched = members.flatMap((host) => [
  follow(host, 'sql', asClient(host, new SqlProbe(driverOf(host))), intervalMs),
  ...(raft
    ? [follow(host, 'raft', raftProbe(host.address, auth), Math.max(intervalMs, raftIntervalMs))]
    : []),
  ...(primary
    ? [follow(host, 'primary', primaryProbe(host.address), Math.max(intervalMs, primaryIntervalMs))]
    : []),
]);
await Promise.all(watched);
