# A new cluster that begins from another's backups, which it may only read. The statements are those that `agent iam-policy` adds for `clone`.

variable "clone_from" {
  type = object({
    bucket   = string
    prefix   = optional(string, "databases")
    of       = optional(string)
    region   = optional(string)
    to       = optional(string)
    backup   = optional(string)
    sql      = optional(string)
    recovery = optional(bool)
  })
  default     = null
  description = "The bucket of another cluster, or a copy of it. sql is the text of the statements. The other keys are those of the agent's option clone."

  validation {
    condition     = var.clone_from == null || can(regex("^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$", var.clone_from.bucket))
    error_message = "clone_from.bucket must be the name of a bucket, without s3://. `terraform output bucket` prints it in the origin's folder."
  }

  validation {
    condition     = var.clone_from == null || can(regex("^([\\w.-]+(/[\\w.-]+)*)?$", var.clone_from.prefix))
    error_message = "clone_from.prefix must be the path of the origin's backup.target in its bucket, without a slash at either end, such as databases."
  }

  validation {
    condition     = try(var.clone_from.of == null, false) ? var.engine == "postgresql" : var.clone_from == null || can(regex("^[\\w.-]+$", var.clone_from.of))
    error_message = "clone_from.of must be the origin's name, such as of = \"orders\". For PostgreSQL it is the name of the origin's service, and can be left out if this cluster's has the same."
  }
}

locals {
  mask_path = "/etc/hostkeel/clone.sql"
  cloned    = var.clone_from == null ? [] : [for name, service in local.services : name if try(service.profile == var.engine, false)]

  origins = {
    for name in local.cloned : name => {
      of     = coalesce(var.clone_from.of, name)
      bucket = "arn:${data.aws_partition.current.partition}:s3:::${var.clone_from.bucket}"
      top    = "${var.clone_from.prefix == "" ? "" : "${var.clone_from.prefix}/"}${var.engine == "postgresql" ? "pgbackrest/" : ""}"
    }
  }
  origin_folders = {
    for name, origin in local.origins : name => formatlist("${origin.top}${origin.of}/%s/*", var.engine == "postgresql" ? ["repo1"] : ["backups", "logs"])
  }

  clone_files = merge([
    for name, origin in local.origins : merge(
      {
        "/etc/hostkeel/conf.d/50-clone.yaml" = yamlencode({
          services = { (name) = { options = { clone = {
            for key, value in {
              of       = origin.of
              from     = trimsuffix("s3://${var.clone_from.bucket}/${var.clone_from.prefix}", "/")
              region   = var.clone_from.region
              to       = var.clone_from.to
              backup   = var.clone_from.backup
              sql      = var.clone_from.sql == null ? null : local.mask_path
              recovery = var.clone_from.recovery
            } : key => value if value != null
          } } } }
        })
      },
      var.clone_from.sql == null ? {} : { (local.mask_path) = var.clone_from.sql },
    )
  ]...)

  clone_statements = flatten([for name, origin in local.origins : [
    { Sid = "ReadOriginBackups", Effect = "Allow", Action = ["s3:GetObject"], Resource = formatlist("${origin.bucket}/%s", local.origin_folders[name]) },
    {
      Sid       = "ListOriginBackups"
      Effect    = "Allow"
      Action    = ["s3:ListBucket"]
      Resource  = origin.bucket
      Condition = { StringLike = { "s3:prefix" = local.origin_folders[name] } }
    },
    {
      Sid       = "ListOriginNames"
      Effect    = "Allow"
      Action    = ["s3:ListBucket"]
      Resource  = origin.bucket
      Condition = { StringEquals = { "s3:prefix" = origin.top, "s3:delimiter" = "/" } }
    },
    {
      Sid      = "DecryptOriginBackups"
      Effect   = "Allow"
      Action   = ["kms:Decrypt"]
      Resource = "arn:${data.aws_partition.current.partition}:kms:*:*:key/*"
      Condition = { StringLike = {
        "kms:ViaService"                   = "s3.*"
        "kms:EncryptionContext:aws:s3:arn" = concat([origin.bucket], formatlist("${origin.bucket}/%s", local.origin_folders[name]))
      } }
    },
  ]])

  own_policy = replace(local.policy_with_alerts, "company-backups", local.ready_bucket)
  policy = var.clone_from == null ? local.own_policy : jsonencode({
    Version   = "2012-10-17"
    Statement = concat(jsondecode(local.own_policy).Statement, local.clone_statements)
  })
}

resource "terraform_data" "clone" {
  count = var.clone_from == null ? 0 : 1

  lifecycle {
    precondition {
      condition     = length(local.cloned) == 1
      error_message = "With clone_from, the configuration must have one service with the profile ${var.engine}. It has ${length(local.cloned)}."
    }
    precondition {
      condition     = var.clone_from.bucket != local.bucket_name
      error_message = "${local.bucket_name} is this cluster's own bucket. Give the clone another name, and a folder of its own for Terraform's state."
    }
  }
}
