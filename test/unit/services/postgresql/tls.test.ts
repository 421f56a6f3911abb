/** Which data gets TLS, and what happens to its certificate over time. */
import { expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { sampleHostOf } from '../../../../src/model/sample-host.ts';
import { certificateWants, memberTlsMode } from '../../../../src/services/postgresql/desired-tls.ts';
import { observeTls } from '../../../../src/services/postgresql/observe-tls.ts';
import { validate } from '../../../../src/services/postgresql/options.ts';
import { placesOf } from '../../../../src/services/postgresql/places.ts';
import { verdicts } from '../../../../src/services/postgresql/verdicts.ts';
import type { Seen } from '../../../../src/tls/sources.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';
import { inputOf, running, secretOf } from './sample.ts';

const on = { tls: 'on' };
const input = inputOf(on);
const blankFiles = () => new FakeFiles(new FakeClock());

/** Writes what is wanted on that day, and observes again. */
const settle = async (files: FakeFiles, day: number, secrets: Seen['secrets'] = secretOf({ db: 'Pa55' })) => {
  const at = { wall: (20_400 + day) * 86_400_000, mono: 0 };
  const seen = {
    at,
    secrets,
    peers: [],
    members: unknown<never>('no cluster'),
    identity: known(sampleHostOf(input.config).identity, at),
  };
  for (const want of certificateWants(input, await observeTls(input, seen, files)))
    if (want.kind === 'file') files.put(want.path, reveal(want.content));
  return observeTls(input, seen, files);
};

it.for<readonly [object, string]>([
  [{}, 'on'],
  [{ tls: 'off' }, 'off'],
  [{ settings: { SSL: true } }, 'off'],
])('a server with the options %j has TLS %s', ([options, mode]) => {
  expect(memberTlsMode(inputOf(options).options)).toBe(mode);
});

it('refuses the option beside settings for the same', () => {
  expect(validate(inputOf({ ...on, settings: { ssl_key_file: '/k', ssl_ciphers: 'HIGH' } }))).toEqual([
    expect.stringContaining('tls: conflicts with ssl_key_file in settings'),
  ]);
});

it('turns TLS on for older data, and renews its certificate, by reloads', async () => {
  const sample = running();
  const files = blankFiles();
  expect(verdicts(inputOf(), sample.facts, sample.observed).at(-1)).toMatchObject({
    outcome: 'pass',
    found: 'off',
  });
  const done: (readonly string[])[] = [];
  for (const day of [0, 119, 120]) {
    sample.seen = { tls: await settle(files, day) };
    done.push(sample.cycle(on));
  }
  expect(done).toEqual([['reload'], [], ['reload']]);
});

it('keeps its authority on a host that has only the restored data', async () => {
  const files = blankFiles();
  const { seed } = placesOf(input);
  const trust = (await settle(files, 0)).onDisk?.trust;
  const restored = blankFiles().put(seed, (await files.read(seed)) ?? '');
  expect((await settle(restored, 1)).onDisk?.trust).toBe(trust);
  expect((await settle(blankFiles(), 1)).onDisk?.trust).not.toBe(trust);
});

it("starts without a secret, takes the secret's authority, and keeps that while the secret cannot be read", async () => {
  const files = blankFiles();
  const unread = unknown<never>('no route');
  const trustWith = async (secrets: Seen['secrets']) => (await settle(files, 0, secrets)).onDisk?.trust;
  const local = await trustWith(unread);
  const shared = await trustWith(secretOf({ peer: 'a peer' }));
  expect(local).toContain('CERTIFICATE');
  expect(shared).not.toBe(local);
  expect(await trustWith(unread)).toBe(shared);
});
