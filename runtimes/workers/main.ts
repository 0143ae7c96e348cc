/**
 * The entry on Cloudflare Workers. The Worker itself passes requests on to the one engine.
 *
 * Cloudflare gives a Worker one second to start, and a request 30. So this file imports little, and the service is
 * evaluated at the engine's first request or alarm.
 */
import type * as loaded from "./engine/engine.ts";
import { engineOf, REVIVE_URL } from "./placement.ts";
import type { Env, ObjectState } from "./platform.ts";
import { answerProbe } from "./probe.ts";

export { Sender } from "./sending/sender.ts";

export class Engine {
  readonly #engine: Promise<loaded.Engine>;

  constructor(state: ObjectState, env: Env) {
    this.#engine = import("./engine/engine.ts").then(({ Engine }) => new Engine(state, env));
  }

  async fetch(request: Request): Promise<Response> {
    return await (await this.#engine).fetch(request);
  }

  async alarm(): Promise<void> {
    await (await this.#engine).alarm();
  }
}

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    try {
      return await answerProbe(request, env) ?? await engineOf(env).fetch(request);
    } catch (error) {
      return (await import("./engine/messages.ts")).engineUnavailable(error);
    }
  },
  async scheduled(_controller: unknown, env: Env): Promise<void> {
    await engineOf(env).fetch(REVIVE_URL);
  },
};
