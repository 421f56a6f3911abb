# Who may reach whom. Every rule that lets somebody in names a group, never a range of addresses.

resource "aws_security_group" "hosts" {
  name        = "orders-hosts"
  description = "Members of the cluster"
  vpc_id      = local.vpc
}

resource "aws_security_group" "balancer" {
  name        = "orders-balancer"
  description = "The load balancer"
  vpc_id      = local.vpc
}

resource "aws_security_group" "clients" {
  name        = "orders-clients"
  description = "Machines that may connect to the primary"
  vpc_id      = local.vpc
}

resource "aws_security_group" "endpoints" {
  name        = "orders-endpoints"
  description = "Endpoints of the APIs of AWS"
  vpc_id      = local.vpc
}

resource "aws_security_group" "login" {
  name        = "orders-login"
  description = "The endpoint for SSH"
  vpc_id      = local.vpc
}

resource "aws_vpc_security_group_ingress_rule" "members" {
  for_each                     = { mysql = 3306, orchestrator = 3000, raft = 10008, agent = 8701 }
  description                  = each.key
  security_group_id            = aws_security_group.hosts.id
  referenced_security_group_id = aws_security_group.hosts.id
  ip_protocol                  = "tcp"
  from_port                    = each.value
  to_port                      = each.value
}

resource "aws_vpc_security_group_ingress_rule" "endpoints" {
  security_group_id            = aws_security_group.endpoints.id
  referenced_security_group_id = aws_security_group.hosts.id
  ip_protocol                  = "tcp"
  from_port                    = 443
  to_port                      = 443
}

# The routes limit this: the VPC and S3.
resource "aws_vpc_security_group_egress_rule" "hosts" {
  security_group_id = aws_security_group.hosts.id
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = "-1"
}

# Each of these needs two rules: out of one group, and into the other.
locals {
  ways = {
    clients = { from = aws_security_group.clients.id, to = aws_security_group.balancer.id, port = 3306 }
    mysql   = { from = aws_security_group.balancer.id, to = aws_security_group.hosts.id, port = 3306 }
    health  = { from = aws_security_group.balancer.id, to = aws_security_group.hosts.id, port = 8701 }
    ssh     = { from = aws_security_group.login.id, to = aws_security_group.hosts.id, port = 22 }
  }
}

resource "aws_vpc_security_group_egress_rule" "way" {
  for_each                     = local.ways
  description                  = each.key
  security_group_id            = each.value.from
  referenced_security_group_id = each.value.to
  ip_protocol                  = "tcp"
  from_port                    = each.value.port
  to_port                      = each.value.port
}

resource "aws_vpc_security_group_ingress_rule" "way" {
  for_each                     = local.ways
  description                  = each.key
  security_group_id            = each.value.to
  referenced_security_group_id = each.value.from
  ip_protocol                  = "tcp"
  from_port                    = each.value.port
  to_port                      = each.value.port
}
