# MySQL and Orchestrator on Amazon Linux 2023: installed and off. Only the agent starts them, once it knows whose data
# there is. Neither is in Amazon's repositories: give Packer their packages (-var packages=…) or the one that adds a repository
# with them, or name url and sha256 here.
image: mysql-orchestrator
tags: { server: mysql-8.4, collation: none }
packages:
  - { name: mysql-community-server, version: "8.4.*" }
  # Percona's build, from Percona's repository (percona-release): openark's, named orchestrator, cannot read MySQL 8.4.
  - { name: percona-orchestrator, version: "3.2.6*" }
  # For the profile router, which runs it under a unit of its own.
  - { name: haproxy, version: "*" }
  # The agent keeps raft's port to the members with it.
  - { name: nftables, version: "*" }
# Orchestrator's package brings none.
users: [{ name: orchestrator, home: /var/lib/orchestrator }]
data:
  - { path: /var/lib/mysql, owner: mysql, mode: "0755" }
  - { path: /var/lib/orchestrator, owner: orchestrator, mode: "0750" }
files:
  # Whatever starts the server before the agent has decided its role, nobody writes to it. The server itself looks for this file;
  # the package's /etc/my.cnf includes no others.
  - path: /etc/mysql/my.cnf
    content: |
      [mysqld]
      read_only = 1
      skip_replica_start = 1
units:
  enabled: [hostkeel.service]
  disabled: [mysqld.service, orchestrator.service, haproxy.service]
kernel:
  sysctl:
    vm.swappiness: 1
    fs.aio-max-nr: 1048576
    # A Network Load Balancer drops a connection that is silent for 350 s.
    net.ipv4.tcp_keepalive_time: 120
  transparent_hugepages: madvise
  open_files: 65536
  noatime: [/var/lib/mysql]
