variable "name" {
  type        = string
  default     = "events"
  description = "The cluster's name. It stands for \"events\" in the configuration and the policy, and cannot be changed later."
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

variable "data_throughput" {
  type        = number
  default     = null
  description = "The throughput of each bookie's volume: 125 to 2000 MiB/s, and at most a quarter of data_iops. Without it, 125."
}

variable "data_iops" {
  type        = number
  default     = null
  description = "The operations a second of each bookie's volume: 3000 to 80000, and at most 500 for each GiB. Without it, 3000."
}

variable "root_gb" {
  type        = number
  default     = 32
  description = "The size of each host's root volume, in GiB. With image_rollout = \"root-volume\", it must be that of the image."

  validation {
    condition     = var.root_gb >= 16 && var.root_gb <= 65536 && var.root_gb % 1 == 0
    error_message = "root_gb must be a whole number from 16, the size of Packer's images, to 65536."
  }
}

variable "cloudwatch" {
  type        = bool
  default     = false
  description = "Send metrics to CloudWatch, and create alarms that notify alarm_topic. It costs about 25 US dollars a month: see docs/cloudwatch.md."
}

variable "alarm_topic" {
  type        = string
  default     = null
  description = "The ARN of an SNS topic in this region, for CloudWatch's alarms."
}
