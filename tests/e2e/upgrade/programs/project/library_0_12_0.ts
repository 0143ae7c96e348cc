import assert from "node:assert/strict";
import "./library_0_11_0.ts";
import { sign, type Verified, verify } from "./mod.ts";

const secret = `whsec_${btoa("s".repeat(32))}`, headers = { ...sign(secret, { id: "evt_2", body: "{}" }) };
const verified: Verified<"v1" | "v2a"> = verify(secret, headers, "{}", {
  endpointId: `whk_${"0".repeat(26)}`,
});
assert.equal(verified.id, "evt_2");
