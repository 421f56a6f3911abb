# Whether a server of this host may take writes and have a successor, for which its agent must keep a lease. Where the
# configuration cannot be read, the running agent has another one.
may_write() {
  shown=$(agent config show 2>/dev/null) || return 0
  echo "$shown" | grep -qxE '    profile: (mysql|postgresql)' && ! echo "$shown" | grep -qx '  expected: 1'
}
