#!/bin/bash
# Starts the agent on its own Node: beside it when installed, in node_modules when run from a checkout or installed by npm.
# Each process that it starts on the way costs as much as a tenth of the agent's own start: none when it can be avoided.
# All of it is read before any of it runs: a package's upgrade may write over this file in the middle of a recovery.
# macOS has bash 3.2. That must be able to parse all of this file, and to run `main`; the other functions are for hosts.

# What could not be stored is told to the system's journal, through a pipe: nothing of it stands in an argument.
# Bounded like all the rest; it answers whether the journal took it.
tell_journal() {
  local name part text=$1 told
  for name in "${!ORC_@}"; do
    ((${#text} < 16384)) || break
    printf -v part ' %s=%q' "${name#ORC_}" "${!name:0:1024}"
    text+=$part
  done
  text=${text:0:16384}
  # Orchestrator waits until nobody holds the pipe that it reads: not this one's errors either.
  exec {told}< <(
    exec 2>/dev/null </dev/null
    { printf '%s\n' "$text" | systemd-cat -t hostkeel-hook -p err ||
      printf '%s\n' "$text" | logger --socket-errors=on -t hostkeel-hook -p daemon.err; } >/dev/null && echo yes
  )
  read -r -t 1 -u "$told"
}

# Orchestrator waits for a hook for ever. A process that hangs in a write to a dead disk cannot be killed, so this
# one waits for the answer, not for the process; the bound is well below any recovery's own time.
failover_hook() {
  trap '' PIPE
  local bound=${HOSTKEEL_HOOK_TIMEOUT:-5} answer code kept line why ended
  [[ $bound =~ ^[0-9]{1,3}(\.[0-9]{1,3})?$ && $bound =~ [1-9] ]] || bound=5
  # What others set for their own Node must not keep ours from starting.
  unset NODE_OPTIONS NODE_PATH NODE_EXTRA_CA_CERTS
  if [[ -x $node ]]; then
    exec {answer}< <(exec "$node" "$dir/hook.cjs" "$@" 2>/dev/null </dev/null)
    read -r -t "$bound" -u "$answer" code kept line
    ended=$?
    if [[ $ended == 0 && $code =~ ^[0-9]+$ ]]; then
      if [[ $kept == lost ]]; then
        if tell_journal "$line"; then line+='; told to the journal of the system'; fi
      fi
      echo "$line"
      # Nothing else may stop a recovery, and a wrong call is a person's.
      [[ $code == 4 || $code == 64 ]] || code=0
      return "$code"
    fi
    why="no answer within $bound s"
    ((ended > 128)) || why='it ended without an answer'
  else
    why='its Node is missing'
  fi
  line="agent failover-hook $*: $why; the event may not be stored, the agent's own observation has to find it"
  if tell_journal "$line"; then line+='; told to the journal of the system'; fi
  echo "$line" >&2
  return 0
}

# Holds a recovery back until the agent's file lets it go on. Each line has a recovery's UID or a primary's address, and a word
# that src/failover/lossless/hold.ts explains. The first line that names this recovery counts.
hold_recovery() {
  local file=${HOSTKEEL_HOLD_FILE:-/run/hostkeel/hold} subject word found now until never
  local unnamed=go kind=failover
  [[ $ORC_COMMAND != graceful* ]] || kind=takeover
  boot_ms
  until=$((now + 10000))
  exec {never}<> <(:)
  for (( ; ; )); do
    found=go
    [[ -r $file ]] && while read -r subject word; do
      found=$unnamed
      [[ $subject == "$ORC_RECOVERY_UID" || $subject == "$ORC_FAILED_HOST" ]] && found=$word && break
    done <"$file"
    # The line goes away when another primary has opened. Orchestrator must not move its replicas then.
    unnamed=abort
    boot_ms
    case $kind/$found in
      */abort) echo "agent failover-hook: recovery $ORC_RECOVERY_UID is settled without Orchestrator" && return 4 ;;
      failover/hold) ;;
      takeover/hold | takeover/firm | takeover/behind)
        # Twice the time: an aborted takeover costs the clients more than a slow one.
        if ((now >= until + 10000)); then
          echo "agent failover-hook: the successor is not known to have all commits of $ORC_FAILED_HOST, which stays the primary"
          return 4
        fi
        ;;
      */brief | failover/firm | takeover/takeover) ((now < until)) || return 0 ;;
      *) return 0 ;;
    esac
    read -r -t 0.02 -u "$never"
  done
}

# The lease as the agent left it: end (ms since boot), unit and start of the server, and all about it. Empty without one.
read_lease() {
  local key value
  end='' unit='' start='' guarded=''
  [[ -e $1 ]] || return 1
  while IFS='=' read -r key value; do
    case $key in end | unit | start | guarded) printf -v "$key" %s "$value" ;; esac
  done <"$1"
  # What cannot be understood is over.
  [[ $end =~ ^[0-9]{1,15}$ ]] || end=0
}

# Moves `over` to the end that hostkeel.renew.service has proved for the same lease, if that is later.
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

# The last rung, when Node itself cannot climb: a server that does not run or was started anew is closed already.
kill_server() {
  local key value state='' invocation=''
  [[ -n $unit ]] || return 0
  while IFS='=' read -r key value; do
    case $key in ActiveState) state=$value ;; InvocationID) invocation=$value ;; esac
  done < <(timeout 0.2 systemctl show --property=ActiveState --property=InvocationID -- "$unit")
  [[ $state != inactive && $state != failed ]] || return 0
  [[ -z $invocation || $invocation == "$start" ]] || return 0
  echo "agent close-after-lease: $unit is killed: its lease is over, and it could not be closed otherwise"
  systemctl kill --signal=KILL -- "$unit"
}

# Starts the program that closes; it waits until `gate` is closed, and tells in `answer` what came of it.
begin_close() {
  # Without a name and braces, which bash 3.2 would take for the end of this function.
  coproc exec "$node" --disable-warning=ExperimentalWarning "$dir/close.mjs" "$run"
  # Bash closes its own ends when the program ends, and with them what was not read yet.
  exec {answer}<&"${COPROC[0]}" {gate}>&"${COPROC[1]}"
  exec {COPROC[0]}<&- {COPROC[1]}>&-
}

# Waits for the end that the lease has now. An agent that renews it meanwhile closes its server itself; when that one
# dies this is started anew, so nobody needs to be asked whether it lives. hostkeel.renew.service closes nothing: its proofs
# only make the wait longer.
close_after_lease() {
  local run=${1:-/run/hostkeel} end unit start guarded now never first over answer gate='' code line
  unset NODE_OPTIONS NODE_PATH NODE_EXTRA_CA_CERTS
  read_lease "$run/lease" || return 0
  first=$end over=$end
  exec {never}<> <(:)
  for (( ; ; )); do
    take_renewal "$run/renewal"
    boot_ms
    ((now < over)) || break
    # Before the end: a busy machine takes long to start it.
    [[ -n $gate || ! -x $node ]] || ((over - now > 1500)) || begin_close
    read -r -t 0.1 -u "$never"
    read_lease "$run/lease" || return 0
    [[ $end == "$first" ]] || return 0
  done
  if [[ -x $node ]]; then
    # What it has told already, or its death, is from before the end.
    [[ -n $gate ]] && ! read -r -t 0 -u "$answer" || begin_close
    exec {gate}>&-
    read -r -t 1.5 -u "$answer" code line
    [[ -z $line ]] || echo "agent close-after-lease: $line"
    [[ $code != 0 ]] || return 0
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
  echo "agent close-before-stop: $unit is killed: commits may wait for a replica, and it could not be closed otherwise"
  kill -KILL "$MAINPID"
}

# Drop-ins of hostkeel.service may name a proxy, an endpoint or credentials. Exported, so that they stand in no argument.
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
    # macOS has -f since 12.3, and the pinned Node needs a later one.
    [[ ! -L $0 ]] || self=$(readlink -f "$0")
    dir=${self%/*}
  fi
  node=$dir/node
  # npm puts it into this package's node_modules, or beside this package.
  local other
  for other in "$dir"/../{node_modules,..}/node-{linux-x64,linux-arm64,bin-darwin-arm64,darwin-x64}/bin/node; do
    [[ -x $node || ! -x $other ]] || node=$other
  done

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
    echo "agent: its Node is missing: neither $dir/node nor one in node_modules. Remedy: reinstall the package, or run npm ci in the checkout." >&2
    exit 69
  fi

  [[ $1 != renew-lease ]] || take_environment 2>/dev/null

  # Units that the agent starts for copies of a server's data.
  if [[ $1 == give-copy || $1 == take-copy ]]; then
    exec "$node" --disable-warning=ExperimentalWarning "$dir/copy.mjs" "${1%-copy}" "${@:2}"
  fi

  # The daemon is idle most of its life, so it is kept small: it collects its garbage early. So is a backup, through which all
  # data goes for hours. Every other verb lives for a moment and is spared collections. Flags that change how V8 compiles would
  # have Node compile its own modules anew at each start.
  local memory=(--min-semi-space-size=16)
  case $1 in run | up | backup | restore) memory=(--max-semi-space-size=1) ;; esac
  # The parts of an upload count as growth of its small heap: by V8's own measure each would cost a full collection.
  [[ "$1 $2" != 'backup now' ]] || memory+=(--heap-growing-percent=100)
  [[ $1 != fleet ]] || memory=(--max-semi-space-size=1 --heap-growing-percent=20 --no-opt --no-maglev) # It waits for AWS: size counts more than speed.

  # node:ffi, which serves sd_notify and flock, says at each start that it is experimental; the version is pinned.
  exec "$node" --disable-warning=ExperimentalWarning "${memory[@]}" "$dir/agent.mjs" "$@"
}

main "$@"; exit
