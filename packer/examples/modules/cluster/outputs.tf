data "aws_region" "current" {}

data "aws_caller_identity" "current" {}

output "cluster" {
  description = "Account, region and name. cluster.sh reads it."
  value       = "${data.aws_caller_identity.current.account_id}/${data.aws_region.current.region}/${var.name}"
}

output "address" {
  description = "The balancer's host name."
  value       = aws_lb.this.dns_name
}

output "clients_security_group" {
  description = "Give it to the machines that may connect."
  value       = aws_security_group.clients.id
}

output "irreplaceable" {
  description = "Changes when something is replaced that the data depends on."
  value = {
    subnets        = join(",", var.network.subnets)
    security_group = aws_security_group.hosts.id
    secret         = aws_secretsmanager_secret_version.this.version_id
  }
}

output "secret" {
  description = "The name of the secret."
  value       = aws_secretsmanager_secret.this.name
  depends_on  = [aws_secretsmanager_secret_version.this]
}

output "group" {
  description = "The Auto Scaling group, for `agent --group`."
  value       = aws_autoscaling_group.this.name
}

output "configuration" {
  description = "Where the configuration is stored, if it is."
  value       = local.is_stored ? local.store : null
}

output "login_security_groups" {
  description = "For `network` of a further cluster with SSH in this VPC."
  value       = local.login_groups
}

output "hosts_security_group" {
  description = "That of the members."
  value       = aws_security_group.hosts.id
}

output "image_command" {
  description = "With image_rollout = \"root-volume\": the command that gives the running hosts the image."
  value       = var.image_rollout == "refresh" ? null : "agent fleet image --group ${aws_autoscaling_group.this.name} --region ${data.aws_region.current.region} --to ${var.image}"
}
