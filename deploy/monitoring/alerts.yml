# Give each alliance a scrape job of its own, whose name begins with "millpool".
groups:
  - name: millpool
    rules:
      - alert: MillpoolNodeDown
        expr: up{job=~"millpool.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: A node does not respond.
          remedy: Run journalctl -u millpool-scheduler; the last line names the cause.
      - alert: MillpoolNoMajority
        expr: millpool_healthy == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A node reaches no leader with a majority.
          remedy: Start the stopped nodes, and check the peer port and the certificates. Nothing is lost meanwhile.
      - alert: MillpoolNodeLagging
        expr: max by (job) (millpool_consensus_applied_index) - on (job) group_right millpool_consensus_applied_index > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A node is over 10,000 entries behind.
          remedy: Check its disk and network. Replace it if it does not catch up.
      - alert: MillpoolSlowDisk
        expr: histogram_quantile(0.99, rate(millpool_log_sync_seconds_bucket[5m])) > 0.02
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Log writes take over 20 ms at p99.
          remedy: Move data_dir to a local SSD that nothing else keeps busy.
      - alert: MillpoolDiskAlmostFull
        expr: millpool_disk_free_ratio < 0.2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Less than 20 % of the data disk is free.
          remedy: Enlarge the disk. Delete nothing in the data folder.
      - alert: MillpoolFrequentElections
        expr: changes(millpool_consensus_term[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: The leader keeps changing.
          remedy: Look for packet loss and paused hosts.
      - alert: MillpoolLogReverted
        expr: increase(millpool_log_reversions_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: A follower has lost acknowledged entries.
          remedy: Find the node in the leader's log, and replace it. Never roll a data folder back.
      - alert: MillpoolOverloaded
        expr: increase(millpool_planner_overdue_total[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Requests are refused because of overload.
          remedy: Find the busy call on the dashboard, and slow its client down.
      - alert: MillpoolPlannerError
        expr: increase(millpool_planner_panics_total[1h]) + increase(millpool_solver_errors_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: The planner or the solver has failed.
          remedy: Nothing is lost. Report the bug with the node's log.
      - alert: MillpoolNearLimit
        expr: >-
          label_replace({__name__=~"millpool_(bookings_open|planner_queue|snapshot_bytes|webhook_backlog|(web_)?connections)"},
          "of", "$1", "__name__", "(.+)") > 0.8 * millpool_limit
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The metric in the label "of" is above 80 % of its limit.
          remedy: For connections, raise LimitNOFILE; for webhooks, repair the receiver. Otherwise see Sizing in docs/operators/servers.md.
      - alert: MillpoolCertificateExpiring
        expr: millpool_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: A certificate expires within 30 days.
          remedy: Run millpool-scheduler renew, or ask your CA, and replace the file. For peer_ca, see docs/operators/install.md.
      - alert: MillpoolTokensExpiring
        expr: max by (job, role) (millpool_tokens_ending) > 0
        labels: { severity: warning }
        annotations:
          summary: Tokens expire within 14 days.
          remedy: Find them with millpool principals list, and renew them with millpool principals put.
      - alert: MillpoolBackupOverdue
        expr: time() - max by (job) (millpool_backup_timestamp_seconds) > 2 * max by (job) (millpool_backup_interval_seconds)
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: Two scheduled backups are missing.
          remedy: Take one with millpool backup. Then read the leader's log, and check that every node sets backups.
      - alert: MillpoolBackupFailing
        expr: increase(millpool_backup_failures_total[2h]) > 0
        labels: { severity: warning }
        annotations:
          summary: A scheduled backup failed, or lacks a drawing.
          remedy: Read the node's log, and check the store's space and credentials.
      - alert: MillpoolSharedFolderUnusable
        expr: millpool_shared_folders_usable == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A node cannot write to the folder of drawings or backups.
          remedy: The node's log names the folder. Check its mount, and that all nodes run under one uid.
      - alert: MillpoolDrawingsOnOneNode
        expr: millpool_drawings_single_copy > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Some drawings are on one node only.
          remedy: Run millpool doctor, and bring back the nodes that are down.
      - alert: MillpoolCertificateRenewalFailing
        expr: millpool_acme_renewal_failing == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The web certificate cannot be obtained or renewed.
          remedy: Run millpool doctor for the cause. Check the name's DNS records and port 80.
      - alert: MillpoolWebhookFailing
        expr: increase(millpool_webhook_events_total{outcome="failed"}[15m]) > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: A webhook keeps failing.
          remedy: The node's log has the receiver's response. Check the URL and the secret; events wait meanwhile.
      - alert: MillpoolWebhookDropped
        expr: increase(millpool_webhook_events_total{outcome="dropped"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: Events were given up.
          remedy: Repair the receiver, and reconcile it with millpool export bookings.
      - alert: MillpoolMailFailing
        expr: increase(millpool_emails_total{outcome="failed"}[15m]) > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: Email keeps failing.
          remedy: Run millpool doctor for the mail server's reply and a remedy; notices wait meanwhile.
      - alert: MillpoolCompanyEventsDropped
        expr: increase(millpool_company_events_total{outcome="dropped"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: A company's channel has missed notices.
          remedy: The node's log names the company, the channel and the cause. Ask the company to correct the channel and read its to-do list.
      - alert: MillpoolPlantOffline
        expr: max by (job) (millpool_plants_silent) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A plant is offline.
          remedy: Ask the plant to check its agent. If it has left, withdraw its offers and cancel its work.
      - alert: MillpoolTwoAgents
        expr: increase(millpool_refusals_total{reason="AGENT_ALREADY_CONNECTED"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Two agents claim one plant.
          remedy: Stop the wrong one, or give the plant a new token.
      - alert: MillpoolBookingsAtRisk
        expr: max by (job) (millpool_bookings_at_risk) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Promises may be missed.
          remedy: Run millpool list --at-risk, then millpool explain BOOKING.
