# A VPC with three private subnets and no route to the internet. The hosts reach AWS's APIs through endpoints.

variable "name" {
  type        = string
  description = "The name of the VPC."
}

variable "topic" {
  type        = string
  default     = null
  description = "The ARN of an SNS topic that the hosts have to reach."
}

variable "cloudwatch" {
  type        = bool
  default     = false
  description = "Whether the hosts have to reach CloudWatch."
}

variable "sts" {
  type        = bool
  default     = true
  description = "Whether the hosts have to reach STS, as PostgreSQL's do for their backups."
}

variable "s3_region" {
  type        = string
  default     = null
  description = "The region of a bucket that the hosts have to reach, if it may be another than theirs."
}

variable "zones" {
  type        = list(string)
  description = "The last letters of three zones of the region."

  validation {
    condition     = length(var.zones) == 3 && length(distinct(var.zones)) == 3
    error_message = "Name three different zones: with fewer, the loss of one can take the quorum."
  }
}

data "aws_region" "current" {}

resource "aws_vpc" "this" {
  cidr_block = "10.77.0.0/16"
  tags       = { Name = var.name }

  # The usual names of AWS's APIs lead to the endpoints only with both.
  enable_dns_support   = true
  enable_dns_hostnames = true
}

resource "aws_subnet" "private" {
  count             = length(var.zones)
  vpc_id            = aws_vpc.this.id
  availability_zone = "${data.aws_region.current.region}${var.zones[count.index]}"
  cidr_block        = cidrsubnet(aws_vpc.this.cidr_block, 8, count.index)
  tags              = { Name = "${var.name}-${var.zones[count.index]}" }
}

resource "aws_route_table" "private" {
  vpc_id = aws_vpc.this.id
}

resource "aws_route_table_association" "private" {
  count          = length(var.zones)
  subnet_id      = aws_subnet.private[count.index].id
  route_table_id = aws_route_table.private.id
}

# In every zone: a failover writes to SSM, also when a zone is lost. ssmmessages carries the commands of `agent fleet`.
# monitoring is CloudWatch, which has to hear of a lost zone.
resource "aws_vpc_endpoint" "api" {
  for_each            = toset(concat(["autoscaling", "ec2", "secretsmanager", "ssm", "ssmmessages"], var.topic == null ? [] : ["sns"], var.cloudwatch ? ["monitoring"] : [], var.sts ? ["sts"] : []))
  vpc_id              = aws_vpc.this.id
  service_name        = "com.amazonaws.${data.aws_region.current.region}.${each.key}"
  vpc_endpoint_type   = "Interface"
  subnet_ids          = aws_subnet.private[*].id
  security_group_ids  = [aws_security_group.endpoints.id]
  private_dns_enabled = true

  lifecycle {
    precondition {
      condition     = each.key != "sns" || try(split(":", var.topic)[3], "") == data.aws_region.current.region
      error_message = "Choose a topic in the cluster's region. The hosts reach no other."
    }
  }
}

# Only `agent doctor` asks here, so one zone is enough.
resource "aws_vpc_endpoint" "balancers" {
  vpc_id              = aws_vpc.this.id
  service_name        = "com.amazonaws.${data.aws_region.current.region}.elasticloadbalancing"
  vpc_endpoint_type   = "Interface"
  subnet_ids          = [aws_subnet.private[0].id]
  security_group_ids  = [aws_security_group.endpoints.id]
  private_dns_enabled = true
}

# It has no policy of its own, so the hosts' role alone says which buckets of this region they reach, in any account.
resource "aws_vpc_endpoint" "s3" {
  vpc_id            = aws_vpc.this.id
  service_name      = "com.amazonaws.${data.aws_region.current.region}.s3"
  vpc_endpoint_type = "Gateway"
  route_table_ids   = [aws_route_table.private.id]
}

# A gateway leads only to the buckets of its own region.
resource "aws_vpc_endpoint" "other_s3" {
  count               = coalesce(var.s3_region, data.aws_region.current.region) == data.aws_region.current.region ? 0 : 1
  vpc_id              = aws_vpc.this.id
  service_name        = "com.amazonaws.${var.s3_region}.s3"
  service_region      = var.s3_region
  vpc_endpoint_type   = "Interface"
  subnet_ids          = aws_subnet.private[*].id
  security_group_ids  = [aws_security_group.endpoints.id]
  private_dns_enabled = true

  # Otherwise only queries from outside the VPC are answered with this endpoint.
  dns_options {
    private_dns_only_for_inbound_resolver_endpoint = false
  }
}

resource "aws_security_group" "endpoints" {
  name        = "${var.name}-endpoints"
  description = "Endpoints of the APIs of AWS"
  vpc_id      = aws_vpc.this.id
}

output "vpc" {
  description = "The id of the VPC."
  value       = aws_vpc.this.id
}

output "subnets" {
  description = "One for each zone."
  value       = aws_subnet.private[*].id

  # The agents need these at their first boot.
  depends_on = [aws_vpc_endpoint.api, aws_vpc_endpoint.s3, aws_vpc_endpoint.other_s3, aws_route_table_association.private]
}

output "endpoint_security_groups" {
  description = "They have to let the hosts in."
  value       = [aws_security_group.endpoints.id]
}

output "cidr" {
  description = "The addresses of the VPC."
  value       = aws_vpc.this.cidr_block
}

output "route_table" {
  description = "That of all subnets."
  value       = aws_route_table.private.id
}
