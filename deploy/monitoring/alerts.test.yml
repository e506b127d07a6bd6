# Each case is healthy for an hour, when no alert may be active, and then has one fault, for which exactly one alert must fire.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="millpool"}', values: 1+0x60 0+0x60 }
    promql_expr_test:
      - &quiet { expr: ALERTS, eval_time: 59m, exp_samples: [] }
      - <<: &firing { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 90m }
        exp_samples: [{ labels: '{alertname="MillpoolNodeDown"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_healthy', values: 1+0x60 0+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolNoMajority"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_consensus_applied_index', values: 1+0x60 1+0x60 }
      - { series: 'millpool_consensus_applied_index{instance="b"}', values: 9000+0x60 20000+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolNodeLagging"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_log_sync_seconds_bucket{le="0.01"}', values: 0+1x60 60+0x60 }
      - { series: 'millpool_log_sync_seconds_bucket{le="0.1"}', values: 0+1x120 }
      - { series: 'millpool_log_sync_seconds_bucket{le="+Inf"}', values: 0+1x120 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolSlowDisk"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_disk_free_ratio', values: 0.21+0x60 0.19+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolDiskAlmostFull"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_consensus_term', values: 0+0x60 1+1x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolFrequentElections"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_log_reversions_total', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolLogReverted"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_planner_overdue_total', values: 0+0x60 1+1x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolOverloaded"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_planner_panics_total', values: 0+0x60 0+0x60 }
      - { series: 'millpool_solver_errors_total', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolPlannerError"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_bookings_open', values: 79+0x60 81+0x60 }
      - { series: 'millpool_planner_queue', values: 90+0x60 90+0x60 }
      - { series: 'millpool_limit{of="millpool_bookings_open"}', values: 100+0x60 100+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolNearLimit"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_certificate_expiry_timestamp_seconds', values: 2596000+0x60 2596000+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolCertificateExpiring"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_tokens_ending', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolTokensExpiring"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_backup_timestamp_seconds', values: 0+0x60 0+0x60 }
      - { series: 'millpool_backup_interval_seconds', values: 1800+0x60 1800+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolBackupOverdue"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_backup_failures_total', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolBackupFailing"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_shared_folders_usable', values: 1+0x60 0+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolSharedFolderUnusable"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_drawings_single_copy', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolDrawingsOnOneNode"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_acme_renewal_failing', values: 0+0x60 1+0x90 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        eval_time: 130m
        exp_samples: [{ labels: '{alertname="MillpoolCertificateRenewalFailing"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_webhook_events_total{outcome="failed"}', values: 0+0x60 1+1x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolWebhookFailing"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_webhook_events_total{outcome="dropped"}', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolWebhookDropped"}', value: 1 }]
  # At the longest backoff, one attempt fails every five minutes.
  - interval: 1m
    input_series:
      - { series: 'millpool_emails_total{outcome="failed"}', values: 0+0x60 1+0x4 2+0x4 3+0x4 4+0x4 5+0x4 6+0x4 7+0x4 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolMailFailing"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_company_events_total{outcome="dropped"}', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolCompanyEventsDropped"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_plants_silent', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolPlantOffline"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_refusals_total{reason="AGENT_ALREADY_CONNECTED"}', values: 0+0x60 1+1x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolTwoAgents"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'millpool_bookings_at_risk', values: 0+0x60 1+0x60 }
    promql_expr_test:
      - *quiet
      - <<: *firing
        exp_samples: [{ labels: '{alertname="MillpoolBookingsAtRisk"}', value: 1 }]
