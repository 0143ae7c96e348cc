/** Uses each function and class of `mod.ts` as the manual teaches. The next release must run it. */
import assert from "node:assert/strict";
import {
  makeOutbox,
  OutboxError,
  sharedFile,
  sign,
  type Verified,
  verify,
  WebhookVerificationError,
} from "./mod.ts";

const kv = sharedFile(await Deno.openKv(Deno.env.get("STORE"))), outbox = makeOutbox(kv, { doorbell: false });
const event = { tenant: Deno.env.get("TENANT")!, owner: crypto.randomUUID(), type: "parcel.sent" };
const operation = kv.atomic().set(["parcels", event.owner], "sent");
assert.equal(
  (await outbox.append(operation, { ...event, data: { recipient: { name: "Ada" } } })).sequence,
  1,
);
assert.ok((await outbox.commit(operation)).ok);
await assert.rejects(outbox.append(kv.atomic(), { ...event, data: {} }), OutboxError);
kv.close();

const secret = `whsec_${btoa("s".repeat(32))}`, headers = { ...sign(secret, { id: "evt_1", body: "{}" }) };
const scheme: "v1" | "v1a" = verify(secret, headers, "{}", { toleranceSeconds: 600 }).scheme;
assert.equal(scheme, "v1");
assert.throws(() => verify(secret, headers, "[]"), WebhookVerificationError);
const verified: Verified<"v1" | "v2a"> = verify(secret, headers, "{}", {
  endpointId: `whk_${"0".repeat(26)}`,
});
assert.equal(verified.id, "evt_1");
