# Redis under a unit of the agent's. It works under "agent up" too. Tested with Redis 7.0 of Debian 12.
# It has no password, so it listens on loopback. For one, add the line `requirepass "${secret.redis|json}"` to redis.conf,
# and begin each `send` with `AUTH \"${secret.redis|json}\"\r\n`.
services:
  redis:
    profile: service
    stage: { timeout: 5m }
    options:
      packages: [redis-server]
      replaces: [redis-server] # Debian starts this unit on the same port. Its data in /var/lib/redis is not taken over.
      user: redis
      vars: { address: 127.0.0.1, port: 6379 }
      files:
        redis.conf: |
          bind ${vars.address}
          port ${vars.port}
          dir "${service.data|json}"
          appendonly yes
      command: [redis-server, '${service.settings}/redis.conf']
      checks:
        - { name: ping, tcp: '${vars.address}:${vars.port}', send: "PING\r\n", expect: +PONG }
        # Redis refuses writes when its memory or its disk is full. That is no reason to roll settings back.
        - name: write
          tcp: ${vars.address}:${vars.port}
          send: "SET hostkeel:check 1 EX 60\r\n"
          expect: +OK
          level: write
          readiness: false
        - { disk: '${service.data}', min_free: 10%, counts_as: degraded }
