Name: hostkeel
Version: @VERSION@
Release: 1.@BUILD@
Summary: Agent that forms, watches and repairs database clusters
License: @LICENCES@
Requires: bash, iproute, nftables, systemd >= 248

%description
One agent per host that keeps this host's part of a PostgreSQL, MySQL, MariaDB or Pulsar cluster as its configuration says: it learns who
belongs to the cluster, decides with the others who takes the writes, and repairs what is stopped, changed or removed. It
brings its own Node, which nothing else uses.

%pre
@writer@

@writes@

if [ "$1" = 2 ]; then
  @replace@
fi

%post
systemd-sysusers hostkeel.conf
# The agent makes them, too, where an image is built without /proc.
systemd-tmpfiles --create hostkeel.conf || :
if [ "$1" = 1 ]; then systemctl --quiet enable hostkeel.service; fi

%preun
@writer@

@writes@

# The older package's files are there already.
if [ "$1" = 1 ] && ! printf '%%s\n' 0.7.0 "$(agent version | cut -d ' ' -f 2)" | sort -VC && writes; then
  @hold@
fi
# These rules send pgBackRest to an agent that knows them.
if [ -e /etc/hostkeel-metadata.nft ] && { [ "$1" = 0 ] || ! printf '%%s\n' 0.7.0 "$(agent version | cut -d ' ' -f 2)" | sort -VC; }; then
  systemctl --quiet disable --now hostkeel-metadata.service || true
  systemctl --quiet disable --now hostkeel.credentials.service 2>/dev/null || true
  rm -f /etc/systemd/system/hostkeel-metadata.service /etc/hostkeel-metadata.nft
  rm -f /etc/systemd/system/hostkeel.credentials.service /etc/hostkeel-repositories.json
fi
if [ "$1" = 0 ]; then
  systemctl --quiet disable hostkeel.service
  if [ -d /run/systemd/system ]; then
    systemctl stop hostkeel.service hostkeel-end.service hostkeel-image.service hostkeel.renew.service hostkeel.shutdown.service
    # Wait for the fencing unit before the files are removed: without our Node it can only kill the server.
    systemctl start hostkeel-close.service || :
    tries=0
    # While the unit restarts, it is neither active nor inactive.
    until systemctl is-active hostkeel-close.service | grep -qE '^(inactive|failed)$' || [ "$tries" -ge 300 ]; do
      tries=$((tries + 1))
      sleep 0.1
    done
    for table in hostkeel_lease hostkeel_answers hostkeel_refused; do nft delete table inet $table 2>/dev/null || :; done
    # Without the agent, the rules for raft's port would no longer follow the members.
    systemctl stop hostkeel-firewall.service 2>/dev/null || true
    rm -f /etc/systemd/system/hostkeel-firewall.service /etc/hostkeel-firewall.nft
  fi
fi
@uncompile@

%posttrans
# In an upgrade, the old files are gone by now.
@writer@

@compile@

if [ -d /run/systemd/system ]; then
  # Left by a downgrade whose restart was blocked: see %%preun.
  rm -f /run/systemd/system/hostkeel.service.d/primary.conf
  systemctl daemon-reload
  if systemctl --quiet is-enabled hostkeel.service; then
    @restart@
  fi
fi

%files
@FILES@
