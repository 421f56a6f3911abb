/** How a member's server starts: always as a standby, and with the cluster's settings around those of its data. Pure. */

import { shellWord } from '../../../lib/shell.ts';
import type { Program } from '../../../model/program.ts';
import type { FileWant } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { lasting } from '../../common/wants.ts';
import { fileNames } from '../edits.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { line } from '../settings.ts';
import { memberPlacesOf } from './places.ts';
import { noStandby, roleSettings } from './role-settings.ts';

/** A hot standby refuses to run with less than its primary has. pg_controldata shortens their names. */
const controlNames = {
  max_connections: 'max_connections',
  max_worker_processes: 'max_worker_processes',
  max_wal_senders: 'max_wal_senders',
  max_prepared_transactions: 'max_prepared_xacts',
  max_locks_per_transaction: 'max_locks_per_xact',
};

/** PostgreSQL's own, except for the senders. */
export const defaultLimits: { readonly [name in keyof typeof controlNames]: number } = {
  max_connections: 100,
  max_worker_processes: 8,
  max_wal_senders: 24,
  max_prepared_transactions: 0,
  max_locks_per_transaction: 64,
};

export const limitSettings: readonly string[] = Object.keys(controlNames);

/** Arguments of the server, which no file overrides. After a crash it must start again by the script. */
export const fixedSettings = {
  hot_standby: 'on',
  restart_after_crash: 'off',
  fsync: 'on',
  full_page_writes: 'on',
  wal_log_hints: 'on',
};

const startScript = (input: Input): string => {
  const { order, unpromoted, lowering, limits, config } = memberPlacesOf(input);
  return `set -eu
postgres=$1
shift
cd ${shellWord(placesOf(input).data)}
[ ! -e ${shellWord(order)} ] || { echo 'the data is being replaced' >&2; exit 1; }
# A restore leaves its recovery target behind.
leftovers='^ *(recovery_target[a-z_]*|${roleSettings.join('|')}) *='
! grep -Eqs "$leftovers" postgresql.auto.conf || sed -Ei "/$leftovers/d" postgresql.auto.conf
# Only a primary can write lower limits to the WAL. In single-user mode it has no clients.
[ -e standby.signal ] || [ ! -e ${lowering} ] || "$postgres" --single "$@" template1 </dev/null >/dev/null || :
# CREATE TABLESPACE must fail here: its replay would stop every replica.
for link in pg_tblspc/*; do [ -e "$link" ] || [ ! -w pg_tblspc ] || chmod u-w pg_tblspc; done
touch standby.signal ${unpromoted}
# Asking for the configured limits takes as long as the start, so the answer is kept while the files stay the same.
files=$(cksum ${config} postgresql*.conf | cksum)
if grep -iqs '^[[:space:]]*include' postgresql*.conf || ! grep -qsx "$files" ${limits}; then
  for names in ${Object.entries(controlNames)
    .map((names) => names.join(':'))
    .join(' ')}; do
    value=$("$postgres" -C "\${names%:*}" "$@")
    echo "$names:$value"
  done >${limits}
  echo "$files" >>${limits}
fi
control=$(LC_ALL=C "\${postgres%/*}/pg_controldata" .)
while IFS=: read -r name short value && [ -n "$value" ]; do
  least=\${control#*"$short setting:"}
  least=$((\${least%%[! 0-9]*}))
  [ "$value" -ge "$least" ] || set -- "$@" "--$name=$least"
done <${limits}
exec "$postgres" "$@"
`;
};

const configText = (input: Input): string =>
  [
    line('max_wal_senders', defaultLimits.max_wal_senders),
    line('max_replication_slots', 24),
    line('include', `${placesOf(input).data}/${fileNames.settings}`),
    ...roleSettings.map((name) =>
      line(name, { synchronous_standby_names: `"${noStandby}"`, recovery_min_apply_delay: 0 }[name] ?? ''),
    ),
    line('listen_addresses', '*'),
    line('include_if_exists', memberPlacesOf(input).role),
    '',
  ].join('\n');

/** No rollback may bring back files with which the server starts writable. */
export const startFiles = (input: Input): readonly FileWant[] => [
  lasting(textFile(memberPlacesOf(input).startScript, startScript(input), 'the server starts as a standby')),
  lasting(textFile(memberPlacesOf(input).config, configText(input), "the cluster's settings")),
];

export const memberProgram = (input: Input, single: Program): Program => {
  const { startScript: script, config } = memberPlacesOf(input);
  const fixed = Object.entries(fixedSettings).map(([name, value]) => `--${name}=${value}`);
  return {
    ...single,
    argv: ['/bin/sh', script, ...single.argv, `--config-file=${config}`, ...fixed],
    restart: { ...single.restart, backoffMs: 50 },
  };
};
