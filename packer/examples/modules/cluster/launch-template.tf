# What a new host is made of.

locals {
  given = merge({ write_files = [] }, yamldecode(var.user_data))

  # cloud-init runs both before the agent starts.
  cloud_config = merge(local.given, {
    bootcmd = concat(
      [for letter, volume in var.volumes : ["sh", "-c", file("${path.module}/mount-volume.sh"), "mount-volume", volume.path, "/dev/sd${letter}", "/dev/xvd${letter}"]],
      try(local.given.bootcmd, []),
    )
    write_files = concat(
      [for file in local.given.write_files : file if !(local.is_stored && file.path == local.agent_yaml)],
      [for path, content in merge(var.files, local.fragments, local.identity_files) : { path = path, permissions = "0644", content = content }],
    )
  })
}

resource "aws_launch_template" "this" {
  name                   = var.name
  image_id               = var.image
  instance_type          = var.instance_type
  user_data              = base64encode("#cloud-config\n${yamlencode(local.cloud_config)}")
  key_name               = one(aws_key_pair.admin[*].key_name)
  update_default_version = true
  vpc_security_group_ids = [aws_security_group.hosts.id]

  iam_instance_profile {
    arn = aws_iam_instance_profile.host.arn
  }

  # With tags in the metadata, a tag whose key has a space or a "/" makes every launch fail. If you have such tags, remove
  # that line: each host then asks the API for its tags and its group.
  metadata_options {
    http_tokens            = "required"
    instance_metadata_tags = "enabled"
  }

  block_device_mappings {
    device_name = "/dev/xvda"
    ebs {
      volume_type           = "gp3"
      volume_size           = var.root_gb
      throughput            = var.root_throughput
      iops                  = var.root_throughput == null ? null : max(3000, 4 * var.root_throughput)
      encrypted             = true
      delete_on_termination = true
    }
  }

  dynamic "block_device_mappings" {
    for_each = var.volumes
    content {
      device_name = "/dev/sd${block_device_mappings.key}"
      ebs {
        volume_type           = "gp3"
        volume_size           = block_device_mappings.value.gb
        throughput            = block_device_mappings.value.throughput
        iops                  = block_device_mappings.value.iops
        encrypted             = true
        delete_on_termination = false
      }
    }
  }

  tag_specifications {
    resource_type = "instance"
    tags          = merge(var.instance_tags, { "hostkeel:group" = var.name })
  }

  # A volume that has outlived its instance is found by this.
  tag_specifications {
    resource_type = "volume"
    tags          = { "hostkeel:group" = var.name }
  }

  lifecycle {
    precondition {
      condition     = length("#cloud-config\n${yamlencode(local.cloud_config)}") <= 16384
      error_message = "The user data has ${length(yamlencode(local.cloud_config))} characters, and EC2 takes 16 KiB. Put large files, such as a clone's SQL, into the image."
    }
    precondition {
      condition     = try(local.config.cluster.name == var.name && local.config.secrets.credentials == var.secret.name, false)
      error_message = "The configuration must have cluster.name \"${var.name}\" and secrets.credentials \"${var.secret.name}\". To name a new cluster, set the variable name."
    }
    precondition {
      condition     = alltrue([for key, hook in local.hooks : try(local.config.cluster[key] == hook.name, false)])
      error_message = "The configuration must have cluster.launch_hook \"${local.hooks.launch_hook.name}\" and cluster.termination_hook \"${local.hooks.termination_hook.name}\". Without them hosts are terminated before others have their data."
    }
  }
}
