# The configuration of every host. Every process on the hosts can read it, so it holds no secrets.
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
