/**
 * Makes every start of the server read-only, whatever other files say (the fencing rule in docs/internals/protocol.md).
 * Pure.
 *
 * Two independent measures do that: the server reads the agent's settings after all other files, and its command line sets
 * read_only. Settings that change with the role stay in the option file, so that no start depends on what systemd has
 * loaded. If somebody's drop-in removes both measures, the server does not start.
 */

import { dirname } from 'node:path';
import type { Want } from '../../../model/want.ts';
import { leaveBeforeStop } from '../../common/replication/planned-stop.ts';
import { directoryWant, rootFile } from '../../common/wants.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { recoveryVariable, restartLines, restartScript } from '../rejoin/restart-script.ts';
import { startWatchLine, startWatchScript } from './start-watch.ts';

/** Servers read the my.cnf of this directory after those of the system. */
const home = '/etc/mysql/hostkeel';
/** The init file, which the server runs before it accepts connections. */
const sqlFile = `${home}/boot.sql`;
const guardFile = `${home}/boot.sh`;
const startWatchFile = `${home}/watch-start.sh`;
const restartFile = `${home}/restart.sh`;
/** A home directory without option files. */
const noHome = '/nonexistent';
export const lastFile = `${home}/my.cnf`;

/** Named to sort after other drop-ins. */
export const bootDropIn = 'zz-hostkeel.conf';

/**
 * The script that checks before each start that the server will come up read-only. A later drop-in may replace the command
 * line, and so change which option files are read, as may `Environment=`. The script runs without the agent, also when
 * systemd restarts a crashed server. A wrapper that uses the agent's files passes: it starts the server read-only too.
 */
const guardText = `# Written by hostkeel.
# Refuses to start the unit $1 where neither its command line nor an option file would close the server.
command=$(timeout 10 systemctl show --value --property=ExecStart -- "$1")
# systemd does not tell: the agent closes the server once it runs.
[ -n "$command" ] || exit 0

closed_by_files() {
  [ "$MARIADB_HOME $MYSQL_HOME $HOME" = "${home} ${home} ${noHome}" ] || return 1
  case "$command $MYSQLD_OPTS" in
    *--no-defaults* | *--defaults-file* | *--init[-_]file*) return 1 ;;
    *--defaults-extra-file=/etc/mysql/hostkeel.cnf*) ;;
    *--defaults-extra-file*) return 1 ;;
  esac
}

# The last one that is named counts, also by an option that MYSQLD_OPTS adds behind it.
case "\${command##*--init[-_]file=}" in
  "${sqlFile} "*MYSQLD_OPTS*)
    case "$MYSQLD_OPTS" in
      *--init[-_]file*) ;;
      *) exit 0 ;;
    esac
    ;;
  "${sqlFile} "*) exit 0 ;;
esac
closed_by_files && exit 0

by='a drop-in'
for file in $(timeout 10 systemctl show --value --property=DropInPaths -- "$1"); do
  grep -qs '^[[:space:]]*ExecStart[[:space:]]*=' "$file" && by=$file
done
echo "error: $1 may not start, because it could take writes at once: $by replaces the command line that closes it." \\
  "Rename it to sort before ${bootDropIn}, or end its ExecStart= with --init-file=${sqlFile}; then systemctl daemon-reload" >&2
exit 78
`;

const unitText = ({ binary, closed }: Dialect): string => `# Written by hostkeel.
[Service]
# Read after all other files: the agent's settings. None is read from a home directory, which would come later.
Environment=MARIADB_HOME=${home} MYSQL_HOME=${home} HOME=${noHome}
# It boots closed, whatever files and MYSQLD_OPTS say.
ExecStart=
ExecStart=${binary} $MYSQLD_OPTS $${recoveryVariable} ${closed.options.join(' ')} --init-file=${sqlFile}
${restartLines(restartFile)}# It does not boot without either. A later drop-in that resets ExecStart= leaves this line in force.
ExecStartPre=+/bin/sh ${guardFile} %n
# A server that hangs after a stop during its start is killed.
${startWatchLine(startWatchFile)}# At SIGTERM it confirms commits that wait for a replica, so it is closed first. Ignored if the agent is gone.
ExecStop=-+/usr/bin/agent close-before-stop
${leaveBeforeStop}`;

const lastText = ({ configPath, lastSettings }: Dialect): string =>
  `# Written by hostkeel; changes are undone. The server reads it after all other files.
[mysqld]
skip_networking = OFF
init_file = ${sqlFile}
!include ${configPath}
${lastSettings.length === 0 ? '' : `[mysqld]\n${lastSettings.join('\n')}\n`}`;

/** It sorts first, so that it drops only the package's lines. */
const withoutStartScripts = `# Written by hostkeel.
[Service]
# debian-start would upgrade the system tables beside the applier, and the two can wait for each other for good.
ExecStartPost=
# Crash recovery and a shutdown take as long as the data needs. The package allows 15 minutes.
TimeoutSec=infinity
`;

const because = 'the server must always start read-only, whatever other files set';

const folder = (path: string): Want => directoryWant(path, 0o755, 'root', because);

const file = (path: string, content: string): Want => ({
  ...rootFile(path, [content], because),
  // Without them a package's own server would come up writable on the cluster's data.
  lasting: true,
});

/** These files are not in the unit's fingerprint: they take effect at the next start, and cause no restart. */
export const bootWants = (dialect: Dialect, serviceLines = ''): readonly Want[] => {
  const dropIns = `/etc/systemd/system/${dialect.unit}.d`;
  return [
    folder(home),
    file(sqlFile, dialect.closed.sql),
    file(lastFile, lastText(dialect)),
    file(guardFile, guardText),
    file(restartFile, restartScript),
    file(startWatchFile, startWatchScript),
    ...(dropIns === dirname(dialect.unitPath) ? [] : [folder(dropIns)]),
    ...(dialect.name === 'mariadb' ? [file(`${dropIns}/00-hostkeel.conf`, withoutStartScripts)] : []),
    file(`${dropIns}/${bootDropIn}`, `${unitText(dialect)}${serviceLines}`),
  ];
};
