# Those without a description are passed on to ../cluster, which describes them.

variable "name" { type = string }
variable "network" { type = any }
variable "image" { type = string }
variable "public_key" { type = string }
variable "instance_type" { type = string }

variable "user_data" {
  type        = string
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

variable "routers" {
  type        = bool
  default     = true
  description = "Run a router on each host, behind the balancer."
}

variable "read_replicas" {
  type        = number
  default     = 0
  description = "The number of hosts beyond the three voters, a delayed replica included."
}
