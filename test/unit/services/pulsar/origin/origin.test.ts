import { expect, it } from 'vitest';
import type { ServicePorts } from '../../../../../src/engine/profile/profile.ts';
import { reveal } from '../../../../../src/host/reveal.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import { withNotes } from '../../../../../src/model/note.ts';
import { known, lastKnown, unknown } from '../../../../../src/model/reading.ts';
import type { PulsarOrigin } from '../../../../../src/model/roles.ts';
import type { Secret } from '../../../../../src/model/secret.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import { heading } from '../../../../../src/services/common/desired-files.ts';
import { configObstacle } from '../../../../../src/services/pulsar/origin/default-options.ts';
import { newOrigin, originNote } from '../../../../../src/services/pulsar/origin/origin.ts';
import { withSeeds } from '../../../../../src/services/pulsar/origin/seed.ts';
import { byOrigin } from '../../../../../src/services/pulsar/origin/with-origin.ts';
import { goalOf } from '../../../../../src/services/pulsar/security/goal.ts';
import { postureKey } from '../../../../../src/services/pulsar/security/posture.ts';
import { secretFor, tlsSeedFrom } from '../../../../../src/tls/keys.ts';
import { configOf } from '../../../../support/builders/bookkeeper.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { within } from '../../../../support/contract/limits.ts';

const others = ['zookeeper', 'bookkeeper'];
const withoutRecord = { roles: unknown<never>('no route') };

const brokerWith = async (given: Partial<Facts>, settings?: string, options = {}) => {
  const ports = { files: { read: async () => settings } } as unknown as ServicePorts;
  const input = { service: 'broker', config: configOf('broker', options, others), options: {} };
  const home = () => ({ config: '/broker.conf', user: 'pulsar' });
  const found = await byOrigin(home, [input, { ...facts(), ...given }, ports, within(1_000)]);
  const [{ config }, { secrets }] = found.given;
  return {
    defaults: found.origin?.defaults,
    accepts: goalOf(config, 'broker').posture.accepts,
    hasTokenKey: 'pulsar-tokens' in (lastKnown(secrets)?.value.credentials ?? {}),
  };
};

const noting = (origin: PulsarOrigin) => ({
  ...withoutRecord,
  state: withNotes(emptyState, originNote('broker').write({ origin })),
});
const closed = { broker: 'secure', tokens: 'secure' };

it('leaves a cluster without an origin plain: on a blank host, and without the record', async () => {
  const plain = { defaults: 0, accepts: {}, hasTokenKey: false };
  expect(await brokerWith({})).toEqual(plain);
  expect(await brokerWith(withoutRecord, heading)).toEqual(plain);
});

it('decides nothing on a blank host without the record', async () => {
  expect((await brokerWith(withoutRecord)).defaults).toBeUndefined();
});

it.each([
  [newOrigin(), {}, closed],
  [newOrigin(), { tls: { plain: 'open' } }, { ...closed, broker: 'both' }],
  [newOrigin(), { tokens: 'off' }, { broker: 'secure' }],
  [newOrigin(), { settings: { authenticationEnabled: true } }, { broker: 'secure' }],
  [newOrigin(), { tls: 'off' }, {}],
  [newOrigin(undefined, 2), {}, { broker: 'both' }],
  [{ ...newOrigin(undefined, 2), changes: ['settings', 'servers'] }, {}, { broker: 'both' }],
  [{ ...newOrigin(undefined, 2), changes: ['clients'] }, {}, closed],
])('a broker of %j with the options %j accepts %j', async (origin, options, accepts) => {
  expect((await brokerWith(noting(origin), heading, options)).accepts).toEqual(accepts);
});

it('opens no broker because its state is lost while the record cannot be read', async () => {
  const settings = `${heading}${postureKey}=${JSON.stringify({ accepts: closed, speaks: [] })}\n`;
  expect((await brokerWith(withoutRecord, settings)).accepts).toEqual(closed);
});

it('derives no token key for a cluster whose applications have tokens of a stored one', async () => {
  expect((await brokerWith(noting(newOrigin()))).hasTokenKey).toBe(true);
  expect((await brokerWith(noting(newOrigin(undefined, 2)))).hasTokenKey).toBe(false);
});

it.each([
  [{ functions: true }, 'functions'],
  [{ settings: { brokerServicePortTls: 6651 } }, 'brokerServicePortTls'],
  [{ web_port: 8443 }, 'port'],
  [
    { version: { url: 'https://artifacts.example/apache-pulsar-3.0.16-bin.tar.gz', sha256: 'a'.repeat(64) } },
    '3.0.16',
  ],
])('has no TLS by default with %j', (options, because) => {
  expect(configObstacle(configOf('broker', {}, others))).toBeUndefined();
  expect(configObstacle(configOf('broker', options, others))).toContain(because);
});

it('keeps the authority when peer is rotated, and prefers a stored pulsar-tls', () => {
  const seedOf = (keys: { readonly [key: string]: Secret }): string => {
    const credentials = Object.fromEntries(
      Object.entries(keys).map(([username, password]) => [username, { username, password }]),
    );
    const { at } = facts();
    const { secrets } = withSeeds(
      { at, secrets: known({ name: 'orders', version: '1', credentials }, at) },
      undefined,
    );
    return reveal([lastKnown(secrets)?.value.credentials['pulsar-tls']?.password ?? '']);
  };
  const old = secretFor('peer', 'old');
  const next = secretFor('peer', 'next');
  expect(seedOf({ peer: next })).not.toBe(seedOf({ peer: old }));
  expect(seedOf({ peer: next, 'peer-other': old, tls: tlsSeedFrom(old) })).toBe(seedOf({ peer: old }));
  expect(seedOf({ peer: old, 'pulsar-tls': next })).toBe('next');
});
