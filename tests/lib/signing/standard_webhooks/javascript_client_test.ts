/** The JavaScript client's adapters, with the `standardwebhooks` package as the sender. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Webhook, WebhookAsymmetric, WebhookAsymmetricSigner } from "standardwebhooks";
import { webhook as forExpress } from "../../../../clients/js/express.js";
import { webhook as forFetch } from "../../../../clients/js/fetch.js";
import { challengeResponse } from "../../../../clients/js/index.js";

const SECRET = `whsec_${btoa("s".repeat(32))}`, CHALLENGE = btoa("c".repeat(32)), endpointId = "whk_1";
const signer = new WebhookAsymmetricSigner(`whsk_${btoa("k".repeat(32))}`), PUBLIC_KEY = signer.publicKey();

for (
  const [key, sender] of [[SECRET, new Webhook(SECRET)], [
    PUBLIC_KEY,
    new WebhookAsymmetric(endpointId, [PUBLIC_KEY]),
  ]] as const
) {
  Deno.test(`client adapters with ${key.split("_")[0]}: a challenge gets its response, and only events are handled`, async () => {
    const handled: unknown[] = [], handle = (event: unknown): number => handled.push(event);
    const express = forExpress(key, handle, { endpointId });
    await using server = createServer((request, response) => express(request, response, assert.ifError));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
      body = '{"n":1}',
      now = new Date();
    const signed = {
      "webhook-id": "evt_1",
      "webhook-timestamp": String(Math.floor(now.getTime() / 1_000)),
      "webhook-signature": `${new Webhook(SECRET).sign("evt_1", now, body)} ${
        signer.sign(endpointId, "evt_1", now, body)
      }`,
    };
    const receivers: ((request: Request) => Promise<Response>)[] = [
      fetch,
      forFetch(key, handle, { endpointId }),
    ];
    for (const receive of receivers) {
      const post = (headers: Record<string, string>): Promise<Response> =>
        receive(new Request(url, { method: "POST", headers, body, signal: AbortSignal.timeout(60_000) }));
      for (const others of [signed, {}]) {
        const { status, headers } = await post({ ...others, "webhook-challenge": CHALLENGE });
        assert.equal(status, 204);
        sender.verifyEndpointVerificationResponse(CHALLENGE, headers.get("webhook-challenge-response")!);
      }
      await post(signed);
      assert.deepEqual(handled.splice(0), [{ n: 1 }]);
    }
  });
}

Deno.test("client: a public key cannot respond to a challenge without the endpoint's id", () =>
  assert.rejects(challengeResponse(PUBLIC_KEY, CHALLENGE), {
    code: "malformed_secret",
    message: /endpointId/,
  }));
