/** What status and the drill say of durability, beyond the golden states: witnesses, commits that wait, changes under way. */
import { describe, expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import { decideDrill } from '../../../../src/operations/drill/decide.ts';
import { type DrillReport, drillReport, drillText } from '../../../../src/operations/drill/report.ts';
import { groupsOf } from '../../../../src/status/overview/groups.ts';
import * as by from '../../../support/builders/mysql.ts';
import * as forced from '../../../support/overview/states.ts';

const { overviewIn, inputIn, recordIn, restarted, behind, stopped } = forced;

const drillIn = (state: forced.State, lose?: string) => {
  const input = inputIn(state);
  const asked = { graceful: false, veto: '', ...(lose && { lose }) };
  return drillReport(decideDrill({ ...input, ...input.failover, ...asked }));
};

const mute: forced.Forced = { durability: { acknowledges: false, witness: undefined } };

describe('the loss of a lossless primary', () => {
  it.each([
    ['it has not caught up since it restarted', { ...restarted, ...behind }],
    ['its server does not answer', forced.serverDown],
    ['it does not acknowledge', mute],
    ['it has not caught up', { ...behind, durability: { witness: { epoch: 0, voters: 1 } } }],
  ] as const)('is not survived, and the replica is named, if %s', (why, host) => {
    const state = { hosts: { 'i-3': host } };
    expect(overviewIn(state)).toMatchObject({
      survives: false,
      sentence: expect.stringContaining(`orders-3 (10.0.0.3): ${why}`),
    });
    expect(drillIn(state).outcome).toBe('blocked');
    expect(drillText(drillIn(state))).toContain(`i-3 (10.0.0.3): ${why}`);
  });

  const justOpened = [{ ...by.openedEntry(1), at: new Date(by.now.wall - 2_000).toISOString() }];
  const afterFailover = { roles: known({ ...recordIn(), opened: justOpened }, by.now) };
  const justStarted = { ...mute, server: { lagSeconds: null } };
  it.each([
    ['a replica has restarted, and streams', { hosts: { 'i-3': restarted } }],
    ['replication has started since the reports', { hosts: { 'i-2': justStarted, 'i-3': justStarted } }],
    ['the epoch has just opened', { hosts: { 'i-2': mute, 'i-3': mute }, facts: afterFailover }],
  ])('is not known yet, which is no alarm, if %s', (_, state) => {
    const overview = overviewIn(state);
    expect([overview.outcome, overview.survives]).toEqual(['unknown', undefined]);
    expect(drillIn(state).outcome).toBe('unknown');
  });

  it('is in doubt while a replica acknowledges what it cannot apply', () => {
    const broken = { ...stopped, server: { lagSeconds: null, halted: 'broken' } };
    const state = { hosts: { 'i-3': { ...broken, durability: {} } } };
    expect([overviewIn(state).survives, drillIn(state).outcome]).toEqual([undefined, 'unknown']);
    expect(overviewIn({ hosts: { 'i-3': broken } }).survives).toBe(true);
  });

  const halted = (receives: boolean): forced.State => {
    const host = {
      status: { serving: { primary: false, replica: false, receives, halted: 'stopped' as const } },
    };
    return { hosts: { 'i-2': host, 'i-3': host } };
  };

  it('is in doubt while all appliers are stopped, and the replicas receive', () => {
    const { survives, sentence } = overviewIn(halted(true));
    expect(survives).toBeUndefined();
    expect(sentence).toContain('no replica applies what it receives');
  });

  it('comes after the wait of the commits, as soon as all receivers are stopped', () => {
    expect(overviewIn(halted(false)).sentence).toBe('Commits wait on orders-1: no replica acknowledges.');
  });

  it('has its remedy as soon as the receivers are stopped, before the agents report it', () => {
    const remedies = overviewIn(halted(false)).problems.map(({ remedy }) => remedy);
    expect(new Set(remedies.filter((remedy) => remedy?.endsWith("'START REPLICA'"))).size).toBe(2);
  });

  it('needs a witness that has caught up since a voter left', () => {
    const lists = [by.votersEntry([...by.ids, 'i-4']), { ...by.votersEntry(), number: 2 }];
    const facts = { roles: known({ ...recordIn(), voters: lists }, by.now) };
    const { sentence } = overviewIn({ facts, hosts: { 'i-2': behind, 'i-3': behind } });
    expect(sentence).toMatch(/NOT be survived: .*it has not caught up since a voter left/);
  });
});

describe('the drill of a lossless cluster', () => {
  const stepsOf = (report: DrillReport, successor: string, id = successor) =>
    report.drill?.cases
      .find((one) => one.successor?.instance === successor)
      ?.hosts.find(({ instance }) => instance === id)
      ?.steps.map(({ kind }) => kind)
      .filter((kind) => kind !== 'wait');

  it('has every replica drain, and a successor that received less catch up before it claims', () => {
    const ahead = { durability: { received: { epoch: 1, gtids: 'a,b', final: false } } };
    const report = drillIn({ hosts: { 'i-3': ahead } });
    expect(report.outcome).toBe('one-writer');
    expect(stepsOf(report, 'i-2')?.slice(0, 3)).toEqual(['drain', 'fetch', 'create']);
    expect(stepsOf(report, 'i-2', 'i-3')?.[0]).toBe('drain');
    expect(stepsOf(report, 'i-3')).not.toContain('fetch');
  });

  it('ends in the refusal of the real decision where a witness is missing', () => {
    const { drill } = drillIn({ hosts: { 'i-3': { ...restarted, ...behind } } });
    expect(drill?.cases.map(({ ends }) => ends)).toEqual([false, false]);
    expect(drill?.cases[0]?.blocks[0]?.because).toMatch(/refuses: .* may lack commits .* i-3/);
  });

  const part = {
    server: { elects: 'backstop', castsNoVote: true, switchesOver: true },
    status: { ballot: {} },
  };

  it('plays a switchover, which needs no witness', () => {
    const input = inputIn({
      hosts: { 'i-1': part, 'i-2': part, 'i-3': { ...part, ...restarted, ...behind, server: part.server } },
    });
    const report = drillReport(decideDrill({ ...input, ...input.failover, graceful: true, veto: '' }));
    expect(report.outcome).toBe('one-writer');
    expect(stepsOf(report, 'i-2')).toContain('create');
    expect(stepsOf(report, 'i-2', 'i-1')).toContain('disconnect');
  });

  it.each([
    ['async', 'lossless'],
    ['lossless', 'async'],
    ['semi-sync', 'lossless'],
  ] as const)('is not blocked while %s becomes %s', (durability, wanted) => {
    const hosts = Object.fromEntries(
      by.ids.map((id) => [id, { ...part, durability: { wanted, acknowledges: id !== 'i-1' } }]),
    );
    const input = inputIn({ durability, hosts });
    for (const asked of [{}, { lose: 'i-3' }, { graceful: true }]) {
      const report = drillReport(
        decideDrill({ ...input, ...input.failover, graceful: false, veto: '', ...asked }),
      );
      expect(report.outcome, drillText(report)).toBe('one-writer');
    }
  });

  it.each(['semi-sync', 'async'] as const)('needs no witness with %s', (durability) => {
    expect(drillIn({ durability, hosts: { 'i-3': { durability: 'none' } } }).outcome).toBe('one-writer');
  });
});

describe('commits', () => {
  const waits = (hosts: forced.State['hosts'] & {}) => overviewIn({ hosts }).durability?.commitsWait;

  it('wait on an idle cluster whose replicas stream and do not acknowledge', () => {
    expect(waits({ 'i-2': mute, 'i-3': mute })).toBe(true);
    expect(waits({ 'i-2': mute })).toBe(false);
  });

  it('are not known to wait while an unreachable agent has a server that may acknowledge, unless the primary knows', () => {
    const hosts = { 'i-2': stopped, 'i-3': 'silent' } as const;
    const failing = { about: { checks: [forced.ailing('durability', 'fail', 'write')] } };
    expect(waits(hosts)).toBeUndefined();
    expect(waits({ ...hosts, 'i-1': failing })).toBe(true);
    expect(waits({ ...hosts, 'i-1': { durability: { stalled: true } } })).toBe(true);
  });

  it('wait if the primary says so, whatever the replicas report', () => {
    expect(overviewIn({ hosts: { 'i-1': { durability: { stalled: true } } } }).outcome).toBe('fail');
  });

  it('would wait after the loss of the one replica that acknowledges', () => {
    expect(drillIn({}, 'i-2').outcome).toBe('one-writer');
    const report = drillIn({ hosts: { 'i-3': stopped } }, 'i-2');
    expect(report.outcome).toBe('blocked');
    expect(drillText(report)).toMatch(/commits would wait: .*i-3 \(10.0.0.3\): it does not acknowledge/);
    expect(drillIn({ durability: 'async', hosts: { 'i-3': stopped } }, 'i-2').outcome).toBe('one-writer');
  });

  it('could be lost in the drill of an epoch that is not lossless, and it says so', () => {
    expect(drillText(drillIn({ durability: 'semi-sync' }))).toMatch(/one primary, but commits could be lost/);
    expect(drillText(drillIn({}))).toMatch(/ends with one primary$/);
  });
});

describe('an asynchronous cluster', () => {
  const earlier = { durability: 'async', earlier: true } as const;

  const wants = (more = {}): forced.Forced => ({
    durability: { wanted: 'lossless', acknowledges: true, ...more },
  });
  it.each([
    ['set it on orders-3 too', {}],
    ['orders-3 will restart with the semi-sync plugins', wants({ capable: false })],
    ['orders-3 (10.0.0.3): it does not acknowledge', wants({ acknowledges: false })],
    ['orders-1 is about to begin a new epoch', wants()],
  ] as const)('that is to be lossless stays healthy, with the remark: %s', (words, third) => {
    const hosts = { 'i-1': wants(), 'i-2': wants(), 'i-3': third };
    expect(overviewIn({ ...earlier, hosts })).toMatchObject({
      outcome: 'pass',
      remarks: [expect.stringContaining(words)],
    });
  });
});

it('distinguishes semi-sync that has not begun from one that has fallen back', () => {
  const hosts = { 'i-1': { durability: { commits: 'async', capable: false } } } as const;
  expect(overviewIn({ durability: 'semi-sync', hosts })).toMatchObject({
    outcome: 'pass',
    sentence: expect.stringContaining('could be lost (durability: async)'),
    remarks: [expect.stringMatching(/^durability: semi-sync is not in force yet: .* one switchover/)],
  });
});

it('names a replica that would not be a lossless primary', () => {
  expect(overviewIn({ hosts: { 'i-3': { durability: { wanted: 'async' } } } }).remarks).toEqual([
    expect.stringContaining('would not stay lossless after a move to orders-3'),
  ]);
});

describe('a problem', () => {
  it('stays in the JSON as a consequence, with the index and the remedy of its cause', () => {
    const { problems } = overviewIn({ hosts: { 'i-2': forced.oldPrimary } });
    const cause = problems.findIndex(({ because }) => because === 'orders-2: it has errant transactions');
    expect(problems.map((problem) => problem.cause)).toEqual(
      [0, 1, 2, 3].map((index) => (index === cause ? undefined : cause)),
    );
    for (const { remedy } of problems) expect(remedy).toMatch(/^on orders-2: agent rebuild --yes/);
  });

  it('is not put under another that does not explain it', () => {
    const checks = [forced.ailing('disk', 'degraded', 'self'), forced.ailing('backup', 'fail', 'self')];
    const hosts = { 'i-2': { ...forced.serverDown, about: { checks } }, 'i-3': stopped };
    expect(groupsOf(overviewIn({ hosts, durability: 'async' }))).toHaveLength(4);
  });

  it('stands under the pause that keeps the agent from fixing it, and raises its severity', () => {
    const host = { ...forced.serverDown, status: { ...forced.serverDown.status, paused: true } } as const;
    expect(groupsOf(overviewIn({ hosts: { 'i-2': host } }))).toMatchObject([
      { severity: 'fail', because: 'orders-2: its agent is paused', remedy: 'on orders-2: agent resume' },
    ]);
  });
});

it('names the end of the upgrade when commits wait beside a replica of the old series', () => {
  const remedies = (replica: forced.Forced) =>
    overviewIn({ hosts: { 'i-2': forced.serverDown, 'i-3': replica } })
      .problems.map(({ remedy }) => remedy)
      .join();
  expect(remedies({ ...mute, server: { passive: 'it runs 10.11' } })).toContain(
    'agent upgrade --finish --yes',
  );
  expect(remedies(mute)).not.toContain('agent upgrade');
});

it('names the backlog that a failover would wait for, once no replica keeps up', () => {
  expect(overviewIn({ hosts: { 'i-3': behind } }).sentence).toMatch(/would be survived\.$/);
  expect(overviewIn({ hosts: { 'i-2': behind, 'i-3': behind } }).sentence).toMatch(
    /would be survived\. A failover would wait about 1m ?35s for orders-2 to apply its backlog\.$/,
  );
});

it('does not claim that commits wait because the replicas are too busy to answer their agents', () => {
  const serving = { primary: false, replica: false, silent: 'slow' } as const;
  const busy: forced.Forced = { status: { serving }, durability: 'none', server: { readOnly: null } };
  const { sentence, survives } = overviewIn({ hosts: { 'i-2': busy, 'i-3': busy } });
  expect(sentence).toContain('is writable, but commits may wait');
  expect(survives).not.toBe(true);
});
