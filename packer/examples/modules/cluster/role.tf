# What the hosts may ask of AWS.

locals {
  iam      = "arn:${local.partition}:iam::${data.aws_caller_identity.current.account_id}"
  role_arn = "${local.iam}:role/hostkeel-${var.name}"
}

resource "aws_iam_role" "host" {
  name = "hostkeel-${var.name}"
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } },
      # The agent assumes the role again, to give pgBackRest credentials for its repository alone. A new role cannot be its own
      # principal. Only an instance's session may do this, so a stolen one cannot renew itself.
      {
        Effect    = "Allow"
        Action    = "sts:AssumeRole"
        Principal = { AWS = "${local.iam}:root" }
        Condition = {
          ArnEquals    = { "aws:PrincipalArn" = local.role_arn }
          StringLike   = { "aws:userid" = "*:i-*" }
          StringEquals = { "sts:RoleSessionName" = "hostkeel-backups" }
        }
      },
    ]
  })
}

resource "aws_iam_role_policy" "itself" {
  name = "itself"
  role = aws_iam_role.host.id
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = ["sts:AssumeRole"], Resource = local.role_arn }]
  })
}

resource "aws_iam_role_policy" "host" {
  name   = "agent"
  role   = aws_iam_role.host.id
  policy = var.policy
}

# For the SSM agent, through which `agent fleet` works. AmazonSSMManagedInstanceCore would also let a host read every parameter.
resource "aws_iam_role_policy" "fleet" {
  name = "fleet"
  role = aws_iam_role.host.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect   = "Allow"
      Resource = "*"
      Action = [
        "ssm:ListInstanceAssociations",
        "ssm:UpdateInstanceInformation",
        "ssmmessages:CreateControlChannel",
        "ssmmessages:CreateDataChannel",
        "ssmmessages:OpenControlChannel",
        "ssmmessages:OpenDataChannel",
      ]
    }]
  })
}

resource "aws_iam_instance_profile" "host" {
  name = "hostkeel-${var.name}"
  role = aws_iam_role.host.name
}
