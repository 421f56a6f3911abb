# The secret: the agents' keys, and the passwords of their accounts.
# The values are ephemeral and written only: they are in no plan and in no state.

ephemeral "aws_secretsmanager_random_password" "this" {
  for_each            = setunion(var.secret.keys, var.secret.private_keys)
  password_length     = 32 # MySQL takes no longer one for replication.
  exclude_punctuation = true
}

locals {
  # A private key of P-256 is any number below the curve's order. This is its PKCS #8 in base64, with room for 252 bits.
  private_key = "MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCA%sA=="
}

resource "aws_secretsmanager_secret" "this" {
  name = var.secret.name

  # Removed at once, so that the name is free for another cluster.
  recovery_window_in_days = 0
}

resource "aws_secretsmanager_secret_version" "this" {
  secret_id = aws_secretsmanager_secret.this.id
  secret_string_wo = jsonencode({
    for key, made in ephemeral.aws_secretsmanager_random_password.this : key => (
      contains(var.secret.private_keys, key) ? format(local.private_key, substr(base64sha256(made.random_password), 0, 42)) : made.random_password
    )
  })
  secret_string_wo_version = 1

  # Written once. A second write would undo every rotation, and drop the keys that were added by hand, such as that of the backups.
  lifecycle {
    ignore_changes = [secret_string_wo_version]
  }
}
