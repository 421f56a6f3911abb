# MariaDB and Orchestrator on Debian 13: installed and off. Only the agent starts them, once it knows whose data there is.
image: mysql-orchestrator
tags: { server: mariadb-11.8, collation: none }
packages:
  - { name: mariadb-server, version: "1:11.8.*" }
  # Copies of the data for new members are made with it.
  - { name: mariadb-backup, version: "1:11.8.*" }
  # openark's build, which no repository of Debian's has. Give its package to Packer (-var packages=…), or name its url and sha256
  # here. Percona's is percona-orchestrator, from Percona's repository: see mysql-orchestrator.percona.debian-12.yaml.
  - { name: orchestrator, version: "1:3.2.6*" }
  # For the profile router, which runs it under a unit of its own.
  - { name: haproxy, version: "*" }
  # The agent keeps raft's port to the members with it.
  - { name: nftables, version: "*" }
  # For the option exporter, which runs it under a unit of its own.
  - { name: prometheus-mysqld-exporter, version: "*" }
# Orchestrator's package brings none.
users: [{ name: orchestrator, home: /var/lib/orchestrator }]
data:
  - { path: /var/lib/mysql, owner: mysql, mode: "0755" }
  - { path: /var/lib/orchestrator, owner: orchestrator, mode: "0750" }
files:
  # Whatever starts the server before the agent has decided its role, nobody writes to it.
  - path: /etc/mysql/mariadb.conf.d/60-baked.cnf
    content: |
      [mysqld]
      read_only = 1
      skip_slave_start = 1
units:
  enabled: [hostkeel.service]
  disabled:
    - mariadb.service
    - mariadb.socket
    - orchestrator.service
    - haproxy.service
    - prometheus-mysqld-exporter.service
kernel:
  sysctl:
    vm.swappiness: 1
    fs.aio-max-nr: 1048576
    # A Network Load Balancer drops a connection that is silent for 350 s.
    net.ipv4.tcp_keepalive_time: 120
  transparent_hugepages: madvise
  open_files: 65536
  noatime: [/var/lib/mysql]
