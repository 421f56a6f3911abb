# Packages before 0.7.0 do not refuse a downgrade on PostgreSQL's primary, and this script cannot end their installation.
# Make systemd refuse their restart, so that the current agent keeps running.
held=/run/systemd/system/hostkeel.service.d/primary.conf
mkdir -p "${held%/*}"
printf '[Unit]\nRefuseManualStop=yes\n' >"$held"
echo "hostkeel: the present agent goes on, because this host is the primary and a successor could become writable before an older agent has fenced it. Switch over first: agent switchover --yes; then: rm $held; systemctl daemon-reload; systemctl --no-block restart hostkeel" >&2
