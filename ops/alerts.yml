# Alerting rules for Prometheus. After a change, run: promtool test rules alerts_test.yml
# The job may have any name, and may hold other applications. Each job is judged alone, so a busy one hides no other.
# `fault` says who has to act. Some customers are always down, so their receivers page only when many fail at once.
groups:
  - name: pylota-webhooks
    rules:
      # The instances of the service, which are:
      # - those of the job pylota-webhooks. Any series counts that no rule has written, because OTLP has no `up`.
      # - those with a series that only this service exports. The second is there while the store is away at startup.
      # - targets that are down and were instances before. The rule reads its own result, so it never forgets them.
      # - targets with `dlq_items` in a job that is named after the service, if a day has shown none of the first two
      #   kinds. A scrape may keep only some metrics.
      - record: instance:pylota_webhooks:present
        expr: >-
          group by (job, instance) ({job="pylota-webhooks",__name__!~"ALERTS.*|.*:.*"})
          or group by (job, instance) (webhook_ssrf_blocked_total or store_unavailable{cause="out_of_connections"})
          or group by (job, instance) (up == 0 and on (job, instance)
          (last_over_time(instance:pylota_webhooks:present[1d]) or last_over_time(webhook_ssrf_blocked_total[1d])))
          or group by (job, instance) (dlq_items{job=~"(?i).*(webhook|pylota).*"} and on (job, instance) up == 1 unless on ()
          (last_over_time(webhook_ssrf_blocked_total[1d]) or last_over_time(instance:pylota_webhooks:present{job="pylota-webhooks"}[1d])
          or group({job="pylota-webhooks",__name__!~"ALERTS.*|.*:.*"})))

      # The counters of an instance that has gone still count, for the longest window of any alert.
      - record: instance:pylota_webhooks:recent
        expr: last_over_time(instance:pylota_webhooks:present[1h])

      # The cause is not a label, so an outage stays one alert when its cause changes or differs between instances.
      - alert: WebhooksStoreUnavailable
        expr: sum by (job) (store_unavailable and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 1m
        labels: { fault: service, severity: page }
        annotations:
          summary: "The store takes no events from {{ $value }} of the instances:{{ range printf `max by (cause) (store_unavailable{job=%q} and on (job, instance) instance:pylota_webhooks:recent) > 0` $labels.job | query | sortByLabel `cause` }} {{ .Labels.cause }}{{ end }}."
          fix: "GET /ready says what to do. Callers get 503, and accepted events wait. See docs/operate/monitoring.md, Store outages."

      - alert: WebhooksStoreHeld
        expr: max by (job) (store_held and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 1m
        labels: { fault: service, severity: page }
        annotations:
          summary: "The store is held, because it was restored or copied. It accepts events, and sends nothing."
          fix: "pylota-webhooks status says why. To make it the live store, run pylota-webhooks store promote. See docs/operate/restore.md."

      # Suppresses the consequences of an outage or a hold, until five minutes after it. It follows the alert and not the gauge,
      # so that nothing is suppressed unless somebody was paged. A suppressed rule needs a longer `for` than that alert.
      - record: job:store_outage:recent
        expr: max by (job) (max_over_time(ALERTS{alertname=~"WebhooksStoreUnavailable|WebhooksStoreHeld",alertstate="firing"}[5m]))

      - alert: WebhooksStoreConnectionsShort
        expr: >-
          max(store_connections_missing and on (job, instance) instance:pylota_webhooks:recent
          unless on (job) job:store_outage:recent) > 0
        for: 5m
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "The store's database allows too few connections. The service works, but more slowly."
          fix: "Allow five connections for each instance: raise max_connections or the role's limit."

      # A job that has lost all its instances fires for a day. Without any job, the alert goes on under the usual name.
      - alert: WebhooksAbsent
        expr: >-
          group by (job) (last_over_time(instance:pylota_webhooks:present[1d])) unless on (job) instance:pylota_webhooks:present
          or absent(instance:pylota_webhooks:present{job="pylota-webhooks"}) unless on () last_over_time(instance:pylota_webhooks:present[1d])
        for: 5m
        labels: { fault: service, severity: page }
        annotations:
          summary: "Prometheus knows no instance of the job {{ $labels.job }}, so no other alert can fire."
          fix: "Start the service. If it runs, check service discovery and the scrape's API key. See docs/operate/monitoring.md."

      - alert: WebhooksDown
        expr: >-
          up == 0 and on (job, instance) instance:pylota_webhooks:present
          unless on (job) job:store_outage:recent
        for: 2m
        labels: { fault: service, severity: page }
        annotations:
          summary: "An instance of the webhook service does not respond to its scrape."
          fix: "GET /ready names the failed check. Events wait in the store meanwhile."

      - alert: WebhooksBacklog
        expr: >-
          max(jobs_oldest_due_age_ms and on (job, instance) instance:pylota_webhooks:recent
          unless on (job) job:store_outage:recent) > 60000
        for: 5m
        labels: { fault: service, severity: page }
        annotations:
          summary: "The oldest due job has waited for over a minute, for five minutes: delivery does not keep up."
          fix: "With an idle CPU, a delayed endpoint's page says what limits it. With the CPU at 100 %, add an instance. See docs/operate/scale.md."

      - alert: WebhooksOwnFault
        expr: >-
          sum by (reason) (increase(webhook_delivery_faults_total{reason!="proxy_denied"}[2m])
          and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 5m
        labels: { fault: service, severity: page }
        annotations:
          summary: "Deliveries wait for a fault on our side ({{ $labels.reason }}). They use no attempt."
          fix: "/health and pylota-webhooks doctor say what to check. The log lines delivery_fault name the endpoints."

      # No page: one endpoint on an unusual port is enough to cause it.
      - alert: WebhooksProxyDenies
        expr: >-
          sum(increase(webhook_delivery_faults_total{reason="proxy_denied"}[2m])
          and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 5m
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "The egress proxy denies tunnels, and those deliveries wait."
          fix: "The log lines delivery_fault name the endpoints. Allow their ports at the proxy, or disable them."

      - alert: WebhooksHeldUp
        expr: >-
          max(webhook_incident_endpoints{fault="service"} and on (job, instance) instance:pylota_webhooks:recent
          unless on (job) job:store_outage:recent) > 0
        for: 15m
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "A limit or a fault of the service has delayed the deliveries to some endpoints for 15 minutes."
          fix: "pylota-webhooks status --service names the endpoints and the cause."

      - alert: WebhooksManyReceiversDown
        expr: >-
          max(max by (job) (webhook_recent_outage_tenants and on (job, instance) instance:pylota_webhooks:recent) >= 10
          >= 0.02 * max by (job) (webhook_outage_tenants and on (job, instance) instance:pylota_webhooks:recent)
          unless on (job) job:store_outage:recent)
        for: 2m
        labels: { fault: receiver, severity: page }
        annotations:
          summary: "The receivers of {{ $value }} tenants began to fail in the last 15 minutes."
          fix: "pylota-webhooks status lists the newest incidents first. Check the service's network, and recent changes to your events."

      - alert: WebhooksWaiting
        expr: >-
          max(max by (job) (webhook_waiting_oldest_age_ms and on (job, instance) instance:pylota_webhooks:recent) > 600000
          and max by (job) (webhook_waiting_events and on (job, instance) instance:pylota_webhooks:recent) > 100
          unless on (job) job:store_outage:recent)
        for: 5m
        labels: { fault: receiver, severity: info }
        annotations:
          summary: "Over 100 events wait for endpoints, the oldest for over ten minutes."
          fix: "pylota-webhooks doctor names the endpoints. They are failing, slow, throttled by Retry-After, rate-limited or paused."

      - alert: WebhooksDegraded
        expr: max(webhook_degraded_endpoints and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 5m
        labels: { fault: receiver, severity: info }
        annotations:
          summary: "At some endpoints an event type, or a large share of requests, keeps failing."
          fix: "pylota-webhooks doctor names the endpoints, their failing types and the responses."

      # WebhooksHeldUp reports the delays that the service causes.
      - alert: WebhooksDelayed
        expr: >-
          max by (reason) (webhook_delayed_endpoints{reason!="service_delayed"}
          and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 5m
        labels: { fault: receiver, severity: info }
        annotations:
          summary: "At some endpoints events wait too long ({{ $labels.reason }})."
          fix: "pylota-webhooks status names the endpoints, and endpoints show says what cures each delay."

      - alert: WebhooksMissed
        expr: max(webhook_missed_events and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 5m
        labels: { fault: receiver, severity: info }
        annotations:
          summary: "Events were not delivered because their endpoints were disabled."
          fix: "pylota-webhooks doctor names the endpoints. Once its receiver is fixed, enable each one and resend its events, or delete it."

      - alert: WebhooksOutboxSlow
        expr: >-
          max((histogram_quantile(0.99, sum by (job, le) (rate(outbox_undispatched_age_ms_bucket[5m])
          and on (job, instance) instance:pylota_webhooks:recent)) > 10000
          or max by (job) (outbox_undispatched_oldest_age_ms and on (job, instance) instance:pylota_webhooks:recent) > 60000)
          unless on (job) job:store_outage:recent)
        for: 10m
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "One event in a hundred waits over 10 s for its fan-out, or one still waits after a minute."
          fix: "The store is slow or the process lacks CPU time. Check the disk and the CPU."

      - alert: WebhooksAppOutboxStopped
        expr: >-
          max(app_outboxes_stopped and on (job, instance) instance:pylota_webhooks:recent
          unless on (job) job:store_outage:recent) > 0
        for: 2m
        labels: { fault: service, severity: page }
        annotations:
          summary: "An application's outbox has stopped. Its events wait in its database."
          fix: "The console's first page and pylota-webhooks doctor name the database, the cause and the fix."

      - alert: WebhooksAppOutboxRefused
        expr: max(app_outbox_refused_events and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 5m
        labels: { fault: sender, severity: ticket }
        annotations:
          summary: "Events in an application's outbox were refused, usually because their type is not registered."
          fix: "The first page of the console names the types: register them there, or drop the events."

      - alert: WebhooksTaskStuck
        expr: >-
          max by (instance, task) (background_task_stuck and on (job, instance) instance:pylota_webhooks:recent
          unless on (job) job:store_outage:recent) > 0
        for: 2m
        labels: { fault: service, severity: page }
        annotations:
          summary: "The background task {{ $labels.task }} of {{ $labels.instance }} makes no progress."
          fix: "Run pylota-webhooks doctor. If the store works, restart that instance. docs/operate/troubleshoot.md, stuck tasks."

      - alert: WebhooksDeadLetters
        expr: max(dlq_items and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 1m
        labels: { fault: service, severity: page }
        annotations:
          summary: "The dead-letter queue is not empty: jobs failed 13 times inside the service."
          fix: "Read the error in GET /v1/platform/dlq, fix the cause, and redrive."

      - alert: WebhooksLost
        expr: max(webhook_lost_deliveries and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 1m
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "In the last day, deliveries have ended without an attempt, and no person chose that."
          fix: "pylota-webhooks status gives the reason and the endpoints. docs/operate/damage.md, Lost deliveries."

      - alert: WebhooksStoreDamaged
        expr: max(store_damaged_rows and on (job, instance) instance:pylota_webhooks:recent) > 0
        for: 1m
        labels: { fault: service, severity: page }
        annotations:
          summary: "The store has rows that cannot be read."
          fix: "Check the disk. pylota-webhooks dlq list names each row. docs/operate/damage.md, Damaged rows."

      - alert: WebhooksClockWrong
        expr: >-
          max(abs(clock_step_ms) and on (job, instance) instance:pylota_webhooks:recent) > 60 * 1000
          or max(abs(clock_offset_ms) and on (job, instance) instance:pylota_webhooks:recent) > 60 * 1000
          or max(clock_horizon_lag_ms and on (job, instance) instance:pylota_webhooks:recent) > 7 * 24 * 3600 * 1000
        for: 1m
        labels: { fault: service, severity: page }
        annotations:
          summary: "A clock has stepped or is off by over a minute, or a start has found it over a week ahead."
          fix: "Check the date on the service's and the database's machines. docs/operate/troubleshoot.md, When a clock is wrong."

      - alert: WebhooksDiskLow
        expr: min(storage_disk_free_ratio and on (job, instance) instance:pylota_webhooks:recent) < 0.2
        for: 5m
        labels: { fault: service, severity: page }
        annotations:
          summary: "Under 20 % of the store's disk is free. Under 10 %, new events of the largest tenants are refused."
          fix: "Enlarge the disk, or shorten retention.events_days of the largest tenants. docs/operate/backups.md, storage."

      - alert: WebhooksRetentionBehind
        expr: >-
          max(retention_lag_ms and on (job, instance) instance:pylota_webhooks:recent
          unless on (job) job:store_outage:recent) > 6 * 3600 * 1000
        for: 1h
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "Retention is over six hours behind: old events stay stored, and the store grows."
          fix: "pylota-webhooks doctor names the tenants. If the lag falls, wait. docs/operate/backups.md, When retention falls behind."

      - alert: WebhooksQuotaNearlyFull
        expr: max(storage_fullest_quota_ratio and on (job, instance) instance:pylota_webhooks:recent) > 0.8
        for: 10m
        labels: { fault: sender, severity: ticket }
        annotations:
          summary: "A tenant has used over 80 % of its storage quota. At 100 % its new events are refused."
          fix: "pylota-webhooks doctor names it. Raise storage_quota_bytes, or shorten retention.events_days."

      # A paused, slow or recovering receiver gets its first attempts late. While receivers have incidents, the latency
      # alerts therefore also need a sign of delay in the service itself.
      - record: job:only_receivers_late:recent
        expr: >-
          max by (job) (max_over_time(webhook_incident_endpoints{fault="receiver"}[15m])
          and on (job, instance) instance:pylota_webhooks:recent) > 0
          unless on (job) ((max_over_time(webhook_incident_endpoints{fault="service"}[10m]) > 0
          or max_over_time(jobs_oldest_due_age_ms[10m]) > 10000
          or max_over_time(outbox_undispatched_oldest_age_ms[10m]) > 10000)
          and on (job, instance) instance:pylota_webhooks:recent)

      - alert: WebhooksLatencyP95
        expr: >-
          max by (event_class) (histogram_quantile(0.95,
          sum by (job, le, event_class) (rate(webhook_delivery_latency_ms_bucket{first_attempt="succeeded"}[10m])
          and on (job, instance) instance:pylota_webhooks:recent)) > 30000
          unless on (job) job:store_outage:recent
          unless on (job) job:only_receivers_late:recent)
        for: 10m
        labels: { fault: service, severity: page }
        annotations:
          summary: "p95 of delivery latency is over 30 s for {{ $labels.event_class }} events (inbound: received mail; other: all other events)."
          fix: "Check the backlog and the outbox first, then slow or rate-limited endpoints."

      - alert: WebhooksLatencyP99
        expr: >-
          max by (event_class) (histogram_quantile(0.99,
          sum by (job, le, event_class) (rate(webhook_delivery_latency_ms_bucket{first_attempt="succeeded"}[10m])
          and on (job, instance) instance:pylota_webhooks:recent)) > 120000
          unless on (job) job:store_outage:recent
          unless on (job) job:only_receivers_late:recent)
        for: 10m
        labels: { fault: service, severity: page }
        annotations:
          summary: "p99 of delivery latency is over 120 s for {{ $labels.event_class }} events (inbound: received mail; other: all other events)."
          fix: "Check the backlog and the outbox first, then slow or rate-limited endpoints."

      - alert: WebhooksFailing
        expr: >-
          max(sum by (job) (rate(webhook_attempts_total{result!="succeeded"}[15m]) and on (job, instance) instance:pylota_webhooks:recent)
          / sum by (job) (rate(webhook_attempts_total[15m]) and on (job, instance) instance:pylota_webhooks:recent) > 0.5
          and sum by (job) (rate(webhook_attempts_total[15m]) and on (job, instance) instance:pylota_webhooks:recent) > 0.1)
        for: 15m
        labels: { fault: receiver, severity: info }
        annotations:
          summary: "Over half of all attempts fail."
          fix: "Group attempts by result. dns, connect or tls at all endpoints points to your network, status_5xx at one endpoint to its receiver."

      # The next four fire on a single event. increase() misses one that precedes a process's first scrape, so each
      # also takes the counters of processes that started within its window.
      - alert: WebhooksSecretsDoNotOpen
        expr: >-
          sum((increase(webhook_attempts_total{result="secret_unavailable"}[10m]) > 0
          or webhook_attempts_total{result="secret_unavailable"} > 0
          and on (job, instance) time() - process_start_time_seconds < 600)
          and on (job, instance) instance:pylota_webhooks:recent)
        labels: { fault: service, severity: page }
        annotations:
          summary: "A signing secret cannot be decrypted with the master key."
          fix: "Set PM_MASTER_KEY to the key that encrypted it, and the new one as PM_MASTER_KEY_NEXT. See docs/operate/secrets.md, Rotate the master key."

      - alert: WebhooksDisabled
        expr: >-
          sum by (reason) ((increase(webhook_disabled_total[1h]) > 0
          or webhook_disabled_total > 0
          and on (job, instance) time() - process_start_time_seconds < 3600)
          and on (job, instance) instance:pylota_webhooks:recent)
        labels: { fault: receiver, severity: info }
        annotations:
          summary: "Endpoints were disabled ({{ $labels.reason }})."
          fix: "Tell their customers. Once a receiver is fixed, enable its endpoint and resend what it missed."

      - alert: WebhooksDying
        expr: >-
          sum((increase(webhook_dead_total[1h]) > 0
          or webhook_dead_total > 0
          and on (job, instance) time() - process_start_time_seconds < 3600)
          and on (job, instance) instance:pylota_webhooks:recent)
        labels: { fault: receiver, severity: info }
        annotations:
          summary: "Deliveries are dead: every attempt of their retry schedule failed."
          fix: "Resend them once the receiver is fixed, before retention deletes the events (30 days by default)."

      # Not confirmations: any customer's typo makes one fail.
      - alert: WebhooksAlertEmailsFailed
        expr: >-
          sum((increase(alert_emails_total{kind="alert",result="failed"}[1h]) > 0
          or alert_emails_total{kind="alert",result="failed"} > 0
          and on (job, instance) time() - process_start_time_seconds < 3600)
          and on (job, instance) instance:pylota_webhooks:recent)
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "E-mail alerts were given up: the SMTP server rejected them, or did not take them for 3 days."
          fix: "The log lines alert_email_failed name the endpoint and the reason. See docs/guides/email-alerts.md, Troubleshoot missing e-mails."

      - alert: WebhooksAlertEmailsDeferred
        expr: >-
          sum(sum by (job) (increase(alert_emails_total{result="deferred"}[10m]) and on (job, instance) instance:pylota_webhooks:recent) > 0
          unless sum by (job) (increase(alert_emails_total{result="sent"}[10m]) and on (job, instance) instance:pylota_webhooks:recent) > 0)
        for: 30m
        labels: { fault: service, severity: ticket }
        annotations:
          summary: "The SMTP server has taken no e-mail for 30 minutes, and some wait."
          fix: "pylota-webhooks doctor checks the server and the login. The log lines alert_email_deferred name the reason."

      - alert: WebhooksGuard
        expr: max(sum by (job) (increase(webhook_ssrf_blocked_total[15m]) and on (job, instance) instance:pylota_webhooks:recent)) > 10
        labels: { fault: receiver, severity: ticket }
        annotations:
          summary: "The SSRF guard blocks many attempts: endpoints resolve to addresses that are not public."
          fix: "Find the endpoints by the error ssrf_blocked in their delivery logs, and disable hostile ones."

      - alert: WebhooksApiErrors
        expr: >-
          max(sum by (job) (rate(http_requests_total{status="5xx"}[5m]) and on (job, instance) instance:pylota_webhooks:recent)
          / sum by (job) (rate(http_requests_total[5m]) and on (job, instance) instance:pylota_webhooks:recent) > 0.01
          unless on (job) job:store_outage:recent)
        for: 5m
        labels: { fault: service, severity: page }
        annotations:
          summary: "Over 1 % of API requests end with 5xx."
          fix: "The log lines http_failed name the route and the error's class."
