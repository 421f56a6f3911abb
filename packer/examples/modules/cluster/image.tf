# EC2 replaces a root volume only with an image that is at least as large, and launches none that is larger than the root.

# An image of another account is not looked at. `agent fleet image` checks it before the first host.
data "aws_ami_ids" "own" {
  count              = var.image_rollout == "root-volume" ? 1 : 0
  owners             = ["self"]
  include_deprecated = true
  filter {
    name   = "image-id"
    values = [var.image]
  }
}

data "aws_ami" "own" {
  count              = length(flatten(data.aws_ami_ids.own[*].ids))
  owners             = ["self"]
  include_deprecated = true
  filter {
    name   = "image-id"
    values = [var.image]
  }
}

locals {
  image_gb = flatten([
    for image in data.aws_ami.own : [
      for device in image.block_device_mappings : tonumber(device.ebs.volume_size) if device.device_name == image.root_device_name
    ]
  ])
}

check "image_fits_root" {
  assert {
    condition     = alltrue([for gb in local.image_gb : gb == var.root_gb])
    error_message = "${var.image} has ${join("", local.image_gb)} GiB and the hosts' root volumes have ${var.root_gb} GiB. To replace a root volume, the two must be equal. Build the image with: packer build -var root_volume_size=${var.root_gb}"
  }
}
