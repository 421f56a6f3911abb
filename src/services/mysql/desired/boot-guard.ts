/**
 * Before each start: is anything left that closes the server? A drop-in that is read after the agent's may replace the command
 * line, and with it, or with `Environment=`, the files that are read. It runs without the agent, also when systemd restarts a
 * server that died. A wrapper with the agent's files is let through: it is as closed as the server itself.
 */

interface Places {
  /** Of the agent's last option file. */
  readonly home: string;
  /** Run by the server before anybody gets in. */
  readonly sqlFile: string;
  /** A home without option files. */
  readonly noHome: string;
  /** After which a drop-in overrules the agent's. */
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
