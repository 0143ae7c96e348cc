/** The service for a test of its exports: a request to `/sweep` does what the schedule does every minute. */
import { stopOnSignal } from "../../lib/runtime/process_end.ts";
import { startServer } from "../../main.ts";
import { loadConfig } from "../../runtimes/deno/config.ts";
import { denoProcess } from "../../runtimes/deno/process.ts";
import { noNames } from "../support/no_names.ts";

const server = await startServer(loadConfig(), {
  host: { resolver: noNames },
  before: (request) =>
    new URL(request.url).pathname === "/sweep" ? server.sweep().then(() => new Response()) : null,
});
stopOnSignal(server, denoProcess);
