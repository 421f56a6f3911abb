/** Rotations among members that read the secret at different times. */
import { expect, it } from 'vitest';
import { backupKeysIn, findKey, newKey } from '../../../../src/backup/mysql/codec/key.ts';
import { kindOf } from '../../../../src/cli/keys/kinds.ts';
import { type RotationRequest, rotate } from '../../../../src/cli/keys/rotation.ts';
import { bundleOf } from '../../../../src/cli/keys/steps.ts';
import { reveal } from '../../../../src/host/reveal.ts';
import { Secret } from '../../../../src/model/secret.ts';
import { keyIds } from '../../../../src/providers/secrets/ids.ts';
import { apiAuth, pickSecrets } from '../../../../src/services/orchestrator/desired-files.ts';
import type { KeysReport, MemberKeys } from '../../../../src/status/reports/keys.ts';
import { publicTokenKey, secretFor, tlsSeedFrom } from '../../../../src/tls/keys.ts';
import { tokenKeyFrom } from '../../../../src/tls/tokens.ts';

const secretOf = (text: string): Secret => new Secret('orders', '1', text);

/** In each second one of three members reads the secret. */
const cluster = (first: object | string) => {
  const versions = [secretOf(typeof first === 'string' ? first : JSON.stringify(first))];
  const version = (at = -1): Secret => versions.at(at) as Secret;
  const read = [0, 0, 0];
  let seconds = 0;
  const run = (key: string, more: Partial<RotationRequest> = {}, change = (member: MemberKeys) => member) =>
    rotate(
      {
        key,
        kind: more.kind ?? kindOf(key, []),
        begins: true,
        ready: true,
        timeoutMs: 60_000,
        signal: new AbortController().signal,
        ...more,
      },
      {
        editor: {
          read: async () => version(),
          write: async (_, after) => {
            expect(read, 'a step is written while a member is behind').toEqual(
              read.map(() => versions.length - 1),
            );
            versions.push(after);
          },
        },
        clock: {
          now: () => ({ mono: seconds * 1_000, wall: 0 }),
          sleep: async () => {
            read[seconds++ % read.length] = versions.length - 1;
          },
        },
        members: async () =>
          read.map((at, n) =>
            change({ name: `db-${n}`, keys: { ids: keyIds(bundleOf(version(at), key)), unfinished: [] } }),
          ),
        wrote: async () => undefined,
        waits: () => undefined,
      },
    );
  return {
    run,
    versions,
    bundle: (at = -1) => bundleOf(version(at), 'peer'),
    stored: (at = -1) => JSON.parse(reveal([version(at)])),
  };
};

it('adds, swaps and removes peer, and keeps the authority that derives from it', async () => {
  const { run, stored } = cluster({ peer: 'old' });
  expect(await run('peer')).toMatchObject({ state: 'done', exposed: 'tls' });
  const { peer } = stored();
  const tls = reveal([tlsSeedFrom(secretOf('old'))]);
  expect(peer).toMatch(/^[\da-f]{64}$/);
  expect([1, 2, 3].map(stored)).toEqual([
    { tls, peer: 'old', 'peer-other': peer, 'peer-rotation': 'added' },
    { tls, peer, 'peer-other': 'old', 'peer-rotation': 'swapped' },
    { tls, peer },
  ]);
  expect(await run('peer')).not.toHaveProperty('exposed');
  expect(stored().tls).toBe(tls);
});

it('goes on after any interruption, and a resume begins no second rotation', async () => {
  const { run, versions } = cluster({ peer: 'old' });
  const states = [(await run('peer', { timeoutMs: 0 })).state];
  for (let n = 0; n < 12; n++) states.push((await run('peer', { begins: false, timeoutMs: 1 })).state);
  expect(states.join()).toMatch(/^(waiting,){9}(done,?){4}$/);
  expect(versions).toHaveLength(4);
});

it.each([
  [({ name }: MemberKeys) => ({ name, because: 'it needs an upgrade' }), 'db-2: it needs an upgrade'],
  [
    ({ name, keys }: MemberKeys) => ({ name, keys: { ids: keys?.ids ?? {}, unfinished: ['mysql'] } }),
    'db-2: has not finished mysql',
  ],
])('changes nothing while one member is not ready (%#)', async (change, why) => {
  const { run } = cluster({ peer: 'p', monitor: 'm' });
  const result = await run('monitor', {}, (member) => (member.name === 'db-2' ? change(member) : member));
  expect(result).toEqual({ state: 'blocked', steps: [], waitingFor: [why] });
});

it.each(['tls', 'pulsar-tls', 'pulsar-tokens', 'backup-encryption'])(
  'pauses before the new %s is used',
  async (key) => {
    const { run, stored } = cluster({ peer: 'p', [key]: 'old' });
    expect(await run(key, { ready: false })).toMatchObject({ state: 'paused', steps: ['add'] });
    expect(await run(key, { ready: false })).toMatchObject({ state: 'paused', steps: [] });
    expect(stored()[key]).toBe('old');
    expect(await run(key, { begins: false })).toMatchObject({ state: 'done', steps: ['swap', 'remove'] });
  },
);

it("stores Pulsar's derived token key, and follows it with another private key", async () => {
  const { run, stored } = cluster({ peer: 'p' });
  await run('pulsar-tokens', { ready: false });
  const derived = reveal([tokenKeyFrom(tlsSeedFrom(secretFor('peer', 'p')))]);
  expect(stored()['pulsar-tokens']).toBe(derived);
  await run('pulsar-tokens', { begins: false });
  expect(stored()['pulsar-tokens']).not.toBe(derived);
  expect(publicTokenKey(secretFor('key', stored()['pulsar-tokens']))?.algorithm).toBe('ES256');
});

it("keeps user names, the API's derived login, and what other tools have stored", async () => {
  const { run, stored, bundle, versions } = cluster(
    '\uFEFF{"orchestrator":{"username":"orc","password":"old","host":"x"},"serial":12345678901234567890123}',
  );
  await run('orchestrator');
  expect(stored().orchestrator).toEqual({
    username: 'orc',
    password: expect.stringMatching(/^[\w-]{32}$/),
    host: 'x',
  });
  expect(reveal(versions.slice(-1))).toContain('12345678901234567890123');
  const logins = [0, 1, 2, 3]
    .flatMap((at) => pickSecrets(bundle(at)) ?? [])
    .map((one) => reveal(apiAuth(one)));
  expect(logins).toEqual(Array(4).fill(logins[0]));
});

it('opens a backup under a weak key in the middle of a rotation, and after three', async () => {
  const { run, bundle, stored } = cluster({ peer: 'p', 'backup-encryption': 'x' });
  const { key, encryption } = await newKey(secretOf('x'), 'first');
  for (let n = 0; n < 3; n++) await run('backup-encryption');
  for (const at of [2, -1]) expect(await findKey(encryption, 'first', backupKeysIn(bundle(at)))).toEqual(key);
  expect(stored()['backup-encryption-before']).toBe(stored(6)['backup-encryption']);
  expect(bundle().weak).toMatchObject([{ key: 'peer' }]);
}, 60_000);

it.each([
  ['peer', '{"peer":"a","peer":"b"}', 'appears twice'],
  ['peer', { peer: 'a', 'peer-other': 'b' }, 'not clear whether'],
  ['peer', { peer: 'a', 'peer-other': 'b', 'peer-rotation': 'added' }, '"peer-other" is shorter'],
  ['peer', { peer: 'a', tls: true }, 'is not a key'],
  ['peer', { peer: 'a', filler: 'x'.repeat(65_500) }, 'would be longer'],
  ['monitor', { peer: 'a' }, 'has no key "monitor"'],
])('refuses, and changes nothing (%#)', async (key, secret, why) => {
  const { run, versions } = cluster(secret);
  await expect(run(key)).rejects.toThrow(why);
  expect(versions).toHaveLength(1);
});

it("knows PostgreSQL's password, and leaves the key of its repository alone", () => {
  const secret = { provider: 'file', credentials: '/s' } as const;
  const report: KeysReport = {
    schema: 'hostkeel/keys/1',
    secret,
    weak: [],
    members: [],
    passwords: ['db'],
    repository: true,
  };
  expect(kindOf('db', [report]).task).toContain('restarts the dependent services');
  expect(() => kindOf('backup-encryption', [report])).toThrow('would become unreadable');
  expect(() => kindOf('constructor', [report])).toThrow('cannot make a new value');
});

it("pauses while a declared user has both passwords, and the user's key has the new one", async () => {
  const { run, stored } = cluster({ peer: 'p', shop: 'old' });
  const kind = kindOf('shop', [{ passwords: [], userKeys: ['shop'] } as unknown as KeysReport]);
  expect(await run('shop', { kind, ready: false })).toMatchObject({ state: 'paused' });
  expect(stored()['shop-other']).toBe('old');
  expect(await run('shop', { kind, begins: false })).toMatchObject({ state: 'done', steps: ['remove'] });
});

it.each([1, 2, 3])('fails if somebody puts the old password back after step %i', async (step) => {
  const { run, versions } = cluster({ peer: 'p', monitor: 'old' });
  const overwrite = (member: MemberKeys): MemberKeys => {
    if (versions.length === step + 1) versions.push(secretOf('{"peer":"p","monitor":"old","more":"x"}'));
    return member;
  };
  await expect(run('monitor', {}, overwrite)).rejects.toThrow('"monitor" is not rotated');
});
