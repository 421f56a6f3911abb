// Makes a checkout runnable: the one piece that has only Node 20 and npm to stand on.
// Everything else that a suite needs is set up by the suite itself, on the pinned Node.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const top = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const lock = join(top, 'package-lock.json');
const stamp = join(top, 'node_modules', '.hostkeel-lock');
const wanted = createHash('sha256').update(readFileSync(lock)).digest('hex');

const upToDate = () => existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted;

// Two installations at once break each other, so the second waits and then looks again.
if (!upToDate() && process.env.HOSTKEEL_SETUP_LOCKED === undefined) {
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

const install = (name, why) => {
  console.error(`setup: installing ${name}, ${why} …`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  spawnSync('apt-get', ['update', '-q'], { stdio: 'ignore', env });
  const patient = ['-o', 'DPkg::Lock::Timeout=600'];
  const argv = ['install', '-y', '-q', '--no-install-recommends', ...patient, name];
  spawnSync('apt-get', argv, { stdio: 'inherit', env });
};

// The pinned Node is linked against libatomic, which a minimal Debian does not have.
const pinned = join(top, 'node_modules', `node-linux-${process.arch}`, 'bin', 'node');
const runs = () => spawnSync(pinned, ['-e', '0'], { encoding: 'utf8' });
const first = runs();
if (first.status !== 0 && /libatomic/.test(first.stderr ?? ''))
  install('libatomic1', 'which the pinned Node needs');
const last = first.status === 0 ? first : runs();
if (last.status !== 0) {
  console.error(`setup: the pinned Node does not run: ${(last.stderr ?? String(last.error)).trim()}`);
  process.exit(1);
}

// Debian's npm 9 leaves no link to it, and npm's scripts would run on the machine's own Node.
const link = join(top, 'node_modules', '.bin', 'node');
if (!existsSync(link)) {
  rmSync(link, { force: true });
  symlinkSync(relative(dirname(link), pinned), link);
}

if (process.argv[2] === 'package' && !existsSync('/usr/bin/rpmbuild'))
  install('rpm', 'which makes the packages for Amazon Linux');
