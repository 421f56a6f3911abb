# MySQL, MariaDB or PostgreSQL on three hosts, with backups, one port for the primary and one for the replicas.

module "cluster" {
  source        = "../cluster"
  name          = var.name
  network       = var.network
  image         = var.image
  public_key    = var.public_key
  instance_type = var.instance_type
  read_replicas = var.read_replicas
  user_data     = replace(var.user_data, "company-backups", aws_s3_bucket.backups.bucket)
  policy        = replace(local.policy_with_alerts, "company-backups", aws_s3_bucket.backups.bucket)
  secret        = { name = "${var.name}/${var.engine}", keys = local.engine.keys }
  member_ports  = merge(local.engine.other_ports, { (var.engine) = local.engine.port, agent = 8701 })
  volumes       = { f = { path = local.engine.data, gb = var.data_gb, max_gb = var.data_max_gb } }

  # Backups are verified, and tables restored, in /var/tmp.
  root_gb = var.data_gb + 16

  files         = merge(local.alert_files, var.routers ? { "/etc/hostkeel/conf.d/50-router.yaml" = "services: { router: { profile: router } }\n" } : {})
  instance_tags = var.routers ? local.router_tag : {}
  balancer_name = "${var.name}-writer"
  listeners     = local.listeners
  targets       = { for name, target in local.targets : name => target if contains(values(local.listeners), name) }
}
