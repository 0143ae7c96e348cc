/** Every migration, by the name of its background task. The service passes the list to `makeSystem`. */
import type { Migrations } from "../actors/chores.ts";
import { indexAudit } from "./format_8/index_audit.ts";
import { indexFailures } from "./format_8/index_failures.ts";
import { queueJobs } from "./format_8/queue_jobs.ts";
import { sealUrls } from "./format_8/seal_urls.ts";
import { migrate } from "./runner.ts";
import { indexTroubles } from "./format_9/index_troubles.ts";

export const MIGRATIONS: Migrations = {
  failure_index: (d, run) => migrate(indexFailures, d, run),
  old_jobs: (d, run) => migrate(queueJobs, d, run),
  chat_urls: (d, run) => migrate(sealUrls, d, run),
  audit_index: (d, run) => migrate(indexAudit, d, run),
  trouble_index: (d, run) => migrate(indexTroubles, d, run),
};
