# The Auto Scaling group, which says who is a member.

# A new host is in service once it has the data, and an old one goes once the others can do without it: their agents complete
# these hooks, and prolong them until then. The keys are those of the agent's configuration.
# AWS ends a wait after 100 timeouts or 48 hours, whichever is less. So a timeout below 1728 s would cut a long copy short.
locals {
  heartbeat_timeout = 3600
  hooks = {
    launch_hook      = { name = "hostkeel-launch", transition = "autoscaling:EC2_INSTANCE_LAUNCHING" }
    termination_hook = { name = "hostkeel-leave", transition = "autoscaling:EC2_INSTANCE_TERMINATING" }
  }
}

resource "aws_autoscaling_group" "this" {
  name                = var.name
  min_size            = 3
  max_size            = 3 + var.read_replicas
  desired_capacity    = 3 + var.read_replicas
  vpc_zone_identifier = var.network.subnets
  target_group_arns   = [for group in aws_lb_target_group.this : group.arn]

  # EC2's own checks are always on; this adds impaired volumes. Never ELB: a host that takes no clients still has data.
  health_check_type = "EBS"

  # Rebalancing terminates members that are well. So a launch that fails in its zone must not go to another.
  suspended_processes = ["AZRebalance"]
  availability_zone_distribution {
    capacity_distribution_strategy = "balanced-only"
  }

  # Nobody is taken away by scaling in. An instance refresh may do it.
  protect_from_scale_in = true

  # For the first hosts, which are launched before aws_autoscaling_lifecycle_hook can exist.
  dynamic "initial_lifecycle_hook" {
    for_each = local.hooks
    content {
      name                 = initial_lifecycle_hook.value.name
      lifecycle_transition = initial_lifecycle_hook.value.transition
      heartbeat_timeout    = local.heartbeat_timeout
      default_result       = "ABANDON"
    }
  }

  # A new version of the launch template replaces all hosts, one after the other. `cluster.sh refresh` has the same preferences.
  dynamic "instance_refresh" {
    for_each = var.image_rollout == "refresh" ? [true] : []
    content {
      strategy = "Rolling"
      preferences {
        min_healthy_percentage       = 100
        max_healthy_percentage       = 110
        instance_warmup              = 300 # The balancer may take minutes to begin checking a new host.
        scale_in_protected_instances = "Refresh"
      }
    }
  }

  launch_template {
    id      = aws_launch_template.this.id
    version = aws_launch_template.this.latest_version
  }

  # A restore may outlast any wait, and Terraform marks a group for replacement when its wait fails.
  wait_for_capacity_timeout = "0"

  lifecycle {
    prevent_destroy = true

    precondition {
      condition     = var.read_replicas == 0 || try(local.config.cluster.read_replicas == true, false)
      error_message = "With read_replicas, the configuration must have cluster.read_replicas: true. Without it the further hosts wait for a vote."
    }

    # A change of the first replaces the group. Resuming the second terminates hosts that were stopped on purpose, or whose root
    # volume is being replaced. `agent fleet image` notes in a tag which processes it has suspended.
    ignore_changes = [initial_lifecycle_hook, suspended_processes, tag]
  }

  # What the agents need at their first boot.
  depends_on = [
    aws_iam_role_policy.host,
    aws_iam_role_policy.fleet,
    aws_iam_role_policy.itself,
    aws_ssm_parameter.configuration,
    aws_ssm_parameter.first_configuration,
    aws_s3_object.configuration,
    aws_s3_object.first_configuration,
    aws_secretsmanager_secret_version.this,
    aws_vpc_security_group_ingress_rule.members,
    aws_vpc_security_group_ingress_rule.endpoints,
    aws_vpc_security_group_egress_rule.hosts,
    aws_lb_listener.this,
  ]
}

resource "aws_autoscaling_lifecycle_hook" "this" {
  for_each               = local.hooks
  autoscaling_group_name = aws_autoscaling_group.this.name
  name                   = each.value.name
  lifecycle_transition   = each.value.transition
  heartbeat_timeout      = local.heartbeat_timeout
  default_result         = "ABANDON"
}
