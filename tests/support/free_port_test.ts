import assert from "node:assert/strict";
import { freePort } from "./free_port.ts";

Deno.test("ports: none is given twice, though nothing listens on it yet", () => {
  // By chance alone 300 of 10,000 would have four pairs.
  assert.equal(new Set(Array.from({ length: 300 }, freePort)).size, 300);
});
