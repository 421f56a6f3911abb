# The configuration of all hosts. Every process on them can read it, so it holds no secrets.
# Terraform fills in the cluster's name and the bucket, and adds the router.
cluster:
  name: orders
  provider: aws-asg
  expected: 3
  launch_hook: hostkeel-launch
  termination_hook: hostkeel-leave
secrets:
  provider: aws-secrets-manager
  credentials: orders/postgresql
roles:
  provider: ssm
services:
  db:
    profile: postgresql
    options:
      replication: true
      backup: { target: "s3://company-backups/databases", begin: latest }
      database: shop
      secret_key: shop
      users:
        reports: { grants: { shop.*: [SELECT] } }
      settings:
        max_connections: 200
