/**
 * Every job that may run in the side thread (`lib/runtime/workers/side_work.ts`). Only that thread imports this file,
 * for it replaces the global `Blob`.
 */
import "./mail/message/ready_blob.ts";
import { mailJobs } from "./mail/message/jobs.ts";
import { readOpenApi } from "./event_types/openapi/read_openapi.ts";

export const SIDE_JOBS = [...mailJobs, readOpenApi];
