/** Endpoint verification at the receiver of the `dev` command. */
import assert from "node:assert/strict";
import { makeReceiver, RECEIVER_PATH } from "../../cli/dev/receiver.ts";
import { challengeResponse, parseChallengeKey } from "../../lib/signing/challenge.ts";

Deno.test("dev receiver: responds to a challenge, and does not list it as a delivery", async () => {
  const secret = `whsec_${btoa("a".repeat(24))}`, challenge = btoa("c".repeat(32));
  const receive = makeReceiver(() => secret, () => 0, () => {}), url = `http://127.0.0.1${RECEIVER_PATH}`;
  const headers = { "webhook-challenge": challenge };
  const response = (await receive(new Request(url, { method: "POST", headers, body: "{}" })))!;
  assert.equal(response.status, 204);
  assert.equal(
    response.headers.get("webhook-challenge-response"),
    challengeResponse(parseChallengeKey(secret, undefined)!, challenge),
  );
  const list = (await receive(new Request(url, { headers: { accept: "application/json" } })))!;
  assert.deepEqual(await list.json(), { data: [] });
});
