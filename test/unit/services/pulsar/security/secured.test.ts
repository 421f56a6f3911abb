/** A broker with TLS and tokens through its whole profile: from its files and its unit to its wants. */
import { expect, it } from 'vitest';
import { reveal } from '../../../../../src/host/reveal.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import { byOwnToken } from '../../../../../src/services/pulsar/broker/token.ts';
import { postureNote } from '../../../../../src/services/pulsar/security/observed.ts';
import { unit } from '../../../../support/builders/broker.ts';
import { closed, day, securedHost } from './host.ts';

const settingsPath = '/opt/pulsar/conf/broker.conf';
const brokerHost = () => securedHost('broker', 'broker.conf', { zookeeper: ['zk:2181'] });

it('gives keys to the server alone, and shows them nowhere else', async () => {
  const { pass } = brokerHost();
  const { wants } = await pass(closed);
  const files = wants.filter((want) => want.kind === 'file');
  const hidden = files.filter(({ content }) => /PRIVATE KEY|^eyJ|pulsar-tokenspulsar/.test(reveal(content)));
  expect(hidden.map(({ path, mode, group }) => [path.split('/').at(-1), mode, group])).toEqual(
    ['key.pem', 'token.key', 'token'].map((name) => [name, 0o640, 'pulsar']),
  );
  expect(JSON.stringify(await pass(closed))).not.toMatch(
    /PRIVATE KEY|eyJhbG|pulsar-tokenspulsar|pulsar-tlspulsar/,
  );
});

it('wants the same files, and lacks nothing for its start, while the secret cannot be read', async () => {
  const { pass } = brokerHost();
  await pass(closed);
  const read = await pass(closed);
  const unread = await pass(closed, 'unread');
  expect(unread.stages[0]).toEqual(read.stages[0]);
  expect(unread.stages[0]?.prerequisites).toEqual([]);
});

it('starts no new broker without a key, and leaves one that runs as it is', async () => {
  const missing = [expect.objectContaining({ missing: 'key "pulsar-tokens" in secret orders' })];
  const fresh = await brokerHost().pass(closed, ['peer']);
  expect(fresh).toMatchObject({ settings: '', stages: [{ name: 'broker', prerequisites: missing }] });
  const { pass } = brokerHost();
  const before = await pass({});
  await pass(closed, ['peer']);
  const after = await pass(closed, ['peer']);
  expect(after.stages[0]).toEqual(before.stages[0]);
  expect(after.stages.find(({ name }) => name === 'broker/security')?.prerequisites).toEqual(missing);
});

it('never allows anonymous clients on a broker whose settings required logins', async () => {
  const { pass } = brokerHost();
  const { tokens } = closed;
  const { settings } = await pass({ settings: { authenticationEnabled: true } });
  expect((await pass({ tokens }, ['peer'])).settings).toBe(settings);
  for (const _ of [1, 2, 3]) {
    const now = await pass({ tokens });
    expect(now.settings).toContain('authenticationEnabled=true\nauthenticationProviders');
    expect(now.settings).not.toContain('anonymous');
  }
});

it('renews its certificate in its turn, and at once when the one that it runs with has expired', async () => {
  const { host, pass } = brokerHost();
  const restartAfter = async (days: number) => {
    host.wall += days * day;
    return (await pass(closed)).wants.find((want) => want.kind === 'unit');
  };
  await pass(closed);
  const first = await restartAfter(0);
  const same = await restartAfter(100);
  const renewed = await restartAfter(100);
  const expired = await restartAfter(200);
  expect(same?.cold).toBe(first?.cold);
  expect(renewed?.cold).not.toBe(first?.cold);
  expect([renewed?.restart, expired?.restart]).toEqual(['held', 'free']);
});

it('does not take a process that is older than its settings for one that has them, when the state is lost', async () => {
  const { host, pass } = brokerHost();
  await pass(closed);
  const notedIf = async (startedAt: number) => {
    host.state = emptyState;
    host.process = unit({ startedAt: ((await host.files.changedAt(settingsPath)) ?? 0) + startedAt });
    await pass(closed);
    return postureNote('broker').read(host.state).runs !== undefined;
  };
  expect([await notedIf(-1_000), await notedIf(1_000)]).toEqual([false, true]);
});

it("blocks every service's next step while its process may still be reading its files", async () => {
  const { pass } = brokerHost();
  const { settings } = await pass(closed);
  for (const _ of [1, 2, 3])
    expect(await pass({ ...closed, tls: { plain: 'open' } })).toMatchObject({
      settings,
      published: { broker: { security: { settled: false } } },
    });
});

it("holds it against a broker if it refuses the agent's own token, and not if it refuses the operator's", () => {
  const security = { posture: { keys: { uses: 'a' } } };
  expect([{ security }, {}].map((options) => byOwnToken(options, { kind: 'barred' }).kind)).toEqual([
    'refused',
    'barred',
  ]);
});

it.each([
  ['3.0.16', false],
  ['3.2.0', true],
])("gives a broker of Pulsar %s the agents' own certificate: %s", async (version, isGiven) => {
  const { host, pass } = brokerHost();
  host.files.put('/opt/pulsar/lib', '', { type: 'directory' });
  host.files.put(`/opt/pulsar/lib/org.apache.pulsar-pulsar-broker-${version}.jar`, '');
  const { wants, settings } = await pass({ tls: { plain: 'open' } });
  expect(settings.includes('tlsKeyFilePath=')).toBe(isGiven);
  expect(wants.filter(({ kind }) => kind === 'refuse')).toMatchObject(
    isGiven ? [] : [{ because: expect.stringContaining('Pulsar 3.0.16 reads only RSA keys') }],
  );
});

it("asks a proxy for no client's token, whatever the default of its version", async () => {
  expect((await brokerHost().pass(closed)).settings).toContain('\nauthenticateOriginalAuthData=false\n');
});
