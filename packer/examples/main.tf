# A MySQL or PostgreSQL cluster of three, with all that it needs in an empty account. The start pages in docs/ go through it.
# The region and the credentials come from the environment, as for the AWS CLI.

locals {
  files = var.engine == "postgresql" ? "${path.module}/postgresql" : path.module
}

module "network" {
  source     = "./modules/network"
  name       = var.name
  zones      = var.zones
  topic      = var.alert_topic
  cloudwatch = var.cloudwatch
  sts        = var.engine == "postgresql"
  s3_region  = try(var.clone_from.region, null)
}

module "mysql" {
  source        = "./modules/mysql"
  name          = var.name
  engine        = var.engine
  network       = module.network
  image         = var.image
  image_rollout = var.image_rollout
  ssh           = var.public_key != null
  public_key    = var.public_key
  instance_type = var.instance_type
  read_replicas = var.read_replicas
  routers       = var.routers
  pooler        = var.pooler
  alert_topic   = var.alert_topic
  cloudwatch    = var.cloudwatch
  user_data     = replace(file("${local.files}/user-data.yaml"), "orders", var.name)
  policy        = replace(file("${local.files}/policy.json"), "orders", var.name)

  data_gb         = var.data_gb
  data_max_gb     = var.data_max_gb
  data_throughput = var.data_throughput
  data_iops       = var.data_iops
  root_gb         = var.root_gb

  backup_copy    = var.backup_copy
  backup_readers = var.backup_readers
  clone_from     = var.clone_from == null ? null : merge(var.clone_from, { sql = var.clone_from.sql == null ? null : file(var.clone_from.sql) })

  configuration = var.configuration == null ? null : {
    text       = replace(file(var.configuration), "/(?m)^(  name: |  credentials: )orders([/\\s])/", "$${1}${var.name}$${2}")
    store      = var.configuration_store
    managed_by = var.configuration_managed_by
  }
}

module "peering" {
  count  = var.source_network == null ? 0 : 1
  source = "./modules/peering"
  name   = var.name
  port   = var.engine == "postgresql" ? 5432 : 3306
  other  = var.source_network

  own = {
    vpc            = module.network.vpc
    cidr           = module.network.cidr
    route_table    = module.network.route_table
    security_group = module.mysql.hosts_security_group
  }
}

# Refuses a plan that replaces the subnets, the secret or the bucket. It stands outside the modules, because their own
# prevent_destroy is void when they are renamed.
resource "terraform_data" "guard" {
  triggers_replace = module.mysql.irreplaceable

  lifecycle {
    prevent_destroy = true
  }
}
