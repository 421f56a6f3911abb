# The configuration of a cluster that admits any client. Begin a new one with secure.yaml.
# Every process on the hosts can read it, so it holds no secrets.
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
      settings:
        maxProducersPerTopic: 200
