# What differs between the databases.

variable "engine" {
  type        = string
  default     = "mysql"
  description = "mysql, which includes MariaDB, or postgresql. It cannot be changed later."

  validation {
    condition     = contains(["mysql", "postgresql"], var.engine)
    error_message = "The engine must be mysql or postgresql."
  }
}

locals {
  engines = {
    mysql = {
      port        = 3306
      other_ports = { orchestrator = 3000, raft = 10008 }
      keys        = ["monitor", "orchestrator", "peer", "replication", "tls"]
      data        = "/var/lib/mysql"
    }
    postgresql = {
      port        = 5432
      other_ports = { pgbackrest = 8432 }
      keys        = ["db", "peer", "replication", "tls"]
      data        = "/var/lib/hostkeel-db"
    }
  }
  engine = local.engines[var.engine]
}
