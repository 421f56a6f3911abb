/** Installs the locked npm packages, so it imports none. Everything else that a suite needs is set up by the suite itself. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const top = join(import.meta.dirname, '../..');
const lock = join(top, 'package-lock.json');
const stamp = join(top, 'node_modules', '.hostkeel-lock');
const wanted = createHash('sha256').update(readFileSync(lock)).digest('hex');

const upToDate = (): boolean => existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted;

// Two installations at once break each other, so the second waits and then looks again.
if (!upToDate() && process.env['HOSTKEEL_SETUP_LOCKED'] === undefined) {
  const env = { ...process.env, HOSTKEEL_SETUP_LOCKED: '1' };
  const locked = spawnSync('flock', [lock, ...process.argv], { stdio: 'inherit', env });
  if (locked.error === undefined) process.exit(locked.status ?? 1);
}

if (!upToDate()) {
  const started = Date.now();
  console.error('setup: installing the locked npm packages (npm ci) …');
  const npm = spawnSync('npm', ['ci', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: top,
    stdio: 'inherit',
  });
  if (npm.status !== 0) {
    console.error(
      'setup: npm ci failed; see above. Remedy: check that the npm registry is reachable, then run it again.',
    );
    process.exit(1);
  }
  writeFileSync(stamp, wanted);
  console.error(`setup: packages installed in ${((Date.now() - started) / 1000).toFixed(1)} s`);
}

if (process.argv[2] === 'package' && !existsSync('/usr/bin/rpmbuild')) {
  console.error('setup: installing rpm, which makes the packages for Amazon Linux …');
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  spawnSync('apt-get', ['update', '-q'], { stdio: 'ignore', env });
  const patient = ['-o', 'DPkg::Lock::Timeout=600'];
  const argv = ['install', '-y', '-q', '--no-install-recommends', ...patient, 'rpm'];
  spawnSync('apt-get', argv, { stdio: 'inherit', env });
}
