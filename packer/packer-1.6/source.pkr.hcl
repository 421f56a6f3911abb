# For Packer 1.6, as Debian has it: packer build packer/packer-1.6. It can demand IMDSv2 neither of the machine that the
# image is made on nor in the image: the launch template has to.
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
}
