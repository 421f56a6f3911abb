# The secret that user-data.yaml names: the passwords of the agents' three accounts, and the key with which the agents sign.
# The values are ephemeral and written only: they are in no plan and in no state.

ephemeral "aws_secretsmanager_random_password" "orders" {
  for_each            = toset(["monitor", "orchestrator", "peer", "replication"])
  password_length     = 32 # MySQL takes no longer one for replication.
  exclude_punctuation = true
}

resource "aws_secretsmanager_secret" "orders" {
  name = "orders/mysql"

  # Removed at once, so that the name is free for another try. In production, take the default of 30 days.
  recovery_window_in_days = 0
}

resource "aws_secretsmanager_secret_version" "orders" {
  secret_id = aws_secretsmanager_secret.orders.id
  secret_string_wo = jsonencode({
    for key, made in ephemeral.aws_secretsmanager_random_password.orders : key => made.random_password
  })

  # The values are written once. Another number here replaces all four.
  secret_string_wo_version = 1
}
