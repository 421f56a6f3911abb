"""Corrects moto where it differs from AWS."""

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
