# The bucket for backups and binary logs.

# Terraform removes no bucket that has objects in it, so the backups outlast a `terraform destroy`.
resource "aws_s3_bucket" "backups" {
  # Names of buckets are unique among all customers of AWS.
  bucket = "orders-backups-${data.aws_caller_identity.current.account_id}-${data.aws_region.current.region}"

  # The secret is removed only after the bucket: it may hold the key of the backups.
  depends_on = [aws_secretsmanager_secret_version.orders]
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
