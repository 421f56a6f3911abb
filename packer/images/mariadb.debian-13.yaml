# MariaDB on Debian 13, without Orchestrator: installed and off. Debian has all its packages, for amd64 and arm64.
image: mariadb
tags: { server: mariadb-11.8, collation: none }
packages:
  - { name: mariadb-server, version: "1:11.8.*" }
  # Copies of the data for new members are made with it.
  - { name: mariadb-backup, version: "1:11.8.*" }
  # It keeps local users from the instance's role.
  - { name: nftables, version: "*" }
  # For the profile router, which runs it under a unit of its own.
  - { name: haproxy, version: "*" }
  # For the option exporter, which runs it under a unit of its own.
  - { name: prometheus-mysqld-exporter, version: "*" }
data:
  - { path: /var/lib/mysql, owner: mysql, mode: "0755" }
files:
  # Whatever starts the server before the agent has decided its role, nobody writes to it.
  - path: /etc/mysql/mariadb.conf.d/60-baked.cnf
    content: |
      [mysqld]
      read_only = 1
      skip_slave_start = 1
units:
  enabled: [hostkeel.service]
  disabled: [mariadb.service, mariadb.socket, haproxy.service, prometheus-mysqld-exporter.service]
kernel:
  sysctl:
    vm.swappiness: 1
    fs.aio-max-nr: 1048576
    # A Network Load Balancer drops a connection that is silent for 350 s.
    net.ipv4.tcp_keepalive_time: 120
  transparent_hugepages: madvise
  open_files: 65536
  noatime: [/var/lib/mysql]
