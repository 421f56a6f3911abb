# A MySQL cluster of three, named "orders", with all that it needs in an empty account. docs/start.md goes through it.
# The region and the credentials come from the environment, as for the AWS CLI.

terraform {
  # From 1.11 on Terraform and OpenTofu can pass a password on without keeping it in the state.
  required_version = ">= 1.11"

  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.46"
    }
  }
}

variable "image" {
  type        = string
  description = "The id of the image that Packer made."

  validation {
    condition     = can(regex("^ami-[0-9a-f]+$", var.image))
    error_message = "The image must be an id such as ami-0123456789abcdef0. Packer's manifest.json has it, behind the region."
  }
}

variable "public_key" {
  type        = string
  description = "The public SSH key that may log in to the hosts."
}

variable "instance_type" {
  type        = string
  default     = "r7i.large"
  description = "An x86_64 type that all three zones offer."
}

variable "zones" {
  type        = list(string)
  default     = ["a", "b", "c"]
  description = "The last letters of three zones of the region."

  validation {
    condition     = length(var.zones) == 3 && length(distinct(var.zones)) == 3
    error_message = "Name three different zones: with fewer, the loss of one can take the quorum."
  }
}

data "aws_region" "current" {}

data "aws_caller_identity" "current" {}

output "primary" {
  description = "The host name for clients. Its port 3306 leads to the primary."
  value       = aws_lb.writer.dns_name
}

output "clients_security_group" {
  description = "Give it to the machines that may connect."
  value       = aws_security_group.clients.id
}

output "bucket" {
  description = "Where the backups are."
  value       = aws_s3_bucket.backups.id
}
