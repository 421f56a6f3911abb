/** The shell function that adds to a new copy the older WAL which its donor's failover slots need. Pure. */

/** The newest first, so that a failure leaves no gap. `:'start'` is the copy's first segment. */
const segments = `SELECT name FROM pg_ls_dir('pg_wal', true, false) name, pg_size_bytes(current_setting('wal_segment_size')) size
  WHERE CASE WHEN name ~ '^[0-9A-F]{24}$' THEN right(name, 16) COLLATE "C" < right(:'start', 16)
    AND (substr(name, 9, 8) || '/0')::pg_lsn + (('x' || right(name, 8))::bit(32)::int + 1) * size
      > (SELECT min(restart_lsn) FROM pg_replication_slots slot WHERE to_jsonb(slot) @> '{"failover": true}') END
  ORDER BY right(name, 16) COLLATE "C" DESC`;

/** Defines `older_wal FOLDER`, which needs `$bin` and `$source`. Without that WAL, a slot is copied once its consumer has caught up. */
export const olderWalFunction = `older_wal() (
  ask() { timeout 60 "$bin/psql" -XwAt --set=ON_ERROR_STOP=1 --dbname="$source" "$@"; }
  cd "$1/pg_wal" || exit 0
  umask 077
  trap 'rm -f .encoded .decoded' EXIT
  start=$(ls | grep -Ex '[0-9A-F]{24}' | LC_ALL=C sort -k 1.9 | head -n 1)
  names=$(ask --set=start="$start" <<'SQL'
${segments}
SQL
  ) || exit 0
  for name in $names; do
    ask --command="SELECT encode(pg_read_binary_file('pg_wal/$name'), 'base64')" >.encoded && base64 -d .encoded >.decoded &&
      sync .decoded && touch "archive_status/$name.done" && mv .decoded "$name" || break
  done
  sync . archive_status
)`;
