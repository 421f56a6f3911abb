#cloud-config
# The configuration of a host comes from here. Or it stands in the image, the same for all, and the instance tag
# hostkeel:services says which of its services a host runs: "mysql,orchestrator". Neither is a place for secrets: every
# process on the host can read both. Nothing has to be started: the agent starts once this file is written.
# Scripts, runcmd and packages run only when the host has converged, so what the agent needs comes by bootcmd, fs_setup
# and mounts, or with the image. The module adds the command that mounts the data volume, and the router.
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
        credentials: orders/mysql
      roles:
        provider: ssm
      services:
        mysql:
          profile: mysql
          options:
            backup: { target: "s3://company-backups/databases", begin: latest }
            write_probe: {} # I/O on an impaired EBS volume hangs, and never fails.
        orchestrator:
          profile: orchestrator
          depends_on: [mysql]
