variable "name" {
  type        = string
  default     = "orders"
  description = "The cluster's name. It stands for \"orders\" in the configuration and the policy, and cannot be changed later."
}

variable "engine" {
  type        = string
  default     = "mysql"
  description = "mysql, or postgresql, whose user-data.yaml and policy.json are in postgresql/. It cannot be changed later."
}

variable "image" {
  type        = string
  description = "The id of the image that Packer made."
}

variable "image_rollout" {
  type        = string
  default     = "refresh"
  description = "How running hosts get a new image. refresh: an instance refresh replaces them, and copies all data. root-volume: Terraform starts no refresh, whatever you edit, and you run the output image_command."
}

variable "public_key" {
  type        = string
  default     = null
  description = "A public SSH key that may log in to the hosts. Without it they have no SSH."
}

variable "configuration" {
  type        = string
  default     = null
  description = "A file such as agent.yaml, to store for all hosts in place of the one in user-data.yaml. An edit then replaces no host."
}

variable "configuration_store" {
  type        = string
  default     = "ssm"
  description = "ssm, or s3 for a file over 8 KiB or with {{…}}."
}

variable "configuration_managed_by" {
  type        = string
  default     = "terraform"
  description = "terraform, or agent: Terraform then stores only the first version, and `agent config apply` the others."
}

variable "instance_type" {
  type        = string
  default     = "r7i.large"
  description = "A type of the image's architecture that all three zones offer."
}

variable "zones" {
  type        = list(string)
  default     = ["a", "b", "c"]
  description = "The last letters of three zones of the region. They cannot be changed later."
}

variable "data_gb" {
  type        = number
  default     = 200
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

variable "root_gb" {
  type        = number
  default     = null
  description = "The size of each host's root volume, in GiB. Without it, data_gb and 16 more. With less, backups are verified on the data volume: see docs/size.md."
}

variable "routers" {
  type        = bool
  default     = null
  description = "Run a router on each host, behind the balancer. Without it, a new cluster has routers, and running hosts stay as they are."
}

variable "pooler" {
  type        = bool
  default     = false
  description = "For PostgreSQL with routers: run PgBouncer on each host, behind the balancer's port 6449."
}

variable "source_network" {
  type        = object({ vpc = string, route_tables = list(string), security_group = string })
  default     = null
  description = "For moving in: the source's VPC in this account and region, the route tables of its subnets, and its security group. The two VPCs are peered, and each database may reach the other's port."
}

variable "read_replicas" {
  type        = number
  default     = 0
  description = "The number of hosts beyond the three voters, a delayed replica included."
}

variable "alert_topic" {
  type        = string
  default     = null
  description = "The ARN of an SNS topic for the agents' notifications."

  validation {
    condition     = var.alert_topic == null || can(regex("^arn:aws[a-z-]*:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]+([.]fifo)?$", var.alert_topic))
    error_message = "Give the ARN of a topic, such as arn:aws:sns:eu-west-1:123456789012:alerts."
  }
}

variable "cloudwatch" {
  type        = bool
  default     = false
  description = "Send metrics to CloudWatch, and create alarms that notify alert_topic. It costs about 27 US dollars a month: see docs/cloudwatch.md."
}

variable "backup_copy" {
  type        = object({ bucket = string, account = string })
  default     = null
  description = "A bucket in another account or region that keeps a copy of the backups. The folder backup-copy creates it, and prints this value."
}

variable "backup_readers" {
  type        = list(string)
  default     = []
  description = "The ids of other accounts whose clusters may be clones of this one."
}

variable "clone_from" {
  type = object({
    bucket   = string
    prefix   = optional(string)
    of       = optional(string)
    region   = optional(string)
    to       = optional(string)
    backup   = optional(string)
    sql      = optional(string)
    recovery = optional(bool)
  })
  default     = null
  description = "For a new cluster: the bucket of another, or a copy of it, whose backups it begins from. sql names a file here. docs/terraform.md has the keys."
}
