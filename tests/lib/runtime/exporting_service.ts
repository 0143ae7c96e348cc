/** The service for a test of its exports: a request to `/sweep` does what the schedule does every minute. */
import { stopOnSignal } from "../../../lib/runtime/process_end.ts";
import { startFixtureService } from "./fixture_service.ts";

const { host, server } = await startFixtureService({
  before: (request): Promise<Response> | null =>
    new URL(request.url).pathname === "/sweep" ? server.sweep().then(() => new Response()) : null,
});
stopOnSignal(server, host.process);
