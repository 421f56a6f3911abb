/** MariaDB's tools and server as one script: what a copy is made of, without a server. Variables of the script break it. */
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MariadbPrograms } from '../../../src/backup/mysql/servers/mariadb/programs.ts';

const script = `#!/bin/sh
version=10.11.19 position=0-1-9 size=300000 dies= broken= info=xtrabackup_info
. "$0.settings"
for arg; do
  case $arg in
    --version) echo "mariadbd  Ver $version-MariaDB"; exit ;;
    --backup)
      head -c $size /dev/zero
      [ -z "$dies" ] || kill -9 $$
      echo "GTID of the last change '$position'" >&2; exit ;;
    -x)
      cd "$3" && cat > ibdata1 && printf 'binlog.000002\\t5\\t0-1-9\\n' > xtrabackup_binlog_info
      [ -z "$info" ] || touch "$info"; exit ;;
    --prepare) [ -z "$broken" ] || { echo "$broken" >&2; exit 1; }; exit ;;
    --init-file=*)
      state=$(sed -n "s/.*gtid_binlog_state = '\\(.*\\)';/\\1/p" "\${arg#*=}")
      echo "0-1-9 $state" > "$(dirname "\${arg#*=}")/position.txt"; exit ;;
  esac
done
`;

export const scriptedPrograms = (directory: string, settings = ''): MariadbPrograms => {
  const program = join(directory, 'program');
  writeFileSync(program, script);
  writeFileSync(`${program}.settings`, `${settings}\n`);
  chmodSync(program, 0o755);
  return { backup: program, stream: program, server: program };
};
