/** `agent rebuild` over the daemon's socket: each end has its exit code, and each step is told once. */
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import type { RebuildPlan } from '../../../../src/model/rebuild.ts';
import { type RebuildReport, rebuildReport } from '../../../../src/status/reports/rebuild.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

const GiB = 1024 ** 3;
const plan: RebuildPlan = {
  kind: 'plan',
  server: 'old',
  datadir: '/data',
  writer: { instance: 'i-1', address: '10.0.0.1' },
  from: { instance: 'i-3', address: '10.0.0.3' },
  errant: ['0-2-10'],
  since: Date.parse('2026-01-01T00:00:00Z'),
  show: 'mariadb-binlog --stop-position=0-2-10',
  freeBytes: 60 * GiB,
  totalBytes: 100 * GiB,
};
const room = { dataBytes: 40 * GiB, discards: false };
const kept = ['/data/lost+found/hostkeel-20260101T000000Z'];
const busy = { because: 'a recovery runs', remedy: 'wait' };

type Begun = NonNullable<RebuildReport['begun']>;
const begun = (more: Partial<Begun>): RebuildReport =>
  rebuildReport(plan, { kept, room, begun: { steps: [], elapsedMs: 300, ...more } });

/** The first answer is that of the question; then one for each look, the last one again and again. */
const daemon = async (first: RebuildReport, ...then: readonly RebuildReport[]) => {
  const asked: string[] = [];
  const left = [...then];
  const answer = (what: string) => async (wish: object, go: boolean) => {
    asked.push(`${what} ${JSON.stringify(wish)} ${go ? 'go' : 'plan'}`);
    return first;
  };
  const rebuild = {
    ask: answer('rebuild'),
    forget: answer('forget'),
    progress: () => (left.length > 1 ? left.shift() : left[0]) ?? first,
  };
  await host.daemon(controlRoutes(viewSample(), controlSample({ rebuild })));
  return asked;
};

const planText = `this server would be rebuilt with the data of the cluster:
  1. the server is stopped: its clients have to go elsewhere until it replicates again
  2. i-1 (10.0.0.1) lacks, and will not get: 0-2-10, seen since 2026-01-01T00:00:00.000Z; look at them first: mariadb-binlog --stop-position=0-2-10 /data/binlog.*[0-9]
  3. the old data (40 GiB) is kept in /data/lost+found, with its logs, until agent rebuild --forget removes it
  4. it gets a copy from i-3 (10.0.0.3): at 100 MiB/s about 6m50s, and replicates from i-1 (10.0.0.1)
`;

describe('agent rebuild', () => {
  it('exits 1 if the new applier fails, and its remedy asks for a copy', async () => {
    const asked = await daemon(begun({}), begun({ result: 'failed', waiting: 'error 1146' }));
    const { code, stdout } = await host.agent(['rebuild', '--yes']);
    expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining('error 1146') });
    await host.agent(/agent (rebuild .*)/.exec(stdout)?.[1]?.split(' ') ?? []);
    expect(asked.at(-1)).toBe('rebuild {"discards":false,"anyway":false,"copies":true} go');
  });

  it('says what is lost, where the old data goes and which host is the donor, and that nothing was done', async () => {
    const asked = await daemon(rebuildReport(plan, { kept: [], room }));
    expect(await host.agent(['rebuild'])).toEqual({
      code: 2,
      stdout: planText,
      stderr: 'nothing was done; run it with --yes\n',
    });
    expect(await host.agent(['rebuild', '--dry-run', '--yes', '--discard', '--anyway'])).toEqual({
      code: 0,
      stdout: planText,
      stderr: '',
    });
    expect(asked).toEqual([
      'rebuild {"discards":false,"anyway":false} plan',
      'rebuild {"discards":true,"anyway":true} plan',
    ]);
  });

  it('that is refused names why and what to do', async () => {
    await daemon(rebuildReport(plan, { kept, room: { ...room, dataBytes: 59 * GiB } }));
    for (const flags of [[], ['--yes']])
      expect(await host.agent(['rebuild', ...flags])).toEqual({
        code: 4,
        stdout: `no rebuild now:
  /data has no room for the old data beside the new: 59 GiB are needed, and 60 GiB free, of which 5 GiB are reserved
    remedy: free some space, or have the old data removed for good with --discard
kept from earlier: ${kept[0]}; agent rebuild --forget removes it
`,
        stderr: '',
      });
  });

  it('shows each step once, and for what it waits', async () => {
    await daemon(
      begun({}),
      begun({ steps: ['aside'], waiting: 'a copy comes' }),
      begun({ steps: ['aside'], waiting: 'a copy comes' }),
      begun({ steps: ['aside', 'filled', 'follows'], result: 'done' }),
    );
    const ran = await host.agent(['rebuild', '--yes']);
    expect(ran).toMatchObject({
      code: 0,
      stdout: `this server replicates from the primary again; once you no longer need the old data in ${kept[0]}: agent rebuild --forget\n`,
    });
    expect(ran.stderr.split('\n').slice(-5)).toEqual([
      '   0.3 s  the old data is out of the way',
      '   0.3 s  it waits: a copy comes',
      '   0.3 s  the new server has its data',
      '   0.3 s  it replicates from i-1 (10.0.0.1)',
      '',
    ]);
  });

  describe('without --timeout', () => {
    /** A minute passes with each look. The rebuild ends after `minutes`. */
    const watched = async (minutes: number, diskBytesPerSecond: number) => {
      let looks = 0;
      vi.spyOn(performance, 'now').mockImplementation(() => looks * 60_000);
      onTestFinished(() => void vi.restoreAllMocks());
      const overview = await viewSample().overview();
      const member = { instance: 'i-2', name: 'db-2', self: true, parts: [], state: 'rebuilding' };
      const members = [{ ...member, health: 'degraded', diskBytesPerSecond } as const];
      const progress = () =>
        ++looks < minutes ? begun({ waiting: `attempt ${looks} comes soon` }) : begun({ result: 'done' });
      const rebuild = { ask: async () => begun({}), forget: async () => begun({}), progress };
      const view = viewSample({ overview: async () => ({ ...overview, members }) });
      await host.daemon(controlRoutes(view, controlSample({ rebuild })));
      return host.agent(['rebuild', '--yes']);
    };

    it('watches for as long as the disk works', async () => {
      const { code, stderr } = await watched(5, 120 * 1024 ** 2);
      expect(stderr).toContain('db-2: its disk moves 120 MiB/s');
      expect(code).toBe(0);
    });

    it('names a standstill, although the reason for the wait keeps changing', async () => {
      const { code, stderr } = await watched(5, 4_096);
      expect(stderr).toContain('no progress for 3m');
      expect(code).toBe(75);
    });
  });

  it.each([
    [
      'dropped',
      rebuildReport(
        { kind: 'refuse', reasons: [busy] },
        { kept, begun: { steps: [], elapsedMs: 1, result: 'dropped' } },
      ),
      4,
      'no data was touched',
    ],
    [
      'still under way',
      begun({ waiting: 'a copy comes' }),
      75,
      'the rebuild continues in the background (a copy comes)',
    ],
  ])('that is %s says so', async (_, report, code, text) => {
    await daemon(report);
    const ran = await host.agent(['rebuild', '--yes', '--timeout', '1ms']);
    expect(ran).toMatchObject({ code, stdout: expect.stringContaining(text) });
  });

  it('without --yes shows the progress of a running rebuild', async () => {
    await daemon(begun({ steps: ['aside'], waiting: 'waits until a copy comes' }));
    expect(await host.agent(['rebuild'])).toEqual({
      code: 75,
      stdout:
        'this server is being rebuilt\n  the old data is out of the way\n  it waits until a copy comes\n',
      stderr: '',
    });
  });

  it('does nothing on a healthy replica', async () => {
    await daemon(rebuildReport({ kind: 'well', plan }, { kept: [] }));
    expect(await host.agent(['rebuild', '--yes'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('there is no need to rebuild it (--anyway does it)'),
    });
  });

  it('exits unknown, not refused, if its safety cannot be determined', async () => {
    await daemon(
      rebuildReport({ kind: 'unknown', because: 'the role store: silent', remedy: 'wait' }, { kept }),
    );
    expect((await host.agent(['rebuild'])).code).toBe(3);
  });

  it('has JSON output', async () => {
    await daemon(rebuildReport(plan, { kept, room }));
    const { stdout } = await host.agent(['rebuild', '--format', 'json']);
    expect(JSON.parse(stdout)).toMatchObject({
      schema: 'hostkeel/rebuild/1',
      decision: 'plan',
      errant: ['0-2-10'],
      keeps: true,
      kept,
    });
  });
});

describe('agent rebuild --forget', () => {
  it('names what it would remove, and removes it with --yes', async () => {
    const asked = await daemon(rebuildReport(undefined, { kept, forgets: false }));
    expect(await host.agent(['rebuild', '--forget'])).toEqual({
      code: 2,
      stdout: `this data would be removed for good:\n  ${kept[0]}\n`,
      stderr: 'nothing was done; run it with --yes\n',
    });
    expect(asked).toEqual(['forget {"discards":false,"anyway":false} plan']);
  });

  it('has nothing to do where nothing was kept', async () => {
    await daemon(rebuildReport(undefined, { kept: [], forgets: true }));
    expect(await host.agent(['rebuild', '--forget', '--yes'])).toMatchObject({
      code: 0,
      stdout: 'no data was kept on this host\n',
    });
  });
});
