"""Corrects moto where it differs from AWS."""

from moto.core.responses import ActionResult
from moto.ec2.models.amis import Ami
from moto.ec2.models.instances import Instance
from moto.ec2.responses.amis import AmisResponse
from moto.iam.access_control import IAMPolicyStatement, PermissionResult
from moto.secretsmanager.models import SecretsManagerBackend

evaluate = IAMPolicyStatement.is_action_permitted


def with_tls(self, *args, **kwargs):
    """moto denies every call that a bucket policy with a condition names. The emulator stands for endpoints with TLS."""
    if self._statement.get("Condition") == {"Bool": {"aws:SecureTransport": "false"}}:
        return PermissionResult.NEUTRAL
    return evaluate(self, *args, **kwargs)


IAMPolicyStatement.is_action_permitted = with_tls

move_stage = SecretsManagerBackend.update_secret_version_stage


def with_default_version(self, secret_id, version_stage, remove_from_version_id, move_to_version_id):
    """moto keeps its default version when AWSCURRENT moves, so the next write leaves two current ones."""
    answer = move_stage(self, secret_id, version_stage, remove_from_version_id, move_to_version_id)
    if version_stage == "AWSCURRENT" and move_to_version_id:
        self.secrets[secret_id].default_version_id = move_to_version_id
    return answer


SecretsManagerBackend.update_secret_version_stage = with_default_version


def on_root_device(self):
    """moto attaches an instance's root volume at /dev/sda1, whatever its image names."""
    volume = self.ec2_backend.create_volume(size=8, zone_name=self._placement.zone, volume_type="gp3")
    self.ec2_backend.attach_volume(volume.id, self.id, self.root_device_name, True)


Instance.setup_defaults = on_root_device

add_device = Instance.add_block_device


def in_place_of_default(self, size, device_path, *args, **kwargs):
    """For a launch template that maps the root device, moto keeps its default root too, and never detaches it."""
    default = self.block_device_mapping.get(device_path)
    if default is not None:
        self.ec2_backend.detach_volume(default.volume_id, self.id, device_path)
        self.ec2_backend.delete_volume(default.volume_id)
    add_device(self, size, device_path, *args, **kwargs)


Instance.add_block_device = in_place_of_default


def register_as_asked(self):
    """moto keeps nothing of RegisterImage but name and description."""
    self.error_on_dryrun()
    image = self.ec2_backend.register_image(self._get_param("Name"), self._get_param("Description", ""))
    image.architecture = self._get_param("Architecture", "i386")
    image.virtualization_type = self._get_param("VirtualizationType", "paravirtual")
    image.boot_mode = self._get_param("BootMode")
    image.root_device_name = self._get_param("RootDeviceName", image.root_device_name)
    image.root_device_type = "ebs"
    for mapping in self._get_param("BlockDeviceMappings", []):
        if mapping["DeviceName"] == image.root_device_name:
            image.root_size = int(mapping["Ebs"]["VolumeSize"])
    return ActionResult({"ImageId": image.id})


AmisResponse.register_image = register_as_asked
mappings = Ami.block_device_mappings.fget


def with_root_size(self):
    """For moto the root of every image has 15 GiB."""
    [root] = mappings(self)
    return [{**root, "Ebs": {**root["Ebs"], "VolumeSize": getattr(self, "root_size", 15)}}]


Ami.block_device_mappings = property(with_root_size)
