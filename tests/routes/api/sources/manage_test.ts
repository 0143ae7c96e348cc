/** Managing sources and their endpoints. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { rotateMaster } from "../../../../actors/accounts/secrets/rotate_master.ts";
import { openSecrets, SOURCE_CACHE_MS } from "../../../../actors/delivery/endpoints/source_cache.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { realRandom } from "../../../../lib/runtime/ports.ts";
import { makeSealer } from "../../../../lib/runtime/seal.ts";
import { sourceKeys } from "../../../../lib/store/rows/sources.ts";
import { complete, dump, siteOf } from "../../../actors/accounts/deletion/support.ts";
import { HANDLER, OURS, SECRET, sourceOf, vectorOf, withScene } from "./support.ts";

const stored = async (w) => JSON.stringify([...await dump(w)]);

Deno.test(
  "sources: two secrets and two URLs overlap at every instance, and none is stored in plain text",
  withScene(async (s) => {
    const at = await siteOf(s.w, await s.w.isolate(), s.site.token);
    const statuses = (...all) =>
      Promise.all(all.map(async (how) => (await s.send("e", { at, ...how })).status));
    assert.deepEqual(await statuses({}, { secret: "whsec_canary2" }), [200, 401]);
    await s.ok("PATCH", s.path, { secrets: [SECRET, "whsec_canary2"] });
    const { url } = await s.ok("POST", `${s.path}/rotate-url`, { overlap_hours: 1 }, undefined, {
      "idempotency-key": "k",
    });
    await s.w.advance(SOURCE_CACHE_MS);
    assert.deepEqual(await statuses({}, { secret: "whsec_canary2" }, { url }), [200, 200, 200]);
    await s.w.jump(HOUR_MS);
    assert.deepEqual(await statuses({ at: s.site }, { url }), [404, 200]);
    assert.match((await s.rejected())[0].reason, /before the last rotation/);
    assert.doesNotMatch(await stored(s.w), new RegExp(`canary|${url.slice(-32)}|${s.source.url.slice(-32)}`));
    await s.ok("POST", `${s.path}/rotate-url`, { overlap_hours: 0 });
    assert.equal((await s.send("e", { url })).status, 404);
    const { data } = await s.ok("GET", "/v1/audit-events");
    assert.deepEqual(
      data.find(({ action }) => action === "source.updated").changes.map(({ field }) => field).sort(),
      ["secret_count", "secrets"],
    );
  }),
);

Deno.test(
  "S2: only a platform key changes an endpoint with a source, or reads the source's URL",
  withScene(async (s) => {
    const permissions = ["webhooks:manage"],
      { secret: key } = await s.site.key({ level: "tenant", tenant_id: s.source.tenant_id, permissions });
    for (
      const [method, path, body] of [
        ["POST", `${OURS}/webhooks`, { source: "stripe", url: HANDLER }],
        ["PATCH", s.hook, { url: `${HANDLER}2` }],
        ["PATCH", s.hook, { source: null }],
        ["DELETE", s.hook],
        ["GET", s.path],
      ]
    ) await s.refused(403, /platform/, method, path, body, key);
    const reader = await s.site.key({ permissions: ["webhooks:read"] });
    const { duplicates: _, ...source } = await s.ok("GET", s.path);
    assert.deepEqual((await s.ok("GET", "/v1/sources", undefined, reader.secret)).data, [{
      ...source,
      url: null,
    }]);
    assert.deepEqual((await s.ok("GET", `${OURS}/sources`)).data, [source]);
  }),
);

Deno.test(
  "sources: input that could not be obeyed is refused, and creates no tenant",
  withScene(async (s) => {
    const custom = (more) => ({
      provider: "custom",
      custom: { header: "X-Token", value: "{secret}", ...more },
    });
    for (
      const [pattern, body] of [
        [/whsec_/, { secrets: ["sk_live_1"] }],
        [/whsec_/, { secrets: ["whsec_a,whsec_b"] }],
        [/line break/, { secrets: ["whsec_1\n"] }],
        [/credential/, custom({ forward_headers: ["x-token"] })],
        [/do not apply/, custom({ algorithm: "sha1" })],
        [/template/, custom({ value: "fixed" })],
      ]
    ) {
      await s.refused(400, pattern, "POST", "/v1/tenants/new/sources", {
        name: "a",
        provider: "stripe",
        ...body,
      });
    }
    await s.refused(404, /tenant/, "GET", "/v1/tenants/new");
    await s.refused(409, /already/, "POST", `${OURS}/sources`, { name: "stripe", provider: "slack" });
    for (
      const [pattern, body] of [
        [/It has: stripe/, { source: "strpe" }],
        [/"stripe.invoice.paid"/, { events: ["invoice.paid"] }],
        [/body: cannot be combined/, { body: "envelope" }],
        [/sends Stripe-Signature/, { headers: { "stripe-signature": "x" } }],
      ]
    ) {
      await s.refused(400, pattern, "POST", `${OURS}/webhooks`, { source: "stripe", url: HANDLER, ...body });
      await s.refused(400, pattern, "PATCH", s.hook, body);
    }
    await s.refused(400, /cannot be combined/, "PUT", `${s.hook}/transformation`, {
      code: "export default (event) => ({ body: event })",
    });
    await s.ok("PUT", "/v1/tenants/theirs", {});
    await s.refused(400, /same tenant/, "POST", "/v1/tenants/theirs/webhooks", {
      source: s.source.id,
      url: HANDLER,
    });
    await s.refused(400, /events: is required/, "POST", `${OURS}/webhooks`, { url: HANDLER });
  }),
);

Deno.test(
  "sources: a source goes after its endpoints, or with its tenant, and a payload can be erased",
  withScene(async (s) => {
    s.w.net.at(HANDLER, 500);
    const { id } = JSON.parse((await s.send("evt_1", { note: "private" })).text);
    await s.got();
    assert.match(await stored(s.w), /private/);
    await s.ok("DELETE", `/v1/events/${id}/payload`);
    await s.w.advance(120_000);
    assert.doesNotMatch(await stored(s.w), /private/);
    assert.equal((await s.got()).length, 1);
    await s.refused(409, /is a source/, "POST", `${OURS}/payload-erasures`, { owner_id: s.source.id });

    await s.refused(409, /signs the deliveries to whk_/, "DELETE", s.path);
    await s.ok("DELETE", s.hook);
    await s.ok("DELETE", s.path);
    assert.equal((await s.send("evt_2")).status, 404);
    const { url } = await s.ok("POST", `${OURS}/sources`, {
      name: "stripe",
      provider: "stripe",
      secrets: [SECRET],
    });
    await s.ok("DELETE", OURS);
    assert.equal((await s.send("evt_2", { url })).status, 404);
    assert.deepEqual((await s.ok("GET", "/v1/sources")).data, []);
    await complete(s.w);
    assert.deepEqual([...(await dump(s.w)).keys()].filter((key) => /src_|source/.test(key)), []);
  }),
);

Deno.test(
  "sources: a rotation of the master key covers them, and a lost key has a way out",
  withScene(async (s) => {
    await s.ok("DELETE", s.hook);
    const [old, next] = [1, 2].map((byte) => new Uint8Array(32).fill(byte));
    await rotateMaster({ ...s.site.services, sealer: makeSealer(old, next, realRandom) });
    const { value } = await s.w.store.get(sourceKeys.source(s.source.id));
    assert.deepEqual((await openSecrets(makeSealer(next, null, realRandom), value)).secrets, [SECRET]);
    // The running instance has only the old key.
    assert.equal((await s.send("evt_1")).status, 503);
    await s.refused(409, /master key/, "PATCH", s.path, { secrets: [SECRET] });
    const { url } = await s.ok("POST", `${s.path}/rotate-url`, { overlap_hours: 0 });
    await s.ok("PATCH", s.path, { secrets: [SECRET] });
    assert.equal((await s.send("evt_1", { url })).status, 200);
  }),
);

Deno.test(
  "sources: an update keeps the fields of custom that it omits, and checks the result as a whole",
  withScene(async (s) => {
    const { id, url, custom } = await s.ok("POST", `${OURS}/sources`, {
      name: "shop",
      provider: "custom",
      secrets: ["token"],
      custom: {
        header: "X-Old",
        value: "{hex}",
        signs: "{timestamp}.{body}",
        algorithm: "sha1",
        timestamp_header: "X-Time",
        id_field: "id",
        type_field: "kind",
        forward_headers: ["X-Shop"],
      },
    });
    const path = `/v1/sources/${id}`,
      update = async (custom) => (await s.ok("PATCH", path, { custom })).custom;
    await s.refused(400, /custom.signs.*no header carries/, "PATCH", path, {
      custom: { timestamp_header: null },
    });
    await s.refused(400, /do not apply/, "PATCH", path, { custom: { value: "{secret}" } });
    await s.refused(400, /idfield/, "PATCH", path, { custom: { idfield: "id" } });
    await s.refused(400, /only for the provider/, "PATCH", s.path, { custom: { id_field: "id" } });
    assert.deepEqual(await update({ header: "X-New" }), { ...custom, header: "X-New" });

    await update({ value: "{secret}", signs: "{body}", algorithm: "sha256", timestamp_header: null });
    const send = async () =>
      JSON.parse((await s.post(url, '{"id":1,"kind":"paid"}', { "x-new": "token" })).text);
    assert.deepEqual([(await send()).duplicate, (await send()).duplicate], [false, true]);
    assert.deepEqual((await s.events()).map(({ type }) => type), ["shop.paid"]);
  }),
);

Deno.test(
  "sources: a template without signs and a signed URL without a public one get a warning",
  withScene(async (s) => {
    const custom = { header: "X-Sig", value: "t={timestamp},v1={hex}" };
    for (
      const [i, [given, paths]] of [
        [{ provider: "custom", custom }, ["custom.signs"]],
        [{ provider: "custom", custom: { ...custom, signs: "{timestamp}.{body}" } }, undefined],
        [{ provider: "square" }, ["provider"]],
      ].entries()
    ) {
      const { id, warnings } = await s.ok("POST", `${OURS}/sources`, { name: `s${i}`, ...given });
      assert.deepEqual(warnings?.map(({ path }) => path), paths);
      assert.deepEqual(
        (await s.ok("PATCH", `/v1/sources/${id}`, {})).warnings,
        warnings,
      );
    }
    for (const provider of ["sendgrid", "adyen", "postmark"]) {
      await s.refused(400, /secrets.0: must be the/, "POST", `${OURS}/sources`, {
        name: "a",
        provider,
        secrets: ["no key"],
      });
    }
  }),
);

Deno.test(
  "sources: a secret with quotes or white space around it is refused, and literal: keeps quotes",
  withScene(async (s) => {
    const github = await sourceOf(s, vectorOf("github"));
    for (
      const secret of [
        '"canary"',
        "'canary'",
        "`canary`",
        "“canary”",
        "„canary“",
        " canary",
        "canary\n",
        '"canary"\n',
      ]
    ) {
      const given = { name: "a", provider: "github", secrets: ["plain", secret] },
        cause = /secrets.1: (is in quotes|has a space)/;
      await s.refused(400, cause, "POST", `${OURS}/sources`, given);
      await s.refused(400, cause, "PATCH", github.path, { secrets: given.secrets });
    }
    const statusWith = async (key) =>
      (await s.post(github.url, "{}", {
        "x-hub-signature-256": `sha256=${createHmac("sha256", key).update("{}").digest("hex")}`,
      })).status;
    for (const [given, key] of [['literal:"a"', '"a"'], ["literal:a", "literal:a"], ['"half', '"half']]) {
      await s.ok("PATCH", github.path, { secrets: [given] });
      // A stored secret in quotes does not stand in the way of other changes.
      await s.ok("PATCH", github.path, { forward_headers: [] });
      assert.deepEqual([await statusWith(key), await statusWith("a")], [200, 401]);
    }
  }),
);

Deno.test(
  "sources: each rotated URL works until its own expiry, and an overlap of 0 ends them all",
  withScene(async (s) => {
    const urls = [s.source.url];
    const rotate = async (overlap_hours) =>
      urls.push((await s.ok("POST", `${s.path}/rotate-url`, { overlap_hours })).url);
    const statuses = () => Promise.all(urls.map(async (url) => (await s.send("e", { url })).status));
    const end = new Date(s.w.now() + 3 * HOUR_MS).toISOString();
    for (const hours of [3, 1, 2]) await rotate(hours);
    assert.equal((await s.ok("PATCH", s.path, { secrets: [SECRET] })).previous_url_expires_at, end);
    assert.deepEqual(await statuses(), [200, 200, 200, 200]);
    await s.w.jump(HOUR_MS);
    assert.deepEqual(await statuses(), [200, 404, 200, 200]);
    for (let i = 0; i < 8; i++) await rotate(1);
    await s.refused(409, /10 earlier ones still work/, "POST", `${s.path}/rotate-url`, {});
    await rotate(0);
    assert.deepEqual(await statuses(), [...Array(12).fill(404), 200]);
  }),
);
