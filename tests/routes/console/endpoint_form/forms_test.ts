/** Adding an endpoint of each kind, and the sections of its settings. */
import assert from "node:assert/strict";
import { FEATURE_NAMES } from "../../../../lib/portal_features.ts";
import { DESTINATION_KINDS } from "../../../../lib/destinations/kinds.ts";
import { PLAIN_SAMPLES } from "../../../actors/accounts/setting_samples.ts";
import { type Json, URL_OK, withApi } from "../../api/support.ts";
import { fixtureOf } from "../../../lib/destinations/support.ts";
import { issue } from "../../../lib/http/mutual_tls/certificates.ts";
import { signedIn } from "../support.ts";
import { fieldsOf, sectionsOf, setUp, submit } from "./support.ts";

const EVERYTHING = {
  ...PLAIN_SAMPLES,
  url: URL_OK,
  events: ["order.paid"],
  channels: ["north"],
  filter: { currency: "EUR" },
  max_per_second: 0.25,
  retry_schedule: [45],
  headers: { "x-route": "stored-secret" },
  auth: { type: "basic", username: "annika", password: "stored-secret" },
  tls: { ca: issue("Acme Root").cert },
  signature_versions: ["v1", "v1a"],
  legacy_signature: { header: "x-old", value: "{hex}", secret: "stored-secret" },
  external_id: "erp",
  metadata: { plan: "pro" },
};

Deno.test(
  "add endpoint: every kind is created as by the API, keeps its secrets after an error, and ignores other kinds' fields",
  withApi(async (api) => {
    const { add, portal, create, newest } = await setUp(api), customer = await portal("manage");
    const essence = (
      { url, destination, integration, max_per_second, auth }: Json,
    ) => [url, destination, integration, max_per_second, auth];
    for (const kind of Object.keys(DESTINATION_KINDS)) {
      const { given, secrets } = await fixtureOf(kind);
      await create(given);
      const expected = await newest();
      const others = { url: "left over", bucket: "left over", ...kind !== "webhook" && { auth: "bearer" } };
      const typed = {
        ...others,
        kind,
        ...given.destination ?? { url: given.url },
        ...given.auth && { auth: given.auth.type, token: given.auth.token },
      };
      const refused = await submit(customer, add, { ...typed, max_per_second: "fast" });
      assert.equal(refused.status, 400);
      assert.partialDeepStrictEqual(fieldsOf(refused.text), typed);
      const { status, text } = await customer.submit(add, { ...fieldsOf(refused.text), max_per_second: "" });
      assert.deepEqual([status, secrets.filter((secret) => text.includes(secret))], [200, []], kind);
      assert.notEqual((await newest()).id, expected.id);
      assert.deepEqual(essence(await newest()), essence(expected));
      assert.equal(text.includes("whsec_"), ["webhook", "sqs", "sns", "s3"].includes(kind), kind);
    }
  }),
);

Deno.test(
  "event types: where All and single types are both ticked, the changed one counts",
  withApi(async (api) => {
    const { add, operator, newest } = await setUp(api);
    await submit(operator, add, { url: URL_OK, events: "order.paid" });
    const { id, events } = await newest();
    await submit(operator, `/console/endpoints/${id}/settings/events`, { all: "1" });
    assert.deepEqual([events, (await newest()).events], [["order.paid"], ["*"]]);
  }),
);

Deno.test(
  "settings: saving a section as it is shown changes nothing, even with the fields of other sections",
  withApi(async (api) => {
    const { operator, create, newest } = await setUp(api),
      base = await create(EVERYTHING),
      before = await newest();
    const sections = (await sectionsOf(operator, base)).slice(0, -1);
    assert.equal(sections.length, 7);
    for (const section of sections) {
      const { text } = await operator.get(base + section);
      assert.doesNotMatch(text, /stored-secret/);
      const saved = await operator.post(base + section, {
        description: "",
        ordering: "",
        auth: "",
        ...fieldsOf(text),
      });
      assert.equal(saved.status, 303, section);
      assert.deepEqual(await newest(), before, section);
    }
  }),
);

Deno.test(
  "settings: a reader sees the values, and no field, secret or metadata",
  withApi(async (api) => {
    const { portal, create } = await setUp(api),
      base = await create(EVERYTHING),
      reader = await portal("read");
    let seen = "";
    for (const section of await sectionsOf(reader, base)) {
      seen += (await reader.get(base + section)).text;
      assert.equal((await reader.post(base + section, { url: URL_OK })).status, 403);
    }
    for (
      const value of [
        "order.paid",
        "north",
        "EUR&",
        ">0.25<",
        ">45s<",
        "x-route",
        "annika",
        "Acme Root",
        "x-old",
      ]
    ) {
      assert.ok(seen.includes(value), value);
    }
    assert.doesNotMatch(seen, /class="input|stored-secret|plan&quot;|>whk_/);
  }),
);

Deno.test(
  "settings: a kind is offered only what applies to it",
  withApi(async (api) => {
    const { operator, create } = await setUp(api);
    const all = [
      "url",
      "success_statuses",
      "delivery_control",
      "auth",
      "ca",
      "headers",
      "legacy_header",
      "ordering",
    ];
    const expected = {
      webhook: all,
      slack: ["url", "ordering"],
      sqs: all.slice(-3),
      eventbridge: ["ordering"],
    };
    for (const [kind, names] of Object.entries(expected)) {
      const base = await create((await fixtureOf(kind)).given), fields = {};
      for (const section of await sectionsOf(operator, base)) {
        Object.assign(fields, fieldsOf((await operator.get(base + section)).text));
      }
      assert.deepEqual(all.filter((name) => name in fields), names, kind);
    }
  }),
);

Deno.test(
  "settings: a destination keeps its credentials until new ones are typed, and needs them for another host",
  withApi(async (api) => {
    const { operator, create, newest, call } = await setUp(api), { given } = await fixtureOf("s3");
    const path = `${await create(given)}/settings`;
    const signer = async (): Promise<string> => {
      await call("POST", `/v1/webhooks/${(await newest()).id}/test`);
      return /Credential=([^/]+)/.exec(api.dialled.at(-1)!.headers.authorization!)![1]!;
    };
    await submit(operator, path, { prefix: "new/" });
    assert.deepEqual([(await newest()).destination.prefix, await signer()], [
      "new/",
      given.destination.access_key_id,
    ]);
    const moved = { endpoint_url: "https://objects.example.com", path_style: "true" };
    assert.match((await submit(operator, path, moved)).text, /id="secret_access_key-error"/);
    await submit(operator, path, { ...moved, access_key_id: "second", secret_access_key: "key" });
    assert.deepEqual([(await newest()).destination.path_style, await signer()], [true, "second"]);
  }),
);

Deno.test(
  "portal: withheld features and kinds are in no form, and saving keeps their values",
  withApi(async (api) => {
    const { add, call, portal, create, newest } = await setUp(api), base = await create(EVERYTHING);
    await call("PUT", "/v1/portal-options", {
      disabled_features: FEATURE_NAMES,
      disabled_kinds: ["slack", "s3"],
    });
    const customer = await portal("manage"), before = await newest();
    assert.doesNotMatch((await customer.get(add)).text, /value="slack"|name="(auth|filter|ordering|bucket)"/);
    assert.equal((await submit(customer, add, { kind: "slack", url: URL_OK })).status, 403);
    assert.deepEqual(await sectionsOf(customer, base), [
      "/settings",
      "/settings/events",
      "/settings/signing",
    ]);
    assert.equal((await customer.post(`${base}/settings/authentication`, { auth: "" })).status, 403);
    assert.equal((await submit(customer, `${base}/settings/events`, { filter: "" })).status, 403);
    await submit(customer, `${base}/settings/events`, { events: "order.sent" });
    assert.deepEqual(await newest(), { ...before, events: ["order.sent"] });
    assert.equal((await submit(customer, add, { url: URL_OK })).status, 303);
  }),
);

Deno.test(
  "settings: an error is at its field, which keeps what was typed",
  withApi(async (api) => {
    const { operator, create } = await setUp(api),
      base = await create({ url: URL_OK, headers: { authorization: "a" } });
    const cases = [
      ["settings/request", "headers", "not a header"],
      ["settings/request", "headers", "Host: example.com"],
      ["settings/authentication", "auth", "bearer"],
      ["settings/certificates", "ca", "not PEM"],
      ["rotate-secret", "secret", "too short"],
    ] as const;
    for (const [path, name, value] of cases) {
      const { status, text } = await submit(operator, `${base}/${path}`, { token: "t", [name]: value });
      assert.deepEqual([
        status,
        new RegExp(`id="(own_)?${name}-error"`).test(text),
        fieldsOf(text)[name]!.trim(),
      ], [
        400,
        true,
        value,
      ]);
    }
  }),
);

Deno.test(
  "portal: a form that was open when its feature was withdrawn is refused, and keeps what was typed",
  withApi(async (api) => {
    const { add, call, portal, create, newest } = await setUp(api), base = await create(EVERYTHING);
    const customer = await portal("manage"), before = await newest();
    async function submitLate(path: string, typed: Record<string, string>) {
      await call("PUT", "/v1/portal-options", { disabled_features: [], disabled_kinds: [] });
      const shown = fieldsOf((await customer.get(path)).text);
      await call("PUT", "/v1/portal-options", {
        disabled_features: FEATURE_NAMES,
        disabled_kinds: ["slack", "s3"],
      });
      return await customer.post(path, { ...shown, ...typed });
    }
    const cases: [string, Record<string, string>][] = [
      [add, { url: URL_OK, filter: '{"a":1}' }],
      [add, { url: URL_OK, max_per_second: "3" }],
      [add, { url: URL_OK, auth: "bearer", token: "typed" }],
      [add, { url: URL_OK, kind: "slack" }],
      [add, { kind: "s3", bucket: "typed" }],
      [`${base}/settings/events`, { channels: "south" }],
      [`${base}/settings/delivery`, { timeout_seconds: "7" }],
      [`${base}/settings/request`, { headers: "x-a: b" }],
      [`${base}/settings/certificates`, { ca: issue("Other Root").cert.trim() }],
      [`${base}/settings/signing`, { v2a: "1" }],
      [`${base}/email-alerts`, {}],
      [`${base}/settings/transformation`, { code: "export default () => ({});" }],
    ];
    for (const [path, typed] of cases) {
      const { status, text } = await submitLate(path, typed), kept = fieldsOf(text);
      assert.deepEqual(
        [status, text.includes("this portal does not offer it")],
        [403, true],
        JSON.stringify(typed),
      );
      for (const [name, value] of Object.entries(typed)) assert.equal(kept[name]?.trim(), value);
    }
    assert.deepEqual(await newest(), before);
    // Withdrawn fields that were left alone are no obstacle.
    assert.equal((await submitLate(`${base}/settings/events`, { events: "order.sent" })).status, 303);
    assert.equal((await submitLate(add, { url: URL_OK })).status, 303);
  }),
);

Deno.test(
  "add endpoint: without a tenant, one is added on the way",
  withApi(async (api) => {
    const operator = await signedIn(api, (await api.key()).secret);
    const pathIn = async (path: string): Promise<string> =>
      /\/console\/tenants\/new[^"]*/.exec((await operator.get(path)).text)![0];
    const action = await pathIn(await pathIn("/console/platform/endpoints/new"));
    assert.match((await operator.post(action, { name: "Acme" })).location!, /ten_\w+\/endpoints\/new$/);
  }),
);

Deno.test(
  "add endpoint: verification and custom headers can be set before the first event",
  withApi(async (api) => {
    const { add, portal, newest } = await setUp(api);
    await submit(await portal("manage"), add, {
      url: URL_OK,
      require_verification: "on",
      headers: "X-Route: eu",
    });
    const { require_verification, headers } = await newest();
    assert.deepEqual([require_verification, Object.keys(headers)], [true, ["x-route"]]);
  }),
);
