# The bucket for backups and binary logs.

data "aws_region" "current" {}

data "aws_caller_identity" "current" {}

data "aws_partition" "current" {}

variable "backup_readers" {
  type        = list(string)
  default     = []
  description = "The ids of other accounts whose clusters may be clones of this one."

  validation {
    condition     = alltrue([for account in var.backup_readers : can(regex("^[0-9]{12}$", account))])
    error_message = "Each of backup_readers must be the id of an account: twelve digits."
  }
}

locals {
  # Names of buckets are unique among all customers of AWS.
  bucket_name = "${var.name}-backups-${data.aws_caller_identity.current.account_id}-${data.aws_region.current.region}"
}

# Terraform removes no bucket that has objects in it.
resource "aws_s3_bucket" "backups" {
  bucket = local.bucket_name

  # By this reference the secret is removed only after the bucket: it may hold the key of the backups.
  tags = { "hostkeel:secret" = module.cluster.secret }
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

resource "aws_s3_bucket_policy" "backups" {
  bucket = aws_s3_bucket.backups.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = concat([{
      Sid       = "RequireTls"
      Effect    = "Deny"
      Principal = "*"
      Action    = "s3:*"
      Resource  = [aws_s3_bucket.backups.arn, "${aws_s3_bucket.backups.arn}/*"]
      Condition = { Bool = { "aws:SecureTransport" = "false" } }
      }], [for account in var.backup_readers : {
      Sid       = "ReadBy${account}"
      Effect    = "Allow"
      Principal = { AWS = "arn:${data.aws_partition.current.partition}:iam::${account}:root" }
      Action    = ["s3:GetObject", "s3:ListBucket"]
      Resource  = [aws_s3_bucket.backups.arn, "${aws_s3_bucket.backups.arn}/*"]
    }])
  })
  depends_on = [aws_s3_bucket_public_access_block.backups]
}

# The hosts may delete objects, but not their versions. So the backups outlast a host that deletes or overwrites them.
resource "aws_s3_bucket_versioning" "backups" {
  bucket = aws_s3_bucket.backups.id
  versioning_configuration {
    status = "Enabled"
  }
}

# The agents remove old backups (`keep`), and their own uploads that failed. These rules remove what that leaves.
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
  rule {
    id     = "expire-deleted-versions"
    status = "Enabled"
    filter {}
    noncurrent_version_expiration {
      noncurrent_days = 14 # The time that you have to notice a deletion.
    }
    expiration {
      expired_object_delete_marker = true
    }
  }
  depends_on = [aws_s3_bucket_versioning.backups]
}
