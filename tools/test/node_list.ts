/**
 * What `deno task test:node` runs besides the `x_node_test.ts` files. These files also run on Deno, in their own tier.
 * An entry is a test file, or a folder with a closing slash for its files that are not in the long tier.
 *
 * A file that imports `node:test` runs inside Node, so neither it nor its imports may use a `Deno` API. Any other file
 * runs in Deno, and starts the service on Node (`TEST_RUNTIME=node`).
 */
export const ON_NODE: readonly string[] = [
  // Guard, DNS, dialer, TLS
  "tests/lib/http/answers_test.ts",
  "tests/lib/http/dialer_test.ts",
  "tests/lib/http/dialer_idle_test.ts",
  "tests/lib/http/dialer_sessions_test.ts",
  "tests/lib/http/dialer_fetch_test.ts",
  "tests/lib/http/guard_test.ts",
  "tests/lib/http/hostile_receivers_test.ts",
  "tests/lib/http/inspected_test.ts",
  "tests/lib/http/network/fallback_test.ts",
  "tests/lib/http/network/resolver_faults_test.ts",
  "tests/lib/http/no_redirects_and_caps_test.ts",
  "tests/lib/http/own_tls_test.ts",
  "tests/lib/http/proxy_test.ts",
  "tests/lib/http/resolver_test.ts",
  "tests/lib/http/resolver_cache_test.ts",
  "tests/lib/http/response/causes_test.ts",
  "tests/lib/http/response/property_test.ts",
  "tests/lib/http/response/untidy_test.ts",
  "tests/lib/http/mutual_tls/dialer_test.ts",
  "tests/lib/http/mutual_tls/input_test.ts",
  "tests/lib/http/mutual_tls/routes_test.ts",
  "tests/lib/http/ssrf/corpus_test.ts",
  "tests/lib/http/auth/token_url_test.ts",
  "tests/lib/http/auth/long_response_test.ts",
  "tests/lib/http/ssrf/two_guards_test.ts",
  "tests/lib/http/ssrf/url_rules_test.ts",
  "tests/lib/http/ssrf/networks_test.ts",

  // Sandbox and threads
  "tests/lib/runtime/sandbox/language/",
  "tests/lib/runtime/sandbox/sandbox_test.ts",
  "tests/lib/runtime/sandbox/sandbox_system_test.ts",
  "tests/lib/runtime/side_work_system_test.ts",
  "tests/lib/runtime/budget_test.ts",
  "tests/lib/runtime/run_within_test.ts",
  "tests/actors/mail/hostile_mails_system_test.ts",
  // HTTP server
  "tests/runtimes/shared/deadlines_system_test.ts",
  "tests/lib/listen/event_shortcut_test.ts",
  "tests/runtimes/shared/http_server_test.ts",
  "tests/lib/listen/service_test.ts",
  "tests/runtimes/shared/streaming_test.ts",
  "tests/runtimes/shared/unread_body_test.ts",

  // Stores
  "tests/lib/store/conformance/v8_values_test.ts",
  "tests/lib/store/events/zstd_test.ts",
  // PostgreSQL client
  "tests/lib/postgres/sockets_test.ts",
  "tests/lib/postgres/hostile_test.ts",
  "tests/lib/postgres/connection_system_test.ts",
  "tests/lib/postgres/faults_system_test.ts",

  // The contract
  "tests/e2e/contract/",

  // E-mail alerts and PostgreSQL URLs
  "tests/actors/alerts/smtp_test.ts",
  "tests/actors/alerts/crash_system_test.ts",
  "tests/lib/postgres/urls/beside_psql_system_test.ts",

  // Faults
  "tests/e2e/process/failover/kill_test.ts",
  "tests/e2e/process/failover/kill_system_test.ts",
  "tests/e2e/process/disk/",
  "tests/lib/store/damage/file_system_test.ts",
  "tests/lib/http/internal_targets/django_system_test.ts",
  "tests/lib/http/internal_targets/production_system_test.ts",
  "tests/lib/http/network/network_system_test.ts",
  "tests/lib/listen/files_system_test.ts",

  // Start and stop
  "tests/e2e/process/hanging/",
  "tests/e2e/process/log_system_test.ts",
  "tests/lib/runtime/spans_system_test.ts",
  "tests/lib/runtime/exported_metrics_system_test.ts",
  "tests/e2e/process/start/egress_system_test.ts",
  "tests/e2e/process/start/idle_timeout_system_test.ts",
  "tests/e2e/process/start/store_away_system_test.ts",

  // Commands
  "tests/cli/dev/dev_system_test.ts",
  "tests/routes/api/export/command_system_test.ts",
  "tests/cli/commands/api_system_test.ts",
  "tests/cli/command_system_test.ts",
  "tests/cli/import/command_system_test.ts",
  "tests/cli/commands/store_system_test.ts",

  // The whole service
  "tests/lib/http/auth/provider_system_test.ts",
  "tests/lib/destinations/aws/servers_system_test.ts",
  "tests/lib/postgres/transports_system_test.ts",
  "tests/lib/postgres/urls/commands_system_test.ts",
  "tests/e2e/process/black_box_contract_system_test.ts",
  "tests/e2e/process/console_system_test.ts",
  "tests/actors/delivery/transform/time_zone_system_test.ts",
  "tests/e2e/process/hostile_mail_system_test.ts",
  "tests/routes/svix/event_types/import_system_test.ts",
  "tests/routes/svix/sdks/sdks_system_test.ts",
  "tests/e2e/process/outbox_system_test.ts",
  "tests/e2e/process/pooler_system_test.ts",
  "tests/lib/http/mutual_tls/nginx_system_test.ts",
  "tests/routes/server/public_url/nginx_system_test.ts",
];
