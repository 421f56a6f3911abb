/** Agents of a group of three die by SIGKILL around every step that touches what the three share: the role record. */
import { beforeAll, describe, expect, it } from 'vitest';
import { ensureBuild } from '../../../lab/build.ts';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import { boundaries, type Crossing } from '../../../lab/cluster/crashes.ts';
import { type GroupFormation, liveInGroup, withoutNumber } from '../../../lab/cluster/group-life.ts';
import { agent, until, writableHostsOf } from '../../../lab/cluster/look.ts';
import { unfinishedOn } from '../../../lab/cluster/remains.ts';
import { raftGroupState, untilStreamed } from '../../../lab/cluster/standing.ts';

let dist: string;
let plain: GroupFormation;
let steps: readonly string[];

/** Entries of the record, what is noted of it on disk, and the statement that follows from both. */
const isShared = (step: string): boolean =>
  /\/store\.create\/|\/state\.note\/(acknowledged-|opening-|record-read)|\/server\.activate\/open$/.test(
    step,
  );

/** What a formation has at least; that a plain life has them shows that the pattern above still means them. */
const wanted = [
  ...['record-read', 'acknowledged-1', 'opening-opening', 'opening-open'].map((n) => `state.note/${n}`),
  ...['voters/1', 'writer/1', 'opened/1', 'server-id/*'].map((key) => `store.create/${key}`),
  'server.activate/open',
];

/** Two stages may come to the same entry, whichever is first. */
const subject = (step: string): string => withoutNumber(step.replace(/^.*?\/(?=[a-z]+\.[a-z]+\/)/, ''));

/** Which stage comes to the list of voters first is chance: each may. */
const sharedSteps = ({ crossed }: GroupFormation): readonly string[] => {
  const all = [...crossed.values()].flat().map((c) => withoutNumber(c.step));
  const stages = all.map((step) => step.slice(0, -subject(step).length));
  const voters = stages.map((stage) => `${stage}store.create/voters/1`);
  return [...new Set([...all.filter(isShared), ...voters])].toSorted();
};

const stepsOn = (what: string): readonly string[] => steps.filter((step) => subject(step) === what);

/** Hosts that came to this boundary of a step with this subject, and those that died there. */
const at = ({ crossed }: GroupFormation, boundary: string, what: string) => {
  const here = (c: Crossing): boolean => c.boundary === boundary && subject(c.step) === what;
  const hosts = (is: (c: Crossing) => boolean): readonly string[] =>
    [...crossed].flatMap(([host, all]) => (all.some((c) => here(c) && is(c)) ? [host] : []));
  return { came: hosts(() => true), died: hosts((c) => c.struck) };
};

const look = async (cluster: Cluster): Promise<void> => {
  const { hosts } = cluster;
  expect(await writableHostsOf(hosts)).toHaveLength(1);
  const { leaders, quorum } = await raftGroupState(hosts);
  expect({ leaders: leaders.length, quorum }).toEqual({ leaders: 1, quorum: true });
  await untilStreamed(hosts, 'among crashes');
  for (const host of hosts) {
    expect(await unfinishedOn(host)).toBe('');
    const plan = () => agent(host, 'plan', '--detailed-exitcode');
    await until(
      `${host.name}: nothing is left to do`,
      async () => (await plan()).code === 0,
      async () => (await plan()).stdout,
      30_000,
    );
  }
};

const expectOneRecord = (life: GroupFormation): void => {
  expect(life.violations).toEqual([]);
  expect(life.opened).toHaveLength(1);
  const ids = ['server-id/*', 'server-id/*', 'server-id/*'];
  expect(life.record).toEqual(['opened/1', ...ids, 'voters/1', 'writer/1']);
};

beforeAll(async () => {
  dist = await ensureBuild({ faults: true });
  plain = await liveInGroup(dist, { fault: '' }, look);
  steps = sharedSteps(plain);
}, 600_000);

describe('the shared record of a group of three', () => {
  it('has steps to be killed in, and one reference run without a kill', () => {
    expectOneRecord(plain);
    expect([...plain.crossed.values()].flat().filter((c) => c.struck)).toEqual([]);
    expect([...new Set(steps.map(subject))]).toEqual(expect.arrayContaining(wanted));
  });

  it('is the same when the agent that runs a step is killed during or after it', async () => {
    const subjects = [...new Set(steps.map(subject))];
    // Each life takes minutes: one host alone dies at both boundaries of every step elsewhere.
    const boundaryOf = (what: string) => boundaries[subjects.indexOf(what) % boundaries.length] ?? 'after';
    const fault = steps.map((step) => `${boundaryOf(subject(step))}:${step}`).join(' ');
    const life = await liveInGroup(dist, { fault }, look);
    expectOneRecord(life);
    for (const what of subjects) {
      const { came, died } = at(life, boundaryOf(what), what);
      // The list of voters is made while another stage works, whose death may end it: the next test is about that one.
      if (what !== 'store.create/voters/1')
        expect({ what, died: died.length > 0 }).toEqual({ what, died: true });
      // Every agent that reached the point crashed there. One that lost the race for an entry never got past it.
      expect({ what, died }).toEqual({ what, died: came });
      // A request for a server_id may have arrived when another stage's death ends the agent: there is no second one.
      if (/acknowledged|record-read/.test(what)) expect({ what, died }).toHaveProperty('died.length', 3);
    }
  }, 300_000);

  it('is the same when a dead agent stays away and another comes to its step meanwhile', async () => {
    // Who dies before it leaves it to the next one.
    const all = ['before', ...boundaries];
    const points = all.flatMap((b) => stepsOn('store.create/voters/1').map((step) => `${b}:${step}`));
    const numbers = stepsOn('store.create/server-id/*').map((step) => `between:${step}`);
    const life = await liveInGroup(dist, { fault: [...points, ...numbers].join(' '), away: '6s' }, look);
    expectOneRecord(life);
    const died = new Set(all.flatMap((b) => at(life, b, 'store.create/voters/1').died));
    expect(died.size).toBeGreaterThan(1);
    const numbered = at(life, 'between', 'store.create/server-id/*');
    expect(numbered.died).toEqual(numbered.came);
    expect(numbered.died).not.toEqual([]);
  }, 300_000);
});
