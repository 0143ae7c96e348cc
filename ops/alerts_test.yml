# Unit tests of alerts.yml: promtool test rules alerts_test.yml
# Each check lists every alert that fires at its time.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: the first dead delivery, disabled endpoint and undecryptable secret fire, and resolve
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="pylota-webhooks",instance="a"}'
        values: "-86400x180"
      - series: 'webhook_dead_total{job="pylota-webhooks",instance="a",event_class="other"}'
        values: "0x10 1x170"
      - series: 'webhook_disabled_total{job="pylota-webhooks",instance="a",reason="gone"}'
        values: "0x10 1x170"
      - series: 'webhook_attempts_total{job="pylota-webhooks",instance="a",result="secret_unavailable"}'
        values: "0x10 1x170"
    promql_expr_test:
      - expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="WebhooksDying"}', value: 1 }
          - { labels: '{alertname="WebhooksDisabled"}', value: 1 }
          - { labels: '{alertname="WebhooksSecretsDoNotOpen"}', value: 1 }
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="WebhooksDying"}', value: 1 }
          - { labels: '{alertname="WebhooksDisabled"}', value: 1 }
      - expr: *firing
        eval_time: 75m
        exp_samples: []

  - name: they fire when they precede the process's first scrape
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="pylota-webhooks",instance="a"}'
        values: "0x180"
      - series: 'webhook_dead_total{job="pylota-webhooks",instance="a",event_class="other"}'
        values: "1x180"
      - series: 'webhook_disabled_total{job="pylota-webhooks",instance="a",reason="gone"}'
        values: "1x180"
      - series: 'webhook_attempts_total{job="pylota-webhooks",instance="a",result="secret_unavailable"}'
        values: "1x180"
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="WebhooksDying"}', value: 1 }
          - { labels: '{alertname="WebhooksDisabled"}', value: 1 }
          - { labels: '{alertname="WebhooksSecretsDoNotOpen"}', value: 1 }
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="WebhooksDying"}', value: 1 }
          - { labels: '{alertname="WebhooksDisabled"}', value: 1 }
      - expr: *firing
        eval_time: 61m
        exp_samples: []

  - name: they fire when a restarted process has reached the same count
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="pylota-webhooks",instance="a"}'
        values: "-86400x99 5970x80"
      - series: 'webhook_dead_total{job="pylota-webhooks",instance="a",event_class="other"}'
        values: "1x180"
      - series: 'webhook_disabled_total{job="pylota-webhooks",instance="a",reason="gone"}'
        values: "1x180"
      - series: 'webhook_attempts_total{job="pylota-webhooks",instance="a",result="secret_unavailable"}'
        values: "1x180"
    promql_expr_test:
      - expr: *firing
        eval_time: 99m
        exp_samples: []
      - expr: *firing
        eval_time: 101m
        exp_samples:
          - { labels: '{alertname="WebhooksDying"}', value: 1 }
          - { labels: '{alertname="WebhooksDisabled"}', value: 1 }
          - { labels: '{alertname="WebhooksSecretsDoNotOpen"}', value: 1 }

  - name: slow application events fire, also beside far more fast mail
    interval: 1m
    input_series:
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="30000"}'
        values: "0+0x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="120000"}'
        values: "0+0x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="600000"}'
        values: "0+10x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="+Inf"}'
        values: "0+10x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="30000"}'
        values: "0+9000x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="120000"}'
        values: "0+9000x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="600000"}'
        values: "0+9000x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="+Inf"}'
        values: "0+9000x40"
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="WebhooksLatencyP95"}', value: 1 }
          - { labels: '{alertname="WebhooksLatencyP99"}', value: 1 }

  - name: slow mail fires, also beside far more fast application events
    interval: 1m
    input_series:
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="30000"}'
        values: "0+5x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="120000"}'
        values: "0+10x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="600000"}'
        values: "0+10x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="inbound",first_attempt="succeeded",le="+Inf"}'
        values: "0+10x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="30000"}'
        values: "0+9000x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="120000"}'
        values: "0+9000x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="600000"}'
        values: "0+9000x40"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="+Inf"}'
        values: "0+9000x40"
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="WebhooksLatencyP95"}', value: 1 }

  - name: gauges are silent at their thresholds, and fire beyond them
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x20 0x20"
      - series: 'jobs_oldest_due_age_ms{job="pylota-webhooks",instance="a"}'
        values: "60000x20 61000x20"
      - series: 'webhook_waiting_oldest_age_ms{job="pylota-webhooks",instance="a"}'
        values: "600000x20 601000x20"
      - series: 'webhook_waiting_events{job="pylota-webhooks",instance="a"}'
        values: "100x20 101x20"
      - series: 'webhook_degraded_endpoints{job="pylota-webhooks",instance="a"}'
        values: "0x20 1x20"
      - series: 'webhook_delayed_endpoints{job="pylota-webhooks",instance="a",reason="blocked_in_order"}'
        values: "0x20 1x20"
      - series: 'webhook_delayed_endpoints{job="pylota-webhooks",instance="a",reason="service_delayed"}'
        values: "1x40"
      - series: 'webhook_missed_events{job="pylota-webhooks",instance="a"}'
        values: "0x20 1x20"
      - series: 'outbox_undispatched_oldest_age_ms{job="pylota-webhooks",instance="a"}'
        values: "60000x20 61000x20"
      - series: 'app_outboxes_stopped{job="pylota-webhooks",instance="a"}'
        values: "0x20 1x20"
      - series: 'app_outbox_refused_events{job="pylota-webhooks",instance="a"}'
        values: "0x20 1x20"
      - series: 'background_task_stuck{job="pylota-webhooks",instance="a",task="retention"}'
        values: "0x20 1x20"
      - series: 'dlq_items{job="pylota-webhooks",instance="a"}'
        values: "0x20 1x20"
      - series: 'storage_disk_free_ratio{job="pylota-webhooks",instance="a"}'
        values: "0.2x20 0.19x20"
      - series: 'storage_fullest_quota_ratio{job="pylota-webhooks",instance="a"}'
        values: "0.8x20 0.81x20"
    promql_expr_test:
      - expr: *firing
        eval_time: 21m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="WebhooksDown"}', value: 1 }
          - { labels: '{alertname="WebhooksBacklog"}', value: 1 }
          - { labels: '{alertname="WebhooksWaiting"}', value: 1 }
          - { labels: '{alertname="WebhooksDegraded"}', value: 1 }
          - { labels: '{alertname="WebhooksDelayed"}', value: 1 }
          - { labels: '{alertname="WebhooksMissed"}', value: 1 }
          - { labels: '{alertname="WebhooksOutboxSlow"}', value: 1 }
          - { labels: '{alertname="WebhooksAppOutboxStopped"}', value: 1 }
          - { labels: '{alertname="WebhooksAppOutboxRefused"}', value: 1 }
          - { labels: '{alertname="WebhooksTaskStuck"}', value: 1 }
          - { labels: '{alertname="WebhooksDeadLetters"}', value: 1 }
          - { labels: '{alertname="WebhooksDiskLow"}', value: 1 }
          - { labels: '{alertname="WebhooksQuotaNearlyFull"}', value: 1 }

  - name: retention that stays behind fires, and a short lag does not
    interval: 1m
    input_series:
      - series: 'retention_lag_ms{job="pylota-webhooks",instance="a"}'
        values: "86400000x30 21600000x70 21600001x70"
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 100m
        exp_samples: []
      - expr: *firing
        eval_time: 170m
        exp_samples:
          - { labels: '{alertname="WebhooksRetentionBehind"}', value: 1 }

  - name: errors fire once they last
    interval: 1m
    input_series:
      - series: 'webhook_delivery_faults_total{job="pylota-webhooks",instance="a",reason="dns_servfail"}'
        values: "0x20 1+1x40"
      - series: 'webhook_delivery_faults_total{job="pylota-webhooks",instance="a",reason="proxy_denied"}'
        values: "0x20 1+1x40"
      - series: 'webhook_attempts_total{job="pylota-webhooks",instance="a",result="succeeded"}'
        values: "0+10x60"
      - series: 'webhook_attempts_total{job="pylota-webhooks",instance="a",result="status_5xx"}'
        values: "0+1x20 120+100x40"
      - series: 'webhook_ssrf_blocked_total{job="pylota-webhooks",instance="a"}'
        values: "0x20 2+2x40"
      - series: 'http_requests_total{job="pylota-webhooks",instance="a",status="2xx"}'
        values: "0+1000x60"
      - series: 'http_requests_total{job="pylota-webhooks",instance="a",status="5xx"}'
        values: "0+1x20 70+50x40"
    promql_expr_test:
      - expr: *firing
        eval_time: 22m
        exp_samples: []
      - expr: *firing
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="WebhooksOwnFault"}', value: 1 }
          - { labels: '{alertname="WebhooksProxyDenies"}', value: 1 }
          - { labels: '{alertname="WebhooksFailing"}', value: 1 }
          - { labels: '{alertname="WebhooksGuard"}', value: 1 }
          - { labels: '{alertname="WebhooksApiErrors"}', value: 1 }

  - name: the first e-mail alert that is given up fires, and a confirmation does not
    interval: 1m
    input_series:
      - series: 'alert_emails_total{job="pylota-webhooks",instance="a",kind="confirmation",result="failed"}'
        values: "0x5 1x95"
      - series: 'alert_emails_total{job="pylota-webhooks",instance="a",kind="alert",result="failed"}'
        values: "0x20 1x80"
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 21m
        exp_samples:
          - { labels: '{alertname="WebhooksAlertEmailsFailed"}', value: 1 }
      - expr: *firing
        eval_time: 85m
        exp_samples: []

  - name: an e-mail alert that is given up before the process's first scrape fires
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="pylota-webhooks",instance="a"}'
        values: "0x70"
      - series: 'alert_emails_total{job="pylota-webhooks",instance="a",kind="alert",result="failed"}'
        values: "1x70"
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="WebhooksAlertEmailsFailed"}', value: 1 }
      - expr: *firing
        eval_time: 61m
        exp_samples: []

  - name: deferred e-mails fire only once no other is sent
    interval: 1m
    input_series:
      - series: 'alert_emails_total{job="pylota-webhooks",instance="a",kind="alert",result="deferred"}'
        values: "0+1x100"
      - series: 'alert_emails_total{job="pylota-webhooks",instance="a",kind="alert",result="sent"}'
        values: "0+1x45 45x55"
    promql_expr_test:
      - expr: *firing
        eval_time: 45m
        exp_samples: []
      - expr: *firing
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="WebhooksAlertEmailsDeferred"}', value: 1 }

  - name: an outage of the store is one alert that names its cause, and what outlasts it fires afterwards
    interval: 1m
    input_series:
      - series: 'store_unavailable{job="pylota-webhooks",instance="a",cause="unreachable"}'
        values: "1x9 0x90"
      - series: 'store_unavailable{job="pylota-webhooks",instance="a",cause="full"}'
        values: "0x9 1x70 0x19"
      - series: 'store_unavailable{job="pylota-webhooks",instance="b",cause="full"}'
        values: "1x80 0x19"
      - series: 'up{job="pylota-webhooks",instance="c"}'
        values: "0x80 1x19"
      - series: 'store_connections_missing{job="pylota-webhooks",instance="a"}'
        values: "5x80 0x19"
      - series: 'background_task_stuck{job="pylota-webhooks",instance="a",task="pump"}'
        values: "1x100"
      - series: 'http_requests_total{job="pylota-webhooks",instance="a",status="5xx"}'
        values: "0+60x81 4860x18"
      - series: 'jobs_oldest_due_age_ms{job="pylota-webhooks",instance="a"}'
        values: "700000x83 0x16"
      - series: 'outbox_undispatched_oldest_age_ms{job="pylota-webhooks",instance="a"}'
        values: "700000x83 0x16"
      - series: 'webhook_waiting_oldest_age_ms{job="pylota-webhooks",instance="a"}'
        values: "700000x83 0x16"
      - series: 'webhook_waiting_events{job="pylota-webhooks",instance="a"}'
        values: "500x83 0x16"
      - series: 'app_outboxes_stopped{job="pylota-webhooks",instance="a"}'
        values: "1x81 0x18"
      - series: 'retention_lag_ms{job="pylota-webhooks",instance="a"}'
        values: "30000000x83 0x16"
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="WebhooksStoreUnavailable"}', value: 1 }
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="WebhooksStoreUnavailable"}', value: 1 }
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - { labels: '{alertname="WebhooksStoreUnavailable"}', value: 1 }
      - expr: *firing
        eval_time: 84m
        exp_samples: []
      - expr: *firing
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="WebhooksTaskStuck"}', value: 1 }
    alert_rule_test:
      - alertname: WebhooksStoreUnavailable
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: pylota-webhooks, fault: service, severity: page }
            exp_annotations:
              summary: "The store takes no events from 2 of the instances: full."
              fix: "GET /ready says what to do. Callers get 503, and accepted events wait. See docs/operate/monitoring.md, Store outages."

  - name: a held store pages once, though its events wait
    interval: 1m
    input_series:
      - series: 'store_held{job="pylota-webhooks",instance="a"}'
        values: "1x40 0x19"
      - series: 'webhook_ssrf_blocked_total{job="pylota-webhooks",instance="a"}'
        values: "0x60"
      - series: 'jobs_oldest_due_age_ms{job="pylota-webhooks",instance="a"}'
        values: "700000x42 0x17"
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="WebhooksStoreHeld"}', value: 1 }
      - expr: *firing
        eval_time: 50m
        exp_samples: []

  - name: outages that are too short to page suppress nothing
    interval: 1m
    input_series:
      - series: 'store_unavailable{job="pylota-webhooks",instance="a",cause="full"}'
        values: "1 0 1 0 1 0 1 0 1"
      - series: 'store_connections_missing{job="pylota-webhooks",instance="a"}'
        values: "3x8"
      - series: 'http_requests_total{job="pylota-webhooks",instance="a",status="5xx"}'
        values: "0+60x8"
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="WebhooksApiErrors"}', value: 1 }
          - { labels: '{alertname="WebhooksStoreConnectionsShort"}', value: 1 }

  - name: a busier application hides no errors
    interval: 1m
    input_series:
      - series: 'http_requests_total{job="pylota-webhooks",instance="a",status="5xx"}'
        values: "0+60x10"
      - series: 'http_requests_total{job="billing",status="2xx"}'
        values: "0+90000x10"
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="WebhooksApiErrors"}', value: 1 }

  - name: another application's faults fire nothing, and an export by OTLP needs no target
    interval: 1m
    input_series:
      - series: 'store_unavailable{job="pylota-webhooks",instance="a",cause="full"}'
        values: "0x10"
      - series: 'http_requests_total{job="billing",status="5xx"}'
        values: "0+60x10"
      - series: 'dlq_items{job="billing"}'
        values: "4x10"
      - series: 'up{job="billing"}'
        values: "0x10"
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []

  - name: a job without targets fires
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x4 stale"
      - series: 'up{job="billing"}'
        values: "1x12"
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="WebhooksAbsent"}', value: 1 }

  - name: lost deliveries fire
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x6"
      - series: 'webhook_lost_deliveries{job="pylota-webhooks",instance="a"}'
        values: "0x2 20x3"
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="WebhooksLost"}', value: 1 }

  - name: a damaged row fires
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x6"
      - series: 'store_damaged_rows{job="pylota-webhooks",instance="a"}'
        values: "0x2 1x3"
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="WebhooksStoreDamaged"}', value: 1 }

  - name: a step back fires
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x6"
      - series: 'clock_step_ms{job="pylota-webhooks",instance="a"}'
        values: "0x2 -120000x3"
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="WebhooksClockWrong"}', value: 1 }

  - name: a machine's clock that is off fires
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x6"
      - series: 'clock_offset_ms{job="pylota-webhooks",instance="a"}'
        values: "0x2 400000x3"
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="WebhooksClockWrong"}', value: 1 }

  - name: a start a year ahead fires
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x6"
      - series: 'clock_horizon_lag_ms{job="pylota-webhooks",instance="a"}'
        values: "0x2 31536000000x3"
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="WebhooksClockWrong"}', value: 1 }

  - name: 1,600 customers that are down call nobody, until many more fail at once
    interval: 1m
    input_series:
      - series: 'webhook_incident_endpoints{job="pylota-webhooks",instance="a",fault="receiver"}'
        values: "1600x90"
      - series: 'webhook_outage_tenants{job="pylota-webhooks",instance="a"}'
        values: "1600x40 1700x49"
      - series: 'webhook_recent_outage_tenants{job="pylota-webhooks",instance="a"}'
        values: "31x40 100x14 5x34"
      - series: 'webhook_waiting_events{job="pylota-webhooks",instance="a"}'
        values: "9600x90"
      - series: 'webhook_waiting_oldest_age_ms{job="pylota-webhooks",instance="a"}'
        values: "86400000x90"
      - series: 'webhook_missed_events{job="pylota-webhooks",instance="a"}'
        values: "500x90"
      - series: 'webhook_degraded_endpoints{job="pylota-webhooks",instance="a"}'
        values: "30x90"
      - series: 'webhook_dead_total{job="pylota-webhooks",instance="a",event_class="other"}'
        values: "0+5x90"
      - series: 'webhook_disabled_total{job="pylota-webhooks",instance="a",reason="failing"}'
        values: "0+1x90"
      - series: 'webhook_attempts_total{job="pylota-webhooks",instance="a",result="connect"}'
        values: "0+600x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="30000"}'
        values: "0x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="60000"}'
        values: "0+100x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="+Inf"}'
        values: "0+100x90"
    promql_expr_test:
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="WebhooksWaiting"}', value: 1 }
          - { labels: '{alertname="WebhooksMissed"}', value: 1 }
          - { labels: '{alertname="WebhooksDegraded"}', value: 1 }
          - { labels: '{alertname="WebhooksDying"}', value: 1 }
          - { labels: '{alertname="WebhooksDisabled"}', value: 1 }
          - { labels: '{alertname="WebhooksFailing"}', value: 1 }
      - expr: &calling 'count by (alertname) (ALERTS{alertstate="firing",severity!="info"})'
        eval_time: 40m
        exp_samples: []
      - expr: *calling
        eval_time: 44m
        exp_samples:
          - { labels: '{alertname="WebhooksManyReceiversDown"}', value: 1 }
      - expr: *calling
        eval_time: 60m
        exp_samples: []

  - name: nine customers that fail at once do not page, and ten do
    interval: 1m
    input_series:
      - series: 'webhook_outage_tenants{job="pylota-webhooks",instance="a"}'
        values: "9x5 10x5"
      - series: 'webhook_recent_outage_tenants{job="pylota-webhooks",instance="a"}'
        values: "9x5 10x5"
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="WebhooksManyReceiversDown"}', value: 1 }

  - name: beside customers that are down, latency pages when the service holds up endpoints
    interval: 1m
    input_series:
      - series: 'webhook_incident_endpoints{job="pylota-webhooks",instance="a",fault="receiver"}'
        values: "1600x90"
      - series: 'webhook_incident_endpoints{job="pylota-webhooks",instance="a",fault="service"}'
        values: "1x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="30000"}'
        values: "0x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="60000"}'
        values: "0+100x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="+Inf"}'
        values: "0+100x90"
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="WebhooksLatencyP95"}', value: 1 }
          - { labels: '{alertname="WebhooksHeldUp"}', value: 1 }

  - name: beside customers that are down, latency pages when jobs are overdue
    interval: 1m
    input_series:
      - series: 'webhook_incident_endpoints{job="pylota-webhooks",instance="a",fault="receiver"}'
        values: "1600x90"
      - series: 'jobs_oldest_due_age_ms{job="pylota-webhooks",instance="a"}'
        values: "40000x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="30000"}'
        values: "0x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="60000"}'
        values: "0+100x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="+Inf"}'
        values: "0+100x90"
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="WebhooksLatencyP95"}', value: 1 }

  - name: beside customers that are down, latency pages when fan-out is late
    interval: 1m
    input_series:
      - series: 'webhook_incident_endpoints{job="pylota-webhooks",instance="a",fault="receiver"}'
        values: "1600x90"
      - series: 'outbox_undispatched_oldest_age_ms{job="pylota-webhooks",instance="a"}'
        values: "40000x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="30000"}'
        values: "0x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="60000"}'
        values: "0+100x90"
      - series: 'webhook_delivery_latency_ms_bucket{job="pylota-webhooks",instance="a",event_class="other",first_attempt="succeeded",le="+Inf"}'
        values: "0+100x90"
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="WebhooksLatencyP95"}', value: 1 }

  - name: without any instance the usual job is absent, whatever other applications export
    interval: 1m
    input_series:
      - series: 'up{job="billing",instance="a"}'
        values: "0x10"
      - series: 'dlq_items{job="billing",instance="a"}'
        values: "4x10"
    promql_expr_test:
      - expr: &named 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="WebhooksAbsent",job="pylota-webhooks"}', value: 1 }

  - name: one job's outage and another's traffic hide nothing in a third, whose instance has gone
    interval: 1m
    input_series:
      - series: 'store_unavailable{job="starting",instance="a",cause="out_of_connections"}'
        values: "0x20"
      - series: 'store_unavailable{job="starting",instance="a",cause="unreachable"}'
        values: "1x20"
      - series: 'webhook_ssrf_blocked_total{job="busy",instance="a"}'
        values: "0x20"
      - series: 'http_requests_total{job="busy",instance="a",status="2xx"}'
        values: "0+90000x20"
      - series: 'webhook_ssrf_blocked_total{job="hooks",instance="a"}'
        values: "0x20"
      - series: 'http_requests_total{job="hooks",instance="a",status="5xx"}'
        values: "0+60x20"
      - series: 'webhook_ssrf_blocked_total{job="hooks",instance="b"}'
        values: "0x2 stale"
      - series: 'webhook_dead_total{job="hooks",instance="b",event_class="other"}'
        values: "0 0 1 stale"
    promql_expr_test:
      - expr: *named
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="WebhooksStoreUnavailable",job="starting"}', value: 1 }
          - { labels: '{alertname="WebhooksApiErrors"}', value: 1 }
          - { labels: '{alertname="WebhooksDying"}', value: 1 }

  - name: a scrape that keeps only some metrics is recognised by its job's name
    interval: 1m
    input_series:
      - series: 'up{job="webhooks",instance="a"}'
        values: "1x10"
      - series: 'dlq_items{job="webhooks",instance="a"}'
        values: "1x10"
    promql_expr_test:
      - expr: *named
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="WebhooksDeadLetters"}', value: 1 }

  - name: another application that is up does not replace a job of the service that has gone
    interval: 1m
    input_series:
      - series: 'up{job="pylota-webhooks",instance="a"}'
        values: "1x2 stale"
      - series: 'up{job="billing-webhooks",instance="a"}'
        values: "1x10"
      - series: 'dlq_items{job="billing-webhooks",instance="a"}'
        values: "4x10"
    promql_expr_test:
      - expr: *named
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="WebhooksAbsent",job="pylota-webhooks"}', value: 1 }

  - name: another application that is up does not hide that the service was never scraped
    interval: 1m
    input_series:
      - series: 'up{job="shop",instance="a"}'
        values: "1x10"
      - series: 'dlq_items{job="shop",instance="a"}'
        values: "4x10"
    promql_expr_test:
      - expr: *named
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="WebhooksAbsent",job="pylota-webhooks"}', value: 1 }
