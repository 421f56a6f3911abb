/** Which installed release a package refuses to replace. The formats share the script; test/integration/package installs them. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const part = (name: string): string => readFileSync(`packaging/scripts/${name}.sh`, 'utf8');

const script = `
agent() {
  case $1 in
    version) [ -n "$PRESENT" ] && echo "hostkeel $PRESENT (commit 0, node 26.9.0)" ;;
    config) printf 'cluster:\\n  expected: %s\\nservices:\\n  db:\\n    profile: %s\\n' "$EXPECTED" "$PROFILE" ;;
  esac
}
systemctl() { echo "$STATE"; }
${part('writer')}
writes() { [ "$LEASE" = open ] && may_write; }
${part('replace').replaceAll('@VERSION@', '0.7.0')}`;

const usual = { PRESENT: '0.6.0', STATE: 'active', PROFILE: 'mysql', EXPECTED: '3', LEASE: 'none' };

const install = (changed: Partial<typeof usual>) =>
  spawnSync('sh', ['-ec', script], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], ...usual, ...changed },
  });

it.each([
  { PRESENT: '0.4.0' },
  { PRESENT: '0.4.0', PROFILE: 'postgresql' },
  { PRESENT: '0.4.0', PROFILE: 'bookkeeper' },
  { PRESENT: '0.1.0', STATE: 'activating' },
])('refuses a rolling upgrade, and names the way: %o', (host) => {
  expect(install(host)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(
      /Upgrade all hosts to 0.5.0 or 0.6.0 first. Or stop the agents of all hosts/,
    ),
  });
});

it.each(['mysql', 'postgresql'])('refuses a downgrade on the primary of %s', (PROFILE) => {
  expect(install({ PRESENT: '0.10.0', LEASE: 'open', PROFILE })).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('agent switchover --yes'),
  });
});

it.each([
  { PRESENT: '0.5.0', LEASE: 'open' },
  { PRESENT: '0.4.0', STATE: 'inactive' },
  { PRESENT: '0.4.0', STATE: 'failed' },
  // In a chroot.
  { PRESENT: '0.4.0', STATE: '' },
  // An installation that is being repaired.
  { PRESENT: '' },
  { PRESENT: '0.10.0' },
  { PRESENT: '0.10.0', LEASE: 'open', EXPECTED: '1' },
])('goes on: %o', (host) => {
  expect(install(host)).toMatchObject({ status: 0, stderr: '' });
});
