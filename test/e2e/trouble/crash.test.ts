/** The agent is killed by SIGKILL at every step boundary of a formation, and what comes of it is as if it never was. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Bed, Host } from '../../../lab/bed/index.ts';
import { ensureBuild } from '../../../lab/build.ts';
import { addAlone, layAlone } from '../../../lab/cluster/alone.ts';
import {
  armCrashes,
  boundaries,
  type Crossing,
  crossings,
  disarmCrashes,
  leftOut,
  livesFor,
  type Point,
  stepsOf,
  struckAt,
} from '../../../lab/cluster/crashes.ts';
import { agent, statusOf, until, untilConverged } from '../../../lab/cluster/look.ts';
import { remainsOf } from '../../../lab/cluster/remains.ts';

/** One host dies nowhere; each other one at every boundary of one kind, once at each. */
const lives = ['plain', ...boundaries] as const;

let bed: Bed;
let plain: Readonly<Record<string, string>>;
let steps: readonly string[];

/** Lives in which a point may be missed. */
const mostTries = 4;

const pointOf = ({ boundary, step }: Point): string => `${boundary}:${step}`;

/** Converges among its crashes; then an agent that lives finds nothing to do. */
const liveThrough = async (host: Host): Promise<readonly Crossing[]> => {
  await untilConverged([host], 400_000);
  const crossed = await crossings(host);
  await disarmCrashes(host);
  await until(
    `${host.name}: the new agent has looked`,
    async () => (await statusOf(host))?.converged === true,
    async () => (await statusOf(host))?.sentence ?? 'no answer',
  );
  return crossed;
};

/** Converged is who has done all that is required; the rest follows in the next cycles. */
const expectWhole = async (host: Host): Promise<void> => {
  const plan = () => agent(host, 'plan', '--detailed-exitcode');
  await until(
    `${host.name}: nothing is left to do`,
    async () => (await plan()).code === 0,
    async () => (await plan()).stdout,
  );
  // An agent that has just done the last of it is still starting for systemd.
  await expect.poll(() => remainsOf(host), { timeout: 30_000 }).toEqual(plain);
};

/** Where the system tables are made again after they were put in their place, data would be lost. */
const madeAfterMoved = (all: readonly Crossing[]): boolean => {
  const moved = all.findIndex((c) => c.boundary === 'between' && c.step === 'mysql/command.run/move-up');
  const made = all.findLastIndex((c) => c.step === 'mysql/command.run/initialise');
  return moved >= 0 && made > moved;
};

const crossed = new Map<string, readonly Crossing[]>();

beforeAll(async () => {
  bed = await layAlone({ name: 'crash', hosts: lives, dist: await ensureBuild({ faults: true }) });
  for (const host of bed.hosts) await armCrashes(host, host.name === 'plain' ? '' : `${host.name}:*`);
  await bed.bootAll();
  await Promise.all(bed.hosts.map(async (host) => void crossed.set(host.name, await liveThrough(host))));
  plain = await remainsOf(bed.host('plain'));
  steps = stepsOf(crossed.get('plain') ?? []);
}, 600_000);

afterAll(async () => {
  await bed?.down();
}, 120_000);

describe('an agent killed at step boundaries', () => {
  it('has many formation steps to be killed in, and one reference run without a kill', () => {
    expect(steps.length).toBeGreaterThan(33);
    expect((crossed.get('plain') ?? []).filter((c) => c.struck)).toEqual([]);
    expect(plain).toMatchObject({
      unfinished: '',
      failed: '',
      record: ['opened/1', 'server-id/1', 'voters/1', 'writer/1'].join('\n'),
      open: '0\t1',
    });
  });

  it.each(boundaries)(
    'was killed %s every step that it reached, and left the same state as the reference run',
    async (boundary) => {
      const all = crossed.get(boundary) ?? [];
      expect(struckAt(all, boundary).length).toBeGreaterThan(28);
      expect(madeAfterMoved(all)).toBe(false);
      await expectWhole(bed.host(boundary));
    },
  );

  it('leaves no step of the formation out', async () => {
    const died = new Map(boundaries.map((b) => [b, crossed.get(b) ?? []] as const));
    for (const { name } of bed.hosts.filter((h) => h.name !== 'plain')) await bed.removeHost(name);
    const missed = livesFor(leftOut(steps, died));
    const queue = missed.map((points, i) => ({ points, name: `life-${i + 1}`, tries: 1 }));
    const worker = async (): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const host = await addAlone(bed, next.name);
        await armCrashes(host, next.points.map(pointOf).join(' '));
        await host.boot();
        const all = await liveThrough(host);
        const struck = all.filter((c) => c.struck).map(pointOf);
        const unmet = next.points.filter((point) => !struck.includes(pointOf(point)));
        // After a death something else may have done it meanwhile: Orchestrator finds a server by itself, for one.
        if (next.tries < mostTries) {
          if (unmet.length > 0)
            queue.push({ points: unmet, name: `${next.name}-${next.tries}`, tries: next.tries + 1 });
        } else expect(unmet.map(pointOf)).toEqual([]);
        expect(madeAfterMoved(all)).toBe(false);
        await expectWhole(host);
        await bed.removeHost(next.name);
      }
    };
    await Promise.all([worker(), worker(), worker(), worker()]);
  }, 400_000);
});
