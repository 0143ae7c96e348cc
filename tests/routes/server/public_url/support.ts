/** A service under a base path, in this process, on a simulated store and network. */
import assert from "node:assert/strict";
import { mintKey } from "../../../../lib/api_key_text.ts";
import { realRandom } from "../../../../lib/runtime/ports.ts";
import { parseSettings } from "../../../../lib/settings/config.ts";
import { createService, type Service } from "../../../../service/create_service.ts";
import { Visitor } from "../../console/support.ts";
import type { Json } from "../../../e2e/process/support/api.ts";
import { portableHost } from "../../../service/portable_host.ts";
import { within } from "../../../support/within.ts";

export const ORIGIN = "https://example.com:8443", BASE = `${ORIGIN}/hooks`;
export const KEY: string = mintKey("test", realRandom).text;

export interface Site extends AsyncDisposable {
  service: Service;
  /** Not signed in. Its requests arrive as from nginx: without TLS, and with the upstream's host. */
  visitor(): Visitor;
  call(method: string, path: string, body: unknown): Promise<Json>;
}

export async function startSite(): Promise<Site> {
  const env = {
    PM_PUBLIC_URL: BASE,
    PM_FIRST_KEY: KEY,
    PM_SVIX_API: "on",
    PM_LOG: "off",
    PM_REQUESTS_PER_MINUTE: "0",
  };
  const { host } = portableHost(env), service = await createService(host, parseSettings(env, host));
  const fetch = (request: Request): Promise<Response> => within(request.url, service.fetch(request));
  const visitor = (): Visitor => new Visitor({ fetch }, "http://127.0.0.1:8000");
  return {
    service,
    visitor,
    async call(method, path, body) {
      const headers = { authorization: `Bearer ${KEY}`, "content-type": "application/json" };
      const { status, text } = await visitor().send(method, path, headers, JSON.stringify(body));
      assert.ok(status < 300, text);
      return JSON.parse(text);
    },
    [Symbol.asyncDispose]: () => within("the service stops", service.stop()),
  };
}
