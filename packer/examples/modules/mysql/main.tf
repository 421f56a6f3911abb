# MySQL, MariaDB or PostgreSQL on three hosts, with backups, one port for the primary and one for the replicas.

locals {
  agent_yaml = var.configuration != null ? var.configuration.text : one([
    for file in try(yamldecode(var.user_data).write_files, []) : file.content if file.path == "/etc/hostkeel/agent.yaml"
  ])
  services = try(yamldecode(local.agent_yaml).services, {})

  # Users that are declared when the secret is created get their passwords in it.
  user_keys = flatten([
    for service in try(yamldecode(var.configuration.text).services, {}) : [
      try(service.options.secret_key, []),
      try([for name, user in service.options.users : try(user.secret_key, name)], []),
    ]
  ])
}

module "cluster" {
  source        = "../cluster"
  name          = var.name
  network       = var.network
  image         = var.image
  image_rollout = var.image_rollout
  ssh           = var.ssh
  public_key    = var.public_key
  instance_type = var.instance_type
  read_replicas = var.read_replicas
  user_data     = replace(var.user_data, "company-backups", aws_s3_bucket.backups.bucket)
  policy        = local.policy
  secret        = { name = "${var.name}/${var.engine}", keys = concat(local.engine.keys, local.user_keys) }
  member_ports  = merge(local.engine.other_ports, { (var.engine) = local.engine.port, agent = 8701 })

  volumes = {
    f = { path = local.engine.data, gb = var.data_gb, max_gb = var.data_max_gb, throughput = var.data_throughput, iops = var.data_iops }
  }
  root_gb         = local.root_gb
  root_throughput = local.is_root_small ? null : var.data_throughput

  cloudwatch = var.cloudwatch ? { topic = var.alert_topic, database = true } : null

  settings = local.alert_settings
  configuration = var.configuration == null ? null : merge(var.configuration, {
    text = replace(var.configuration.text, "company-backups", aws_s3_bucket.backups.bucket)
  })

  # The router is never stored: it comes and goes with the tag by which the balancer is turned.
  files = merge(
    local.routers ? { "/etc/hostkeel/conf.d/50-router.yaml" = "services: { router: { profile: router${local.router_options} } }\n" } : {},
    local.scratch_files,
    local.clone_files,
  )
  instance_tags = local.routers ? local.router_tag : {}
  balancer_name = "${var.name}-writer"
  listeners     = local.listeners
  targets       = { for name, target in local.targets : name => target if contains(values(local.listeners), name) }
}
