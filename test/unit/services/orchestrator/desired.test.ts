/** Orchestrator's stage from blank host to member of a quorum, pass by pass. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import { describeText, hasSecret } from '../../../../src/model/secret.ts';
import type { UnitWant } from '../../../../src/model/want.ts';
import { digest } from '../../../../src/protocol/record/digest.ts';
import { instant, list, members, record, silent, voters } from '../../../support/membership/build.ts';
import { facts, formed, formedState, input, nothingSeen } from '../../../support/membership/orchestrator.ts';
import {
  blank,
  configured,
  lastOf,
  prepared,
  stage,
  wants,
} from '../../../support/membership/orchestrator-stage.ts';

const three = list(members(1, 2, 3));

const unitOf = (...args: Parameters<typeof stage>): UnitWant => {
  const want = stage(...args).wants.find((w) => w.kind === 'unit');
  if (want === undefined) throw new Error('no unit is wanted');
  return want;
};

it('starts after the database, also without depends_on', () => {
  const asked = input();
  const own = { options: {}, dependsOn: [], stage: { required: true, timeoutMs: 1_000 } };
  const services = { db: { ...own, profile: 'mysql' }, orchestrator: { ...own, profile: 'orchestrator' } };
  const config = { ...asked.config, services };
  expect(stage(blank(), nothingSeen, { ...asked, config }).dependsOn).toEqual(['db']);
});

describe('before the voters are agreed', () => {
  it('the package is installed and nothing is configured, while the others are waited for by name', () => {
    const given = blank({ peers: [silent(2), silent(3, 'timed out')] });
    expect(wants(given)).toEqual([...prepared, 'wait barrier: 2 agents report the same member list']);
    expect(lastOf(given)).toMatchObject({
      for: [
        'i-2 (10.0.0.2): its agent has not answered (connection refused)',
        'i-3 (10.0.0.3): its agent has not answered (timed out)',
      ],
    });
  });

  it('the list is claimed once, and what the store holds is read back before it is used', () => {
    expect(wants(blank())).toEqual([
      ...prepared,
      'do orchestrator/store.create/voters/1',
      'wait local: voters/1 is read back',
    ]);
  });

  it('an even group is refused', () => {
    const four = list(members(1, 2, 3, 4), 4);
    const given = blank({
      members: known(four, instant(60_000)),
      stability: { digest: digest(four), stableForMs: 60_000 },
    });
    expect(lastOf(given)).toMatchObject({ kind: 'refuse', exit: 'refused' });
  });

  it('a joiner waits and has no configuration', () => {
    const given = blank({ roles: known(record(voters([2, 3, 4])), instant(0)) });
    const waits = 'wait barrier: i-1 (10.0.0.1) is admitted to the voters';
    expect(wants(given)).toEqual([...prepared, waits]);
    // A voter no more, it would go on with raft, and lead whoever starts with an old list.
    const stop = 'do orchestrator/unit.stop/orchestrator.service';
    expect(wants(given, formed())).toEqual([...prepared, stop, waits]);
    const silent = { roles: unknown('throttled', given.roles.kind === 'known' ? given.roles : undefined) };
    expect(wants({ ...given, ...silent }, formed())).not.toContain(stop);
  });
});

describe('once the voters are agreed', () => {
  it('files come before the unit, and then its API is waited for', () => {
    expect(wants()).toEqual([...configured, 'wait local: Orchestrator answers on its API']);
    expect(lastOf()).toMatchObject({
      for: ['orchestrator.service'],
      because: 'orchestrator.service is inactive',
    });
  });

  it('the configuration has all voters, and neither secret nor name of one', () => {
    const file = stage().wants.find((w) => w.kind === 'file' && w.path === '/etc/orchestrator.conf.json');
    if (file?.kind !== 'file') throw new Error('no configuration');
    expect(file).toMatchObject({ mode: 0o640, owner: 'root', group: 'orchestrator' });
    expect(hasSecret(file.content)).toBe(false);
    expect(JSON.parse(describeText(file.content))).toMatchObject({
      RaftNodes: ['10.0.0.1:10008', '10.0.0.2:10008', '10.0.0.3:10008'],
    });
  });

  it('every file with a secret is for its owner alone', () => {
    const files = stage().wants.flatMap((w) => (w.kind === 'file' && hasSecret(w.content) ? [w] : []));
    expect(files.map((f) => `${f.path} ${f.mode.toString(8)}`)).toEqual([
      '/etc/orchestrator-topology.cnf 600',
      '/usr/local/orchestrator/conf/orchestrator.conf.json 600',
    ]);
  });

  it('a list of one is refused, unless one server is what was asked for', () => {
    const alone = facts({ roles: known(record(voters([1])), instant(0)) });
    expect(lastOf(alone)).toMatchObject({
      kind: 'refuse',
      because: 'voters/1 lists 1, and cluster.expected is auto: raft would not be safe with it',
    });
    const asked = input({}, { expected: 1 });
    expect(wants(alone, nothingSeen, asked)).toContain('file /etc/orchestrator.conf.json');
    expect(lastOf(facts(), nothingSeen, asked)).toMatchObject({ kind: 'refuse', exit: 'refused' });
  });

  it('a list below the quorum of what is expected is refused', () => {
    const two = facts({ roles: known(record(voters([1, 2])), instant(0)) });
    expect(wants(two)).toContain('unit');
    expect(lastOf(two, nothingSeen, input({}, { expected: 5 }))).toMatchObject({ kind: 'refuse' });
    const between = facts({ roles: known(record(voters([1, 2], 4)), instant(0)) });
    expect(wants(between, nothingSeen, input({}, { expected: 5 }))).toContain('unit');
  });

  it('an outage of cloud and store changes no want', () => {
    const outage = facts({
      members: unknown('503', known(three, instant(0))),
      roles: unknown('throttled', known(record(voters([1, 2, 3])), instant(0))),
      peers: [],
      stability: { digest: '', stableForMs: 0 },
    });
    expect(stage(outage)).toEqual(stage(facts({ peers: [] })));
  });
});

describe('the unit', () => {
  it('restarts freely until this host was part of a quorum, and governed from then on', () => {
    expect(unitOf()).toMatchObject({ enabled: false, running: true, reload: 'signal', restart: 'free' });
    expect(unitOf(facts({ state: formedState }))).toMatchObject({ restart: 'governed' });
  });

  it('is not rolled back to no files, and gets no signal before it handles one', () => {
    expect(unitOf()).not.toHaveProperty('noWayBack');
    expect(unitOf(facts(), { ...nothingSeen, isFirstStart: true })).toMatchObject({
      noWayBack: true,
      reloadAfterMs: 3_000,
    });
  });

  it('was not part of this quorum when the note is of another incarnation', () => {
    const state = { ...formedState, notes: { 'orchestrator.formed': { incarnation: 'inc-0' } } };
    expect(unitOf(facts({ state }))).toMatchObject({ restart: 'free' });
  });

  it('is governed, not free, while the incarnation cannot be read', () => {
    expect(unitOf(facts({ state: formedState, members: unknown('503') }))).toMatchObject({
      restart: 'governed',
    });
  });

  it('reads the four files whose change its fingerprints stand for', () => {
    const { reads } = unitOf();
    expect(
      configured
        .filter((name) => name.startsWith('file '))
        .map((name) => name.slice(5))
        .toSorted(),
    ).toEqual([...reads].toSorted());
  });

  it('is the same when only the voters changed', () => {
    const grown = facts({ roles: known(record(voters([1, 2, 3, 4, 5], 3)), instant(0)) });
    expect(unitOf(grown)).toEqual(unitOf());
  });
});

it('an Orchestrator that hangs long after its start does not prolong the cycle', () => {
  expect(wants(facts(), formed({ raft: unknown('no answer') })).at(-1)).toBe(
    'wait barrier: Orchestrator answers on its API',
  );
});
