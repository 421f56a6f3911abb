/** Shows the cluster piece by piece through the commands its users have, and notes whether each is as it should be. */
import type { Style } from '../../src/lib/style.ts';
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { excerptOfJson, excerptOfLines, lastLine } from './excerpt.ts';
import type { Finding } from './findings.ts';
import { type Live, raftLabel, serverLabels, withNames } from './screen.ts';
import {
  callHook,
  type Moments,
  type Settled,
  type StepOptions,
  settledCheck,
  settledPlan,
  settledStatus,
  stopServer,
  writeThrough,
} from './steps.ts';
import type { HostView } from './view.ts';

export interface Tour {
  readonly cluster: Cluster;
  readonly live: Live;
  readonly style: Style;
  /** Instance id → host. */
  readonly names: ReadonlyMap<string, string>;
  readonly signal: AbortSignal;
  say(line: string): void;
  find(finding: Finding): void;
}

export const heading = (tour: Tour, text: string): void => tour.say(`\n${tour.style.strong(`── ${text}`)}`);

const indentAll = (tour: Tour, text: string): void => {
  for (const line of text.trimEnd().split('\n')) tour.say(`  ${line}`);
};

const hostOf = (tour: Tour, views: readonly HostView[], is: (view: HostView) => boolean): Host => {
  const view = views.find(is);
  if (view === undefined) throw new Error('the cluster changed while it was shown: run the demo again');
  return tour.cluster.bed.host(view.name);
};

export const showRoles = (tour: Tour, { views, leader, writer, converged }: Moments): void => {
  heading(
    tour,
    `${leader === undefined ? '' : 'one raft leader, '}one primary, replicas that stream from it`,
  );
  for (const view of views)
    tour.say(
      `  ${view.name}  ${serverLabels[view.server].padEnd(8)} ${raftLabel(view.raft).padEnd(view.raft ? 14 : 0)} ${view.follows === '' ? '' : `replicates from ${view.follows}`}`.trimEnd(),
    );
  const names = (is: (view: HostView) => boolean): string =>
    views
      .filter(is)
      .map((view) => view.name)
      .join(', ');
  const note = (what: string, found: string, tookMs?: number): void =>
    tour.find({ what, ok: true, found, ...(tookMs === undefined ? {} : { tookMs }) });
  if (leader !== undefined)
    note(
      'a raft leader',
      names((view) => view.raft === 'Leader'),
      leader,
    );
  note(
    'one primary',
    names((view) => view.server === 'writer'),
    writer,
  );
  note(
    'every host converged, replicas streaming',
    names((view) => view.server === 'replica'),
    converged,
  );
};

export const showData = async (tour: Tour, { views }: Moments): Promise<void> => {
  const writer = hostOf(tour, views, (view) => view.server === 'writer');
  const replicas = tour.cluster.hosts.filter((host) => host.name !== writer.name);
  const tookMs = await writeThrough(writer, replicas, tour.signal);
  tour.say(`  a row written on ${writer.name} is on ${replicas.map((h) => h.name).join(' and ')}`);
  tour.find({
    what: 'a row on every replica',
    ok: true,
    found: replicas.map((h) => h.name).join(', '),
    tookMs,
  });
};

export const showStatus = async (tour: Tour): Promise<void> => {
  for (const host of tour.cluster.bed.hosts.slice(0, 1)) {
    const { code, text, tookMs } = await settledStatus(host, tour.signal);
    heading(tour, `${host.name}: agent status`);
    indentAll(tour, text);
    tour.find({
      what: 'the cluster is healthy',
      ok: code === 0,
      found: `agent status exits ${code}`,
      tookMs,
    });
  }
};

export const showChecks = async (tour: Tour): Promise<void> => {
  heading(tour, 'agent check, agent plan');
  const note = (host: Host, verb: string, what: string, answer: Settled): void => {
    tour.say(`  ${host.name}  ${verb} exits ${answer.code}: ${lastLine(answer.text)}`);
    if (answer.before !== undefined) indentAll(tour, `its first answer was:\n${answer.before}`);
    if (answer.code !== 0) indentAll(tour, answer.text);
    const { code, text, tookMs } = answer;
    tour.find({ what: `${host.name}: ${what}`, ok: code === 0, found: lastLine(text), tookMs });
  };
  for (const host of tour.cluster.hosts) {
    note(host, 'check', 'checks pass', await settledCheck(host, tour.signal));
    note(host, 'plan', 'nothing to do', await settledPlan(host, tour.signal));
  }
};

const show = (tour: Tour, lines: readonly string[]): void => {
  for (const line of lines) tour.say(`  ${line}`);
};

const showConfig = async (tour: Tour, host: Host): Promise<void> => {
  heading(tour, `${host.name}: /etc/orchestrator.conf.json (excerpt)`);
  const json = await host.readFile('/etc/orchestrator.conf.json');
  show(tour, excerptOfJson(json, /^(Raft(Enabled|Bind|Nodes)|ApplyMySQL.*|Recover.*Filters|.*Processes)$/));
  const { RaftNodes } = JSON.parse(json) as { readonly RaftNodes?: readonly string[] };
  const found = (RaftNodes ?? []).join(', ');
  const wanted = tour.cluster.hosts.map((member) => `${member.address}:10008`);
  const ok = [...(RaftNodes ?? [])].sort().join() === wanted.sort().join();
  tour.find({ what: 'RaftNodes has every host', ok, found });
};

const showDropIn = async (tour: Tour, host: Host): Promise<void> => {
  const path = '/etc/mysql/mariadb.conf.d/zz-hostkeel.cnf';
  heading(tour, `${host.name}: ${path} (excerpt)`);
  const text = await host.readFile(path);
  show(tour, excerptOfLines(text, /^(read_only|server_id|report_host|sync_b|innodb|gtid|binlog_f|slave)/));
  const found = /^read_only = .*$/m.exec(text)?.[0] ?? 'read_only is not set';
  tour.find({ what: 'servers boot read-only', ok: found === 'read_only = ON', found });
};

export const showFiles = async (tour: Tour): Promise<void> => {
  const [host] = tour.cluster.hosts;
  if (host === undefined) return;
  await showConfig(tour, host);
  await showDropIn(tour, host);
};

export const showHook = async (tour: Tour, { views }: Moments): Promise<void> => {
  const host = hostOf(tour, views, (view) => view.raft === 'Leader');
  const writer = hostOf(tour, views, (view) => view.server === 'writer');
  heading(tour, `${host.name}: a failover hook, called as Orchestrator calls it (nothing failed)`);
  const { said, code, listed, tookMs } = await callHook(host, writer.address, tour.signal);
  tour.say(`  $ agent failover-hook --phase detection\n  ${said}\n  $ agent failovers --hooks`);
  indentAll(tour, listed);
  tour.find({ what: 'a hook event in the journal', ok: code === 0, found: `hook exits ${code}`, tookMs });
};

export const showHealing = async (tour: Tour, { views }: Moments): Promise<void> => {
  const victim = hostOf(tour, views, (view) => view.server === 'replica');
  heading(tour, `${victim.name}: systemctl stop mariadb, behind the agent's back`);
  const options: StepOptions = {
    signal: tour.signal,
    onLook: (seen, elapsedMs) => tour.live.show(seen, elapsedMs, 'the stop'),
  };
  const { tookMs, sentences, views: after } = await stopServer(victim, tour.cluster.hosts, options);
  tour.live.settle();
  for (const sentence of sentences) tour.say(`  the agent reported: ${withNames(sentence, tour.names)}`);
  tour.find({ what: 'a stopped server replicates again', ok: true, found: victim.name, tookMs });
  const writer = hostOf(tour, views, (view) => view.server === 'writer').name;
  const ok = after.some((view) => view.name === writer && view.server === 'writer');
  tour.find({
    what: 'the primary did not change',
    ok,
    found: ok ? writer : `${writer} is no longer the primary`,
  });
};
