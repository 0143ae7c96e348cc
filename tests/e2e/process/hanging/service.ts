/**
 * The service, with two paths that nobody else should have: `/loop` never returns, and `/hang` makes its stop hang. So does a store
 * that does not answer.
 */
import { stopOnSignal } from "../../../../lib/runtime/process_end.ts";
import { startFixtureService } from "../../../lib/runtime/fixture_service.ts";

let hangs = false;

const { host, server } = await startFixtureService({
  before(request) {
    const { pathname } = new URL(request.url);
    if (pathname === "/loop") {
      console.log("looping");
      for (;;);
    }
    if (pathname !== "/hang") return null;
    hangs = true;
    return new Response();
  },
});
stopOnSignal(
  { ...server, stopMs: 100, stop: () => hangs ? new Promise(() => {}) : server.stop() },
  host.process,
);
