# Grafana, under its package's unit. Debian has no such package: add the makers' repository (apt.grafana.com) first.
# NOT TESTED with Grafana itself. It follows the makers' documentation and their package's unit.
services:
  grafana:
    profile: service
    stage: { timeout: 5m }
    options:
      packages: [grafana]
      unit: grafana-server.service
      vars: { address: 127.0.0.1, port: 3000 }
      environment:
        GF_SERVER_HTTP_ADDR: ${vars.address}
        GF_SERVER_HTTP_PORT: ${vars.port}
        # The first login is admin, with the password admin. This line sets another, but only before the first start:
        # GF_SECURITY_ADMIN_PASSWORD: ${secret.grafana}
      checks:
        - name: health
          http: http://${vars.address}:${vars.port}/api/health
          json: { path: database, equals: ok }
        - { disk: /var/lib/grafana, min_free: 10%, counts_as: degraded }
