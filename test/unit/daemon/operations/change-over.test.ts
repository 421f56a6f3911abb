/** When the primary's agent begins a change-over, and what status says of it. */
import { describe, expect, it } from 'vitest';
import {
  ChangeOver,
  type ChangeOverDeps,
  changeOverRestart,
} from '../../../../src/daemon/operations/change-over.ts';
import { ProviderError } from '../../../../src/model/errors.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { known } from '../../../../src/model/reading.ts';
import type { LaunchImage } from '../../../../src/providers/cloud/port.ts';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import * as by from '../../../support/builders/mysql.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { inputIn, overviewIn, recordIn, type State } from '../../../support/overview/states.ts';

const minuteMs = 60_000;
const awaiting = (server: JsonObject = {}) =>
  Object.fromEntries(by.ids.map((id) => [id, { server: { coming: ['failover'], ...server } }]));
const withRecord = (more: object) => ({ roles: known({ ...recordIn(), ...more }, by.now) });

const inputOf = (state: State, outdated?: string) => {
  const input = inputIn({ ...state, hosts: { ...awaiting(), ...state.hosts } });
  const peers = input.facts.peers.map((peer) => (peer.instance === outdated ? by.outdated(peer) : peer));
  return { ...input, facts: { ...input.facts, peers } };
};

interface World extends State {
  readonly outdated?: string;
  readonly images?: readonly LaunchImage[] | Error;
}

/** Three cycles, a minute apart. */
const play = async ({ outdated, images = [{ id: 'ami-1', release: '0.7.0' }], ...state }: World) => {
  const { facts, own } = inputOf(state, outdated);
  const clock = new FakeClock();
  const seen = { created: [] as string[], events: [] as string[], asked: 0 };
  let stored: unknown;
  const create = async (key: string, value: unknown) => {
    stored = value;
    return seen.created.push(key) === 1 ? 'created' : 'exists';
  };
  const changeOver = new ChangeOver({
    clock,
    agent: { status: own, config: { timing: { restartIntervalMs: 2 * minuteMs } } },
    roles: () => ({ store: () => ({ create }), expire: () => undefined }),
    launchImages: async () => {
      seen.asked += 1;
      return images instanceof Error ? Promise.reject(images) : images;
    },
    announce: (summary: string) => seen.events.push(summary),
  } as unknown as ChangeOverDeps);
  for (let minute = 0; minute < 3; minute++) {
    await changeOver.check(facts);
    clock.advance(minuteMs);
  }
  return { ...seen, stored: JSON.stringify(stored), oldImage: changeOver.oldImage };
};

const entry = ['once/hostkeel.change-over/1'];
const windowFrom = (minutes: number) => ({
  comingIn: { opens: by.now.wall + minutes * minuteMs, closes: by.now.wall + (minutes + 30) * minuteMs },
});

describe('it begins', () => {
  it('once all has been ready for the interval of restarts, with one event', async () => {
    expect(await play({})).toMatchObject({
      created: entry,
      events: [expect.stringMatching(/defaults: failover$/)],
    });
  });

  it.each<[string, World]>([
    ['inside its window', { hosts: awaiting(windowFrom(-1)) }],
    ['where people set the hosts up', { images: [] }],
    ['with any image, if only TLS is coming', { hosts: awaiting({ coming: ['tls'] }), images: [{}] }],
  ])('%s', async (_, world) => expect((await play(world)).created).toEqual(entry));

  it('with TLS for adopted data, unless one server has a certificate to keep', async () => {
    const hosts = awaiting({ coming: ['tls'] });
    const keeping = { ...hosts, 'i-3': { server: { coming: ['tls'], keepsCertificate: true } } };
    expect((await play({ hosts })).stored).toContain('tls');
    expect((await play({ hosts: keeping })).stored).not.toContain('tls');
  });

  it('silently if nothing changes', async () => {
    const hosts = awaiting({ coming: [] });
    expect(await play({ hosts })).toMatchObject({ created: entry, events: [], asked: 0 });
  });
});

describe('it waits', () => {
  const pause = { number: 1, by: 'root', reason: '', instance: 'i-1', at: '', until: '2100-01-01T00:00Z' };
  const shortened = { ...by.votersEntry(['i-1', 'i-2']), number: 2 };

  it.each<[string, World]>([
    ['on a replica', { self: 'i-2' }],
    ['for the last upgrade', { outdated: 'i-3' }],
    ['for a silent host', { hosts: { 'i-3': 'silent' } }],
    ['for an unhealthy one', { hosts: { 'i-3': { status: { governor: { well: false, wants: [] } } } } }],
    ['for a missing voter', { facts: withRecord({ voters: [by.votersEntry(), shortened] }) }],
    ['for a paused agent', { hosts: { 'i-3': { status: { paused: true } } } }],
    ['for a paused cluster', { facts: withRecord({ pauses: [pause] }) }],
    ['for its window', { hosts: awaiting(windowFrom(10)) }],
  ])('%s', async (_, world) => expect((await play(world)).created).toEqual([]));

  it.each<[readonly LaunchImage[], RegExp]>([
    [[{ id: 'ami-1', release: '0.6.0' }], /ami-1 has release 0\.6\.0/],
    [[{ id: 'ami-1', release: '0.7.0' }, { id: 'ami-2' }], /ami-2 lacks the tag hostkeel:release/],
    [[{}], /no launch template/],
  ])('for a new image instead of %j', async (images, because) => {
    expect(await play({ images })).toMatchObject({ created: [], oldImage: expect.stringMatching(because) });
  });

  it('for a permission, without asking in every cycle', async () => {
    const images = new ProviderError('denied', 'ec2:DescribeImages is denied', 'allow it');
    expect(await play({ images })).toMatchObject({
      created: [],
      asked: 1,
      oldImage: expect.stringMatching(/allow it$/),
    });
  });
});

it("switches over for the primary's restart only if the change-over needs that, and no window times it", () => {
  const dueWith = (restartsToChange: boolean, restart: object = {}) => {
    const facts = by.facts('i-1', {
      ...withRecord({ once: [by.changeOver] }),
      published: { mysql: { restartsToChange } },
    });
    const plan = { stages: [{ service: 'mysql', pending: [{ subject: 'mysql.service', ...restart }] }] };
    return changeOverRestart({ facts, plan: plan as unknown as Plan })?.unit;
  };
  expect([dueWith(true), dueWith(false), dueWith(true, { window: {} })]).toEqual([
    'mysql.service',
    undefined,
    undefined,
  ]);
});

describe('status', () => {
  it('says what is coming, what it waits for and how to hold it back, and stays healthy', () => {
    expect(overviewOf(inputOf({}, 'i-3'))).toMatchObject({
      outcome: 'pass',
      remarks: expect.arrayContaining([
        expect.stringMatching(/^the cluster will change over to automatic failover/),
        'the change-over waits: the agent of orders-3 is not upgraded yet',
        expect.stringMatching(/agent pause --cluster.*failover: orchestrator$/),
      ]),
    });
  });

  it("has the primary's word on the image on every host", () => {
    const primary = { server: { coming: ['failover'] }, about: { oldImage: 'ami-1 has release 0.6.0' } };
    const { remarks } = overviewIn({ self: 'i-2', hosts: { ...awaiting(), 'i-1': primary } });
    expect(remarks?.join('\n')).toMatch(/ami-1 has release 0\.6\.0.*set failover: agents/);
  });

  it('names an outdated agent afterwards', () => {
    const { remarks } = overviewOf(inputOf({ facts: withRecord({ once: [by.changeOver] }) }, 'i-3'));
    expect(remarks).toContainEqual(expect.stringMatching(/^upgrade the agent on orders-3/));
  });
});
