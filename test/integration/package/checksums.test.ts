/** The commands of docs/install.md accept the packages of a signed build, and no others. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { writeChecksums } from '../../../packaging/checksums.ts';

const folder = mkdtempSync(join(tmpdir(), 'hostkeel-sums-'));
const deb = join(folder, 'hostkeel_1.0.0_amd64.deb');
const key = 'release@example.com';
const isAccepted = (): boolean =>
  spawnSync(
    'sh',
    [
      '-c',
      'gpgv --keyring ./release.gpg SHA256SUMS.asc SHA256SUMS && sha256sum --check --ignore-missing SHA256SUMS',
    ],
    { cwd: folder },
  ).status === 0;

beforeAll(async () => {
  await ensurePackages(['gpg', 'gpg-agent', 'gpgv']);
  vi.stubEnv('GNUPGHOME', folder);
  execFileSync('gpg', ['--batch', '--passphrase', '', '--quick-generate-key', key, 'ed25519'], {
    stdio: 'pipe',
  });
  execFileSync('gpg', ['--output', join(folder, 'release.gpg'), '--export', key]);
});

beforeEach(() => {
  writeFileSync(deb, 'a package');
  writeChecksums(folder, [deb], key);
});

afterAll(() => {
  spawnSync('gpgconf', ['--homedir', folder, '--kill', 'gpg-agent']);
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

it.each([deb, join(folder, 'SHA256SUMS')])(
  'accepts a signed build until a file of it changes (%#)',
  (file) => {
    expect(isAccepted()).toBe(true);
    appendFileSync(file, '\n');
    expect(isAccepted()).toBe(false);
  },
);

it('names an unknown key, and leaves no signature of the build before', () => {
  expect(() => writeChecksums(folder, [deb], 'other@example.com')).toThrow(
    /other@example.com.*--list-secret-keys/s,
  );
  expect(existsSync(join(folder, 'SHA256SUMS.asc'))).toBe(false);
});
