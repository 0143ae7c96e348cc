import assert from "node:assert/strict";
import { InvariantError } from "../../../lib/errors.ts";
import { assetUrl } from "../../../lib/runtime/assets.ts";

Deno.test("assets: no name leaves the folder", () => {
  const folder = "file:///app/assets/";
  assert.equal(assetUrl("clients/pylota-0.4.0.tgz", folder).href, `${folder}clients/pylota-0.4.0.tgz`);
  for (const name of ["../a", "a/../../b", "/a", "a/%2e%2e/%2e%2e/b", "a\\..\\..\\b", "file:/a", ""]) {
    assert.throws(() => assetUrl(name, folder), InvariantError, name);
  }
});
