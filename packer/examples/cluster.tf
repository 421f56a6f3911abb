# The hosts: their role, their launch template, and the Auto Scaling group that says who is a member.

# Both files name the bucket "company-backups". Here it gets its real name.
locals {
  user_data = replace(file("${path.module}/user-data.yaml"), "company-backups", aws_s3_bucket.backups.id)
  policy    = replace(file("${path.module}/policy.json"), "company-backups", aws_s3_bucket.backups.id)
}

resource "aws_iam_role" "host" {
  name = "hostkeel-orders"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "host" {
  name = "agent"
  role = aws_iam_role.host.id
  # What `agent iam-policy` prints for the configuration in user-data.yaml: make it anew when that changes.
  policy = local.policy
}

resource "aws_iam_instance_profile" "host" {
  name = "hostkeel-orders"
  role = aws_iam_role.host.name
}

resource "aws_launch_template" "orders" {
  name          = "orders"
  image_id      = var.image
  instance_type = var.instance_type
  user_data     = base64encode(local.user_data)
  key_name      = aws_key_pair.admin.key_name

  vpc_security_group_ids = [aws_security_group.hosts.id]

  iam_instance_profile {
    arn = aws_iam_instance_profile.host.arn
  }

  # With tags in the metadata, a tag whose key has a space or a "/" makes every launch fail. If you have such tags, remove
  # that line: each host then asks the API for its tags and its group.
  metadata_options {
    http_tokens            = "required"
    instance_metadata_tags = "enabled"
  }

  block_device_mappings {
    device_name = "/dev/xvda"
    ebs {
      volume_type = "gp3"
      volume_size = 200
      encrypted   = true
    }
  }
}

resource "aws_autoscaling_group" "orders" {
  name                = "orders"
  min_size            = 3
  max_size            = 3
  desired_capacity    = 3
  vpc_zone_identifier = local.subnets
  target_group_arns   = [aws_lb_target_group.writer.arn]

  # Never ELB: every replica answers 503 on /primary, and would be terminated for it.
  health_check_type = "EC2"

  # A balanced group is not worth a failover: rebalancing terminates members that are well.
  suspended_processes = ["AZRebalance"]

  # Nobody is taken away by scaling in, the primary least of all. An instance refresh may do it.
  protect_from_scale_in = true

  # A new host is in service once it has the data, and an old one goes once the others can do without it: their agents complete
  # these hooks, which the configuration names, and prolong them until then.
  initial_lifecycle_hook {
    name                 = "hostkeel-launch"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = 3600
    default_result       = "ABANDON"
  }

  initial_lifecycle_hook {
    name                 = "hostkeel-leave"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_TERMINATING"
    heartbeat_timeout    = 3600
    default_result       = "ABANDON"
  }

  # A new version of the launch template replaces all hosts, one after the other.
  instance_refresh {
    strategy = "Rolling"
    preferences {
      min_healthy_percentage       = 100
      max_healthy_percentage       = 110
      instance_warmup              = 0
      scale_in_protected_instances = "Refresh"
    }
  }

  launch_template {
    id      = aws_launch_template.orders.id
    version = aws_launch_template.orders.latest_version
  }

  tag {
    key                 = "hostkeel:services"
    value               = "mysql,orchestrator"
    propagate_at_launch = true
  }

  # Terraform waits until all three are in service, which is when the cluster has formed.
  wait_for_capacity_timeout = "20m"

  # Without this `terraform destroy` would scale the group in, and wait in vain: the agents let no host go that the cluster needs.
  force_delete = true

  # What the agents need at their first boot.
  depends_on = [
    aws_iam_role_policy.host,
    aws_secretsmanager_secret_version.orders,
    aws_vpc_endpoint.api,
    aws_vpc_endpoint.s3,
    aws_route_table_association.private,
    aws_vpc_security_group_ingress_rule.members,
    aws_vpc_security_group_ingress_rule.endpoints,
    aws_vpc_security_group_egress_rule.hosts,
    aws_lb_listener.writer,
  ]
}
