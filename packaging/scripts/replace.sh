present=$(agent version 2>/dev/null | cut -d ' ' -f 2)
# Whether the first version is the second, or an older one.
in_order() { printf '%s\n' "$1" "$2" | sort -VC; }

# An older agent may keep a longer lease than a successor waits for (the lease rule in docs/internals/protocol.md).
if ! in_order "$present" '@VERSION@' && writes; then
  echo "hostkeel: $present is not replaced by the older @VERSION@ while this host is the primary: a successor could become writable before this server is fenced. Switch over first: agent switchover --yes" >&2
  exit 1
fi

# Agents before 0.5.0 cannot work beside ours. An image that is being built has no systemd, and so no agent that runs.
if [ -n "$present" ] && ! in_order 0.5.0 "$present" && systemctl is-active hostkeel.service 2>/dev/null | grep -qE '^(activ|reloading)'; then
  echo "hostkeel: $present is not replaced by @VERSION@ while its agent runs: agents of these releases cannot work in one cluster. Upgrade all hosts to 0.5.0 or 0.6.0 first. Or stop the agents of all hosts, which ends a database's writes until they run again (systemctl stop hostkeel), and then install this package on each" >&2
  exit 1
fi

# The new agent would refuse these values, and so would not start after the next boot.
gone=$(agent config show 2>/dev/null | sed -nE 's/^ +(fencing: fast|switchover: orchestrator)$/\1/p' | head -n 1)
if [ -n "$gone" ]; then
  echo "hostkeel: $present is not replaced by @VERSION@ while its configuration has \"$gone\", which is no longer supported. Remove that option on all hosts and from the user data, run systemctl reload hostkeel, and then install this package" >&2
  exit 1
fi
