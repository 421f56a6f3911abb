/** Asking a cluster how it is, through what its users have: the agent, systemd, SQL, Orchestrator's API. */

import { createHttp } from '../../src/host/http/node.ts';
import type { Overview } from '../../src/model/overview.ts';
import type { StatusReport } from '../../src/status/reports/status.ts';
import type { ExecResult, Host } from '../bed/index.ts';
import { driverOf, writableQuery } from '../database/index.ts';
import { knock, shutCode } from '../watch/shut.ts';
import { sql } from './sql.ts';

export { sql };

/** Spares each command but a host's first a third of its processor time. It is in memory, so no disk that a test compares changes. */
const compiled = { NODE_COMPILE_CACHE: '/dev/shm/compiled' };

/** `agent …` in the host, as root at a shell. */
export const agent = (host: Host, ...args: readonly string[]): Promise<ExecResult> =>
  host.exec(['agent', ...args], { timeoutMs: 120_000, env: compiled });

const http = createHttp();

/** Asked several times a second: a process for each would take more of the machine than the hosts do. */
const reportOf = async <T>(host: Host, path: string): Promise<T | undefined> => {
  const pid = host.leaderPid();
  if (pid === undefined) return undefined;
  const socket = `/proc/${pid}/root/run/hostkeel/agent.sock`;
  const request = { method: 'GET', url: `http://agent${path}`, socket, maxBytes: 16 * 1024 * 1024 } as const;
  const limits = { signal: new AbortController().signal, deadlineMs: 5_000 };
  const answer = await http.request(request, limits).catch(() => undefined);
  return answer?.status === 200 ? (JSON.parse(answer.body) as T) : undefined;
};

/** What `agent status` shows, from the same socket. Undefined while the agent does not answer, or its first cycle is not over. */
export const statusOf = (host: Host): Promise<StatusReport | undefined> => reportOf(host, '/status');

/** The same for the whole cluster. */
export const overviewOf = (host: Host): Promise<Overview | undefined> => reportOf(host, '/overview');

/** Without an answer: what the agent's unit said last. */
export const sentenceOf = async (host: Host): Promise<string> => {
  const status = await statusOf(host);
  if (status !== undefined) return status.sentence;
  const lines = (await host.journal('hostkeel.service')).trim().split('\n');
  return `the agent does not answer; its journal ends: ${lines.slice(-6).join(' / ')}`;
};

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** The delay between polls, ms. It grows with the wait, and with the duration of the last poll. */
const pauseAfter = (waitedMs: number, lookMs: number, everyMs: number): number =>
  Math.max(everyMs, Math.min(Math.max(waitedMs / 20, lookMs), 1_000));

/** Polls until true; on timeout, reports the last observation. Raise `everyMs` if a poll starts processes. */
export const until = async (
  what: string,
  isSo: () => Promise<boolean>,
  seen: () => Promise<string>,
  timeoutMs = 180_000,
  everyMs = 250,
): Promise<void> => {
  const started = Date.now();
  const end = started + timeoutMs;
  for (;;) {
    const looked = Date.now();
    if (await isSo().catch(() => false)) return;
    if (Date.now() >= end) {
      const last = await seen().catch(String);
      throw new Error(`not within ${timeoutMs / 1000} s: ${what}; last seen: ${last}`);
    }
    await sleep(pauseAfter(Date.now() - started, Date.now() - looked, everyMs));
  }
};

export const untilConverged = (hosts: readonly Host[], timeoutMs = 240_000): Promise<void> =>
  until(
    `${hosts.map((h) => h.name).join(', ')} converged`,
    async () => (await Promise.all(hosts.map(statusOf))).every((s) => s?.converged === true),
    async () => (await Promise.all(hosts.map(async (h) => `${h.name}: ${await sentenceOf(h)}`))).join('; '),
    timeoutMs,
  );

/** Why a former primary with errant transactions may not replicate. */
export const refusalIn = (status: StatusReport | undefined): string | undefined =>
  status?.stages.find((s) => s.name === 'mysql/role' && /transactions that the primary/.test(s.reason))
    ?.reason;

export const isRefused = (status: StatusReport | undefined): boolean => refusalIn(status) !== undefined;

/**
 * Converged, or refused: whether a primary that lost its power had acknowledged a row that no replica received is chance,
 * unless it waits for replicas.
 */
export const untilSettled = (hosts: readonly Host[], timeoutMs = 240_000): Promise<void> =>
  until(
    `${hosts.map((h) => h.name).join(', ')} converged or refused`,
    async () => (await Promise.all(hosts.map(statusOf))).every((s) => s?.converged === true || isRefused(s)),
    async () => (await Promise.all(hosts.map(async (h) => `${h.name}: ${await sentenceOf(h)}`))).join('; '),
    timeoutMs,
  );

/** Whether the host's kernel keeps all clients from its server. */
export const isShut = async (host: Host): Promise<boolean> => (await host.exec(knock(2))).code === shutCode;

const isWritable = async (host: Host): Promise<boolean> =>
  (await sql(host, writableQuery(driverOf(host))).catch(() => '')) === '1';

/** A knock takes seconds, and a fence may end and lift the gate meanwhile. So the server is asked again. */
const isOpen = async (host: Host): Promise<boolean> => !(await isShut(host)) && isWritable(host);

const those = async (hosts: readonly Host[], test: typeof isOpen): Promise<readonly Host[]> => {
  const answers = await Promise.all(hosts.map(test));
  return hosts.filter((_, at) => answers[at]);
};

/** Hosts whose server takes writes: exactly one in a healthy cluster. Beside another, one that no client reaches does not count. */
export const writableHostsOf = async (hosts: readonly Host[]): Promise<readonly string[]> => {
  const writable = await those(hosts, isWritable);
  return (writable.length > 1 ? await those(writable, isOpen) : writable).map(({ name }) => name);
};

/** Retries until `agent …` exits with this code and prints this. Returns its whole output. */
export const untilAnswered = async (
  host: Host,
  args: readonly string[],
  code: number,
  what: string,
  timeoutMs = 180_000,
): Promise<string> => {
  let said = '';
  const isSo = async (): Promise<boolean> => {
    const answer = await agent(host, ...args);
    said = answer.stdout;
    return answer.code === code && said.includes(what);
  };
  await until(
    `agent ${args.join(' ')} on ${host.name} exits ${code} and says "${what}"`,
    isSo,
    async () => said,
    timeoutMs,
    1_000,
  );
  return said;
};
