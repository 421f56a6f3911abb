# PostgreSQL on Debian 13, for a service named db: installed, and without data. Debian has all its packages, for amd64 and arm64.
image: postgresql
tags: { server: postgresql-17, collation: glibc-2.41 icu-76 }
packages:
  - { name: postgresql-17, version: "17.*" }
  - { name: pgbackrest, version: "*" }
  # It keeps local users from the instance's role.
  - { name: nftables, version: "*" }
  # For the profile router, which runs them under units of its own.
  - { name: haproxy, version: "*" }
  - { name: pgbouncer, version: "*" }
  # A source's databases keep their locales when they move in, as RDS's en_US.UTF-8.
  - { name: locales-all, version: "*" }
  # For the option exporter, which runs it under a unit of its own.
  - { name: prometheus-postgres-exporter, version: "*" }
data:
  - { path: /var/lib/hostkeel-db, owner: postgres, mode: "0750" }
  # The packages would leave a cluster of their own here, and a private key that all hosts would share.
  - { path: /var/lib/postgresql, owner: postgres, mode: "0755" }
  - { path: /etc/postgresql, owner: postgres, mode: "0755" }
  - { path: /etc/ssl/private, owner: root, group: ssl-cert, mode: "0710" }
units:
  enabled: [hostkeel.service]
  disabled: [postgresql.service, haproxy.service, pgbouncer.service, prometheus-postgres-exporter.service]
kernel:
  sysctl:
    vm.swappiness: 1
    # A Network Load Balancer drops a connection that is silent for 350 s.
    net.ipv4.tcp_keepalive_time: 120
  transparent_hugepages: madvise
  open_files: 65536
  noatime: [/var/lib/hostkeel-db]
