/** How long opened secrets are used. */
import assert from "node:assert/strict";
import { makeSecrets } from "../../../actors/delivery/endpoints/secrets.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { world } from "../../support/world.ts";

Deno.test("secrets: one that was opened is used for a minute, and then opened anew", () =>
  world(async (w) => {
    const row = await w.endpoint(await w.tenant(), "https://hooks.example.com/in"),
      { sealer } = w.first.system;
    let opened = 0;
    const secrets = makeSecrets((sealed, aad) => (opened++, sealer.open(sealed, aad)), () => {});
    const table: [reason: string, after: number, opened: number][] = [
      ["the first attempt", 0, 1],
      ["within the minute", MINUTE_MS - 1, 1],
      ["the minute is over", MINUTE_MS, 2],
      ["the clock went back", 0, 3],
    ];
    for (const [reason, after, count] of table) {
      await secrets.of(row, w.now() + after);
      assert.equal(opened, count, reason);
    }
  }));
