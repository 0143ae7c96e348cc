/** `v2a` beside `v1a`: switching between them, and rotation. */
import assert from "node:assert/strict";
import { WebhookAsymmetric } from "standardwebhooks";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { verify } from "../../../../runtimes/deno/library/webhooks.ts";
import { scene } from "../../../actors/delivery/request_format/support.ts";

Deno.test(
  "v2a: an endpoint moves from v1a to v2a and back with one public key",
  scene(async ({ w, call, create, send }) => {
    w.skewMs = Date.now() - w.now();
    const { id, public_key } = await create({ signature_versions: ["v1", "v1a"] });
    for (const versions of [["v1", "v1a"], ["v1", "v1a", "v2a"], ["v1", "v2a"], ["v1", "v1a"]]) {
      const shown = await call("PATCH", `/v1/webhooks/${id}`, { signature_versions: versions.toReversed() });
      assert.deepEqual([shown.signature_versions, shown.public_key], [versions, public_key]);
      await send();
      const { headers, body, signature } = w.net.received.at(-1)!;
      assert.deepEqual(signature.match(/\w+(?=,)/g), versions);
      if (versions.includes("v1a")) assert.equal(verify(public_key, headers, body).scheme, "v1a");
      if (!versions.includes("v2a")) continue;
      assert.equal(verify(public_key, headers, body, { endpointId: id }).scheme, "v2a");
      new WebhookAsymmetric(id, [public_key]).verify(body, headers);
      assert.throws(
        () => new WebhookAsymmetric("whk_other", [public_key]).verify(body, headers),
        /No matching/,
      );
    }
  }),
);

Deno.test(
  "v2a: the old key signs until the overlap of a rotation ends",
  scene(async ({ w, call, create, send }) => {
    const { id, public_key: old } = await create({ signature_versions: ["v1", "v2a"] });
    const { public_key } = await call("POST", `/v1/webhooks/${id}/rotate-secret`, { overlap_hours: 1 });
    async function deliverTo(key: string): Promise<void> {
      await send();
      const { headers, body, timestamp } = w.net.received.at(-1)!;
      verify(key, headers, body, { endpointId: id, now: new Date(timestamp * 1_000) });
    }
    await deliverTo(old);
    await deliverTo(public_key);
    await w.jump(HOUR_MS);
    await deliverTo(public_key);
    await assert.rejects(deliverTo(old), /no signature matches/);
  }),
);

Deno.test(
  "portal: the form stores v2a, verification and delivery control, and shows them again",
  scene(async ({ call, create, portal }) => {
    const { id } = await create(), visitor = await portal(), path = `/console/endpoints/${id}`;
    await visitor.post(`${path}/settings/signing`, { v2a: "1" });
    await visitor.post(`${path}/settings/delivery`, {
      require_verification: "on",
      delivery_control: "on",
    });
    const shown = await call("GET", `/v1/webhooks/${id}`);
    assert.deepEqual([shown.signature_versions, shown.require_verification, shown.delivery_control], [
      ["v1", "v2a"],
      true,
      true,
    ]);
    const { text } = await visitor.get(`${path}/settings/signing`);
    assert.deepEqual(text.match(/v\da(?=" value="1" checked)/g), ["v2a"]);
    assert.equal(
      (await visitor.get(`${path}/settings/delivery`)).text.match(/<option value="on" selected/g)?.length,
      2,
    );
    assert.ok(text.includes(shown.public_key));
  }),
);
