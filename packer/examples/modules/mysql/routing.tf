# Where the balancer sends clients. The database's port leads to the routers only once every host has one.

data "aws_instances" "hosts" {
  for_each             = { all = {}, with_router = local.router_tag }
  instance_tags        = merge(each.value, { "aws:autoscaling:groupName" = var.name })
  instance_state_names = ["pending", "running", "stopping", "stopped"]
}

locals {
  # Routers hide the clients' addresses from accounts that name them, so running hosts get none unasked.
  routers = coalesce(var.routers, var.pooler || length(data.aws_instances.hosts["all"].ids) == 0 || length(data.aws_instances.hosts["with_router"].ids) > 0)

  router_options = var.pooler ? ", options: { pooler: { reset: true } }" : ""
  router_tag     = { "hostkeel:router" = "true" }
  without_router = setsubtract(data.aws_instances.hosts["all"].ids, data.aws_instances.hosts["with_router"].ids)

  # The balancer checks only targets that have a listener. Port 6446 has it check the routers before the database's port needs them.
  listeners = merge(
    { (local.engine.port) = local.routers && length(local.without_router) == 0 ? "primary" : "writer" },
    local.routers ? { 6446 = "primary", 6447 = "replicas" } : {},
    var.pooler ? { 6449 = "pooler" } : {},
  )

  targets = {
    primary  = { port = 6446, health_port = 6448, health_path = "/ready" }
    replicas = { port = 6447, health_port = 6448, health_path = "/ready" }

    # /ready does not tell whether a host has its pooler yet.
    pooler = { port = 6449 }

    # Straight to the server, whose accounts may name the clients' addresses. The balancer takes 15 s or more to follow a
    # failover, and sends clients to all hosts meanwhile.
    writer = { port = local.engine.port, health_port = 8701, health_path = "/primary", preserve_client_ip = true, drain_seconds = 0 }
  }
}
