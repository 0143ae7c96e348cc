/** A test delivery shows what the receiver answered, also when that comes after its status. */
import assert from "node:assert/strict";
import { attempts } from "../../support/rows.ts";
import { refused } from "../../support/network.ts";
import { world } from "../../support/world.ts";

const URL = "https://hooks.example.com/in";

Deno.test("test delivery: it waits for the answer's text, which is shown and not recorded", () =>
  world(async (w) => {
    const { id } = await w.endpoint(await w.tenant(), URL);
    const text = new TextEncoder().encode("thank you");
    const cases = [
      [200, Promise.resolve(text), "thank you"],
      [400, text, "thank you"],
      [204, new Uint8Array(0), ""],
    ] as const;
    for (const [status, body, answer] of cases) {
      w.net.at(URL, { kind: "response", status, retryAfter: null, body });
      const tested = await w.done(w.first.system.deliveries.test(id));
      assert.deepEqual([tested.row.http_status, tested.answer], [status, answer]);
    }
    w.net.at(URL, refused);
    assert.equal((await w.done(w.first.system.deliveries.test(id))).answer, null);
    assert.ok(!JSON.stringify(await attempts(w, id)).includes("thank you"));
  }));
