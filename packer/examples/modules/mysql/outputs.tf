output "primary" {
  description = "The host name for clients. Its port 3306, or 5432 for PostgreSQL, leads to the primary."
  value       = module.cluster.address
}

output "replicas" {
  description = "Host name and port for clients that only read. Only with routers."
  value       = local.routers ? "${module.cluster.address}:6447" : null
}

output "bucket" {
  description = "Where the backups are."
  value       = aws_s3_bucket.backups.id
}

output "irreplaceable" {
  description = "Changes when something is replaced that the data depends on."
  value       = merge(module.cluster.irreplaceable, { bucket = aws_s3_bucket.backups.id })
}

output "clients_security_group" {
  description = "Give it to the machines that may connect."
  value       = module.cluster.clients_security_group
}

output "cluster" {
  description = "Account, region and name. cluster.sh reads it."
  value       = module.cluster.cluster
}

output "group" {
  description = "The Auto Scaling group, for `agent --group`."
  value       = module.cluster.group
}

output "configuration" {
  description = "Where the configuration is stored, if it is."
  value       = module.cluster.configuration
}

output "secret" {
  description = "The name of the secret."
  value       = module.cluster.secret
}

output "login_security_groups" {
  description = "For `network` of a further cluster with SSH in this VPC."
  value       = module.cluster.login_security_groups
}

output "hosts_security_group" {
  description = "That of the members."
  value       = module.cluster.hosts_security_group
}

output "image_command" {
  description = "With image_rollout = \"root-volume\": the command that gives the running hosts the image."
  value       = module.cluster.image_command
}
