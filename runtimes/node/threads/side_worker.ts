/** The file of the side thread (`lib/runtime/workers/side_work.ts`). */
import { SIDE_JOBS } from "../../../actors/side_jobs.ts";
import { serveSideWork } from "./serve_side_work.ts";

serveSideWork(SIDE_JOBS);
