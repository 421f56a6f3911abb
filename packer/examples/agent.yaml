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
  credentials: orders/mysql
roles:
  provider: ssm
services:
  mysql:
    profile: mysql
    options:
      backup: { target: "s3://company-backups/databases", begin: latest }
      write_probe: {} # I/O on an impaired EBS volume hangs, and never fails.
      databases: [shop]
      users:
        shop: { database: shop }
      settings:
        max_connections: 200
  orchestrator:
    profile: orchestrator
    depends_on: [mysql]
