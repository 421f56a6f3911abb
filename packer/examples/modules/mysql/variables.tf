# Those without a description are passed on to ../cluster, which describes them.

variable "name" { type = string }
variable "network" { type = any }
variable "image" { type = string }
variable "instance_type" { type = string }

variable "image_rollout" {
  type    = string
  default = "refresh"
}

variable "ssh" {
  type    = bool
  default = true
}

variable "public_key" {
  type    = string
  default = null
}

variable "configuration" {
  type        = object({ text = string, store = optional(string), managed_by = optional(string) })
  default     = null
  description = "As for ../cluster. \"company-backups\" stands for the bucket."
}

variable "user_data" {
  type        = string
  default     = "{}"
  description = "As for ../cluster. \"company-backups\" stands for the bucket."
}

variable "policy" {
  type        = string
  description = "As for ../cluster. \"company-backups\" stands for the bucket."
}

variable "data_gb" {
  type        = number
  description = "The size of each host's data volume, in GiB."
}

variable "data_max_gb" {
  type        = number
  default     = null
  description = "The size up to which a data volume grows as it fills, in GiB. Without it, none grows."
}

variable "data_throughput" {
  type        = number
  default     = null
  description = "The throughput of each host's data volume: 125 to 2000 MiB/s, and at most a quarter of data_iops. Without it, 125."
}

variable "data_iops" {
  type        = number
  default     = null
  description = "The operations a second of each host's data volume: 3000 to 80000, and at most 500 for each GiB. Without it, 3000."
}

variable "routers" {
  type        = bool
  default     = true
  description = "Run a router on each host, behind the balancer. With null, a new cluster has routers, and running hosts stay as they are."
}

variable "pooler" {
  type        = bool
  default     = false
  description = "For PostgreSQL with routers: run PgBouncer on each host, behind the balancer's port 6449."

  validation {
    condition     = !var.pooler || (var.routers != false && var.engine == "postgresql")
    error_message = "The pooler needs engine = \"postgresql\" and routers."
  }
}

variable "read_replicas" {
  type        = number
  default     = 0
  description = "The number of hosts beyond the three voters, a delayed replica included."
}
