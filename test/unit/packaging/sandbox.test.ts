/** The sandboxes of our units, as systemd judges them and as people read them. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from 'vitest';

/** systemd's own score: 10 is unsafe. */
const exposureOf = (unit: string): number => {
  const said = execFileSync('systemd-analyze', ['security', '--offline=true', '--no-pager', unit], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], LC_ALL: 'C.UTF-8' },
  });
  const [, score] = said.split(`Overall exposure level for ${basename(unit)}: `);
  return Number.parseFloat(score ?? '');
};

// Of each of our own, 0.2 is CAP_NET_ADMIN, without which the kernel could not end a lease.
it.each([
  ['systemd/hostkeel.service', 2.7],
  ['systemd/hostkeel-close.service', 5.2],
  ['systemd/hostkeel.renew.service', 4.4],
  ['test/golden/mysql/mysql-unit.golden.service', 3.5],
])('%s leaves an exposure of at most %d', (unit, most) => {
  const exposure = exposureOf(unit);
  expect(exposure).toBeGreaterThan(0);
  expect(exposure).toBeLessThanOrEqual(most);
});

it.each(['hostkeel.service', 'hostkeel-close.service', 'hostkeel.renew.service'])(
  'the sandbox of %s has a reason above each setting',
  (unit) => {
    const [, sandbox = ''] = readFileSync(`systemd/${unit}`, 'utf8').split('\n# The sandbox');
    const lines = (sandbox.split('\n[Install]')[0] ?? '').split('\n');
    const settings = lines.filter((line) => /^\w+=/.test(line));
    const keyOf = (line: string | undefined): string | undefined => line?.split('=')[0];
    // Further values of one setting have one reason.
    const unexplained = settings.filter((line) => {
      const above = lines[lines.indexOf(line) - 1];
      return !above?.startsWith('# ') && keyOf(above) !== keyOf(line);
    });
    expect(settings.length).toBeGreaterThan(7);
    expect(unexplained).toEqual([]);
  },
);
