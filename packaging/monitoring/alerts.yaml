# Prometheus alerts for hostkeel: /usr/share/hostkeel/docs/monitoring.md.
# Each target needs job="hostkeel" and the labels cluster and instance, and a scrape at least once a minute.
#
# Prometheus repeats the last samples of a dead collector for 5 minutes. last_over_time(...[90s]) leaves them out.
# Checks and health: 0 pass, 1 degraded, 2 fail, 3 unknown. So "> 0 < 3" is degraded or failed.
groups:
  - name: hostkeel-cluster
    rules:
      # Only a cluster that has had a primary counts its replicas. If the primary is not scraped, the others still see it.
      - alert: HostkeelNoPrimary
        expr: |
          group by (cluster) (last_over_time(hostkeel_cluster_replicas_streaming[90s]))
          unless on (cluster) last_over_time(hostkeel_writable[90s]) == 1
          unless on (cluster) last_over_time(hostkeel_cluster_health[90s]) < 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }} has no writable primary"
          description: "Run agent status on a member. It says what the failover waits for."

      # "for" must outlast the range, in which a dead primary still counts.
      - alert: HostkeelTwoPrimaries
        expr: sum by (cluster, service) (last_over_time(hostkeel_writable[90s])) > 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }} has {{ $value }} writable servers"
          description: "Run agent status, and stop the writable server that is not the primary."

      - alert: HostkeelFailover
        expr: time() - max by (cluster) (hostkeel_cluster_last_failover_timestamp_seconds) < 900
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} has failed over"
          description: "Run agent failovers to see why, and whether commits were lost."

      - alert: HostkeelClusterDown
        expr: group by (cluster) (last_over_time(hostkeel_cluster_health[90s]) == 2)
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }} does not serve its clients"
          description: "Run agent status on a member."

      - alert: HostkeelClusterDegraded
        expr: |
          group by (cluster) (hostkeel_cluster_health > 0)
          unless on (cluster) hostkeel_cluster_health == 2
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} is degraded, or its state is unknown"
          description: "Run agent status on a member."

      # A cluster that is too small by its configuration is healthy.
      - alert: HostkeelRedundancyLost
        expr: |
          max by (cluster) (last_over_time(hostkeel_cluster_survives_loss[90s])) == 0
          and on (cluster) hostkeel_cluster_health == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} would not survive the loss of a host"
          description: "Run agent status on a member. Postpone maintenance."

      - alert: HostkeelDurabilityLost
        expr: |
          group by (cluster) (
            last_over_time(hostkeel_check_outcome{check="durability"}[90s]) > 0 < 3
            and on (cluster, instance) hostkeel_cluster_durability > 0 < 3
          )
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "A failover of {{ $labels.cluster }} could lose commits"
          description: "The primary does not wait for replicas as configured. Run agent check on it."

      - alert: HostkeelUnacknowledgedCommits
        expr: group by (cluster) (increase(hostkeel_unacknowledged_commits[10m]) > 0)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} has answered commits that no replica had acknowledged"
          description: "They are safe once a replica has caught up. Run agent status on a member."

      - alert: HostkeelCommitsWaiting
        expr: min by (cluster) (last_over_time(hostkeel_cluster_commits_waiting[90s])) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Commits on {{ $labels.cluster }} wait for a replica"
          description: "Run agent status on the primary, and bring a replica back."

      - alert: HostkeelReplicaLagging
        expr: hostkeel_check_outcome{check="lag"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} lags behind the primary"
          description: "Run agent check on it."

      - alert: HostkeelReplicaFarBehind
        expr: hostkeel_replication_lag_seconds > 900
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} is {{ $value | humanizeDuration }} behind"
          description: "A failover to it would wait until it has caught up. Run agent check on it."

      - alert: HostkeelFailoverSlow
        expr: max by (cluster) (hostkeel_cluster_backlog_seconds) > 30
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "A failover of {{ $labels.cluster }} would wait {{ $value | humanizeDuration }} for a replica to apply its backlog"
          description: "Run agent status, which names it. Set the option max_backlog, or use larger instances."

  - name: hostkeel-services
    rules:
      - alert: HostkeelLedgersLost
        expr: max by (cluster) (last_over_time(hostkeel_ledgers_lost[90s])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} ledgers of {{ $labels.cluster }} have no copy"
          description: "Run agent ledgers on a member. Delete no volume of a terminated host."

      # The timer runs every 15 minutes, so one failed reading of the target does not fire.
      - alert: HostkeelBackupFailing
        expr: group by (cluster, service) (hostkeel_backup_failed == 1)
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: "Backups of {{ $labels.service }} fail in {{ $labels.cluster }}"
          description: "hostkeel_backup_failed names the host. Run agent backup now there to see the error."

      - alert: HostkeelBackupOld
        expr: group by (cluster, service) (hostkeel_check_outcome{check=~"backup|backup-archive"} > 0)
        for: 30m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.service }} in {{ $labels.cluster }} lacks a recent, usable backup"
          description: "Run agent backup list, and agent check on each member."

      - alert: HostkeelBackupUnverified
        expr: group by (cluster, service) (hostkeel_check_outcome{check="backup-proof"} > 0)
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Verification of the backups of {{ $labels.service }} in {{ $labels.cluster }} has failed or is late"
          description: "Run agent backup verify."

      - alert: HostkeelDiskFilling
        expr: |
          hostkeel_disk_free_ratio < 0.4
          and predict_linear(hostkeel_disk_free_ratio[1h], 6 * 3600) < 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The data disk of {{ $labels.instance }} of {{ $labels.cluster }} will be full within 6 hours"
          description: "{{ $value | humanizePercentage }} is free. Grow the volume, or find what fills it."

      - alert: HostkeelDiskLow
        expr: |
          hostkeel_check_outcome{check=~"disk(-.*)?"} > 0 < 3
          or on (cluster, instance, service) hostkeel_disk_free_ratio < 0.1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.service }} on {{ $labels.instance }} of {{ $labels.cluster }} is nearly full"
          description: "Run agent check on it, and grow the volume."

      - alert: HostkeelCertificateExpiring
        expr: hostkeel_check_outcome{check=~"tls|certificate"} > 0 < 3
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.service }} on {{ $labels.instance }} of {{ $labels.cluster }} expires soon, or is not in use"
          description: "Run agent check on it."

      # The check passes for a short-lived certificate that is renewed in time.
      - alert: HostkeelCertificateLastDay
        expr: |
          hostkeel_certificate_expiry_timestamp_seconds - time() < 86400
          and on (cluster, instance, service) hostkeel_check_outcome{check="tls"} > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.service }} on {{ $labels.instance }} of {{ $labels.cluster }} has less than a day left"
          description: "Renew it. Replicas cannot connect once it has expired."

      - alert: HostkeelCheckFailing
        expr: |
          hostkeel_check_outcome{check!~"backup|backup-archive|backup-proof|certificate|disk(-.*)?|durability|tls"} == 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The check {{ $labels.service }}/{{ $labels.check }} fails on {{ $labels.instance }} of {{ $labels.cluster }}"
          description: "Run agent check on it."

  # hostkeel_forecast: 0 nothing, 1 there is time, 2 a stop is near, 3 the server refuses writes. It does not depend on the option forecasts.
  - name: hostkeel-forecasts
    rules:
      - alert: HostkeelTroubleAhead
        expr: hostkeel_forecast == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The check {{ $labels.service }}/{{ $labels.check }} foresees trouble on {{ $labels.instance }} of {{ $labels.cluster }}"
          description: "Run agent status on a member. It names the cause and the remedy."

      # Below a fifth, the age of transaction ids rises and falls by design.
      - alert: HostkeelIdsRunningOut
        expr: |
          (hostkeel_wraparound_used_ratio > 0.2 and predict_linear(hostkeel_wraparound_used_ratio[6h], 3 * 86400) > 1)
          or (hostkeel_sequence_used_ratio > 0.2 and predict_linear(hostkeel_sequence_used_ratio[6h], 3 * 86400) > 1)
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "At this rate, {{ $labels.service }} in {{ $labels.cluster }} runs out of ids within 3 days"
          description: "{{ $value | humanizePercentage }} are used. Run agent check on {{ $labels.instance }}, and see the checks wraparound and sequences."

      - alert: HostkeelStopNear
        expr: hostkeel_forecast == 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }} will soon refuse clients or writes: see the check {{ $labels.service }}/{{ $labels.check }} on {{ $labels.instance }}"
          description: "Run agent status on a member. It names the cause and the remedy."

      - alert: HostkeelWritesRefused
        expr: hostkeel_forecast == 3
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} refuses writes: see the check {{ $labels.service }}/{{ $labels.check }}"
          description: "Run agent status on a member. It names the cause and the remedy. No failover begins for this."

  - name: hostkeel-agents
    rules:
      - alert: HostkeelAgentDown
        expr: up{job="hostkeel"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The agent on {{ $labels.instance }} of {{ $labels.cluster }} does not answer"
          description: "Run systemctl status hostkeel on it."

      # A dead host takes its collector along, so "up" vanishes instead of turning 0.
      - alert: HostkeelHostMissing
        expr: max by (cluster) (hostkeel_members_desired) - count by (cluster) (up{job="hostkeel"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} of the members of {{ $labels.cluster }} send no metrics"
          description: "Run agent status on a member. If all are well, check their collectors."

      - alert: HostkeelClusterMissing
        expr: |
          group by (cluster) (last_over_time(up{job="hostkeel"}[1d]))
          unless on (cluster) last_over_time(up{job="hostkeel"}[90s])
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "No host of {{ $labels.cluster }} sends metrics"
          description: "Check its hosts and their collectors. If you removed it, silence this alert for a day."

      - alert: HostkeelAgentStalled
        expr: time() - (hostkeel_last_cycle_timestamp_seconds or hostkeel_start_timestamp_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The agent on {{ $labels.instance }} of {{ $labels.cluster }} completes no cycle"
          description: "Its checks are out of date. Run agent status on it."

      - alert: HostkeelNotConverged
        expr: hostkeel_converged == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} does not match its configuration"
          description: "Run agent explain on it."

      - alert: HostkeelConfigurationRefused
        expr: hostkeel_configuration_refused == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The agent on {{ $labels.instance }} of {{ $labels.cluster }} has refused its configuration"
          description: "Run agent config validate on it before the agent restarts."

      - alert: HostkeelPaused
        expr: group by (cluster) (hostkeel_paused == 1 or hostkeel_cluster_paused == 1)
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} or one of its agents is still paused"
          description: "Run agent status on a member. It says how to resume."

      - alert: HostkeelLabelsMissing
        expr: up{job="hostkeel", cluster=""} or up{job="hostkeel", instance=~"(127.0.0.1|localhost):.*"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The metrics of {{ $labels.instance }} do not name their cluster or host"
          description: "Set the labels cluster and instance in its collector. Other alerts are wrong without them."
