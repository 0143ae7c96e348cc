/**
 * What `deno task test:node` runs besides the `x_node_test.ts` files. These files also run on Deno, in their own tier.
 * An entry is a test file, or a folder with a closing slash for its files that are not in the long tier.
 */

/** They run inside each Node version. They use `node:test` and no `Deno` API, and so does what they import. */
export const IN_PROCESS: readonly string[] = [
  // Guard, DNS, dialer, TLS
  "tests/http/answers_test.ts",
  "tests/http/dialer_test.ts",
  "tests/http/dialer_idle_test.ts",
  "tests/http/dialer_sessions_test.ts",
  "tests/http/dialer_fetch_test.ts",
  "tests/http/guard_test.ts",
  "tests/http/hostile_receivers_test.ts",
  "tests/http/inspected_test.ts",
  "tests/http/network/fallback_test.ts",
  "tests/http/network/resolver_faults_test.ts",
  "tests/http/no_redirects_and_caps_test.ts",
  "tests/http/own_tls_test.ts",
  "tests/http/proxy_test.ts",
  "tests/http/resolver_test.ts",
  "tests/http/resolver_cache_test.ts",
  "tests/http/response/causes_test.ts",
  "tests/http/response/property_test.ts",
  "tests/http/response/untidy_test.ts",
  "tests/mutual_tls/dialer_test.ts",
  "tests/mutual_tls/input_test.ts",
  "tests/mutual_tls/routes_test.ts",
  "tests/http/ssrf/corpus_test.ts",
  "tests/auth/token_url_test.ts",
  "tests/auth/long_response_test.ts",
  "tests/http/ssrf/two_guards_test.ts",
  "tests/http/ssrf/url_rules_test.ts",
  "tests/http/ssrf/networks_test.ts",

  // Sandbox and threads
  "tests/transformations/language/",
  "tests/transformations/sandbox_test.ts",
  "tests/transformations/sandbox_system_test.ts",
  "tests/runtime/side_work_system_test.ts",
  "tests/runtime/budget_test.ts",
  "tests/runtime/run_within_test.ts",
  "tests/mail/hostile_mails_system_test.ts",
  // HTTP server
  "tests/listen/deadlines_system_test.ts",
  "tests/listen/event_shortcut_test.ts",
  "tests/listen/http_server_test.ts",
  "tests/listen/service_test.ts",
  "tests/listen/streaming_test.ts",
  "tests/listen/unread_body_test.ts",

  // Stores
  "tests/store/conformance/v8_values_test.ts",
  "tests/store/events/zstd_test.ts",
  // PostgreSQL client
  "tests/postgres/sockets_test.ts",
  "tests/postgres/hostile_test.ts",
  "tests/postgres/connection_system_test.ts",
  "tests/postgres/faults_system_test.ts",
];

/** They run in Deno and start the service on each Node version (`TEST_RUNTIME=node`). */
export const ON_EVERY_NODE: readonly string[] = [
  "tests/contract/",
  "tests/process/failover/kill_test.ts",
];

/** On the newest Node version alone: inside it if they use `node:test`, else as above. */
export const ON_NEWEST_NODE: readonly string[] = [
  "tests/alerts/smtp_test.ts",
  "tests/alerts/crash_system_test.ts",
  "tests/postgres/urls/beside_psql_system_test.ts",

  // Faults
  "tests/process/failover/kill_system_test.ts",
  "tests/process/disk/",
  "tests/damage/file_system_test.ts",
  "tests/http/network/network_system_test.ts",
  "tests/listen/files_system_test.ts",

  // Start and stop
  "tests/process/hanging/",
  "tests/process/log_system_test.ts",
  "tests/runtime/spans_system_test.ts",
  "tests/runtime/exported_metrics_system_test.ts",
  "tests/process/start/egress_system_test.ts",
  "tests/process/start/idle_timeout_system_test.ts",
  "tests/process/start/store_away_system_test.ts",

  // Commands
  "tests/process/dev_system_test.ts",
  "tests/export/command_system_test.ts",
  "tests/pmail/api_system_test.ts",
  "tests/pmail/command_system_test.ts",
  "tests/pmail/import/command_system_test.ts",
  "tests/pmail/store_system_test.ts",

  // The whole service
  "tests/auth/provider_system_test.ts",
  "tests/destinations/aws/servers_system_test.ts",
  "tests/postgres/transports_system_test.ts",
  "tests/postgres/urls/commands_system_test.ts",
  "tests/process/black_box_contract_system_test.ts",
  "tests/process/console_system_test.ts",
  "tests/transformations/time_zone_system_test.ts",
  "tests/process/hostile_mail_system_test.ts",
  "tests/svix/event_types/import_system_test.ts",
  "tests/svix/sdks/sdks_system_test.ts",
  "tests/process/outbox_system_test.ts",
  "tests/process/pooler_system_test.ts",
  "tests/mutual_tls/nginx_system_test.ts",
  "tests/public_url/nginx_system_test.ts",
];
