# VictoriaMetrics, a single node, under its package's unit. Tested with 1.79 of Debian 12.
# Debian starts it on all addresses when it is installed. The agent then restarts it with these settings.
services:
  victoria-metrics:
    profile: service
    stage: { timeout: 5m }
    options:
      packages: [victoria-metrics]
      unit: victoria-metrics.service
      vars: { listen: '127.0.0.1:8428', retention: 30d }
      environment:
        ARGS: -storageDataPath=/var/lib/victoria-metrics -httpListenAddr=${vars.listen} -retentionPeriod=${vars.retention}
      checks:
        - name: query
          http: http://${vars.listen}/api/v1/query?query=count(up)
          json: { path: status, equals: success }
        - { disk: /var/lib/victoria-metrics, min_free: 20%, counts_as: degraded }
