/** Each problem of `agent status` has its cause and the command that ends it, not another command to look with. */
import { describe, expect, it } from 'vitest';
import type { Overview } from '../../../../src/model/overview.ts';
import type { Reasons } from '../../../../src/model/peer.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { groupsOf } from '../../../../src/status/overview/groups.ts';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import * as by from '../../../support/builders/mysql.ts';
import * as forced from '../../../support/overview/states.ts';

const { overviewIn, ailing } = forced;

const onlyLooking = (overview: Overview): readonly string[] =>
  groupsOf(overview)
    .filter(({ remedy }) =>
      /agent (check|explain|drill|doctor|peers)\b|^(on \S+ )?(journalctl|systemctl cat|ss) /.test(remedy),
    )
    .filter(({ remedy }) => !remedy.endsWith('# the reason was not sent'))
    .map(({ because, remedy }) => `${because} -> ${remedy}`);

const { stopped, paused, errant, oldPrimary, rejoining, behind, empty, full, withoutRaft, serverDown } =
  forced;
const ailments = [
  stopped,
  paused,
  errant,
  oldPrimary,
  rejoining,
  behind,
  empty,
  full,
  withoutRaft,
  serverDown,
];

const withReasons = (host: forced.Forced, reasons: Partial<Reasons>): forced.Forced => ({
  ...host,
  status: { ...host.status, reasons: { stages: [], verdicts: [], ...reasons } },
});

it('a downtime that keeps the agents from replacing a lost primary is named, with its end', () => {
  const election = {
    elects: 'backstop',
    hasSeenPrimary: true,
    orders: { at: 0, spared: { address: by.addressOf('i-1'), because: 'downtime', until: by.now.wall + 1 } },
    forbidden: 'the primary is in downtime',
  } as const;
  expect(
    overviewIn({ self: 'i-2', hosts: { 'i-1': 'silent' }, facts: { election } }).problems,
  ).toContainEqual({
    severity: 'fail',
    because: 'the agents would not elect a primary: the primary is in downtime',
    remedy: expect.stringMatching(`^agent orchestrator end-downtime ${by.addressOf('i-1')} `),
  });
});

it.each([
  ['mysql', serverDown],
  ['orchestrator', withoutRaft],
])("another host's crashing %s has its cause, also between two starts", (service, state) => {
  const crash = { because: 'it has crashed; its journal ends: FATAL', remedy: 'agent once # then' };
  const verdicts = [{ service, check: 'process', outcome: 'degraded', found: 'activating', ...crash }];
  expect(groupsOf(overviewIn({ hosts: { 'i-2': withReasons(state, { verdicts }) } }))).toMatchObject([
    { because: expect.stringContaining(crash.because), remedy: expect.stringContaining(crash.remedy) },
  ]);
});

describe('no remedy only looks', () => {
  it('in any of the known states', () => {
    expect(forced.overviews().flatMap(([, overview]) => onlyLooking(overview))).toEqual([]);
  });

  it('whatever ails any two hosts, and whichever host is asked', () => {
    const pairs = ailments.flatMap((a) => [...ailments, 'silent' as const].map((b) => [a, b] as const));
    const overviews = pairs.flatMap(([a, b]) =>
      [
        { 'i-1': a, 'i-3': b },
        { 'i-2': a, 'i-3': b },
      ].flatMap((hosts) => ['i-1', 'i-2'].map((self) => overviewIn({ self, hosts }))),
    );
    expect([...new Set(overviews.flatMap(onlyLooking))]).toEqual([]);
  });

  it('whichever check fails', () => {
    const levels = ['process', 'listen', 'self', 'member', 'quorum', 'write'];
    for (const check of levels.map((level) => ailing('any', 'fail', level))) {
      const verdicts = [{ ...check, found: 'that', because: 'the cause' }];
      const { problems } = overviewIn({
        hosts: { 'i-2': withReasons({ about: { checks: [check] } }, { verdicts }) },
      });
      expect(problems).toMatchObject([
        {
          because: expect.stringContaining('the cause'),
          remedy: expect.stringMatching(/agent (once|restart)/),
        },
      ]);
    }
  });
});

describe("the cause's own remedy is carried through", () => {
  it("from another host's check", () => {
    const check = ailing('tables', 'degraded', 'self');
    const verdicts = [{ ...check, found: 'a', because: 'b', remedy: "agent sql -e 'ALTER TABLE a'" }];
    const hosts = { 'i-1': withReasons({ about: { checks: [check] } }, { verdicts }) };
    expect(groupsOf(overviewIn({ self: 'i-2', hosts }))).toMatchObject([
      { remedy: "on orders-1: agent sql -e 'ALTER TABLE a'" },
    ]);
  });

  it("from the stage that keeps another host's server down", () => {
    const stages = [{ name: 'mysql', reason: 'waits until its volume is mounted', remedy: 'mount /data' }];
    const [first] = groupsOf(overviewIn({ hosts: { 'i-3': withReasons(serverDown, { stages }) } }));
    expect(first).toMatchObject({
      because: 'orders-3: its server does not answer; mysql waits until its volume is mounted',
      remedy: 'on orders-3: mount /data',
    });
  });

  it('from the role store, for a primary that waits for it', () => {
    const roles = {
      ...unknown('SSM: denied', known(forced.recordIn(), by.now)),
      remedy: 'allow ssm:GetParameters',
    };
    const primary: forced.Forced = {
      status: { serving: { primary: false, replica: false } },
      server: { readOnly: true },
      about: { stages: [{ name: 'mysql/role', result: 'waiting', waitsFor: 'the role store' }] },
    };
    expect(groupsOf(overviewIn({ hosts: { 'i-1': primary }, facts: { roles } }))).toMatchObject([
      { severity: 'fail', because: expect.stringContaining('SSM: denied'), remedy: roles.remedy },
    ]);
  });
});

it('a host that does not answer at all is not told to start its agent, and to reboot only once that has lasted', () => {
  const input = forced.inputIn({ hosts: { 'i-3': 'silent' } });
  const after = (unreachableMs: number) => {
    const peers = input.facts.peers.map((peer) =>
      peer.status ? peer : { ...peer, unreachable: true as const, unreachableMs },
    );
    return { ...input, facts: { ...input.facts, peers } };
  };
  const remedies = [input, after(3_000), after(120_000)].map(
    (one) => groupsOf(overviewOf(one))[0]?.remedy.split(' #')[0],
  );
  expect(remedies).toEqual([
    'on orders-3: systemctl start --no-block hostkeel',
    'agent status --watch',
    'aws ec2 reboot-instances --instance-ids i-3',
  ]);
});

it.each<[Partial<Reasons>, NonNullable<forced.Forced['about']>, string]>([
  [
    {
      unfenced: 'it is masked, so nothing would fence the server after the agent exits: systemctl unmask it',
    },
    { unfenced: true },
    'systemctl unmask it',
  ],
  [{ failure: 'EROFS' }, { failing: true }, 'agent once'],
  [{ refused: 'a typo' }, { refused: true }, 'agent config validate && systemctl kill'],
  [
    { stages: [{ name: 'mysql', reason: 'it did not start', remedy: 'journalctl -u mariadb.service' }] },
    { stages: [{ name: 'mysql', result: 'failed' }] },
    'agent resume --retry mysql',
  ],
])('a command ends %j', (reasons, about, command) => {
  const [first] = groupsOf(overviewIn({ hosts: { 'i-2': withReasons({ about }, reasons) } }));
  expect(first?.remedy).toContain(`on orders-2: ${command}`);
});

it.each<[boolean, string[], string]>([
  [false, [], 'enable-recoveries'],
  [true, ['10.0.0.1'], 'end-downtime 10.0.0.1'],
  [true, ['10.0.0.2', '10.0.0.3'], 'end-downtime 10.0.0.2'],
])('recoveries enabled: %s, in downtime: %j, needs %s', (enabled, down, command) => {
  const { arbiter } = forced.inputIn().facts;
  if (arbiter?.kind !== 'known') throw new Error('the sample has no arbiter');
  const servers = arbiter.value.servers.map((one) => ({
    ...one,
    downtimed: down.includes(one.address.host),
  }));
  const facts = { arbiter: known({ ...arbiter.value, enabled, servers }, by.now) };
  expect(groupsOf(overviewIn({ facts }))).toMatchObject([{ remedy: `agent orchestrator ${command}` }]);
});

it('a login that fails because a paused agent leaves its server down has the remedy of the pause', () => {
  const checks = [ailing('login', 'fail', 'self'), ailing('process', 'fail', 'process')];
  const host = { status: { ...serverDown.status, ...paused.status }, about: { checks } };
  const { problems } = overviewIn({ hosts: { 'i-2': host } });
  expect(problems[0]?.remedy).toMatch(/agent resume$/);
  expect(problems.find(({ because }) => because.includes('login'))?.remedy).toMatch(/agent resume$/);
});
