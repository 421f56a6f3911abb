# A VPC with three private subnets and no route to the internet. The hosts reach AWS's APIs through endpoints.
# In a VPC of your own, set these two locals and remove what you have already. A NAT gateway does instead of the endpoints.

locals {
  vpc     = aws_vpc.orders.id
  subnets = aws_subnet.private[*].id
}

resource "aws_vpc" "orders" {
  cidr_block = "10.77.0.0/16"
  tags       = { Name = "orders" }

  # The usual names of AWS's APIs lead to the endpoints only with both.
  enable_dns_support   = true
  enable_dns_hostnames = true
}

resource "aws_subnet" "private" {
  count             = length(var.zones)
  vpc_id            = local.vpc
  availability_zone = "${data.aws_region.current.region}${var.zones[count.index]}"
  cidr_block        = cidrsubnet(aws_vpc.orders.cidr_block, 8, count.index)
  tags              = { Name = "orders-${var.zones[count.index]}" }
}

resource "aws_route_table" "private" {
  vpc_id = local.vpc
}

resource "aws_route_table_association" "private" {
  count          = length(var.zones)
  subnet_id      = local.subnets[count.index]
  route_table_id = aws_route_table.private.id
}

# In every zone: a failover writes to SSM, also when a zone is lost.
resource "aws_vpc_endpoint" "api" {
  for_each            = toset(["autoscaling", "ec2", "secretsmanager", "ssm"])
  vpc_id              = local.vpc
  service_name        = "com.amazonaws.${data.aws_region.current.region}.${each.key}"
  vpc_endpoint_type   = "Interface"
  subnet_ids          = local.subnets
  security_group_ids  = [aws_security_group.endpoints.id]
  private_dns_enabled = true
}

resource "aws_vpc_endpoint" "s3" {
  vpc_id            = local.vpc
  service_name      = "com.amazonaws.${data.aws_region.current.region}.s3"
  vpc_endpoint_type = "Gateway"
  route_table_ids   = [aws_route_table.private.id]
}
