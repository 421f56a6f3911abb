# The agent alone, on Amazon Linux 2023: at its first start it installs what its configuration asks for.
image: agent
tags: { server: none, collation: none }
units:
  enabled: [hostkeel.service]
kernel:
  sysctl:
    vm.swappiness: 1
    # A Network Load Balancer drops a connection that is silent for 350 s.
    net.ipv4.tcp_keepalive_time: 120
  transparent_hugepages: madvise
