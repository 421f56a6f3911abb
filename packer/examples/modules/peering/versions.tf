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
