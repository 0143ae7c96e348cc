import assert from "node:assert/strict";
import { settingsOf } from "../../actors/accounts/endpoints/settings/plain.ts";

Deno.test("endpoint settings: what is given counts, null takes away, what is not given stays", () => {
  const old = { description: "old" };
  assert.equal(settingsOf({ description: "new" }, old).description, "new");
  assert.equal(settingsOf({ description: null }, old).description, null);
  assert.equal(settingsOf({}, old).description, "old");
  assert.equal(settingsOf({}).description, null);
});
