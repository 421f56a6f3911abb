# Pulsar's distribution and its Java: ZooKeeper, BookKeeper, broker and client in one. The agent writes their units, and
# starts what the host's configuration asks for.
image: pulsar-base
tags: { server: pulsar-4.0, collation: none }
packages:
  - { name: openjdk-17-jre-headless, version: "17.*" }
  # Keeps local users from the bookie's admin port.
  - { name: nftables, version: "*" }
archives:
  # The checksum is that of org.apache.pulsar:pulsar-server-distribution:4.0.8 (tar.gz, bin) as Maven has it. Where the
  # archive's file was packed apart from that, the image is refused and both sums are told: compare with the .sha512 beside it.
  - url: https://archive.apache.org/dist/pulsar/pulsar-4.0.8/apache-pulsar-4.0.8-bin.tar.gz
    sha256: 35c7d064c9e0928edbf2e708989faba0379662f98aa84ce0d4190c59efb6765e
    path: /opt/pulsar
users:
  - { name: pulsar, home: /opt/pulsar }
data:
  - { path: /var/lib/zookeeper, owner: pulsar, mode: "0750" }
  - { path: /var/lib/bookkeeper, owner: pulsar, mode: "0750" }
files:
  # A running JVM still loads parts of itself from disk, so Java is not replaced under it.
  - path: /etc/apt/apt.conf.d/52hostkeel-java
    content: |
      Unattended-Upgrade::Package-Blacklist { "openjdk-"; };
units:
  enabled: [hostkeel.service]
kernel:
  sysctl:
    vm.swappiness: 1
    vm.max_map_count: 262144
    # A Network Load Balancer drops a connection that is silent for 350 s.
    net.ipv4.tcp_keepalive_time: 120
  transparent_hugepages: madvise
  open_files: 131072
  noatime: [/var/lib/zookeeper, /var/lib/bookkeeper]
