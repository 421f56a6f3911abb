#!/bin/bash
# Starts the agent: on the Node beside it in a .deb or .rpm, and on that of PATH in a checkout or when npm has installed it.
# Avoid subprocesses here: each one adds a tenth to the agent's start time.
# Bash reads the whole file before it runs `main`, because a package upgrade may overwrite it during a recovery.
# macOS has bash 3.2. That must be able to parse all of this file, and to run `main`; the other functions are for hosts.

# Logs an event that could not be stored to the system journal. A pipe keeps the text out of the process list.
# Waits one second at most, and succeeds if the journal accepted the text.
log_to_journal() {
  local name part text=$1 logged
  for name in "${!ORC_@}"; do
    ((${#text} < 16384)) || break
    printf -v part ' %s=%q' "${name#ORC_}" "${!name:0:1024}"
    text+=$part
  done
  text=${text:0:16384}
  # Orchestrator waits until every process has closed the hook's output, so stderr must not be inherited.
  exec {logged}< <(
    exec 2>/dev/null </dev/null
    { printf '%s\n' "$text" | systemd-cat -t hostkeel-hook -p err ||
      printf '%s\n' "$text" | logger --socket-errors=on -t hostkeel-hook -p daemon.err; } >/dev/null && echo yes
  )
  read -r -t 1 -u "$logged"
}

# Orchestrator has no timeout for hooks, and a process that hangs on a dead disk cannot be killed. So this waits for
# the hook's answer and not for its exit, with a timeout well below the duration of a recovery.
failover_hook() {
  trap '' PIPE
  local bound=${HOSTKEEL_HOOK_TIMEOUT:-5} answer code kept line why ended
  [[ $bound =~ ^[0-9]{1,3}(\.[0-9]{1,3})?$ && $bound =~ [1-9] ]] || bound=5
  # Settings meant for another Node must not keep ours from starting.
  unset NODE_OPTIONS NODE_PATH NODE_EXTRA_CA_CERTS
  if [[ -x $node ]]; then
    exec {answer}< <(exec "$node" "$dir/hook.cjs" "$@" 2>/dev/null </dev/null)
    read -r -t "$bound" -u "$answer" code kept line
    ended=$?
    if [[ $ended == 0 && $code =~ ^[0-9]+$ ]]; then
      if [[ $kept == lost ]]; then
        if log_to_journal "$line"; then line+='; logged to the system journal'; fi
      fi
      echo "$line"
      # Only a veto (4) or a usage error (64) may stop a recovery.
      [[ $code == 4 || $code == 64 ]] || code=0
      return "$code"
    fi
    why="no answer within $bound s"
    ((ended > 128)) || why='it ended without an answer'
  else
    why='its Node is missing'
  fi
  line="agent failover-hook $*: $why; the event may not be stored, the agent's own observation has to find it"
  if log_to_journal "$line"; then line+='; logged to the system journal'; fi
  echo "$line" >&2
  return 0
}

# Holds a recovery back until the agent's file lets it go on. Each line has a recovery's UID or a primary's address, and a keyword
# that src/protocol/arbiter/hold.ts explains. The first line that names this recovery counts.
hold_recovery() {
  local file=${HOSTKEEL_HOLD_FILE:-/run/hostkeel/hold} subject word found now until never
  local unnamed=go
  # The hook has vetoed a takeover already, unless it has failed.
  [[ $ORC_COMMAND != *takeover* ]] || return 4
  boot_ms
  until=$((now + 10000))
  exec {never}<> <(:)
  for (( ; ; )); do
    found=go
    [[ -r $file ]] && while read -r subject word; do
      found=$unnamed
      [[ $subject == "$ORC_RECOVERY_UID" || $subject == "$ORC_FAILED_HOST" ]] && found=$word && break
    done <"$file"
    # The line goes away when another primary is writable. Orchestrator must not move its replicas then.
    unnamed=abort
    boot_ms
    case $found in
      abort) echo "agent failover-hook: recovery $ORC_RECOVERY_UID is settled without Orchestrator" && return 4 ;;
      hold) ;;
      alive)
        if ((now >= until)); then
          echo "agent failover-hook: $ORC_FAILED_HOST is writable, and keeps its replicas"
          return 4
        fi
        ;;
      brief) ((now < until)) || return 0 ;;
      *) return 0 ;;
    esac
    read -r -t 0.02 -u "$never"
  done
}

# Reads the lease file: when the server is fenced (ms since boot), and its unit, invocation ID and details. All empty without a lease.
read_lease() {
  local key value lapse=''
  end='' unit='' start='' guarded=''
  [[ -e $1 ]] || return 1
  while IFS='=' read -r key value; do
    case $key in end | lapse | unit | start | guarded) printf -v "$key" %s "$value" ;; esac
  done <"$1"
  # An unreadable lease counts as expired.
  [[ $end =~ ^[0-9]{1,15}$ ]] || end=0
  # Where the kernel ends the lease, it may lapse for so long.
  [[ $end == 0 || ! $lapse =~ ^[1-9][0-9]{0,4}$ ]] || end=$((end + lapse))
}

# Extends `over` to the expiry that the keeper or hostkeel.renew.service has obtained for the same lease, if that is later.
take_renewal() {
  local leased=$guarded end unit start guarded
  read_lease "$1" && [[ -n $guarded && $guarded == "$leased" ]] && ((end > over)) && over=$end
}

# ms since boot, suspended time included, as the lease counts.
boot_ms() {
  local up
  read -r up _ </proc/uptime
  now=$((10#${up/./} * 10))
}

# Kills the processes of the lease's start without systemd, as src/host/units/kill-start.ts does. Fails if it finds none.
kill_start() {
  local file groups pids=()
  for file in /proc/[0-9]*/cgroup; do
    groups=''
    read -r -d '' groups <"$file"
    [[ $groups != *":/system.slice/$unit"[$'\n'/]* && $groups != *":/system.slice/$unit" ]] || pids+=("${file//[^0-9]/}")
  done
  [[ ${#pids[@]} != 0 && $(readlink "/run/systemd/units/invocation:$unit") == "${start:-none}" ]] && kill -KILL "${pids[@]}"
}

# The last fencing step, for when Node fails. A server that is stopped or was restarted is fenced already.
kill_server() {
  local key value state='' invocation=''
  local killed="agent close-after-lease: $unit is killed: its lease is over, and it could not be fenced otherwise"
  [[ -n $unit ]] || return 0
  kill_start 2>/dev/null && echo "$killed" && return 0
  invocation=$(readlink "/run/systemd/units/invocation:$unit")
  while IFS='=' read -r key value; do
    case $key in ActiveState) state=$value ;; InvocationID) invocation=$value ;; esac
  done < <(timeout 0.2 systemctl show --property=ActiveState --property=InvocationID -- "$unit")
  [[ $state != inactive && $state != failed ]] || return 0
  [[ -z $invocation || $invocation == "$start" ]] || return 0
  echo "$killed"
  systemctl kill --signal=KILL -- "$unit"
}

# Starts the fencing program. It waits until `gate` is closed, and writes its result to `answer`.
begin_close() {
  # Without a name and braces, which bash 3.2 would take for the end of this function.
  coproc exec "$node" --disable-warning=ExperimentalWarning "$dir/close.mjs" "$run"
  # Bash closes the coprocess's descriptors when it exits, which would lose unread output.
  exec {answer}<&"${COPROC[0]}" {gate}>&"${COPROC[1]}"
  exec {COPROC[0]}<&- {COPROC[1]}>&-
}

# Sets `seconds` to the time until that instant, for `read -t`. Fails if it has come.
time_until() {
  boot_ms
  (($1 > now)) && printf -v seconds %d.%03d $((($1 - now) / 1000)) $((($1 - now) % 1000))
}

# Fences the server when the current lease expires. If an agent renews the lease meanwhile, fencing is that agent's job.
# Its exit restarts this unit, so there is no need to check that it is alive. Other renewals only extend the wait.
close_after_lease() {
  local run=${1:-/run/hostkeel} end unit start guarded now seconds never first over answer gate='' code line fenced=''
  # As in src/model/lease.ts.
  local grace=700
  unset NODE_OPTIONS NODE_PATH NODE_EXTRA_CA_CERTS
  read_lease "$run/lease" || return 0
  [[ $guarded != *'"mayLapse":true'* ]] || grace=3000
  # The lease stays until an agent runs. A second run must not kill a server that the first has made read-only.
  [[ ! -e $run/lease-ended ]] || read -r fenced <"$run/lease-ended"
  [[ $fenced != "$start $end" ]] || return 0
  first=$end over=$end
  exec {never}<> <(:)
  for (( ; ; )); do
    take_renewal "$run/renewal"
    time_until "$over" || break
    # Start Node ahead of the expiry, because that is slow on a busy machine.
    [[ -n $gate || ! -x $node ]] || ((over - now > 1500)) || begin_close
    ((over - now < 100)) || seconds=0.1
    read -r -t "$seconds" -u "$never"
    read_lease "$run/lease" || return 0
    [[ $end == "$first" ]] || return 0
  done
  if [[ -x $node ]] && time_until $((over + grace)); then
    # If the program has answered or died before the expiry, its result is stale: start it again.
    [[ -n $gate ]] && ! read -r -t 0 -u "$answer" || begin_close
    exec {gate}>&-
    time_until $((over + grace)) && read -r -t "$seconds" -u "$answer" code line
    [[ -z $line ]] || echo "agent close-after-lease: $line"
    if [[ $code == 0 ]]; then
      echo "$start $first" >"$run/lease-ended"
      return 0
    fi
  fi
  kill_server
}

# ExecStop= of the server's unit, for which systemd sets MAINPID while the server runs. Only a primary has a lease.
close_before_stop() {
  local run=${1:-/run/hostkeel} end unit start guarded answer code line
  unset NODE_OPTIONS NODE_PATH NODE_EXTRA_CA_CERTS
  read_lease "$run/lease" && [[ $MAINPID =~ ^[1-9][0-9]*$ && $start == "$INVOCATION_ID" ]] || return 0
  if [[ -x $node ]]; then
    exec {answer}< <(exec "$node" --disable-warning=ExperimentalWarning "$dir/close.mjs" "$run" "$MAINPID" </dev/null)
    read -r -t 15 -u "$answer" code line
    [[ -z $line ]] || echo "agent close-before-stop: $line"
    [[ $code != 0 ]] || return 0
  fi
  grep -qs '"semiSync":true' "$run/lease" || return 0
  echo "agent close-before-stop: $unit is killed: commits may wait for a replica, and it could not be fenced otherwise"
  kill -KILL "$MAINPID"
}

# Drop-ins of hostkeel.service may name a proxy, an endpoint or credentials. Exported, to keep them out of the process list.
take_environment() {
  local pid pair
  pid=$(systemctl show --property=MainPID --value hostkeel.service)
  [[ -O /proc/$pid/environ ]] || return 0
  while IFS= read -r -d '' pair; do
    case $pair in NOTIFY_SOCKET=* | INVOCATION_ID=* | JOURNAL_STREAM=*) ;; *) export "$pair" ;; esac
  done <"/proc/$pid/environ"
}

main() {
  dir=/usr/lib/hostkeel
  if [[ ! $0 -ef $dir/agent ]]; then
    local self=$0
    # macOS has -f since 12.3, and Node needs a later one.
    [[ ! -L $0 ]] || self=$(readlink -f "$0")
    dir=${self%/*}
  fi
  node=$dir/node
  local lack="its Node, $node, is missing. Remedy: reinstall the package."
  if [[ ! -e $node && -e $dir/../package.json ]]; then
    local found wanted='^v(26\.(9|[1-9][0-9]+)|2[7-9]|[3-9][0-9])\.'
    found=$(node --version 2>/dev/null)
    lack="it needs Node 26.9 or later, and PATH has ${found:-none that runs}. Remedy: install it from https://nodejs.org."
    [[ ! $found =~ $wanted ]] || node=$(type -P node)
  fi

  # On macOS the agent itself says that the hook is for hosts.
  if [[ $1 == failover-hook && $2 != --help && $2 != -h && ${BASH_VERSINFO[0]} != 3 ]]; then
    shift
    failover_hook "$@" || exit
    [[ " $* " != *' --hold '* ]] || hold_recovery
    exit
  fi
  if [[ $1 == close-after-lease ]]; then
    close_after_lease "$2"
    exit
  fi
  if [[ $1 == close-before-stop ]]; then
    close_before_stop "$2"
    exit
  fi
  if [[ ! -x $node ]]; then
    echo "agent: $lack" >&2
    exit 69
  fi

  [[ $1 != renew-lease && $1 != upgrade-step && $1 != first-backup ]] || take_environment 2>/dev/null

  # Units that the agent starts for copies of a server's data.
  if [[ $1 == give-copy || $1 == take-copy ]]; then
    exec "$node" --disable-warning=ExperimentalWarning "$dir/copy.mjs" "${1%-copy}" "${@:2}"
  fi

  # The daemon is mostly idle, and a backup streams data for hours: both collect garbage early to stay small. Other
  # commands are short-lived, and get a larger heap to avoid collections. Flags that change how V8 compiles would
  # make Node recompile its own modules at each start.
  local memory=(--min-semi-space-size=16)
  case $1 in up | backup | restore | remote | upgrade-step | first-backup) memory=(--max-semi-space-size=1) ;; esac
  # While clients wait for a new primary, an eighth of the daemon's time would go to collections.
  [[ $1 != run ]] || memory=(--max-semi-space-size=4)
  # Upload buffers count as heap growth. With V8's default, each one would cause a full collection.
  [[ "$1 $2" != 'backup now' && $1 != upgrade-step && $1 != first-backup ]] || memory+=(--heap-growing-percent=100)
  [[ $1 != fleet ]] || memory=(--max-semi-space-size=1 --heap-growing-percent=20 --no-opt --no-maglev) # It waits for AWS: size counts more than speed.

  # node:ffi, which serves sd_notify and flock, says at each start that it is experimental.
  exec "$node" --disable-warning=ExperimentalWarning "${memory[@]}" "$dir/agent.mjs" "$@"
}

main "$@"; exit
