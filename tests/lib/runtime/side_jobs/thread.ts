/** A side thread of this runtime that knows the jobs of `jobs.ts`. */
import { pathToFileURL } from "node:url";
import type { StartThread } from "../../../../lib/runtime/workers/thread.ts";
import type { Threads } from "../../../../service/host.ts";
import { importOnDeno, ROOT, RUNTIME } from "../../../support/runtime.ts";

type DenoThreads = { workerOf<Order, Answer>(module: URL): StartThread<Order, Answer> };

export const startJobsThread: Threads["sideWork"] = RUNTIME === "deno"
  ? (await importOnDeno<DenoThreads>("runtimes/deno/threads/threads.ts"))
    .workerOf(pathToFileURL(`${ROOT}tests/lib/runtime/side_jobs/deno_jobs_worker.ts`))
  : (await import("../../../../runtimes/node/threads/threads.ts"))
    .sideWorkIn(new URL("./node_jobs_worker.ts", import.meta.url));
