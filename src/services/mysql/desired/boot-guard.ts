/**
 * The script that checks before each start that the server will come up read-only. A later drop-in may replace the command
 * line, and so change which option files are read, as may `Environment=`. The script runs without the agent, also when
 * systemd restarts a crashed server. A wrapper that uses the agent's files passes: it starts the server closed too.
 */

interface Places {
  /** The directory of the agent's last option file. */
  readonly home: string;
  /** The init file, which the server runs before it accepts connections. */
  readonly sqlFile: string;
  /** A home directory without option files. */
  readonly noHome: string;
  /** The name of the agent's drop-in. One that sorts after it overrules it. */
  readonly dropIn: string;
}

export const guardText = ({ home, sqlFile, noHome, dropIn }: Places): string => `# Written by hostkeel.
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
  "Rename it to sort before ${dropIn}, or end its ExecStart= with --init-file=${sqlFile}; then systemctl daemon-reload" >&2
exit 78
`;
