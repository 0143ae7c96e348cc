/** The entry on Cloudflare Workers. The Worker itself only passes requests on to the one engine. */
import { faultOf } from "../../routes/server/errors.ts";
import { Engine, errorLog, REVIVE_URL } from "./engine/engine.ts";
import { unavailable } from "./engine/messages.ts";
import type { Env } from "./platform.ts";
import { Sender } from "./sending/sender.ts";

export { Engine, Sender };

/** The name is part of the store's identity: another one is a new, empty store. */
const engineOf = ({ ENGINE }: Env): ReturnType<Env["ENGINE"]["getByName"]> => ENGINE.getByName("engine");

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    try {
      return await engineOf(env).fetch(request);
    } catch (error) {
      const reason = (error as { overloaded?: boolean }).overloaded ? "overloaded" : "restarted";
      errorLog.error("engine_unavailable", { reason, ...faultOf(error) });
      return unavailable(
        "Cannot complete the request: the engine was restarted or is overloaded.",
        "Send it again with the same Idempotency-Key. It may have been applied.",
      );
    }
  },
  async scheduled(_controller: unknown, env: Env): Promise<void> {
    await engineOf(env).fetch(REVIVE_URL);
  },
};
