/** Node hands out small buffers from a shared pool, uncleared. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { v1Signer } from "../../../lib/signing/signing.ts";

test("signing: no part of the padded secret stays in the buffer pool", () => {
  const secret = Uint8Array.from({ length: 64 }, (_, i) => 255 - 3 * i), sign = v1Signer(secret);
  const padded = secret.map((byte) => byte ^ 0x36);
  for (let i = 0; i < 3; i++) { // one of them may start a new pool
    sign("evt_1", 1, new Uint8Array(2));
    const pool = Buffer.from(Buffer.allocUnsafe(1).buffer);
    assert.ok(!pool.includes(padded.subarray(0, 16)) && !pool.includes(padded.subarray(48)));
  }
});
