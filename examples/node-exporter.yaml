# The Prometheus node exporter, under its package's unit. Tested with 1.5 of Debian 12.
# Debian starts it on all addresses when it is installed. The agent then restarts it with these settings.
services:
  node-exporter:
    profile: service
    stage: { timeout: 5m }
    options:
      packages: [prometheus-node-exporter]
      unit: prometheus-node-exporter.service
      vars: { listen: '127.0.0.1:9100' } # For scrapes from other hosts: '${instance.address}:9100'
      environment:
        ARGS: --web.listen-address=${vars.listen}
      checks:
        # One collector is enough, and much cheaper than a whole scrape.
        - name: metrics
          http: http://${vars.listen}/metrics?collect[]=meminfo
          body: node_memory_MemTotal_bytes
