# Where backups are verified, tables restored, and MySQL's data copied for a backup: on the root volume, unless that is small.

variable "root_gb" {
  type        = number
  default     = null
  description = "The size of each host's root volume, in GiB. Without it, data_gb and 16 more. With less, temporary copies go to the data volume."

  validation {
    condition     = var.root_gb == null ? true : var.root_gb >= 16 && var.root_gb <= 65536 && var.root_gb % 1 == 0
    error_message = "root_gb must be a whole number from 16, the size of Packer's images, to 65536."
  }
}

locals {
  root_gb       = coalesce(var.root_gb, var.data_gb + 16)
  is_root_small = local.root_gb < var.data_gb + 16

  # The services whose scratch directory moves. One that names its own keeps it.
  moved = {
    for name, service in local.services : name => service.options
    if local.is_root_small && can(service.options.backup.target) && !can(service.options.backup.scratch)
  }

  # Never stored: it belongs to the hosts that were launched with the small root.
  scratch_files = length(local.moved) == 0 ? {} : {
    "/etc/hostkeel/conf.d/50-scratch.yaml" = yamlencode({
      services = { for name in keys(local.moved) : name => { options = { backup = { scratch = "data-volume" } } } }
    })
  }

  # With "auto", only the image knows.
  dialects = var.engine == "mysql" ? [for options in local.moved : try(options.dialect, "auto")] : []
}

resource "terraform_data" "small_root" {
  count = length(local.moved) == 0 ? 0 : 1

  lifecycle {
    precondition {
      condition     = var.data_max_gb == null || !contains(local.dialects, "mysql")
      error_message = "With root_gb = ${local.root_gb}, MySQL's backups stop when the data volume is two fifths full, and data_max_gb lets it grow only at four fifths. Leave out root_gb, or raise data_gb in place of data_max_gb."
    }
  }
}

check "room_for_backups" {
  assert {
    condition     = alltrue([for dialect in local.dialects : dialect == "mariadb"])
    error_message = "MySQL copies its data before each backup. With root_gb = ${local.root_gb} it makes no backup once it has more than about ${floor(var.data_gb * 0.39)} GiB of data. MariaDB needs no such copy: if the image has that, set the option dialect: mariadb."
  }
}

check "room_for_verifications" {
  assert {
    condition     = var.data_max_gb == null || alltrue([for options in local.moved : try(options.backup.verify, try(options.backup.every, "") == "never" ? "never" : "7d") == "never"])
    error_message = "With root_gb = ${local.root_gb}, backups are verified only while the data volume is less than two fifths full, and data_max_gb lets it grow only at four fifths. Leave out root_gb, raise data_gb as the data grows, or set backup.verify: never."
  }
}
