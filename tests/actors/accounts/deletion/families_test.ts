/** Whoever adds a family of rows has to decide what the deletion of a tenant does with it. */
import assert from "node:assert/strict";

const DECIDED = {
  "removed by actors/accounts/deletion/":
    `alert_history alert_notice alert_queue alert_recipients source source_activity source_named source_refusing
    attempt audit audit_detail audit_endpoint built_in_use cancellation catch_up certificates day delayed dlq domain_name duplicates endpoint endpoint_count endpoint_deleted
    endpoint_named endpoint_of erasing ev ev_alias ev_chunk ev_deleted ev_expiry ev_given ev_id ev_message ev_partner ev_pending ev_tenant
    event_type event_type_chunk exchange exchange_of given_up trouble health hour idem idem_chunk idem_part job job_wake key key_id key_of
    last_request line mail_address missed missing_forms notification notify notify_due notify_pref orders output past_url own owner_of owners pair
    parked payload_erasure place portal_link recovering recovery recovery_page rejections replay_run replays req retire_due seq session superseded tenant
    tenant_external tenant_of tenant_purge tenant_purge_endpoint tenant_purge_scan tenant_slug transformation usage
    count_day tenant_lower_case incident_begun incident_resolved
    failure undelivered oauth_token incident evidence retention`,
  "stays, or expires by itself":
    "alert_limit count_journal count_usage tenant_deleted_name count_top ev_erased ev_request ev_staged import_record loss outbox_withdrawal repair_recheck sequence_hole source_body tenant_deletion",
  "holds only hashes and keys, until its batch is rebuilt": "search search_batch search_state",
  "belongs to no tenant":
    `backlog_sample branding endpoints_revision ev_platform instance lines_revision local_secrets master_rotation
    count_rollup count_writer last_import ordering outbox outbox_receipts outbox_withdrawals partner payload_versions portal_options probe repair repair_fence schema sign_in tenant_deletions_used witness`,
};

Deno.test("deletion: every family of rows is removed with its tenant, or is known to stay", async () => {
  const folder = new URL("../../../../lib/store/rows/", import.meta.url), families = new Set<string>();
  for await (const { name } of Deno.readDir(folder)) {
    const source = await Deno.readTextFile(new URL(name, folder));
    for (const [, family] of source.matchAll(/=>\s*\[\s*"([a-z_]+)"/g)) families.add(family!);
  }
  assert.deepEqual([...families].sort(), Object.values(DECIDED).join(" ").split(/\s+/).sort());
});
