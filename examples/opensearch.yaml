# OpenSearch, a single node, under a unit of the agent's. Its security plugin is off, so it must stay on loopback.
# Install the package from opensearch.org first. The agent cannot, because the package asks for a password:
#   OPENSEARCH_INITIAL_ADMIN_PASSWORD=... apt-get install opensearch
# Tested with OpenSearch 3.5 of conda-forge, which has no security plugin. NOT TESTED: the makers' package, and the last argument.
services:
  opensearch:
    profile: service
    stage: { timeout: 10m }
    options:
      replaces: [opensearch] # The package's unit. Its data in /var/lib/opensearch is not taken over.
      user: opensearch
      vars: { address: 127.0.0.1, port: 9200, heap: 1g } # It takes the whole heap at once. Keep that below half of the host's memory.
      environment:
        OPENSEARCH_PATH_CONF: /etc/opensearch
        OPENSEARCH_JAVA_OPTS: -Xms${vars.heap} -Xmx${vars.heap}
      command: /usr/share/opensearch/bin/opensearch
      args:
        - -Ediscovery.type=single-node
        - -Enetwork.host=${vars.address}
        - -Ehttp.port=${vars.port}
        - -Epath.data=${service.data}
        - -Eplugins.security.disabled=true
      checks:
        # One node has no place for replicas, so yellow is normal.
        - name: health
          http: http://${vars.address}:${vars.port}/_cluster/health
          json: { path: status, equals: [green, yellow] }
          timeout: 5s
        - { disk: '${service.data}', min_free: 15%, counts_as: degraded }
