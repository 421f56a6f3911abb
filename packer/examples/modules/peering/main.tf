# Connects the cluster's VPC with that of an outside database in the same account and region, so that each can follow the other.

variable "name" {
  type        = string
  description = "The cluster's name."
}

variable "port" {
  type        = number
  description = "The database's port on both sides."
}

variable "own" {
  type        = object({ vpc = string, cidr = string, route_table = string, security_group = string })
  description = "The cluster's VPC, and the route table and security group of its hosts."
}

variable "other" {
  type        = object({ vpc = string, route_tables = list(string), security_group = string })
  description = "The source's VPC, the route tables of its subnets, and its security group."
}

data "aws_vpc" "other" {
  id = var.other.vpc
}

locals {
  # Two ranges overlap if they are equal within the shorter prefix.
  prefix = min([for cidr in [var.own.cidr, data.aws_vpc.other.cidr_block] : tonumber(split("/", cidr)[1])]...)
  ranges = [for cidr in [var.own.cidr, data.aws_vpc.other.cidr_block] : cidrhost("${cidrhost(cidr, 0)}/${local.prefix}", 0)]
}

resource "aws_vpc_peering_connection" "this" {
  vpc_id      = var.own.vpc
  peer_vpc_id = var.other.vpc
  auto_accept = true
  tags        = { Name = "${var.name}-source" }

  lifecycle {
    precondition {
      condition     = local.ranges[0] != local.ranges[1]
      error_message = "The source's VPC overlaps ${var.own.cidr}, so the two cannot be peered. Put the cluster into the source's VPC: see the variable network of modules/mysql."
    }
  }
}

resource "aws_route" "out" {
  route_table_id            = var.own.route_table
  destination_cidr_block    = data.aws_vpc.other.cidr_block
  vpc_peering_connection_id = aws_vpc_peering_connection.this.id
}

resource "aws_route" "back" {
  for_each                  = toset(var.other.route_tables)
  route_table_id            = each.value
  destination_cidr_block    = var.own.cidr
  vpc_peering_connection_id = aws_vpc_peering_connection.this.id
}

# A rule can name a group of another VPC only once the two are peered.
resource "aws_vpc_security_group_ingress_rule" "way" {
  for_each = {
    "the copy"     = { to = var.other.security_group, from = var.own.security_group }
    "the way back" = { to = var.own.security_group, from = var.other.security_group }
  }
  description                  = "${var.name}: ${each.key}"
  security_group_id            = each.value.to
  referenced_security_group_id = each.value.from
  ip_protocol                  = "tcp"
  from_port                    = var.port
  to_port                      = var.port
  depends_on                   = [aws_vpc_peering_connection.this]
}

# The hosts may connect to anything. A database's group often has no rule for the way out.
resource "aws_vpc_security_group_egress_rule" "way_back" {
  description                  = "${var.name}: the way back"
  security_group_id            = var.other.security_group
  referenced_security_group_id = var.own.security_group
  ip_protocol                  = "tcp"
  from_port                    = var.port
  to_port                      = var.port
  depends_on                   = [aws_vpc_peering_connection.this]
}
