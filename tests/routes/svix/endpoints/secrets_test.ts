/** Secrets, headers and examples, checked by what a receiver gets. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import type { DialRequest } from "../../../../lib/runtime/ports.ts";
import { type Json, URL_OK } from "../../api/support.ts";
import { failed, invalidFields, succeeded } from "../support/api.ts";
import { withApp } from "./support.ts";

const text = ({ body }: DialRequest): string => new TextDecoder().decode(body);

function assertSigned(request: DialRequest, secrets: string[]): void {
  const { headers } = request,
    content = `${headers["svix-id"]}.${headers["svix-timestamp"]}.${text(request)}`;
  const wanted = secrets.map((secret) =>
    `v1,${createHmac("sha256", secret).update(content).digest("base64")}`
  );
  assert.equal(headers["svix-signature"], wanted.join(" "));
}

Deno.test(
  "a secret of 24 to 75 bytes signs in any spelling, and the previous one does for the grace period",
  withApp(async (api) => {
    const [short, middle, long] = [24, 32, 75].map((length) => "s".repeat(length)) as [
      string,
      string,
      string,
    ];
    const { id } = await api.create({ secret: btoa(short) });
    const rotate = (body?: Json) => api.ep("POST", `/${id}/secret/rotate`, body);
    const key = async () => succeeded(await api.ep("GET", `/${id}/secret`)).key;
    assert.equal(await key(), `whsec_${btoa(short)}`);

    succeeded(await rotate({ key: `whsec_${btoa(long)}`, gracePeriodSeconds: 7 }), 204);
    api.now += 6_999;
    assertSigned(await api.ping(id), [long, short]);
    api.now += 1;
    assertSigned(await api.ping(id), [long]);
    succeeded(await rotate({ key: btoa(middle).replace("=", ""), gracePeriodSeconds: 0 }), 204);
    assertSigned(await api.ping(id), [middle]);
    succeeded(await api.ep("PATCH", `/${id}`, { secret: btoa(short) }));
    api.now += 86_399_000;
    assertSigned(await api.ping(id), [short, middle]);

    succeeded(await rotate(), 204);
    assert.notEqual(await key(), `whsec_${btoa(short)}`);
    assert.deepEqual(invalidFields(await rotate({ gracePeriodSeconds: 604_801 })), [
      "body.gracePeriodSeconds",
    ]);
  }),
);

Deno.test(
  "headers keep their spelling, and concurrent patches in any case lose nothing",
  withApp(async (api) => {
    const token = `Bearer ${"t".repeat(4_089)}`;
    const { id } = await api.create({
      headers: { Authorization: token, "X-Region": " eu ", "X-Old": "1", "X-Gone": "1" },
    });
    const path = `/${id}/headers`;
    const patches = [{ headers: { "x-old": null } }, {
      headers: { "X-New": "2" },
      deleteHeaders: ["X-GONE", "none"],
    }];
    for (const answer of await Promise.all(patches.map((body) => api.ep("PATCH", path, body)))) {
      succeeded(answer, 204);
    }
    assert.deepEqual(invalidFields(await api.ep("PATCH", path, { headers: { Host: "x" } })), [
      "body.headers.Host",
    ]);
    assert.deepEqual(succeeded(await api.ep("GET", path)), {
      headers: { "X-New": "2", "X-Region": "eu" },
      sensitive: ["Authorization"],
    });
    const { headers } = await api.ping(id);
    assert.deepEqual([headers.authorization, headers["x-region"], headers["x-old"]], [
      token,
      "eu",
      undefined,
    ]);
    const readable = { "x-region": "us", "X-Shop-Api-Key": "k" };
    succeeded(await api.ep("PUT", path, { headers: { ...readable, "X-API-Key": "k" } }), 204);
    assert.deepEqual(succeeded(await api.ep("GET", path)), { headers: readable, sensitive: ["X-API-Key"] });
  }),
);

Deno.test(
  "secrets and header values need the tenant's policy and a key that may write, and each read is audited",
  withApp(async (api) => {
    const { id } = await api.create({ headers: { "X-Region": "eu" } }), reader = await api.reader();
    failed(await api.ep("GET", `/${id}/secret`, undefined, reader), 403, "insufficient access");
    assert.deepEqual(succeeded(await api.ep("GET", `/${id}/headers`, undefined, reader)), {
      headers: {},
      sensitive: ["X-Region"],
    });
    for (const part of ["secret", "headers"]) succeeded(await api.ep("GET", `/${id}/${part}`));
    await api.v1("PATCH", "/tenants/acme", { policy: { readable_secrets: false } });
    assert.match(
      failed(await api.ep("GET", `/${id}/secret`), 403, "insufficient access"),
      /readable_secrets/,
    );
    assert.deepEqual(succeeded(await api.ep("GET", `/${id}/headers`)), {
      headers: {},
      sensitive: ["X-Region"],
    });
    const actions: string[] = (await api.v1("GET", "/audit-events")).data.map(({ action }: Json) => action);
    assert.deepEqual(actions.filter((action) => action.endsWith("_read")), [
      "webhook.headers_read",
      "webhook.secret_read",
    ]);
  }),
);

Deno.test(
  "an example goes to that endpoint alone, with the digits of its numbers",
  withApp(async (api) => {
    const second = '{"n":9007199254740993}';
    await api.v1("PUT", "/event-types/order.paid", `{"schemas":{"1":{"examples":[{"n":1},${second}]}}}`);
    await api.v1("PUT", "/event-types/beta", { example: { n: 4 }, feature_flags: ["beta"] });
    await api.v1("PUT", "/event-types/order.sent", { example: { n: 3 } });
    await api.create({ url: `${URL_OK}/other` });
    const { id } = await api.create({ eventTypes: ["user.created"] });
    const send = (body: Json) => api.ep("POST", `/${id}/send-example`, body);
    const answer = await send({ eventType: "order.paid", exampleIndex: 1 });
    assert.equal(succeeded(answer, 202).eventType, "order.paid");
    assert.match(answer.body.id, /^msg_[A-Za-z0-9]{27}$/);
    assert.equal(api.dialled[0]!.headers["svix-id"], answer.body.id);
    assert.equal((await api.svix("GET", `/app/acme/msg/${answer.body.id}`)).text, answer.text);
    assert.ok(answer.text.includes(`"payload":${second}`), answer.text);
    succeeded(await send({ eventType: "order.paid" }), 202);
    succeeded(await send({ eventType: "order.sent", exampleIndex: 4 }), 202);
    assert.deepEqual(invalidFields(await send({ eventType: "order.paid", exampleIndex: 2 })), [
      "body.exampleIndex",
    ]);
    failed(await send({ eventType: "user.created" }), 400, "invalid_scheme");
    failed(await send({ eventType: "nothing" }), 404, "not_found");
    const { token } = succeeded(await api.svix("POST", "/auth/app-portal-access/acme", {}));
    failed(await api.ep("POST", `/${id}/send-example`, { eventType: "beta" }, token), 404, "not_found");
    assert.deepEqual(api.dialled.map((request) => [request.url.href, text(request)]), [
      [URL_OK, second],
      [URL_OK, '{"n":1}'],
      [URL_OK, '{"n":3}'],
    ]);
  }),
);
