#cloud-config
# The configuration of every host. It is no place for secrets: every process on the host can read it.
# The module adds the commands that mount the data volumes.
# With the variable `configuration`, the file that it names takes the place of the one below.
write_files:
  - path: /etc/hostkeel/agent.yaml
    permissions: "0644"
    content: |
      cluster:
        name: events
        provider: aws-asg
        expected: 3
        launch_hook: hostkeel-launch
        termination_hook: hostkeel-leave
      secrets:
        provider: aws-secrets-manager
        credentials: events/pulsar
      roles:
        provider: ssm
      services:
        zookeeper:
          profile: zookeeper
        bookkeeper:
          profile: bookkeeper
          options: { racks: zone }
        broker:
          profile: broker
          options:
            tenants:
              shop:
                namespaces:
                  orders:
                    retention: { time: 7d, size: 20GiB }
                    grants: { orders: [produce, consume] }
            settings:
              maxProducersPerTopic: 200
        pulsar-proxy:
          profile: pulsar-proxy
          options:
            # Clients verify the load balancer's name.
            tls: { names: ["*.elb.${instance.region}.amazonaws.com"] }
