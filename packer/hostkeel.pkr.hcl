# One image on one distribution; docs/images.md says how. The agent itself provisions it, from the
# specification in images/: what a shell does here is to call it.

variable "image" {
  type        = string
  description = "What the hosts will run: mysql-orchestrator, mariadb or postgresql (both on debian-13), pulsar-base or agent."
  validation {
    condition     = contains(["mysql-orchestrator", "mariadb", "postgresql", "pulsar-base", "agent"], var.image)
    error_message = "The image must be mysql-orchestrator, mariadb, postgresql, pulsar-base or agent."
  }
}

variable "distribution" {
  type        = string
  default     = "debian-12"
  description = "What it is built upon: debian-12, debian-13 or al2023."
  validation {
    condition     = contains(["debian-12", "debian-13", "al2023"], var.distribution)
    error_message = "The distribution must be debian-12, debian-13 or al2023."
  }
}

variable "architecture" {
  type        = string
  default     = "amd64"
  description = "Processor of the hosts, and of the files in packages: amd64 or arm64."
  validation {
    condition     = contains(["amd64", "arm64"], var.architecture)
    error_message = "The architecture must be amd64 or arm64."
  }
}

variable "region" {
  type = string
}

variable "commit" {
  type        = string
  description = "Git commit that the image is made from; it becomes a tag."
  validation {
    condition     = length(var.commit) >= 7 && length(var.commit) <= 40 && regex_replace(var.commit, "[0-9a-f]", "") == ""
    error_message = "The commit must be 7 to 40 hexadecimal digits."
  }
}

variable "specification" {
  type        = string
  default     = ""
  description = "File of the image specification; empty: the one in images/ for this image and distribution."
}

variable "packages" {
  type        = list(string)
  default     = []
  description = "Package files that are installed first: the agent's, unless the source image has it, and what no repository has."
}

variable "source_owner" {
  type        = string
  default     = ""
  description = "Account that the source image belongs to; empty: that of the distribution."
}

variable "source_name" {
  type        = string
  default     = ""
  description = "Name of the source image, the newest of them; a * stands for anything. Empty: the distribution's own."
}

variable "instance_type" {
  type        = string
  default     = ""
  description = "Type of the machine that the image is made on. Empty: t3.medium, or t4g.medium for arm64."
}

variable "subnet_id" {
  type        = string
  default     = ""
  description = "Subnet of the machine that the image is made on, which Packer reaches by SSH. Empty: one of the default VPC."
}

variable "public_ip" {
  type        = bool
  default     = false
  description = "Gives that machine a public address even if its subnet assigns none. Without one, Packer connects to the private address."
}

variable "root_volume_size" {
  type        = number
  default     = 16
  description = "GiB of the image's root volume. EC2 replaces a host's root volume only from an image whose own is at least as large."
}

variable "tags" {
  type        = map(string)
  default     = {}
  description = "Further tags."
}

variable "manifest" {
  type        = string
  default     = "manifest.json"
  description = "File that gets the id of the image."
}

locals {
  processors = {
    amd64 = { ec2 = "x86_64", instance_type = "t3.medium", suffix = "" }
    arm64 = { ec2 = "arm64", instance_type = "t4g.medium", suffix = "-arm64" }
  }
  processor = local.processors[var.architecture]
  sources = {
    debian-12 = { owner = "136693071363", name = "debian-12-${var.architecture}-*", user = "admin" }
    debian-13 = { owner = "136693071363", name = "debian-13-${var.architecture}-*", user = "admin" }
    al2023    = { owner = "137112412989", name = "al2023-ami-2023.*-${local.processor.ec2}", user = "ec2-user" }
  }
  source        = local.sources[var.distribution]
  owner         = var.source_owner != "" ? var.source_owner : local.source.owner
  name          = var.source_name != "" ? var.source_name : local.source.name
  user          = local.source.user
  instance_type = var.instance_type != "" ? var.instance_type : local.processor.instance_type
  specification = var.specification != "" ? var.specification : "${path.root}/images/${var.image}.${var.distribution}.yaml"
  # `npm run package` writes the bill of materials beside the package, as the package itself has it.
  bills = [
    for package in var.packages : file("${abspath(package)}.cdx.json")
    if substr(basename(package), 0, 8) == "hostkeel" && fileexists("${abspath(package)}.cdx.json")
  ]
  # Tags are made before the machine is there, so nobody can ask its agent. The specification declares its server and its
  # collation, and `agent image tags` ends the build if the machine has others.
  # The file is read outside of try(): Packer may evaluate locals in any order, and relies on an error to come back later.
  declared  = [for text in [file(abspath(local.specification))] : try(yamldecode(text).tags, {})][0]
  rolled_by = ["hostkeel:server", "hostkeel:collation", "hostkeel:release"]
  untagged  = "echo 'the image gets no tags hostkeel:version and hostkeel:sbom: packages has no hostkeel* with its .cdx.json beside it; its agent is'; agent version"
  tags = merge(
    var.tags,
    { for bill in local.bills : "hostkeel:version" => jsondecode(bill).metadata.component.version },
    { for bill in local.bills : "hostkeel:release" => jsondecode(bill).metadata.component.version },
    { for name, value in local.declared : "hostkeel:${name}" => value },
    { for bill in local.bills : "hostkeel:sbom" => sha256(bill) },
    {
      "hostkeel:image"        = var.image
      "hostkeel:distribution" = var.distribution
      "hostkeel:commit"       = var.commit
    }
  )
}

# A failure anywhere ends the build, and there is no image: verify before the seal, because that removes this very login.
build {
  sources = ["source.amazon-ebs.host"]

  provisioner "file" {
    source      = local.specification
    destination = "/tmp/image.yaml"
  }

  provisioner "file" {
    sources     = concat(["${path.root}/prepare.sh"], var.packages)
    destination = "/tmp/"
  }

  provisioner "shell" {
    execute_command = "sudo env {{ .Vars }} sh -eu {{ .Path }}"
    inline = [
      "sh /tmp/prepare.sh ${join(" ", [for package in var.packages : "'/tmp/${basename(package)}'"])}",
      length(local.bills) == 0 ? local.untagged : "true",
      "agent image apply /tmp/image.yaml",
      "agent image verify /tmp/image.yaml",
      "agent image tags ${join(" ", [for name, value in local.tags : "'${name}=${value}'" if contains(local.rolled_by, name)])}",
      join("; ", concat(["true"], [
        for name in local.rolled_by : "echo 'the image gets no tag ${name}, so it cannot be rolled out in place: put the value above into the variable tags'"
        if !contains(keys(local.tags), name)
      ])),
      "rm /tmp/image.yaml /tmp/prepare.sh",
      "agent image seal",
    ]
  }

  post-processor "manifest" {
    output     = var.manifest
    strip_path = true
    custom_data = {
      image        = var.image
      distribution = var.distribution
      commit       = var.commit
    }
  }
}
