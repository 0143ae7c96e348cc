/** A receiver that was written for Svix reads three headers by name, and expects its payload. */
import assert from "node:assert/strict";
import { Webhook as Oldest } from "svix-1.45";
import { Webhook as Middle } from "svix-1.99";
import { Webhook as Newest } from "svix-2";
import { signedNow } from "../../../../clients/cli/receiver.js";
import { formatOf, Mistake } from "../../../../clients/cli/settings.js";
import { formatSecret } from "../../../../lib/signing/signing.ts";
import type { Json } from "../../../routes/api/support.ts";
import { DATA, scene, URL } from "./support.ts";

const SECRET = formatSecret(new Uint8Array(32).fill(5));

function verifyByName(
  secret: string,
  { headers, body }: { headers: Record<string, string>; body: string },
): void {
  const picked = {
    "svix-id": headers["svix-id"]!,
    "svix-timestamp": headers["svix-timestamp"]!,
    "svix-signature": headers["svix-signature"]!,
  };
  for (const Webhook of [Oldest, Middle, Newest]) {
    new Webhook(secret).verify(body, picked);
    assert.throws(() => new Webhook(secret).verify(`${body} `, picked), /signature/i);
  }
}

Deno.test(
  "svix_headers: three SDK versions verify an event and a test, beside v1a and during a rotation",
  scene(async ({ w, call, create, send, bodies }) => {
    w.skewMs = Date.now() - w.now(); // the SDKs look at the clock
    const format = { body: "data", svix_headers: true, signature_versions: ["v1", "v1a"] };
    const { id } = await create({ ...format, secret: SECRET });
    const event = await send();
    const { secret } = await call("POST", `/v1/webhooks/${id}/rotate-secret`, {});
    await send();
    await call("POST", `/v1/webhooks/${id}/test`);
    assert.deepEqual(bodies(), [DATA, DATA, '{"message":"hello"}']);
    assert.equal(w.net.received[0]!.headers["svix-id"], event);
    for (const request of w.net.received) verifyByName(SECRET, request);
    for (const request of w.net.received.slice(1)) verifyByName(secret, request);
  }),
);

Deno.test(
  "svix_headers: a stored exchange has no signature, under either name",
  scene(async ({ w, api, create, send }) => {
    const { id } = await create({ svix_headers: true });
    w.net.at(URL, 500);
    await send();
    const { headers } = (await api.services.exchanges.latest(id))!.request;
    assert.deepEqual([headers["webhook-signature"], headers["svix-signature"]], ["***", "***"]);
  }),
);

Deno.test(
  "listen: requests have the tenant's default format or the one asked for, and are signed again under both names",
  scene(async ({ w, tenant, call, send }) => {
    w.skewMs = Date.now() - w.now();
    const path = `/v1/listen?tenant_id=${tenant.id}`, { after } = await call("GET", path);
    await send();
    const hear = (format: Json): Promise<Json> =>
      call("GET", `${path}&${new URLSearchParams({ after, ...format })}`);
    const { requests: [request], signing_secret } = await hear(formatOf({}));
    assert.deepEqual([request.type, request.body], ["order.paid", DATA]);
    verifyByName(signing_secret, request);
    const old = {
      ...request,
      headers: { ...request.headers, "svix-timestamp": "1", "svix-signature": "v1,AA" },
    };
    verifyByName(signing_secret, signedNow(old, signing_secret));

    const { requests: [plain] } = await hear(formatOf({ body: "envelope", "svix-headers": "off" }));
    assert.deepEqual([JSON.parse(plain.body).type, plain.headers["svix-id"]], ["order.paid", undefined]);
    for (const typed of [{ body: "raw" }, { "svix-headers": "yes" }]) {
      assert.throws(() => formatOf(typed), Mistake);
    }
  }, { endpoint_defaults: { body: "data", svix_headers: true } }),
);
