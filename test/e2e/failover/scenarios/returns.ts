/**
 * MySQL: the writes are moved on purpose and back, and a lost primary comes back with rows that no other server has: they are reported,
 * never mixed in, and never served.
 */
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { numbersOn } from '../../../../lab/client/ledger.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import { castOf, endMoved, onceAllowed, switchover } from '../../../../lab/client/moved.ts';
import { idOf } from '../../../../lab/cluster/cluster.ts';
import { agent, sql, statusOf, until, untilAnswered, untilConverged } from '../../../../lab/cluster/look.ts';
import { dropIn, isClosedAtStart, openEverywhere } from '../../../../lab/cluster/opening.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { cluster } from '../../../../lab/cluster/shared.ts';
import {
  orchestratorApi,
  primaryHostOf,
  streamsFrom,
  untilStreamed,
  untilTopologyIs,
} from '../../../../lab/cluster/standing.ts';
import { withNames } from '../../../../src/cluster/members/names.ts';
import { countSet, parseGtidSet } from '../../../../src/lib/gtid-set.ts';

const rest = (lost: Host): readonly Host[] => cluster.hosts.filter((h) => h !== lost);

/** The primary acknowledges some rows that no replica receives, is left with settings that would make it writable, and loses its power. */
const loseWithRows = async (load: Load): Promise<{ readonly lost: Host; readonly since: number }> => {
  const { writer: lost } = load;
  const since = Date.now();
  // As when it has waited for its replicas in vain.
  await sql(lost, 'SET GLOBAL rpl_semi_sync_source_timeout = 1');
  await cluster.bed.partition([lost.name], [...rest(lost).map((h) => h.name)]);
  await load.untilAcknowledged(Date.now() + 500, [lost]);
  // Too late for its agent to undo any of it.
  await openEverywhere(lost);
  await lost.pullPlug();
  await cluster.bed.heal();
  return { lost, since };
};

interface Seen {
  readonly Key: { readonly Hostname: string };
  readonly IsDowntimed: boolean;
}

const isDowntimed = async (by: Host, host: Host): Promise<boolean> => {
  const all = (await orchestratorApi(by, 'all-instances')) as readonly Seen[];
  return all.some(({ Key, IsDowntimed }) => Key.Hostname === host.address && IsDowntimed);
};

/** Orchestrator answers only while raft has a leader. The agent beside that leader ends a downtime in its next cycle. */
const untilDowntime = (by: Host, host: Host, expected: boolean): Promise<void> =>
  until(
    `${host.name} is ${expected ? 'in' : 'out of'} downtime`,
    async () => (await isDowntimed(by, host)) === expected,
    async () => `${await isDowntimed(by, host)} by ${by.name}`,
  );

/** A host that returns can start an election in raft, and a busy peer answers late. Meanwhile the agent reports that instead. */
const untilTold = async (ask: () => Promise<string>, parts: readonly string[]): Promise<string> => {
  let told = '';
  const hasAll = async (): Promise<boolean> => {
    told = await ask();
    return parts.every((part) => told.includes(part));
  };
  await until(`the agent says "${parts.join('", "')}"`, hasAll, async () => told);
  return told;
};

const refusalOn = async (host: Host): Promise<string> => {
  const stage = (await statusOf(host))?.stages.find(({ name }) => name === 'mysql/role');
  return stage?.result === 'failed' ? `${stage.reason}\n${stage.remedy}` : `mysql/role: ${stage?.result}`;
};

describe('agent switchover', () => {
  it('moves the primary and back without losing a row, even if no hook can run', async () => {
    const { writer, target, third } = await castOf(cluster);
    const before = await topEpoch(cluster.aws);
    const there = await startLoad(cluster);
    const moved = await onceAllowed(() => switchover(third, target, '--yes'));
    expect(moved).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`${target.name} is the primary`),
    });
    const steps = [
      'has claimed the next epoch',
      'reports its server read-only',
      'it is the primary',
      'replicates from',
    ];
    const found = steps.map((step) => moved.stderr.lastIndexOf(step));
    expect(found.toSorted((a, b) => a - b)).toEqual(found);
    expect(found.every((at) => at > moved.stderr.indexOf(' s  '))).toBe(true);
    const seen = await endMoved(cluster, 'switched over', there);
    expect(seen.writer).toBe(target);
    expect(await topEpoch(cluster.aws)).toMatchObject({ epoch: before.epoch + 1, previousClosed: 'ack' });

    for (const host of cluster.hosts) await host.run(['rm', '/usr/bin/agent']);
    const back = await startLoad(cluster);
    const argv = ['/usr/lib/hostkeel/agent', 'switchover', '--to', idOf(writer), '--yes'];
    const returned = await onceAllowed(() => third.exec(argv, { timeoutMs: 120_000 }));
    for (const host of cluster.hosts) await host.run(['ln', '-s', '../lib/hostkeel/agent', '/usr/bin/agent']);
    expect(returned).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`${writer.name} is the primary`),
    });
    expect((await endMoved(cluster, 'and back without hooks', back)).writer).toBe(writer);
    expect(await topEpoch(cluster.aws)).toMatchObject({ epoch: before.epoch + 2 });
  }, 240_000);
});

it('a lost primary with errant transactions is refused with their GTIDs and a remedy, and rejoins once it starts blank', async () => {
  const load = await startLoad(cluster);
  const { lost, since } = await loseWithRows(load);
  await load.untilAcknowledged(Date.now(), rest(lost));
  const writer = await primaryHostOf(rest(lost));
  await lost.boot();
  const refusal = await untilTold(() => refusalOn(lost), ['transactions that the primary']);

  // Which, since when, and what to do, wherever somebody looks.
  const [server = '', all = ''] = (await sql(lost, 'SELECT @@server_uuid, @@gtid_executed')).split('\t');
  const [, newest = 'none'] = new RegExp(`${server}:[\\d:-]*?(\\d+)(?=,|$)`).exec(all) ?? [];
  expect(refusal).toContain(`the primary ${writer.instanceId} lacks: ${server}:`);
  expect(refusal).toContain(newest);
  expect(refusal).toMatch(/seen since 20\d\d-\S+Z\n/);
  expect(refusal).toContain(`--include-gtids=${server}:`);
  const lines = refusal.split('\n');
  await untilTold(async () => (await agent(lost, 'status', '--verbose')).stdout, lines);
  const names = Object.fromEntries(cluster.hosts.map((host) => [idOf(host), host.name]));
  await untilTold(
    async () => (await agent(lost, 'failovers')).stdout,
    lines.map((line) => withNames(line, names)),
  );
  const check = async () => {
    const { code, stdout } = await agent(lost, 'check', 'mysql');
    return `${code} ${stdout}`;
  };
  const named = new RegExp(`^[1-9].*errant.*${server}:`, 's');
  const overruled = `${dropIn} changes how the server is started`;
  // What takes too long on a busy machine is unknown.
  await until(
    'the check names them, and who changes the start',
    async () => {
      const told = await check();
      return named.test(told) && told.includes(overruled);
    },
    check,
  );

  // It is not a successor, and stays read-only.
  const [asked] = rest(lost).filter((h) => h !== writer);
  if (asked === undefined) throw new Error('no other host is left');
  const codes: (number | null)[] = [];
  const plan = async () => {
    const { code, stdout } = await agent(asked, 'switchover', '--to', idOf(lost), '--dry-run');
    codes.push(code);
    return stdout;
  };
  await untilTold(plan, ['errant transactions, which the primary lacks']);
  expect(codes).not.toContain(0);
  expect(codes.at(-1)).toBe(4);
  // Only Orchestrator's recovery sets a downtime. If raft has lost its leader too, the agents may elect first.
  if ((await topEpoch(cluster.aws)).elected === undefined) await untilDowntime(asked, lost, true);
  expect(await sql(lost, 'SELECT @@read_only')).toBe('1');
  expect(await isClosedAtStart(lost)).toBe(true);
  const told = await load.stop();
  console.log(describeSeen('returned with rows of its own', told));
  expect(told.writer).toBe(writer);
  expect(faultsOf(told, 'async')).toEqual([]);
  // They are what is refused: all there, and nowhere else.
  const { ofOld } = told.losses;
  expect(ofOld.length).toBeGreaterThan(0);
  expect(told.rows.filter(({ n, at }) => ofOld.includes(n) && at < since)).toEqual([]);
  // Each row is a transaction; one that was not acknowledged may be there as well.
  const lacked = parseGtidSet(/ lacks: ([^;]+);/.exec(refusal)?.[1] ?? '');
  expect(countSet(lacked ?? new Map())).toBeGreaterThanOrEqual(ofOld.length);
  const kept = await numbersOn(lost);
  expect(ofOld.filter((n) => !kept.has(n))).toEqual([]);

  // What it was told to do.
  expect(refusal).toContain('agent rebuild');
  const would = await untilAnswered(lost, ['rebuild'], 2, `${server}:`);
  // Stopped, put aside, copied, caught up: minutes where the machine is busy.
  const argv = ['agent', 'rebuild', '--yes', '--timeout', '5m'];
  const rebuilt = await lost.exec(argv, { timeoutMs: 330_000 });
  console.log(`${would}${rebuilt.stderr}${rebuilt.stdout}`);
  expect(rebuilt).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('this server replicates from the primary again'),
  });
  await untilConverged(cluster.hosts);
  await untilStreamed(cluster.hosts, 'after it started blank');
  expect(await streamsFrom(lost)).toBe(writer.address);
  await untilTopologyIs(cluster, writer);
  await untilDowntime(asked, lost, false);
  expect((await agent(lost, 'failovers')).stdout).not.toContain("this host's server");
  const there = await numbersOn(lost);
  expect([...(await numbersOn(writer))].filter((n) => !there.has(n))).toEqual([]);

  // The old data is whole beside the new, and gone when nobody needs it any more.
  const [place = 'nothing'] = /\/var\/lib\/mysql\/lost\+found\/hostkeel-\w+/.exec(rebuilt.stdout) ?? [];
  await lost.run(['test', '-e', `${place}/binlog.index`, '-a', '-e', `${place}/ibdata1`]);
  // Refused for a moment when the primary's agent does not answer in time.
  let forgotten = await agent(lost, 'rebuild', '--forget', '--yes');
  await until(
    'the old data may go',
    async () => {
      if (forgotten.code !== 0) forgotten = await agent(lost, 'rebuild', '--forget', '--yes');
      return forgotten.code === 0;
    },
    async () => forgotten.stdout,
  );
  expect(forgotten.stdout).toContain(place);
  await until(
    'the old data is gone',
    async () => (await lost.exec(['test', '-e', place])).code !== 0,
    async () => `${place} is there`,
  );
  await cluster.aws.assertNoUnknownActions();
}, 900_000);

it('a lost primary whose rows were all received replicates from the new primary by itself, and its downtime ends', async () => {
  const load = await startLoad(cluster);
  const { writer: lost } = load;
  await load.stop();
  await untilStreamed(cluster.hosts, 'before the power goes');
  await lost.pullPlug();
  await until(
    'another is open',
    async () => (await primaryHostOf(rest(lost))) !== lost,
    async () => 'nobody',
  );
  await lost.boot();
  await untilConverged(cluster.hosts);
  const writer = await primaryHostOf(cluster.hosts);
  expect(await streamsFrom(lost)).toBe(writer.address);
  await untilTopologyIs(cluster, writer);
  await untilDowntime(writer, lost, false);
  expect((await agent(lost, 'check', 'mysql')).code).toBe(0);
}, 180_000);
