/** `v1a` and `v2a` in the JavaScript client, and in the verifier of `pylota-webhooks verify` and the library. */
import assert from "node:assert/strict";
import { webhook } from "../../../../clients/js/fetch.js";
import { VerificationError, verify } from "../../../../clients/js/verify.js";
import { verifySigned } from "../../../../lib/signing/verify.ts";
import { BODY, v1aCases } from "./cases.ts";

Deno.test("v1a: the JavaScript client accepts and refuses each case, and says why", async () => {
  for (const { why, key, headers, body, refusal, endpointId } of v1aCases()) {
    const result = await verify(key, headers, body, { endpointId }).catch((error) => error);
    if (refusal === null) assert.deepEqual(result, JSON.parse(BODY), why);
    else {
      assert.ok(result instanceof VerificationError, `${why}: ${result}`);
      assert.equal(result.code, refusal[0], why);
      assert.ok(result.message.includes(refusal[1]), `${why}: ${result.message}`);
    }
    const response = await webhook(key, () => {}, { endpointId })(
      new Request("http://localhost/hook", { method: "POST", headers, body }),
    );
    assert.equal(response.status, refusal === null ? 204 : 400, why);
  }
});

Deno.test("v1a: the service's own verifier agrees with the clients", () => {
  for (const { why, key, headers, body, refusal, endpointId } of v1aCases()) {
    const signed = {
      header: (name: string) => headers[name]!,
      body: new TextEncoder().encode(body),
      endpointId,
    };
    const verdict = verifySigned([key], signed, Number(headers["webhook-timestamp"]));
    assert.equal(verdict.ok, refusal === null, why);
    assert.equal(
      !verdict.ok && verdict.fault === "malformed_secret",
      refusal?.[0] === "malformed_secret",
      why,
    );
  }
});

Deno.test("client verify: a header of 1,000 signatures has the body hashed once for v1, eight times for v1a", async () => {
  const cases = v1aCases(), { subtle } = crypto;
  let hashed = 0;
  for (const name of ["sign", "verify"] as const) {
    const value = (
      ...args: unknown[]
    ) => (hashed++, Reflect.apply(SubtleCrypto.prototype[name], subtle, args));
    Object.defineProperty(subtle, name, { value, configurable: true });
  }
  try {
    for (const [why, expected] of [["the secret, with v1a beside v1", 1], ["v1 and v1a", 8]] as const) {
      const { key, headers } = cases.find((one) => one.why === why)!;
      const many = { ...headers, "webhook-signature": `${headers["webhook-signature"]} `.repeat(1_000) };
      hashed = 0;
      await assert.rejects(verify(key, many, "another body"), VerificationError);
      assert.equal(hashed, expected, why);
    }
  } finally {
    for (const name of ["sign", "verify"]) Reflect.deleteProperty(subtle, name);
  }
});
