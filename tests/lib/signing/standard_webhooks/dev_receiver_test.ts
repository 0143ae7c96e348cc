/** Endpoint verification at the receiver of the `dev` command. */
import assert from "node:assert/strict";
import { makeReceiver, RECEIVER_PATH } from "../../../../cli/dev/receiver.ts";
import { sign } from "../../../../clients/js/testing.js";
import { challengeResponse, parseChallengeKey } from "../../../../lib/signing/challenge.ts";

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

Deno.test("dev receiver: shows an event once for both endpoints, and again for each resend", async () => {
  const secret = `whsec_${btoa("a".repeat(24))}`, signed = await sign(secret, { type: "t", data: {} });
  let shown = 0;
  const receive = makeReceiver(() => secret, () => 0, () => void shown++);
  for (const [query, expected] of [["?all", 1], ["", 1], ["", 2], ["?all", 3]] as const) {
    const response = await receive(new Request(`http://127.0.0.1${RECEIVER_PATH}${query}`, signed));
    assert.deepEqual([response!.status, shown], [204, expected]);
  }
});
