import { describe, expect, it, vi } from 'vitest';
import { localRoutes } from '../../../../src/daemon/http/routes.ts';
import { aboutOf } from '../../../../src/daemon/status/health-summary.ts';
import { OverviewReader } from '../../../../src/daemon/status/overview.ts';
import { StatusBoard } from '../../../../src/engine/cycle/snapshot.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { awaitedStage } from '../../../../src/model/plan.ts';
import { RenewalsGranted } from '../../../../src/protocol/lease/renewals-granted.ts';
import type { PeerQuestion } from '../../../../src/providers/peers/port.ts';
import { decodeStatus } from '../../../../src/providers/peers/status.ts';
import * as by from '../../../support/builders/mysql.ts';
import { callRoute, viewSample } from '../../../support/builders/view.ts';
import { inputIn, type State, statusIn, stopped } from '../../../support/overview/states.ts';
import { failed, outcomeOf, verdict, waiting } from '../../status/reports/sample.ts';

const answerOf = (id: string, status = statusIn(id)): PeerAnswer => ({
  instance: id,
  address: by.addressOf(id),
  status,
});

/** `answer`: what a peer says when it is asked now. A sleep ends at once: whoever is not waited for in full is late. */
const setUp = (answer: (id: string) => Promise<PeerAnswer>, state: State = {}) => {
  const time = { ...by.now };
  const clock = { now: () => ({ ...time }), sleep: async () => undefined };
  const agent: { config: ReturnType<typeof by.config>; facts: Facts | undefined; assembled: undefined } = {
    config: by.config(),
    facts: inputIn(state).facts,
    assembled: undefined,
  };
  const questions = [] as PeerQuestion[];
  const woken = [] as string[];
  const board = new StatusBoard(by.now);
  const onlooker = new OverviewReader({
    clock,
    board,
    agent,
    proofs: new RenewalsGranted(0),
    peers: () => ({
      ask: (peers, _key, question) => {
        questions.push(question);
        return Promise.all(peers.map(({ instance }) => answer(instance)));
      },
    }),
    ownStatus: () => statusIn('i-1'),
    serving: async () => ({ primary: true, replica: false, because: 'it is open' }),
    wake: (because) => void woken.push(because),
  });
  const states = async () =>
    (await onlooker.read()).members.map(({ name, state: word }) => `${name} ${word}`);
  return { onlooker, agent, time, questions, woken, board, states };
};

const later = <T>(value: T): Promise<T> => new Promise((resolve) => setTimeout(resolve, 20, value));

describe('the cluster overview', () => {
  it('shows what the peers say now, though the last cycle saw them well', async () => {
    const { states } = setUp((id) =>
      later(id === 'i-2' ? answerOf(id, statusIn(id, stopped)) : by.silent(id)),
    );
    expect(await states()).toEqual(['10.0.0.3 no answer', 'orders-1 writable', 'orders-2 stopped']);
  });

  it('keeps the name of a host that answered in an earlier cycle', async () => {
    const { onlooker, states } = setUp(async (id) => by.silent(id));
    onlooker.remember([answerOf('i-2'), answerOf('i-3')]);
    expect(await states()).toEqual(['orders-1 writable', 'orders-2 no answer', 'orders-3 no answer']);
  });

  it('does not wait for a peer that was unreachable, and uses its answer the next time', async () => {
    const back = later(answerOf('i-3'));
    const { states } = setUp(async (id) => (id === 'i-3' ? back : answerOf(id)), {
      hosts: { 'i-3': 'silent' },
    });
    expect(await states()).toContain('10.0.0.3 no answer');
    await later(await back);
    expect(await states()).toContain('orders-3 streaming');
  });

  it('asks each peer once for concurrent requests, and starts cycles at most every five seconds', async () => {
    const { states, questions, woken, time } = setUp(async (id) => answerOf(id));
    time.mono += 20_000;
    await Promise.all([states(), states(), states()]);
    time.mono += 1_000;
    await states();
    expect(questions.map(({ wake }) => wake)).toEqual([true, true, false, false]);
    expect(woken).toHaveLength(1);
  });

  it('foretells no failover once the role store fails, though the last cycle has read it', async () => {
    const { onlooker, agent, time } = setUp(async (id) => answerOf(id));
    const get = vi.fn().mockRejectedValueOnce(new Error('SSM answers 503')).mockResolvedValue('{}');
    Object.assign(agent, { assembled: { services: [], ports: { store: () => ({ get }) } } });
    const blamesStore = async () =>
      (await onlooker.read()).problems.some(({ because }) => because.includes('SSM answers 503'));
    expect(await blamesStore()).toBe(false);
    time.mono += 6_000;
    expect(await Promise.all([blamesStore(), blamesStore()])).toEqual([true, true]);
    expect((await onlooker.read()).survives).toBe(false);
    expect(get).toHaveBeenCalledTimes(1);
    time.mono += 6_000;
    expect(await blamesStore()).toBe(false);
  });

  it('says what the first cycle does, or why it failed', async () => {
    const { onlooker, agent, board } = setUp(async (id) => answerOf(id));
    agent.facts = undefined;
    board.doing = 'mysql: install package mariadb-server';
    expect(await onlooker.read()).toMatchObject({ outcome: 'unknown', doing: board.doing });
    board.failed(by.now, new Error('the metadata service does not answer'));
    expect((await onlooker.read()).problems[0]?.because).toContain('the metadata service does not answer');
  });

  it('takes a host by its name, and refuses one that several have', () => {
    const { onlooker } = setUp(async (id) => answerOf(id));
    expect(['orders-2', '10.0.0.3', 'nobody'].map((word) => onlooker.instanceOf(word))).toEqual([
      'i-2',
      'i-3',
      'nobody',
    ]);
    expect(() => onlooker.instanceOf('orders')).toThrow('3 hosts are called "orders"');
  });
});

describe('the health summary for peers', () => {
  it('has no reason in it, because a reason may quote a row', async () => {
    const row = "Duplicate entry 'ann@example.com'";
    const verdicts = [verdict({ check: 'replication', outcome: 'fail', found: row, because: row })];
    const latest = {
      at: by.now,
      durationMs: 0,
      verdicts,
      outcome: outcomeOf({ ...failed, reason: row, remedy: row }),
    };
    const board = { latest, isFailing: false, refused: row };
    const about = aboutOf({
      hostname: 'orders-1',
      board,
      now: by.now,
      lease: undefined,
      switchesTo: undefined,
    });
    const view = viewSample({
      ownStatus: () => ({ ...statusIn('i-1'), about }),
      serving: async () => ({ primary: false, replica: false, because: row }),
    });
    const { body } = await callRoute(localRoutes(view), '/peer', 'look=yes');
    expect(body).not.toContain('example.com');
    expect(decodeStatus(body)).toMatchObject({
      serving: { primary: false },
      about: { refused: true, checks: [{ check: 'replication' }], stages: [{ name: 'orchestrator' }] },
    });
  });

  it('names the stage that waits, and not those behind it', () => {
    const behind = { ...waiting, name: 'orchestrator', waitingFor: [awaitedStage(waiting.name)] };
    const optional = { ...waiting, name: 'mysql/place', required: false };
    const latest = { at: by.now, durationMs: 0, verdicts: [], outcome: outcomeOf(behind, optional, waiting) };
    const board = { latest, isFailing: false, refused: undefined };
    const { stages } = aboutOf({
      hostname: 'orders-1',
      board,
      now: by.now,
      lease: undefined,
      switchesTo: undefined,
    });
    expect(stages).toEqual([{ name: 'mysql/role', result: 'waiting', waitsFor: 'i-0c (10.77.0.13)' }]);
  });

  it('is left out where it cannot be read, and the vote in the same answer counts', () => {
    const { about: _, serving: __, ...rest } = statusIn('i-2');
    expect(decodeStatus(JSON.stringify({ ...rest, about: { checks: 7 }, serving: 'yes' }))).toEqual(rest);
  });
});
