/** The cause of a failure reaches the delivery log, beside the error code that programs know. */
import assert from "node:assert/strict";
import { failure } from "../../../lib/http/dial_result.ts";
import { scene, URL } from "../../actors/delivery/transform/support.ts";

Deno.test(
  "the API shows the cause and its explanation, of a delivery and of a test",
  scene(async ({ w, tenant, base, call }) => {
    w.net.at(URL, () => failure("connect", "UND_ERR_SOCKET", "closed_without_response"));
    await w.done(w.append(tenant));
    const { data: [delivery] } = await call("GET", `${base}/deliveries`);
    for (const { error, cause, explanation } of [delivery, await w.done(call("POST", `${base}/test`))]) {
      assert.deepEqual([error, cause], ["connect", "closed_without_response"]);
      assert.match(explanation, /^The request was sent/);
    }
    w.net.at(URL, 204);
    const { cause, explanation } = await w.done(call("POST", `${base}/test`));
    assert.deepEqual([cause, explanation], [null, null]);
  }),
);
