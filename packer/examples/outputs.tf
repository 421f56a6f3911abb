output "primary" {
  description = "The host name for clients. Its port 3306, or 5432 for PostgreSQL, leads to the primary."
  value       = module.mysql.primary
}

output "replicas" {
  description = "Host name and port for clients that only read. Only with routers."
  value       = module.mysql.replicas
}

output "bucket" {
  description = "Where the backups are."
  value       = module.mysql.bucket
}

output "clients_security_group" {
  description = "Give it to the machines that may connect."
  value       = module.mysql.clients_security_group
}

output "cluster" {
  description = "Account, region and name. cluster.sh reads it."
  value       = module.mysql.cluster
}

output "group" {
  description = "The Auto Scaling group, for `agent --group`."
  value       = module.mysql.group
}

output "configuration" {
  description = "Where the configuration is stored, if it is."
  value       = module.mysql.configuration
}

output "secret" {
  description = "The name of the secret."
  value       = module.mysql.secret
}

output "image_command" {
  description = "With image_rollout = \"root-volume\": the command that gives the running hosts the image."
  value       = module.mysql.image_command
}
