output "service_url" {
  description = "For producers and consumers."
  value       = local.is_plain ? "pulsar://${module.pulsar.address}:6650" : "pulsar+ssl://${module.pulsar.address}:6651"
}

output "admin_url" {
  description = "For pulsar-admin."
  value       = local.is_plain ? "http://${module.pulsar.address}:8080" : "https://${module.pulsar.address}:8443"
}

output "clients_security_group" {
  description = "Give it to the machines that may connect."
  value       = module.pulsar.clients_security_group
}

output "cluster" {
  description = "Account, region and name. cluster.sh reads it."
  value       = module.pulsar.cluster
}

output "group" {
  description = "The Auto Scaling group, for `agent --group`."
  value       = module.pulsar.group
}

output "configuration" {
  description = "Where the configuration is stored, if it is."
  value       = module.pulsar.configuration
}

output "image_command" {
  description = "With image_rollout = \"root-volume\": the command that gives the running hosts the image."
  value       = module.pulsar.image_command
}
