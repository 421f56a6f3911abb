/** A start that would take writes at once is refused, by the very script that systemd runs before it. */
import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { bootWants } from '../../../../src/services/mysql/desired/boot-files.ts';
import { dialects } from '../../../../src/services/mysql/dialect/index.ts';
import { ownFolder } from '../../../support/engine/folder.ts';

const textOf = (name: string, dialect: 'mariadb' | 'mysql' = 'mariadb'): string => {
  const want = bootWants(dialects[dialect]).find((one) => one.kind === 'file' && one.path.endsWith(name));
  return want?.kind === 'file' ? reveal(want.content) : '';
};
const linesOf = (key: string, ...given: Parameters<typeof textOf>): readonly string[] =>
  [...textOf(...given).matchAll(new RegExp(`^${key}=(.+)$`, 'gm'))].map(([, value = '']) => value);

const unit = 'mariadb.service';
const ours = linesOf('ExecStart', 'zz-hostkeel.conf')[0] ?? '';
const environment = Object.fromEntries(
  linesOf('Environment', 'zz-hostkeel.conf').flatMap((line) => line.split(' ').map((one) => one.split('='))),
);

let folder: string;
beforeEach(async () => {
  folder = await ownFolder();
  writeFileSync(join(folder, 'boot.sh'), textOf('boot.sh'));
});

/** `systemctl show` of a unit with this command line; nothing where systemd does not answer. */
const start = (command: string | undefined, env: { readonly [name: string]: string } = environment) => {
  const shown = `{ path=${command?.split(' ')[0]} ; argv[]=${command} ; ignore_errors=no ; start_time=[n/a] ; pid=0 }`;
  const dropIns = ['override.conf', 'zz-hostkeel.conf', 'zzz.conf', 'zzzz.conf'].map((name) =>
    join(folder, name),
  );
  for (const path of dropIns) writeFileSync(path, path.endsWith('zzzz.conf') ? 'Nice=1\n' : ' ExecStart =\n');
  const answers = `case "$*" in
  'show --value --property=ExecStart -- ${unit}') echo '${shown}' ;;
  'show --value --property=DropInPaths -- ${unit}') echo '${dropIns.join(' ')}' ;;
  *) exit 1 ;;
esac`;
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\n${command === undefined ? 'exit 1' : answers}\n`);
  chmodSync(join(folder, 'systemctl'), 0o755);
  const { status, stderr } = spawnSync('/bin/sh', [join(folder, 'boot.sh'), unit], {
    encoding: 'utf8',
    env: { PATH: `${folder}:/usr/bin:/bin`, ...env },
  });
  return { status, stderr };
};

const passes = { status: 0, stderr: '' };

describe('a start', () => {
  it.each([
    ['by the agent’s command line', ours],
    ['whose command line lost its environment', ours, {}],
    [
      'by the agent’s command line, with an init file in MYSQLD_OPTS',
      ours,
      { MYSQLD_OPTS: '--init-file=/x' },
    ],
    ['by other option files, closed by its command line', `/x --defaults-file=/x ${ours}`, {}],
    ['by a wrapper, with the agent’s files', '/usr/bin/mysqld_safe --nice=-5'],
    [
      'by the line of the agent’s unit for MySQL',
      '/usr/sbin/mysqld --defaults-extra-file=/etc/mysql/hostkeel.cnf',
    ],
    ['of which systemd tells nothing', undefined, {}],
  ] as const)('%s is allowed', (_, command, env: object = environment) => {
    expect(start(command, { ...env })).toEqual(passes);
  });

  it.each([
    ['without the agent’s files', '/usr/sbin/mariadbd $MYSQLD_OPTS', {}],
    ['with a home directory of its own', '/usr/sbin/mariadbd', { ...environment, HOME: '/var/lib/mysql' }],
    ['by one other file', '/usr/sbin/mariadbd --defaults-file=/srv/my.cnf'],
    ['by one more file', '/usr/sbin/mariadbd --defaults-extra-file=/srv/my.cnf'],
    ['without any file', '/usr/sbin/mariadbd --no-defaults'],
    ['with another init file', '/usr/sbin/mariadbd --init_file=/srv/init.sql'],
    ['with another init file behind the agent’s', `${ours} --init-file=/srv/init.sql`],
    [
      'with another init file of MYSQLD_OPTS behind the agent’s',
      '/x --defaults-file=/x --init-file=/etc/mysql/hostkeel/boot.sql $MYSQLD_OPTS',
      { MYSQLD_OPTS: '--init-file=/x' },
    ],
    ['by one file of MYSQLD_OPTS', '/x $MYSQLD_OPTS', { ...environment, MYSQLD_OPTS: '--defaults-file=/x' }],
  ] as const)('%s is refused', (_, command, env: object = environment) => {
    expect(start(command, { ...env }).status).toBe(78);
  });

  it('that is refused names the last drop-in with a command line, and what to do', () => {
    expect(start('/usr/sbin/mariadbd --no-defaults').stderr).toBe(
      `error: mariadb.service may not start, because it could take writes at once: ${folder}/zzz.conf replaces the command line ` +
        'that closes it. Rename it to sort before zz-hostkeel.conf, or end its ExecStart= with ' +
        '--init-file=/etc/mysql/hostkeel/boot.sql; then systemctl daemon-reload\n',
    );
  });

  it.each(['mariadb', 'mysql'] as const)(
    'of %s is checked as root, whichever user the server runs as',
    (dialect) => {
      expect(linesOf('ExecStartPre', 'zz-hostkeel.conf', dialect)).toEqual([
        '-+/bin/sh /etc/mysql/hostkeel/restart.sh before',
        '+/bin/sh /etc/mysql/hostkeel/boot.sh %n',
        expect.stringContaining('/etc/mysql/hostkeel/watch-start.sh %n'),
      ]);
    },
  );
});
