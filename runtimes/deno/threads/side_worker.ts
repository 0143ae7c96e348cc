/** The file of the side thread (`lib/runtime/workers/side_work.ts`). */
import process from "node:process";
import { SIDE_JOBS } from "../../../actors/side_jobs.ts";
import { serveSideWork } from "./serve_side_work.ts";

// The YAML library looks for debug variables, and this thread may read none.
process.env = {};

serveSideWork(SIDE_JOBS);
