/** A change alters only what it names, and null removes. */
import assert from "node:assert/strict";
import { signedIn } from "../console/support.ts";
import { type Api, type Json, refused, URL_OK, withApi, world } from "./support.ts";

async function sceneOf(api: Api) {
  const { platform: key, p } = await world(api);
  async function call(method: string, path: string, body?: Json, as = key): Promise<Json> {
    const answer = await api.call(method, path, { key: as, body });
    assert.ok(answer.status < 300, answer.text);
    return answer.body;
  }
  async function endpoint(settings: Json): Promise<string> {
    const body = { url: URL_OK, events: ["*"], ...settings };
    return `/v1/webhooks/${(await call("POST", `/v1/tenants/${p.tenant}/webhooks`, body)).id}`;
  }
  /** The custom headers that a request has. */
  async function sent(path: string): Promise<Json> {
    await call("POST", `${path}/test`);
    return Object.fromEntries(
      Object.entries(api.dialled.at(-1)!.headers).filter(([name]) => /^x-/i.test(name)),
    );
  }
  return { api, key, p, call, endpoint, sent };
}

const test = (name: string, body: (s: Awaited<ReturnType<typeof sceneOf>>) => Promise<void>): void =>
  Deno.test(name, withApi(async (api) => body(await sceneOf(api)), { svixApi: true }));

test("an endpoint's headers and metadata change one by one", async ({ call, endpoint, sent }) => {
  const path = await endpoint({ headers: { "x-key": "k", "x-old": "o" }, metadata: { a: "1", b: "2" } });
  const changed = await call("PATCH", path, {
    headers: { "x-route": "eu", "X-OLD": null },
    metadata: { b: null, c: "3" },
  });
  assert.deepEqual(changed.metadata, { a: "1", c: "3" });
  assert.deepEqual(await sent(path), { "x-key": "k", "x-route": "eu" });
  assert.deepEqual((await call("PATCH", path, { headers: {}, metadata: {} })).metadata, changed.metadata);
  assert.deepEqual(await sent(path), { "x-key": "k", "x-route": "eu" });
  assert.deepEqual((await call("PATCH", path, { headers: null, metadata: null })).metadata, {});
  assert.deepEqual(await sent(path), {});
});

test("the portal has a row for each header, and a new one leaves the others", async (s) => {
  const path = await s.endpoint({ headers: { "x-key": "k", "x-old": "o", "x-team": "a" } });
  const page = `${path.replace("/v1/webhooks", "/console/endpoints")}/settings/request`;
  const portal = await signedIn(s.api, s.p.tenantKey);
  await portal.enter(
    (await s.call("POST", `/v1/tenants/${s.p.tenant}/portal-links`, { mode: "manage" })).url,
  );
  assert.match((await portal.get(page)).text, /name="header_value_x-key".*name="header_remove_x-old"/s);
  const form = {
    headers: "x-route: eu",
    "header_remove_x-old": "1",
    "header_value_x-team": "b",
    "header_value_x-key": "",
  };
  assert.equal((await portal.post(page, form)).location, `${page}?done=saved`);
  assert.deepEqual(await s.sent(path), { "x-key": "k", "x-route": "eu", "x-team": "b" });
});

test("the console's metadata field changes only the keys that were edited", async (s) => {
  const path = `/v1/tenants/${s.p.tenant}`;
  await s.call("PATCH", path, { metadata: { kept: "new", edited: "1", removed: "1", added: "meanwhile" } });
  await (await signedIn(s.api, s.key)).post(`/console/${s.p.tenant}/settings`, {
    shown_metadata: '{"kept":"old","edited":"1","removed":"1"}',
    metadata: '{"kept":"old","edited":"2"}',
  });
  assert.deepEqual((await s.call("GET", path)).metadata, { kept: "new", edited: "2", added: "meanwhile" });
});

test("no stored header follows its endpoint to another origin", async (s) => {
  const path = await s.endpoint({ headers: { "X-Key": "k", "x-team": "a" } }),
    url = "https://other.example.com/in";
  const patch = (body: Json) => s.api.call("PATCH", path, { key: s.key, body: { url, ...body } });
  refused(await patch({}), 400, "invalid_request", ["headers.X-Key", "headers.x-team"]);
  refused(await patch({ headers: { "x-key": "***", "x-team": "a" } }), 400, "invalid_request", [
    "headers.X-Key",
  ]);
  const inSvix = path.replace("/v1/webhooks", `/api/v1/app/${s.p.tenant}/endpoint`);
  for (const method of ["PUT", "PATCH"]) {
    assert.match(
      (await s.api.call(method, inSvix, { key: s.key, body: { url } })).text,
      /while the endpoint has headers/,
    );
  }
  await s.call("PATCH", path, { url: `${URL_OK}/2` });
  assert.deepEqual(await s.sent(path), { "x-key": "k", "x-team": "a" });
  await s.call("PATCH", path, { url, headers: { "x-key": null, "x-team": "b" } });
  assert.deepEqual(await s.sent(path), { "x-team": "b" });

  const visitor = await signedIn(s.api, s.key),
    page = `${path.replace("/v1/webhooks", "/console/endpoints")}/settings`;
  assert.match((await visitor.post(page, { url: URL_OK })).text, /credentials and headers do not follow/);
  await visitor.post(page, { url: URL_OK, no_credentials: "1" });
  assert.deepEqual([await s.sent(path), s.api.dialled.at(-1)!.url.href], [{}, URL_OK]);
});

const KEY = { access_key_id: "AKIAEXAMPLEEXAMPLE00", secret_access_key: "s".repeat(40) };
const TARGETS: [kind: string, field: string, mine: string, theirs: string, harmless?: Json][] = [
  [
    "sqs",
    "queue_url",
    ...["1", "2"].map((n) => `https://sqs.eu-west-1.amazonaws.com/${n.repeat(12)}/q`) as [string, string],
  ],
  ["sns", "topic_arn", "arn:aws:sns:eu-west-1:111111111111:t", "arn:aws:sns:eu-west-1:222222222222:t"],
  [
    "eventbridge",
    "event_bus_name",
    "arn:aws:events:eu-west-1:111111111111:event-bus/b",
    "arn:aws:events:eu-west-1:222222222222:event-bus/b",
    { source: "shop" },
  ],
  ["s3", "bucket", "mine", "theirs", { prefix: "in/" }],
];

for (const [kind, field, mine, theirs, harmless] of TARGETS) {
  test(`${kind}: neither credentials nor headers follow to another ${field}`, async (s) => {
    const located = kind === "s3" && { region: "eu-west-1", path_style: true };
    const headers = kind === "eventbridge" ? null : { team: "a" };
    const path = await s.endpoint({
      url: undefined,
      destination: { kind, [field]: mine, ...located, ...KEY },
      headers,
    });
    await s.call("PATCH", path, { destination: { kind, [field]: mine, ...harmless } });
    refused(
      await s.api.call("PATCH", path, { key: s.key, body: { destination: { kind, [field]: theirs } } }),
      400,
      "invalid_request",
      ["destination.access_key_id", "destination.secret_access_key", ...headers ? ["headers.team"] : []],
    );
    await s.call("PATCH", path, { destination: { kind, [field]: theirs, ...KEY }, headers });
  });
}

test("a PUT of a type keeps what it leaves out", async ({ api, key, p, call }) => {
  const path = "/v1/event-types/order.paid", schema = { type: "object", required: ["n"] };
  const whole = { schema, example: { n: 1 }, group: "g", feature_flags: ["beta"], schemas: { a: {}, b: {} } };
  await call("PUT", path, whole);
  const kept = await call("PUT", path, { description: "Paid.", schemas: { b: null, c: true } });
  assert.partialDeepStrictEqual(kept, { ...whole, description: "Paid.", schemas: {} });
  assert.deepEqual([kept.schemas, kept.warnings], [{ a: {}, c: true }, undefined]);
  const event = { tenant: p.tenant, type: "order.paid", data: {} };
  refused(await api.call("POST", "/v1/events", { key, body: event }), 400, "invalid_request");

  const nulls = Object.fromEntries(["description", ...Object.keys(whole)].map((name) => [name, null]));
  const { description, schema: none, example, group, feature_flags, schemas } = await call(
    "PUT",
    path,
    nulls,
  );
  assert.deepEqual([description, none, example, group, feature_flags, schemas], [
    "",
    {},
    null,
    null,
    [],
    null,
  ]);
  await call("POST", "/v1/events", event);
});

test("a PUT of the branding or the portal's options keeps what it leaves out", async ({ api, key, p, call }) => {
  const embed_origins = ["https://app.example.com"];
  refused(await api.call("PUT", "/v1/branding", { key, body: { embed_origins } }), 400, "invalid_request", [
    "name",
  ]);
  await call("PUT", "/v1/branding", { name: "Shop", color: "#0f766e", embed_origins });
  const changed = await call("PUT", "/v1/branding", { color: null });
  assert.deepEqual([changed.name, changed.color, changed.embed_origins], ["Shop", null, embed_origins]);
  assert.deepEqual((await call("PUT", "/v1/branding", { embed_origins: null })).embed_origins, []);

  await call("PUT", "/v1/portal-options", { disabled_features: ["transformations"] });
  for (const as of [key, p.key]) {
    const options = await call("PUT", "/v1/portal-options", { disabled_kinds: ["sqs"] }, as);
    assert.deepEqual([options.disabled_features, options.disabled_kinds], [["transformations"], ["sqs"]]);
  }
  assert.deepEqual(
    (await call("PUT", "/v1/portal-options", { disabled_features: null })).disabled_features,
    [],
  );
});

Deno.test(
  "an endpoint's list of types may overlap, and is stored without what is redundant",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api);
    for (const type of ["z.p", "z.a.b", "y"]) {
      await api.call("PUT", `/v1/event-types/${type}`, { key, body: {} });
    }
    for (const path of ["/v1/webhooks", `/v1/tenants/${lone}/webhooks`]) {
      for (
        const [events, stored] of [
          [["z.p", "y", "z.p"], ["z.p", "y"]],
          [["z.p", "z.a.*", "z.*", "y", "z.*"], ["z.*", "y"]],
          [["z.p", "*"], ["*"]],
        ]
      ) {
        assert.deepEqual(
          (await api.call("POST", path, { key, body: { url: URL_OK, events } })).body.events,
          stored,
        );
      }
    }
  }),
);
