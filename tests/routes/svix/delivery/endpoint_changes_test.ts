/** What stays after a change of an endpoint: the URLs of its attempts, and its previous secret. */
import assert from "node:assert/strict";
import { readCalledUrls } from "../../../../actors/delivery/attempts/called_urls.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import type { Json } from "../../api/support.ts";
import { scene, urlOf } from "../history/scene.ts";
import { eventIdOf, v1 } from "./support.ts";

const CHAT = "https://chat.example.com/services/T0/B0";
const urlsOf = (attempts: Json[]): string[] => attempts.map(({ url }) => url).reverse();

Deno.test(
  "an attempt shows the URL that was called, also if it changed during the request",
  scene(async (s) => {
    const { id } = await s.endpoint("a"), path = `/webhooks/${id}`;
    const [a, b] = [urlOf("a"), `${urlOf("b")}?token=hunter2`];
    s.w.net.at(a, () => s.w.later(500, 200));
    const [first] = await s.send(2);
    await v1(s, "PATCH", path, { url: b });
    await s.w.advance(1_000);
    assert.equal((await v1(s, "POST", `${path}/test`)).url, b);
    await v1(s, "PATCH", path, { url: a });
    await s.send();
    await v1(s, "PATCH", path, { url: urlOf("c") });
    await s.w.advance(1_000);

    const { data } = await v1(s, "GET", `${path}/deliveries`), trace = `/events/${eventIdOf(first!)}/trace`;
    assert.deepEqual(urlsOf(data), [a, a, b, a]);
    assert.deepEqual(urlsOf(await s.all(`/attempt/endpoint/${id}`)), [a, a, b, a]);
    assert.equal((await v1(s, "GET", `${path}/deliveries/${data[0].id}`)).url, a);
    assert.deepEqual(urlsOf((await v1(s, "GET", trace)).endpoints[0].attempts), [a]);
    const { secret: key } = await s.api.key({ permissions: ["events:read"] });
    assert.deepEqual(urlsOf((await s.api.call("GET", `/v1${trace}`, { key })).body.endpoints[0].attempts), [
      null,
    ]);
    for (const format of ["csv", "jsonl"]) {
      const headers = { authorization: `Bearer ${s.token}` };
      const response = await s.api.fetch(
        new Request(`http://127.0.0.1/v1${path}/deliveries/export?format=${format}`, { headers }),
      );
      const text = await s.w.done(response.text());
      assert.ok(text.includes(a) && text.includes(urlOf("b")), text);
      assert.doesNotMatch(text, /hunter2|c\.example/);
    }
  }),
);

Deno.test(
  "a chat's past URL is stored masked, and an earlier release's attempt finds it by time",
  scene(async (s) => {
    const endpoint = await s.w.endpoint(s.tenant, `${CHAT}/hunter2hunter2`, { integration: "slack" });
    await s.patch(endpoint, { url: `${CHAT}/other`.replace("chat", "new") });
    const row = (await s.w.store.get(endpointKeys.endpoint(endpoint.id))).value!;
    const attempts = [endpoint.updated_at - 1, endpoint.updated_at, row.updated_at]
      .map((created_at) => ({ status: "succeeded", error: null, created_at }) as AttemptRow);
    const [unknown, past, current] = attempts.map(await readCalledUrls(s.w.store, row, attempts));
    assert.deepEqual([unknown, current], [null, `${CHAT}/***`.replace("chat", "new")]);
    assert.match(past!, /^https:\/\/chat\.example\.com\/.*\*{3}$/);
  }),
);

Deno.test(
  "a rotation to the current secret changes nothing, except that no overlap ends the previous one",
  scene(async (s) => {
    const { id } = await s.endpoint("a", { signature_versions: ["v1", "v1a"] });
    const bare = btoa("0123456789abcdef01234567"), secret = `whsec_${bare}`;
    const rotate = (body: Json) => s.call("POST", `/endpoint/${id}/secret/rotate`, body);
    await rotate({ key: secret });
    const rotated = await s.w.store.get(endpointKeys.endpoint(id));
    assert.notEqual(rotated.value!.prev_secret_enc, null);
    assert.equal((await v1(s, "POST", `/webhooks/${id}/rotate-secret`, { secret })).secret, secret);
    for (const body of [{ key: secret }, { key: bare, gracePeriodSeconds: 5 }]) {
      assert.ok((await rotate(body)).status < 300);
    }
    assert.deepEqual(await s.w.store.get(endpointKeys.endpoint(id)), rotated);

    await rotate({ key: bare, gracePeriodSeconds: 0 });
    s.w.secrets.set(id, secret);
    await s.send();
    const signatures = s.w.net.to(urlOf("a"))[0]!.headers["webhook-signature"]!.split(" ");
    assert.deepEqual(signatures.map((one) => one.split(",")[0]), ["v1", "v1a"]);
    const ended = await s.w.store.get(endpointKeys.endpoint(id));
    assert.equal(ended.value!.v1a_public, rotated.value!.v1a_public);
    await v1(s, "POST", `/webhooks/${id}/rotate-secret`, { secret, overlap_hours: 0 });
    assert.deepEqual(await s.w.store.get(endpointKeys.endpoint(id)), ended);
  }),
);

Deno.test(
  "where a URL is required, the earliest one known after the attempt stands in for an unknown one",
  scene(async (s) => {
    const endpoint = await s.endpoint("lost"), { id } = endpoint;
    await s.send();
    await s.w.advance(1_000);
    // An earlier release edits an endpoint without recording its URL.
    await s.w.store.set(endpointKeys.endpoint(id), { ...endpoint, url: urlOf("a"), updated_at: s.w.now() });
    for (const name of ["b", "a", "c"]) {
      await s.patch(endpoint, { url: urlOf(name) });
      assert.deepEqual(urlsOf(await s.all(`/attempt/endpoint/${id}`)), [urlOf("a")]);
      const response = await s.api.fetch(
        new Request(`http://127.0.0.1/v1/webhooks/${id}/deliveries/export?format=jsonl`, {
          headers: { authorization: `Bearer ${s.token}` },
        }),
      );
      const { url, webhook_url } = JSON.parse(await s.w.done(response.text()));
      assert.deepEqual([url, webhook_url], [null, urlOf("a")]);
    }
  }),
);
