# For Packer 1.11 and later: packer init packer, packer build packer. The same source as in packer-1.6/, with what only a
# current Packer knows. It is parsed by the tests and was not run.
packer {
  required_version = ">= 1.11.0"
  required_plugins {
    amazon = {
      source  = "github.com/hashicorp/amazon"
      version = "= 1.3.10"
    }
  }
}

source "amazon-ebs" "host" {
  region        = var.region
  instance_type = local.instance_type
  ssh_username  = local.user
  subnet_id     = var.subnet_id

  # null leaves it to the subnet; false would forbid an address.
  associate_public_ip_address = var.public_ip ? true : null

  ami_name        = "hostkeel-${var.image}-${var.distribution}${local.processor.suffix}-${substr(var.commit, 0, 7)}-{{timestamp}}"
  ami_description = "${var.image} on ${var.distribution}, made by hostkeel"

  source_ami_filter {
    owners      = [local.owner]
    most_recent = true
    filters = {
      name                = local.name
      architecture        = local.processor.ec2
      root-device-type    = "ebs"
      virtualization-type = "hvm"
    }
  }

  launch_block_device_mappings {
    device_name           = "/dev/xvda"
    volume_type           = "gp3"
    iops                  = 3000
    throughput            = 125
    volume_size           = var.root_volume_size
    encrypted             = true
    delete_on_termination = true
  }

  tags          = local.tags
  snapshot_tags = local.tags
  run_tags      = { Name = "bake of hostkeel ${var.image}" }

  # Instances of the image answer no request for metadata without a token, nor does the one that it is made on.
  imds_support = "v2.0"
  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }
}
