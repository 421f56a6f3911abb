/**
 * Keeps a disk busy while a program fills it. The kernel would hold the writes back until a tenth of its memory is dirty, or until the
 * program syncs, so that the disk and the program would take turns. Pure.
 */

/** Arguments: a directory on that disk, and the program. The loop is no child of the program, and ends with it. The program has
 * to sync its files itself, which also tells it of a write that was lost. */
export const writeBehindScript =
  '( while sleep 0.2 && kill -0 $$; do sync -f "$1"; done & ) </dev/null >/dev/null 2>&1; shift; exec "$@"';
