# Three hosts with an agent each, whatever they run: group, volumes, role, secret, balancer and login.

variable "name" {
  type        = string
  description = "The name of the cluster and of its Auto Scaling group."

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,21}[a-z0-9]$", var.name))
    error_message = "The name must be 2 to 23 lower-case letters, digits or dashes, such as orders: it is part of the names of a balancer and a bucket."
  }
}

variable "network" {
  type = object({
    vpc                      = string
    subnets                  = list(string)
    endpoint_security_groups = optional(list(string), [])
    # Those of an Instance Connect Endpoint or a bastion that the VPC has. Without them, `ssh` creates an endpoint.
    login_security_groups = optional(list(string))
  })
  description = "A VPC, its subnets in three zones, and any security groups of endpoints that have to let the hosts in."
}

variable "image" {
  type        = string
  description = "The id of the image that Packer made."

  validation {
    condition     = can(regex("^ami-[0-9a-f]+$", var.image))
    error_message = "The image must be an id such as ami-0123456789abcdef0. Packer's manifest.json has it, behind the region."
  }
}

variable "image_rollout" {
  type        = string
  default     = "refresh"
  description = "refresh: a change of the launch template starts an instance refresh. root-volume: none does, and `agent fleet image` rolls an image out."

  validation {
    condition     = contains(["refresh", "root-volume"], var.image_rollout)
    error_message = "image_rollout must be \"refresh\" or \"root-volume\"."
  }
}

# Apart from the key, which may be unknown until the apply.
variable "ssh" {
  type        = bool
  default     = true
  description = "Whether the hosts can be reached by SSH. `agent --group` needs none."
}

variable "public_key" {
  type        = string
  default     = null
  description = "The public SSH key that may log in to the hosts."

  validation {
    condition     = var.public_key != null || !var.ssh
    error_message = "Give a public_key, or set ssh = false."
  }
}

variable "instance_type" {
  type        = string
  description = "A type of the image's architecture that all three zones offer."
}

variable "instance_tags" {
  type        = map(string)
  default     = {}
  description = "Tags for new hosts."
}

variable "user_data" {
  type        = string
  default     = "{}"
  description = "A cloud-config. Without `configuration`, its write_files must have /etc/hostkeel/agent.yaml."
}

variable "configuration" {
  type        = object({ text = string, store = optional(string, "ssm"), managed_by = optional(string, "terraform") })
  default     = null
  description = "An agent.yaml to store for all hosts, in place of the user data's. Managed by \"agent\", only its first version is stored."

  validation {
    condition     = contains(["ssm", "s3"], try(var.configuration.store, "ssm"))
    error_message = "The configuration's store must be ssm or s3."
  }

  validation {
    condition     = contains(["terraform", "agent"], try(var.configuration.managed_by, "terraform"))
    error_message = "The configuration must be managed by terraform or agent."
  }
}

variable "settings" {
  type        = map(string)
  default     = {}
  description = "Additions to the configuration, by name. Each is YAML with one top-level key of its own."
}

variable "files" {
  type        = map(string)
  default     = {}
  description = "Further files for new hosts, by path."
}

variable "policy" {
  type        = string
  description = "What `agent iam-policy --doctor` prints for that configuration."
}

variable "secret" {
  type        = object({ name = string, keys = set(string), private_keys = optional(set(string), []) })
  description = "The secret that the configuration names. Each key gets a random value, and each of private_keys a key of P-256, once."
}

variable "volumes" {
  type        = map(object({ path = string, gb = number, max_gb = optional(number), throughput = optional(number), iops = optional(number) }))
  description = "Each host's data volumes, by the last letter of the device: f to p. They are gp3: without throughput and iops, 125 MiB/s and 3000 operations a second."

  validation {
    condition     = alltrue([for letter, volume in var.volumes : can(regex("^[f-p] (/[\\w.-]+)+ [1-9]\\d*$", "${letter} ${volume.path} ${volume.gb}"))])
    error_message = "A volume needs a letter from f to p, an absolute path and a whole number of GiB: f = { path = \"/var/lib/mysql\", gb = 200 }."
  }

  validation {
    condition     = alltrue([for volume in var.volumes : volume.max_gb == null ? true : volume.max_gb >= volume.gb && volume.max_gb <= 65536])
    error_message = "The limit of a volume must be between its size and 65536 GiB."
  }

  validation {
    condition     = alltrue([for volume in var.volumes : volume.throughput == null ? true : volume.throughput >= 125 && volume.throughput <= 2000 && volume.throughput % 1 == 0])
    error_message = "The throughput of a gp3 volume (data_throughput) must be a whole number from 125 to 2000 MiB/s."
  }

  validation {
    condition     = alltrue([for volume in var.volumes : volume.iops == null ? true : volume.iops >= 3000 && volume.iops <= 80000 && volume.iops % 1 == 0])
    error_message = "The operations a second of a gp3 volume (data_iops) must be a whole number from 3000 to 80000."
  }

  validation {
    condition = alltrue([for volume in var.volumes : coalesce(volume.iops, 3000) <= max(3000, 500 * volume.gb)])
    error_message = join(" ", concat(["A gp3 volume has at most 500 operations a second for each GiB."], [
      for volume in var.volumes : "For ${volume.iops}, raise the size of ${volume.path} (data_gb) to ${ceil(volume.iops / 500)}."
      if coalesce(volume.iops, 3000) > max(3000, 500 * volume.gb)
    ]))
  }

  validation {
    condition = alltrue([for volume in var.volumes : 4 * coalesce(volume.throughput, 125) <= coalesce(volume.iops, 3000)])
    error_message = join(" ", concat(["A gp3 volume needs 4 operations a second for each MiB/s."], [
      for volume in var.volumes : "For ${volume.throughput} MiB/s, raise the operations of ${volume.path} (data_iops) to ${4 * volume.throughput}."
      if 4 * coalesce(volume.throughput, 125) > coalesce(volume.iops, 3000)
    ]))
  }
}

variable "root_gb" {
  type        = number
  default     = 32
  description = "The size of the root volume, which is deleted with its instance."
}

variable "root_throughput" {
  type        = number
  default     = null
  description = "The root volume's throughput in MiB/s. It gets the operations that this needs."
}

variable "member_ports" {
  type        = map(number)
  description = "Ports on which the hosts reach each other, by name."
}

variable "direct_ports" {
  type        = list(number)
  default     = []
  description = "Ports on which clients reach the hosts without the balancer."
}

variable "balancer_name" {
  type        = string
  description = "The name of the Network Load Balancer."
}

variable "targets" {
  type = map(object({
    port          = number
    health_port   = optional(number)
    health_path   = optional(string)
    drain_seconds = optional(number, 30)
    # With it, one port of a client collides with itself when two of the balancer's nodes lead to the same host.
    preserve_client_ip = optional(bool, false)
  }))
  description = "The balancer's target groups, by name. Without health_path, a host is healthy if it accepts a connection."
}

variable "listeners" {
  type        = map(string)
  description = "The name of the target group for each port of the balancer."
}

variable "read_replicas" {
  type        = number
  default     = 0
  description = "The number of hosts beyond the three voters, a delayed replica included."

  validation {
    condition     = contains(range(16), var.read_replicas)
    error_message = "The number of read replicas must be a whole number from 0 to 15."
  }
}
