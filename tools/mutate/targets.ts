/** The files that are mutated, each with the fast tests that must notice. */

export interface Target {
  file: string;
  /** They run in this order until one fails, so the quickest comes first. */
  tests: readonly string[];
  /** Files that are slow to load. They run only for a mutant that has passed `tests`. */
  slowTests?: readonly string[];
}

const GUARD = "tests/lib/http/ssrf/two_guards_test.ts";

export const TARGETS: readonly Target[] = [
  {
    file: "lib/http/ssrf/address.ts",
    tests: ["tests/lib/http/ssrf/ranges_test.ts"],
    slowTests: ["tests/lib/http/ssrf/networks_test.ts", GUARD],
  },
  { file: "lib/http/ssrf/ranges.ts", tests: ["tests/lib/http/ssrf/ranges_test.ts", GUARD] },
  {
    file: "lib/http/ssrf/url.ts",
    tests: [
      "tests/lib/http/ssrf/url_constants_test.ts",
      "tests/lib/http/ssrf/url_rules_test.ts",
    ],
    slowTests: ["tests/lib/http/ssrf/way_out_test.ts", GUARD],
  },
  {
    file: "actors/delivery/attempts/retry_schedule.ts",
    tests: [
      "tests/actors/delivery/attempts/schedule_test.ts",
      "tests/actors/delivery/attempts/schedule_rounding_test.ts",
    ],
  },
  {
    file: "lib/signing/signing.ts",
    tests: [
      "tests/lib/signing/signing_test.ts",
    ],
    slowTests: [
      "tests/lib/signing/signature_header_test.ts",
      "tests/lib/signing/v1a_test.ts",
      "tests/lib/signing/standard_webhooks/v2a_test.ts",
    ],
  },
  { file: "lib/events/match.ts", tests: ["tests/lib/events/match_test.ts"] },
  { file: "actors/accounts/model/reach.ts", tests: ["tests/actors/accounts/reach_test.ts"] },
  {
    file: "lib/store/jobs/jobs.ts",
    tests: ["tests/lib/store/jobs_test.ts"],
  },
  {
    file: "actors/delivery/scheduling/merge_jobs.ts",
    tests: ["tests/actors/delivery/scheduling/pump/merge_jobs_test.ts"],
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    tests: [
      "tests/actors/delivery/scheduling/pump/rounds_test.ts",
      "tests/actors/delivery/scheduling/pump/pump_test.ts",
    ],
  },
  { file: "routes/server/auth.ts", tests: ["tests/routes/api/requests/callers_test.ts"] },
  { file: "routes/server/scope.ts", tests: ["tests/routes/api/requests/scope_test.ts"] },
  {
    file: "actors/accounts/key_cache.ts",
    tests: ["tests/routes/api/requests/callers_test.ts", "tests/actors/accounts/last_known_keys_test.ts"],
  },
  { file: "actors/accounts/tenants/in_reach.ts", tests: ["tests/routes/api/requests/scope_test.ts"] },
];
