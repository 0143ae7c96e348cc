/** OAuth2 tokens and header names in the real workerd. */
import { checkStrictReceiver } from "../../lib/http/auth/receiver_scenario.ts";
import { startOnWorkers } from "./support/service.ts";

Deno.test("workers: a token is renewed after a 403 and outlives the engine, and headers keep their spelling", () =>
  checkStrictReceiver(startOnWorkers));
