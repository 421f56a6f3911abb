# S3 replicates the bucket into one that ../../backup-copy has made, in another account or region. That does not pass through the VPC.

variable "backup_copy" {
  type        = object({ bucket = string, account = string })
  default     = null
  description = "The bucket that keeps a copy of the backups, and the id of its account."

  validation {
    condition     = var.backup_copy == null || can(regex("^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9] [0-9]{12}$", "${var.backup_copy.bucket} ${var.backup_copy.account}"))
    error_message = "backup_copy needs the name of a bucket and the twelve digits of its account. `terraform output` prints both in the folder backup-copy."
  }
}

locals {
  copies   = var.backup_copy == null ? 0 : 1
  copy_arn = "arn:${data.aws_partition.current.partition}:s3:::${try(var.backup_copy.bucket, "")}"

  # S3 replicates only what is written afterwards. By this reference the hosts get their rights, and start, once it does.
  ready_bucket = concat(aws_s3_bucket_replication_configuration.copy[*].bucket, [aws_s3_bucket.backups.bucket])[0]
}

# The copy's policy knows this role by its name. Batch Operations replicate what the bucket had before: `cluster.sh copy-backups`.
resource "aws_iam_role" "copy" {
  count = local.copies
  name  = "hostkeel-${var.name}.copy"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = ["s3.amazonaws.com", "batchoperations.s3.amazonaws.com"] } }]
  })
}

resource "aws_iam_role_policy" "copy" {
  count = local.copies
  name  = "copy"
  role  = aws_iam_role.copy[0].id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Effect   = "Allow"
        Action   = ["s3:GetReplicationConfiguration", "s3:ListBucket", "s3:PutInventoryConfiguration"]
        Resource = aws_s3_bucket.backups.arn
      },
      {
        Effect   = "Allow"
        Action   = ["s3:GetObjectVersionAcl", "s3:GetObjectVersionForReplication", "s3:GetObjectVersionTagging", "s3:InitiateReplication"]
        Resource = "${aws_s3_bucket.backups.arn}/*"
      },
      {
        Effect   = "Allow"
        Action   = ["s3:ObjectOwnerOverrideToBucketOwner", "s3:ReplicateDelete", "s3:ReplicateObject", "s3:ReplicateTags"]
        Resource = "${local.copy_arn}/*"
      },
    ]
  })
}

resource "aws_s3_bucket_replication_configuration" "copy" {
  count  = local.copies
  bucket = aws_s3_bucket.backups.id
  role   = aws_iam_role.copy[0].arn

  rule {
    id     = "copy"
    status = "Enabled"
    filter {}

    # So the agents' retention holds there too. A marker only hides an object, and S3 never replicates the deletion of a version.
    delete_marker_replication {
      status = "Enabled"
    }

    destination {
      bucket  = local.copy_arn
      account = var.backup_copy.account

      dynamic "access_control_translation" {
        for_each = var.backup_copy.account == data.aws_caller_identity.current.account_id ? [] : [true]
        content {
          owner = "Destination"
        }
      }

      # CloudWatch then has ReplicationLatency and OperationsFailedReplication. Nothing else tells of a copy that falls behind.
      metrics {
        status = "Enabled"
      }
    }
  }

  depends_on = [aws_s3_bucket_versioning.backups, aws_iam_role_policy.copy]
}

resource "aws_cloudwatch_metric_alarm" "copy" {
  count               = var.alert_topic == null ? 0 : local.copies
  alarm_name          = "hostkeel-${var.name}-backup-copy"
  alarm_description   = "S3 cannot replicate backups of ${var.name} into ${var.backup_copy.bucket}. Check that bucket's policy, then run: cluster.sh copy-backups"
  namespace           = "AWS/S3"
  metric_name         = "OperationsFailedReplication"
  dimensions          = { SourceBucket = aws_s3_bucket.backups.id, DestinationBucket = var.backup_copy.bucket, RuleId = "copy" }
  statistic           = "Sum"
  period              = 300
  evaluation_periods  = 1
  comparison_operator = "GreaterThanThreshold"
  threshold           = 0
  treat_missing_data  = "ignore"
  alarm_actions       = [var.alert_topic]
}
