/** Every migration, in the order in which they run. A new one goes at the end, and needs an unreleased store version. */
import { packEvents } from "./format_2/pack_events.ts";
import { indexAudit } from "./format_8/index_audit.ts";
import { indexFailures } from "./format_8/index_failures.ts";
import { moveRequestKeys } from "./format_8/move_request_keys.ts";
import { queueJobs } from "./format_8/queue_jobs.ts";
import { sealUrls } from "./format_8/seal_urls.ts";
import { indexTroubles } from "./format_9/index_troubles.ts";
import { setBackgroundFlags } from "./background_flags.ts";
import type { Migration } from "./runner.ts";
import { rewriteTransformations } from "./transformations/migration.ts";

export const MIGRATIONS: readonly Migration<unknown>[] = [
  queueJobs,
  packEvents,
  sealUrls,
  indexFailures,
  indexAudit,
  indexTroubles,
  setBackgroundFlags,
  moveRequestKeys,
  rewriteTransformations,
];
