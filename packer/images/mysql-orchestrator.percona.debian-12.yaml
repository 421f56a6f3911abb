# Percona Server and Percona's Orchestrator on Debian 12: installed and off. Given to Packer as `specification`, with a source image
# that has Percona's repository (percona-release setup pdps-8.0).
image: mysql-orchestrator
tags: { server: percona-8.0, collation: none }
packages:
  - { name: percona-server-server, version: "8.0.*" }
  # Any that the repository has; `apt-cache policy percona-orchestrator` tells what to pin.
  - { name: percona-orchestrator, version: "*" }
  # For the profile router, which runs it under a unit of its own.
  - { name: haproxy, version: "*" }
  # The agent keeps raft's port to the members with it.
  - { name: nftables, version: "*" }
  # For the option exporter, which runs it under a unit of its own.
  - { name: prometheus-mysqld-exporter, version: "*" }
# Orchestrator's package brings none.
users: [{ name: orchestrator, home: /var/lib/orchestrator }]
data:
  - { path: /var/lib/mysql, owner: mysql, mode: "0750" }
  - { path: /var/lib/orchestrator, owner: orchestrator, mode: "0750" }
files:
  # Whatever starts the server before the agent has decided its role, nobody writes to it.
  - path: /etc/mysql/mysql.conf.d/zz-baked.cnf
    content: |
      [mysqld]
      read_only = 1
      skip_replica_start = 1
units:
  enabled: [hostkeel.service]
  disabled: [mysql.service, orchestrator.service, haproxy.service, prometheus-mysqld-exporter.service]
kernel:
  sysctl:
    vm.swappiness: 1
    fs.aio-max-nr: 1048576
    # A Network Load Balancer drops a connection that is silent for 350 s.
    net.ipv4.tcp_keepalive_time: 120
  transparent_hugepages: madvise
  open_files: 65536
  noatime: [/var/lib/mysql]
