# A bucket that keeps a copy of a cluster's backups. docs/terraform.md goes through it.
# Apply it with the credentials and the region of the copy, and keep its state there: whoever has the cluster's account must not reach it.

variable "name" {
  type        = string
  default     = "orders"
  description = "The name of the cluster."

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,21}[a-z0-9]$", var.name))
    error_message = "The name must be that of the cluster: 2 to 23 lower-case letters, digits or dashes."
  }
}

variable "origin_account" {
  type        = string
  nullable    = true
  description = "The id of the cluster's account, which may add to the copy. Set it to null when that account is lost."

  validation {
    condition     = var.origin_account == null || can(regex("^[0-9]{12}$", var.origin_account))
    error_message = "origin_account must be the id of an account: twelve digits."
  }
}

variable "keep_days" {
  type        = number
  default     = 35
  description = "For how many days the copy keeps what the cluster has deleted or overwritten. That is the time that you have to notice."

  validation {
    condition     = var.keep_days >= 1 && var.keep_days % 1 == 0
    error_message = "keep_days must be a whole number of at least 1."
  }
}

variable "readers" {
  type        = list(string)
  default     = []
  description = "The ids of further accounts whose clusters may be clones of the copy."

  validation {
    condition     = alltrue([for account in var.readers : can(regex("^[0-9]{12}$", account))])
    error_message = "Each of readers must be the id of an account: twelve digits."
  }
}

data "aws_region" "current" {}

data "aws_caller_identity" "current" {}

data "aws_partition" "current" {}

locals {
  iam        = "arn:${data.aws_partition.current.partition}:iam:"
  everything = [aws_s3_bucket.copy.arn, "${aws_s3_bucket.copy.arn}/*"]
}

resource "aws_s3_bucket" "copy" {
  bucket = "${var.name}-copy-${data.aws_caller_identity.current.account_id}-${data.aws_region.current.region}"

  lifecycle {
    prevent_destroy = true
  }
}

# The objects belong to this account, whoever has written them.
resource "aws_s3_bucket_ownership_controls" "copy" {
  bucket = aws_s3_bucket.copy.id
  rule {
    object_ownership = "BucketOwnerEnforced"
  }
}

# With S3's own keys, which the other account can neither disable nor delete.
resource "aws_s3_bucket_server_side_encryption_configuration" "copy" {
  bucket = aws_s3_bucket.copy.id
  rule {
    apply_server_side_encryption_by_default {
      sse_algorithm = "AES256"
    }
  }
}

resource "aws_s3_bucket_public_access_block" "copy" {
  bucket                  = aws_s3_bucket.copy.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

resource "aws_s3_bucket_versioning" "copy" {
  bucket = aws_s3_bucket.copy.id
  versioning_configuration {
    status = "Enabled"
  }
}

# The origin may add versions and delete markers. It can neither read the copy, nor delete a version, nor change these rules.
resource "aws_s3_bucket_policy" "copy" {
  bucket = aws_s3_bucket.copy.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = concat(
      [{
        Sid       = "RequireTls"
        Effect    = "Deny"
        Principal = "*"
        Action    = "s3:*"
        Resource  = local.everything
        Condition = { Bool = { "aws:SecureTransport" = "false" } }
      }],
      # By a condition, because the role does not exist yet, and may be created again.
      [for account in compact([var.origin_account]) : {
        Sid       = "Replicate"
        Effect    = "Allow"
        Principal = { AWS = "${local.iam}:${account}:root" }
        Action    = ["s3:GetBucketVersioning", "s3:ObjectOwnerOverrideToBucketOwner", "s3:ReplicateDelete", "s3:ReplicateObject", "s3:ReplicateTags"]
        Resource  = local.everything
        Condition = { ArnEquals = { "aws:PrincipalArn" = "${local.iam}:${account}:role/hostkeel-${var.name}.copy" } }
      }],
      [for account in var.readers : {
        Sid       = "ReadBy${account}"
        Effect    = "Allow"
        Principal = { AWS = "${local.iam}:${account}:root" }
        Action    = ["s3:GetObject", "s3:ListBucket"]
        Resource  = local.everything
      }],
    )
  })
  depends_on = [aws_s3_bucket_public_access_block.copy]
}

# Nothing that is current expires, so the copy stays whole when the origin falls silent.
resource "aws_s3_bucket_lifecycle_configuration" "copy" {
  bucket = aws_s3_bucket.copy.id
  rule {
    id     = "expire-deleted-versions"
    status = "Enabled"
    filter {}
    noncurrent_version_expiration {
      noncurrent_days = var.keep_days
    }
    expiration {
      expired_object_delete_marker = true
    }
    abort_incomplete_multipart_upload {
      days_after_initiation = 3
    }
  }
  depends_on = [aws_s3_bucket_versioning.copy]
}

output "backup_copy" {
  description = "For the cluster's terraform.tfvars."
  value       = { bucket = aws_s3_bucket.copy.id, account = data.aws_caller_identity.current.account_id }
  depends_on  = [aws_s3_bucket_versioning.copy, aws_s3_bucket_policy.copy]
}
