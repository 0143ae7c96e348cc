/** What must happen at least once in a batch of seeds. What never happened was not tested. */
import { MOODS } from "./acts.ts";
import { STEP_KINDS } from "./script.ts";

const acts = [...new Set(Object.values(MOODS).flatMap((mood) => Object.keys(mood)))];

export const SOMETIMES: readonly string[] = [
  ...[
    "conflict",
    "throw_before",
    "throw_after",
    "throw_late",
    "read_throws",
    "slow",
    "crash_before",
    "crash_after",
    "sent_again",
    "overtaken",
    "unanswered",
  ],
  ...["blackholed", "disconnected", "lost_events", "liveness_checked", "http_409", "http_503"],
  ...["outbox_failed", "outbox_send_failed", "outbox_requeued", "outbox_lease_expired", "emitted_id_kept"],
  "outbox_turn_extended",
  ...["code_made", "code_failed", "code_busy", "received_transformed", "output_replaced", "ended_skipped"],
  ...["throttled", "throttle_ended", "throttle_lifted", "sent_at_a_slow_rate", "attempt_made_up"],
  ...["bell_dropped", "bell_repeated", "doorbell", "cron_missed", "swept"],
  ...["killed", "stopped", "start_failed", "poisoned", "sequences_jumped"],
  ...acts.map((act) => `net_${act}`),
  ...STEP_KINDS.map((kind) => `step_${kind}`),
  ...["attempt_succeeded", "attempt_failed", "attempt_dead"],
  ...[
    "timeout",
    "dns",
    "tls",
    "connect",
    "redirect",
    "status_4xx",
    "status_410",
    "status_5xx",
    "ssrf_blocked",
  ]
    .map((error) => `error_${error}`),
  ...["secret_unavailable", "event_unavailable", "endpoint_disabled", "cancelled"].map((error) =>
    `error_${error}`
  ),
  ...["ended_delivered", "ended_dead", "ended_parked", "ended_dropped", "ended_early"],
  ...["ended_cancelled", "ended_missed", "missed", "cancelled_early"],
  ...[
    "sent_in_order",
    "sent_behind_replay",
    "seen_out_of_order",
    "skipped_waits",
    "skipped_out",
    "skipped_stopped",
  ],
  ...["retried_by_own_schedule", "dead_by_own_schedule", "service_schedule_obeyed"],
  ...["schedule_shortened_mid_run", "attempt_beyond_the_default"],
  ...["succeeded_by_own_status", "succeeded_by_own_timeout", "timed_out_early"],
  ...["catch_up_by_recovery", "catch_up_by_manual", "catch_up_stopped", "catch_up_resumed"],
  ...["early_attempt_succeeded", "early_attempt_failed", "caught_up_in_drill", "killed_in_catch_up"],
  ...["probe_succeeded", "probe_failed"],
  ...["told_failing", "told_recovered", "told_disabled", "told_deliveries_dead"],
  ...["disabled_gone", "disabled_failing", "endpoint_deleted", "handed_over", "recovered", "redriven"],
  ...[
    "acknowledged",
    "append_unknown",
    "duplicate_append",
    "id_given_by_two_owners",
    "event_without_owner",
    "replayed",
    "to_recover",
    "recovered_by_one",
    "recovery_stopped",
    "recovery_paused",
    "recovery_cancelled",
    "filter_slow",
    "replay_after_attempts",
  ],
  ...[
    "recorded_alone",
    "recorded_in_a_block",
    "recorded_in_a_late_block",
    "recorded_by_pointers",
    "recorded_under_a_replay",
  ],
  ...["claim", "deliver", "fan_out", "heartbeat", "open", "pump", "record", "secret", "sweep", "give_back"]
    .map((what) => `fault_in_${what}`),
  ...["one", "all", "database"].flatMap((whose) => [`clock_of_${whose}_ahead`, `clock_of_${whose}_behind`]),
  "clock_step_across_restart",
  "row_damaged",
];

/**
 * Those that fewer than 1 seed in 100 reaches. Any change to the order of commits gives the seeds other traces, so 500
 * seeds would miss one of them by chance. A run of 2,000 requires them.
 */
export const RARE: readonly string[] = [
  "ended_early",
  "disabled_failing",
  "recovery_stopped",
  "fault_in_give_back",
  "outbox_lease_expired",
];
