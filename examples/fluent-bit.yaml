# Fluent Bit, under a unit of the agent's. It takes records on the forward port and prints them: put your own [OUTPUT] in.
# Debian has no such package: add the makers' repository (packages.fluentbit.io) first.
# NOT TESTED with Fluent Bit itself. It follows the makers' documentation.
services:
  fluent-bit:
    profile: service
    stage: { timeout: 5m }
    options:
      packages: [fluent-bit]
      replaces: [fluent-bit] # The package's unit.
      user: fluent-bit
      vars: { address: 127.0.0.1, port: 24224, http_port: 2020 }
      files:
        fluent-bit.conf: |
          [SERVICE]
              HTTP_Server  On
              HTTP_Listen  127.0.0.1
              HTTP_Port    ${vars.http_port}
              Health_Check On
          [INPUT]
              Name   forward
              Listen ${vars.address}
              Port   ${vars.port}
          [OUTPUT]
              Name  stdout
              Match *
      command: [/opt/fluent-bit/bin/fluent-bit, -c, '${service.settings}/fluent-bit.conf']
      checks:
        - { name: input, tcp: '${vars.address}:${vars.port}' }
        - { name: uptime, http: 'http://127.0.0.1:${vars.http_port}/api/v1/uptime', json: { path: uptime_sec } }
        # It answers 500 while its outputs fail, which may be the fault of their destination.
        - { name: outputs, http: 'http://127.0.0.1:${vars.http_port}/api/v1/health', counts_as: degraded }
