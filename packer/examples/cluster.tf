# A cluster of three: launch template, Auto Scaling group, a bucket for backups, and a load balancer that leads to the writer. An
# example to start from.

variable "image" {
  type        = string
  description = "The image that Packer made."
}

variable "subnets" {
  type        = list(string)
  description = "One in each of three zones."
}

variable "vpc" {
  type = string
}

variable "security_groups" {
  type        = list(string)
  description = "Members reach each other on 3306, 3000, 10008 and 8701; the load balancer needs 3306 and 8701."
}

# Names of buckets are unique among all customers of AWS: choose one, also in user-data.yaml, and make policy.json anew.
resource "aws_s3_bucket" "backups" {
  bucket = "company-backups"

  # What is left when all hosts are lost: Terraform refuses to remove it.
  lifecycle {
    prevent_destroy = true
  }
}

resource "aws_s3_bucket_server_side_encryption_configuration" "backups" {
  bucket = aws_s3_bucket.backups.id
  rule {
    apply_server_side_encryption_by_default {
      sse_algorithm = "AES256" # With a key of your own in KMS the role needs kms:GenerateDataKey and kms:Decrypt for it.
    }
  }
}

resource "aws_s3_bucket_public_access_block" "backups" {
  bucket                  = aws_s3_bucket.backups.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

# The agents remove old backups (`keep`), and their own uploads that failed. This is for those whose hosts are gone.
resource "aws_s3_bucket_lifecycle_configuration" "backups" {
  bucket = aws_s3_bucket.backups.id
  rule {
    id     = "abort-incomplete-uploads"
    status = "Enabled"
    filter {}
    abort_incomplete_multipart_upload {
      days_after_initiation = 3 # A backup may take two.
    }
  }
}

resource "aws_iam_role" "host" {
  name = "hostkeel-orders"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "host" {
  role = aws_iam_role.host.id
  # What `agent iam-policy` prints for the configuration in user-data.yaml: make it anew when that changes.
  policy = file("${path.module}/policy.json")
}

resource "aws_iam_instance_profile" "host" {
  name = "hostkeel-orders"
  role = aws_iam_role.host.name
}

resource "aws_launch_template" "orders" {
  name          = "orders"
  image_id      = var.image
  instance_type = "r7i.large"
  user_data     = filebase64("${path.module}/user-data.yaml")

  vpc_security_group_ids = var.security_groups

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
  vpc_zone_identifier = var.subnets
  target_group_arns   = [aws_lb_target_group.writer.arn]

  # Never ELB: every replica answers 503 on /primary, and would be terminated for it.
  health_check_type = "EC2"

  # A balanced group is not worth a writer: rebalancing terminates members that are well.
  suspended_processes = ["AZRebalance"]

  # Nobody is taken away by scaling in, the writer least of all. An instance refresh may do it.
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
}

resource "aws_lb" "writer" {
  name               = "orders-writer"
  internal           = true
  load_balancer_type = "network"
  subnets            = var.subnets

  # There is one writer, in one zone: without this the other zones lead nowhere.
  enable_cross_zone_load_balancing = true
}

# When no target is healthy, as in the seconds of a failover, a Network Load Balancer sends to all of them (fail-open):
# clients may then reach a replica. It is read_only, so nothing is lost, but they must take that error for a reason to
# connect anew. Flows that exist are not moved either: closing a writer ends its clients' connections for that reason.
resource "aws_lb_target_group" "writer" {
  name                   = "orders-writer"
  port                   = 3306
  protocol               = "TCP"
  vpc_id                 = var.vpc
  deregistration_delay   = 0
  connection_termination = true

  health_check {
    protocol            = "HTTP"
    port                = 8701
    path                = "/primary"
    matcher             = "200"
    interval            = 5
    timeout             = 2
    healthy_threshold   = 2
    unhealthy_threshold = 2
  }
}

resource "aws_lb_listener" "writer" {
  load_balancer_arn = aws_lb.writer.arn
  port              = 3306
  protocol          = "TCP"

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.writer.arn
  }
}
