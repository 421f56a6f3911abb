/** A fingerprint changes when a unit has to restart, and only then. */
import { expect, it } from 'vitest';
import { Secret, type Text } from '../../../../src/model/secret.ts';
import { textFile } from '../../../../src/services/common/desired-files.ts';
import { fingerprintOf } from '../../../../src/services/common/fingerprint.ts';

const of = (...texts: readonly Text[]): string =>
  fingerprintOf(texts.map((content) => ({ ...textFile('/etc/x', '', 'a test'), content })));

// No released service has a secret in the files that it takes this fingerprint of.
it('is the one that released agents have stored, so an upgrade restarts nothing', () => {
  expect(of(['a=', '1\n'], ['[Unit]\n'])).toBe('46842374f9f32ee5');
});

it('follows the value of a key, not the version of the whole secret', () => {
  const by = (version: string, value: string) =>
    of(['password ', new Secret('orders/cache', version, value)]);
  expect(by('v2', 'one')).toBe(by('v1', 'one'));
  expect(by('v2', 'two')).not.toBe(by('v1', 'one'));
});
