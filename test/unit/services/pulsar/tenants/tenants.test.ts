/** What `tenants` refuses, and when a host changes them. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { brokerProfile } from '../../../../../src/services/pulsar/broker/index.ts';
import { changesOf } from '../../../../../src/services/pulsar/tenants/changes.ts';
import { tenantStages } from '../../../../../src/services/pulsar/tenants/desired.ts';
import { withTenants } from '../../../../../src/services/pulsar/tenants/index.ts';
import type { Stored } from '../../../../../src/services/pulsar/tenants/policies.ts';
import { evaluateTenants } from '../../../../../src/services/pulsar/tenants/verdicts.ts';
import { planReport } from '../../../../../src/status/reports/plan.ts';
import * as by from '../../../../support/builders/broker.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { EngineHost } from '../../../../support/engine/host.ts';

const profile = withTenants(brokerProfile);
const shop = (orders: object | null) => ({ tenants: { shop: { namespaces: { orders } } } });
const inputOf = (options: object) => ({ ...by.input(), options: profile.options.parse(options) });
const tenant = { adminRoles: [], allowedClusters: ['orders'] };
const storing = (policies: unknown): Stored =>
  new Map(Object.entries({ shop: tenant, 'shop/orders': policies }));

it.each<[object, string]>([
  [shop({ retention: { size: '1GiB' }, backlog_quota: { size: '1GiB' } }), 'less than retention.size'],
  [shop({ retention: { time: '90s' } }), 'whole minutes'],
  [shop({ retention: { time: '0m', size: '1GiB' } }), 'whole minutes'],
  [shop({ retention: { size: '512KiB' } }), 'whole MiB'],
  [shop({ retention: {} }), 'tenants.shop.namespaces.orders.retention: is empty'],
  [shop({ backlog_quota: { when_full: 'evict' } }), 'has no limit'],
  [shop({ ttl: '25000d' }), 'up to 24000d'],
  [shop({ grants: { 'a/../b': [] } }), 'the name of a role'],
  [shop({ grants: { a: ['write'] } }), 'produce'],
  [{ tenants: { '..': null } }, 'a name of'],
  [{ tenants: { pulsar: null } }, 'belongs to the brokers'],
  [
    {
      ...shop({ retention: { size: '1GiB' }, backlog_quota: { time: '1h' } }),
      settings: { backlogQuotaDefaultLimitGB: 2 },
    },
    'exceeds the default quota',
  ],
])('refuses %j', (options, problem) => {
  const { error } = profile.options.safeParse(options);
  expect(error?.message ?? profile.validate(inputOf(options)).join()).toContain(problem);
});

it("keeps a tenant's other clusters, and its admins unless they are declared", () => {
  const stored = new Map([['shop', { adminRoles: ['ops'], allowedClusters: ['west'] }]]);
  expect(changesOf({ shop: null }, 'east', stored)).toMatchObject([
    { calls: [{ body: { adminRoles: ['ops'], allowedClusters: ['east', 'west'] } }] },
  ]);
});

it.each([undefined, { retention_policies: 7 }, { deleted: true }])(
  'leaves the policies %j alone',
  (policies) => {
    const { tenants } = inputOf(shop({ ttl: '1h' })).options;
    expect(changesOf(tenants, 'orders', storing(policies))).toMatchObject([
      { calls: [], refusal: { kind: 'refuse' } },
    ]);
  },
);

describe('among three brokers', () => {
  const brokers = [1, 2, 3].map((number) => `10.0.0.${number}:8080`);
  const tree = brokers.reduce((all, name) => all.put(`/loadbalance/brokers/${name}`), by.tree(1, 2, 3));
  const observed = by.observed({ zookeeper: by.seen(tree) });
  const old = shop({ ttl: '1h' });
  const next = shop({ ttl: '2h' });
  const drifted = storing({ message_ttl_in_seconds: 60 });
  type Peer = object | 'cut off' | 'stopped';
  const beside = (...others: readonly Peer[]): Facts => ({
    ...facts(),
    peers: facts().peers.map(({ status, ...place }, at) => {
      const other = others[at];
      if (other === 'stopped') return { ...place, isRefused: true };
      if (typeof other !== 'object' || status === undefined) return place;
      const broker = profile.publish(inputOf(other), observed, facts());
      return { ...place, status: { ...status, services: { broker } } };
    }),
  });
  const running = (seen: Facts, stored: Stored) =>
    tenantStages(inputOf(next), seen, observed, stored).flatMap(({ name, shouldRun }) =>
      shouldRun.run ? [name] : [],
    );

  it.each<[Peer, Peer, boolean]>([
    [next, shop({ ttl: '120m' }), true],
    [{}, {}, true],
    [next, old, false],
    [old, old, false],
    [next, 'cut off', true],
    ['cut off', 'cut off', false],
    ['stopped', 'stopped', true],
  ])('a host beside %j and %j corrects: %s', (one, other, corrects) => {
    expect(running(beside(one, other), drifted)).toEqual(corrects ? ['broker/namespace/shop/orders'] : []);
  });

  it('a host creates what is missing without agreement, the tenant first', async () => {
    const seen = beside(old, old);
    const host = new EngineHost();
    expect(running(seen, new Map())).toEqual(['broker/tenant/shop', 'broker/namespace/shop/orders']);
    // No broker answers this host.
    await host.apply(await host.plan(tenantStages(inputOf(next), seen, observed, new Map())));
    expect(running({ ...seen, state: host.state }, new Map())).toEqual(['broker/tenant/shop']);
  });

  it('a change that waits is in the plan, and leaves the host healthy', async () => {
    const input = inputOf(next);
    const seen = beside(next, old);
    expect(
      planReport(await new EngineHost().plan(tenantStages(input, seen, observed, drifted))),
    ).toMatchObject({
      empty: false,
      stages: [{ skip: 'shop/orders: ttl is 1m instead of 2h (waits: the configuration differs on i-3)' }],
    });
    const [declared] = evaluateTenants(input, seen, { stored: drifted, used: [], brokers, settings: {} });
    expect(declared).toMatchObject({ outcome: 'pass', warning: { because: expect.stringContaining('i-3') } });
  });
});

const kept = { defaultRetentionTimeInMinutes: 60, defaultRetentionSizeInMB: -1 };

it.each([
  [{}, {}, true, true],
  [{}, kept, false, false],
  [{}, { ...kept, defaultRetentionSizeInMB: 0 }, true, true],
  [{ retention_policies: { retentionTimeInMinutes: 0, retentionSizeInMB: 0 } }, kept, true, false],
])(
  'the policies %j with the settings %j keep nothing: %s, with a warning: %s',
  (policies, settings, ...said) => {
    const found = { stored: storing(policies), used: ['shop/orders'], brokers: [], settings };
    expect(
      evaluateTenants(inputOf({}), facts(), found).map((one) => [
        one.outcome,
        one.found.includes('shop/orders'),
        'warning' in one,
      ]),
    ).toEqual([['pass', ...said]]);
  },
);

describe('grants on single topics', () => {
  const { tenants } = inputOf(shop({ grants: { former: [], reader: ['consume'] } })).options;
  const granting = (topic: string) =>
    storing({
      auth_policies: {
        namespace_auth: { reader: ['consume'] },
        destination_auth: { [topic]: { former: ['consume'], reader: ['produce'], guest: ['produce'] } },
      },
    });
  const stored = granting('persistent://shop/orders/a b?');
  const revoked = (found: Stored, isStrict: boolean) =>
    changesOf(tenants, 'orders', found, isStrict).flatMap(({ calls }) =>
      calls.map(({ method, path }) => `${method} ${path}`),
    );
  const call = (role: string) => `DELETE persistent/shop/orders/a%20b%3F/permissions/${role}`;

  it('are revoked beyond what is declared, and in a cluster that keeps them only for a role without actions', () => {
    expect(revoked(stored, true)).toEqual([call('former'), call('reader')]);
    expect(revoked(stored, false)).toEqual([call('former')]);
  });

  it('are named in a warning where they stay', () => {
    const input = inputOf(shop({ grants: { reader: ['consume'] } }));
    const [verdict] = evaluateTenants(input, facts(), { stored, used: [], brokers: [], settings: {} });
    expect(verdict).toMatchObject({
      outcome: 'pass',
      warning: { because: expect.stringContaining('reader has a grant of its own on') },
    });
  });

  it.each(['persistent://shop/orders/..', 'persistent://shop/other/a'])('lead to no call for %s', (topic) => {
    expect(revoked(granting(topic), true)).toEqual([]);
  });
});
