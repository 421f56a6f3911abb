/** Whatever ails the hosts, and whichever host is asked: what the overview says is so. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { plain } from '../../../../src/lib/style.ts';
import { known } from '../../../../src/model/reading.ts';
import { decideDrill } from '../../../../src/operations/drill/decide.ts';
import { drillReport } from '../../../../src/operations/drill/report.ts';
import { drill } from '../../../../src/services/orchestrator/drill.ts';
import type { Observed } from '../../../../src/services/orchestrator/observe.ts';
import { optionsSchema } from '../../../../src/services/orchestrator/options.ts';
import { groupsOf } from '../../../../src/status/overview/groups.ts';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import { headline, overviewLines } from '../../../../src/status/overview/text.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter, recovery, seen } from '../../../support/builders/role.ts';
import * as forced from '../../../support/overview/states.ts';

const { overviewIn, inputIn } = forced;

/** What each ailment of a replica takes from a failover among three: both replicas have to vote, one has to be fit. */
const ailments = {
  well: { host: {}, votes: true, fit: true },
  stopped: { host: forced.stopped, votes: true, fit: false },
  down: { host: forced.serverDown, votes: true, fit: false },
  paused: { host: forced.paused, votes: true, fit: false },
  errant: { host: forced.errant, votes: true, fit: false },
  full: { host: forced.full, votes: false, fit: false },
  withoutRaft: { host: forced.withoutRaft, votes: true, fit: true },
  hung: { host: { status: { ageMs: 240_000 } }, votes: false, fit: false },
  silent: { host: 'silent', votes: false, fit: false },
} as const;

const pairs = Object.entries(ailments).flatMap(([a, second]) =>
  Object.entries(ailments).map(([b, third]) => ({ a, b, second, third })),
);

describe('the overview of a primary with two replicas', () => {
  describe.each(['async', 'lossless'] as const)('with durability: %s', (durability) => {
    it.each(pairs)('reports whether its loss would be survived with one $a and one $b', (pair) => {
      const { a, b, second, third } = pair;
      const hosts = { 'i-2': second.host, 'i-3': third.host };
      const isProved = durability === 'async' || ![a, b].includes('down');
      const waits = durability === 'lossless' && [a, b].every((one) => one === 'down' || one === 'stopped');
      const outcome = waits ? 'fail' : a === 'well' && b === 'well' ? 'pass' : 'degraded';
      const heard = Object.entries(hosts).flatMap(([id, host]) => (host === 'silent' ? [] : [id]));
      for (const self of ['i-1', ...heard]) {
        const overview = overviewIn({ self, hosts, durability });
        const mayFailOver = second.votes && third.votes && (second.fit || third.fit);
        expect(overview.survives, self).toBe(mayFailOver && isProved);
        expect(overview.outcome, self).toBe(outcome);
      }
    });

    it.each(pairs)(
      'has one line for each unhealthy host with one $a and one $b',
      ({ a, b, second, third }) => {
        const hosts = { 'i-2': second.host, 'i-3': third.host };
        const ailing = [...(a === 'well' ? [] : ['i-2']), ...(b === 'well' ? [] : ['i-3'])];
        const causes = groupsOf(overviewIn({ hosts, durability })).map(({ instance }) => instance);
        expect(causes.toSorted()).toEqual(ailing);
      },
    );

    it.each(pairs)(
      'promises no more than the whole rehearsal with one $a and one $b',
      ({ second, third }) => {
        const input = inputIn({ hosts: { 'i-2': second.host, 'i-3': third.host }, durability });
        const isPromised = overviewOf(input).survives === true;
        const ends = () =>
          drillReport(decideDrill({ ...input, ...input.failover, graceful: false, veto: '' })).outcome;
        expect(!isPromised || ends() === 'one-writer').toBe(true);
      },
    );
  });

  it('uses the live poll, not what the last cycle published', () => {
    const justStopped = { status: { serving: { primary: false, replica: false } } };
    expect(overviewIn({ hosts: { 'i-2': justStopped, 'i-3': justStopped } }).survives).toBe(false);
    const justStarted = { server: { lagSeconds: null }, about: { checks: [forced.ailing('replication')] } };
    expect(overviewIn({ hosts: { 'i-2': justStarted } }).outcome).toBe('pass');
  });

  it('evaluates agents that send no summary by what they publish, and names them by their address', () => {
    const withOld = (host: forced.Forced) => {
      const input = inputIn();
      const { about: _, serving: __, ...status } = forced.statusIn('i-2', host);
      const peers = input.facts.peers.map((p) => (p.instance === 'i-2' ? { ...p, status } : p));
      return overviewOf({ ...input, facts: { ...input.facts, peers }, remembered: new Map() });
    };
    expect(withOld({})).toMatchObject({ outcome: 'pass', survives: true });
    expect(withOld(forced.stopped).members[0]).toMatchObject({ name: '10.0.0.2', state: 'stopped' });
  });

  it('is not healthy while recoveries are off or one runs', () => {
    const view = inputIn().facts.arbiter;
    if (view?.kind !== 'known') throw new Error('the sample has no arbiter');
    const off = known({ ...view.value, enabled: false }, by.now);
    for (const seen of [off, arbiter([recovery('r1', 'i-1')], view.value.servers)])
      expect(overviewIn({ facts: { arbiter: seen } })).toMatchObject({
        outcome: 'degraded',
        survives: false,
      });
  });

  it('is not healthy where Orchestrator would leave the dead primary alone', () => {
    const input = inputIn();
    const servers = by.ids.map((id) =>
      seen(id, id === 'i-1' ? undefined : 'i-1', { downtimed: id === 'i-1' }),
    );
    expect(overviewIn({ facts: { arbiter: arbiter([], servers) } }).sentence).toMatch(
      /NOT be survived: .* in downtime/,
    );
    const sentenceWith = (given: object): string => {
      const options = optionsSchema.parse(given);
      const listed = by.ids.map((id) => ({ Key: { Hostname: by.addressOf(id) } }));
      const observed = { instances: { kind: 'known', value: listed } } as unknown as Observed;
      const settings = drill(
        { service: 'orchestrator', options, config: by.config() },
        input.facts,
        observed,
      );
      return overviewOf({ ...input, failover: { ...input.failover, settings } }).sentence;
    };
    expect(sentenceWith({ settings: { RecoveryIgnoreHostnameFilters: ['^db-'] } })).toMatch(
      /would be survived/,
    );
    expect(sentenceWith({ recover: { masters: [] } })).toMatch(/NOT be survived: the option recover.masters/);
    expect(sentenceWith({ settings: { RecoveryIgnoreHostnameFilters: ['0[.]1$'] } })).toMatch(
      /NOT be survived/,
    );
    expect(sentenceWith({ settings: { PromotionIgnoreHostnameFilters: ['[23]$'] } })).toMatch(
      /would find no replica to promote/,
    );
  });

  it('is not healthy while a replica that Orchestrator may promote would get no lease', () => {
    const { sentence } = overviewIn({ hosts: { 'i-2': { about: { unfenced: true } } } });
    expect(sentence).toContain(
      'NOT be survived: Orchestrator may promote orders-2, which would stay read-only',
    );
  });

  it('is not healthy while the port of the primary does not answer', () => {
    const hosts = { 'i-1': { about: { checks: [forced.ailing('listen', 'fail', 'listen')] } } };
    expect(overviewIn({ hosts }).outcome).toBe('degraded');
  });

  it('does not take a slow server for one that is down', () => {
    const slow = { status: { serving: { primary: false, replica: false, silent: 'slow' } } } as const;
    expect(overviewIn({ hosts: { 'i-1': slow } }).outcome).toBe('unknown');
    expect(overviewIn({ hosts: { 'i-2': slow, 'i-3': slow } })).toMatchObject({
      outcome: 'degraded',
      survives: true,
    });
  });

  it('does not call a replica stopped that is too slow to be observed', () => {
    const status = { serving: { primary: false, replica: false, silent: 'slow' } } as const;
    const { members, problems } = overviewIn({ hosts: { 'i-2': { status, server: { readOnly: null } } } });
    expect(members.find(({ instance }) => instance === 'i-2')?.state).toBe('slow');
    expect(problems.map(({ because }) => because).join()).not.toContain('does not replicate');
  });

  it('says who is becoming the primary while an epoch is not active', () => {
    const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2')];
    const roles = known(by.record({ writers, opened: [by.openedEntry(1)] }), by.now);
    const overview = overviewIn({ self: 'i-3', hosts: { 'i-1': 'silent' }, facts: { roles } });
    expect(overview).toMatchObject({
      outcome: 'fail',
      moving: true,
      sentence: 'orders-2 is becoming the primary.',
    });
  });

  it('calls a cluster that is configured without failover running, not healthy', () => {
    const overview = overviewIn({ profiles: { mysql: 'mysql' } });
    expect([overview.outcome, headline(overview)]).toEqual(['pass', 'running']);
    expect(overview.sentence).toContain('would not be survived: it has no automatic failover');
  });

  it('shows what hosts publish as text: no line and no escape of theirs reaches a terminal', async () => {
    const linesWith = (text: string) =>
      overviewLines(
        overviewIn({
          hosts: {
            'i-1': { about: { failing: true } },
            'i-2': {
              about: { hostname: text, stages: [{ name: text, result: 'failed' }] },
              server: { version: text },
            },
          },
          details: { failure: text },
        }),
        plain,
      );
    await fc.assert(
      fc.property(fc.string({ unit: 'binary-ascii' }), (text) => {
        expect(linesWith(text).join('')).not.toMatch(/\p{Cc}/u);
      }),
    );
  });
});

describe('the overview of the last of three voters', () => {
  const state = { self: 'i-3', hosts: { 'i-1': 'silent', 'i-2': 'silent' } } as const;
  const listing = (...ids: string[]) => {
    const { members } = inputIn().facts;
    if (members.kind !== 'known') throw new Error('the group is unread');
    const listed = members.value.members.filter(({ id }) => ids.includes(id));
    return overviewIn({ ...state, facts: { members: known({ ...members.value, members: listed }, by.now) } });
  };

  it('names the lost majority once the other two have left the group', () => {
    const { sentence, problems } = listing('i-3');
    expect(sentence).toContain('2 of 3 voters have left the group');
    expect(problems.map(({ remedy }) => remedy).join()).toContain('When the majority is lost');
  });

  it('does not give up a voter that is only unreachable', () => {
    expect(JSON.stringify(listing('i-2', 'i-3'))).not.toContain('majority is lost');
  });
});
