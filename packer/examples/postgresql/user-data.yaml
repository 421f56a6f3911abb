#cloud-config
# For engine = "postgresql". ../user-data.yaml says what belongs here. The data volume is mounted for the service "db".
# With the variable `configuration`, the file that it names takes the place of the one below.
write_files:
  - path: /etc/hostkeel/agent.yaml
    permissions: "0644"
    content: |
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
            database: shop
            backup: { target: "s3://company-backups/databases", begin: latest }
