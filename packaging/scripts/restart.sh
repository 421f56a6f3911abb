# Prints why a new agent could keep no lease (the lease rule in docs/internals/protocol.md), with the remedy. systemctl show has only the running agent's watchdog.
unguarded() {
  unfenced='so nothing would fence the server if its agent exited'
  load=$(systemctl show -P LoadState hostkeel-close.service)
  case $load:$(systemctl show -P ExecStart hostkeel-close.service) in
    loaded:*close-after-lease*) ;;
    masked:*)
      echo "hostkeel-close.service is masked, $unfenced: systemctl unmask hostkeel-close.service"
      return
      ;;
    *)
      echo "hostkeel-close.service ($load) does not run agent close-after-lease, $unfenced: remove the drop-in that changes it (systemctl cat hostkeel-close.service), then systemctl daemon-reload"
      return
      ;;
  esac
  case $(systemctl show -P ExecStopPost hostkeel.service) in
    *'start '*hostkeel-close*) ;;
    *)
      echo "hostkeel.service does not start hostkeel-close.service when it stops, $unfenced: remove the drop-in that changes it (systemctl cat hostkeel.service), then systemctl daemon-reload"
      return
      ;;
  esac
  watchdog=$(systemctl cat hostkeel.service | sed -n 's/^[[:space:]]*WatchdogSec[[:space:]]*=[[:space:]]*//p' | grep . | tail -n 1)
  case $watchdog in
    *[1-9]* | infinity) ;;
    *) echo "WatchdogSec=$watchdog keeps systemd from watching the agent: remove it from the drop-ins of hostkeel.service, then systemctl daemon-reload" ;;
  esac
}

# A primary would be fenced if the new agent exited at once or could keep no lease. In that case the old agent keeps running.
why=
if [ "$(systemctl show -P MainPID hostkeel.service)" != 0 ]; then
  if ! agent config validate >/dev/null; then
    why='the new version refuses the configuration (see above)'
  elif may_write; then
    lack=$(unguarded)
    why=${lack:+"with the new version no server here could take writes: $lack"}
  fi
fi
if [ -n "$why" ]; then
  echo "hostkeel: the agent of the old version goes on, because $why. Fix that, then: systemctl --no-block restart hostkeel" >&2
else
  # Do not wait: the unit is active only after the host has converged, which may need the package manager's lock.
  systemctl --no-block restart hostkeel.service
fi
