/** `types push` and the import route take a document's labels, and warn of what its author may not expect. */
import assert from "node:assert/strict";
import { Line } from "../../../cli/command.ts";
import { typeCommands } from "../../../cli/types/command.ts";
import type { ProcessHost } from "../../../service/host.ts";
import type { Json } from "../../routes/api/support.ts";
import { inFolder } from "../../support/folder.ts";
import { listen, succeeded, type SvixApi, withSvixApi } from "../../routes/svix/support/api.ts";

async function push(api: SvixApi, file: object): Promise<Json> {
  await using server = listen(api);
  const host = {
    env: () => ({ PYLOTA_URL: server.serverUrl, PYLOTA_KEY: api.token }),
  } as unknown as ProcessHost;
  let result: Json;
  await inFolder(async (folder) => {
    await Deno.writeTextFile(`${folder}/types.json`, JSON.stringify(file));
    const output = { warn() {}, answer: (json: Json) => void (result = json) };
    const line = Object.assign(new Line({ yes: true }, [`${folder}/types.json`], host), output);
    await typeCommands.find(({ name }) => name === "types push")!.run(line);
  });
  return result;
}

const importSpec = async (api: SvixApi, spec: object): Promise<Json> =>
  succeeded(await api.svix("POST", "/event-type/import/openapi", { spec }));
const openApi = (webhooks: object): object => ({ openapi: "3.1.0", webhooks });
const withBody = (properties: object): object => ({
  post: { requestBody: { content: { "application/json": { schema: { properties } } } } },
});
const said = ({ warnings = [] }: Json): string[] =>
  warnings.map(({ path, message }: Json) => `${path} ${message}`);
const listed = async (api: SvixApi): Promise<Json[]> =>
  (await api.call("GET", "/v1/event-types", { key: api.token })).body.data
    .map(({ name, deprecated, group, feature_flags }: Json) => [name, deprecated, group, feature_flags])
    .sort();

const LABELS = { "x-svix-feature-flags": ["lending"], "x-svix-group-name": "Lending", deprecated: true };

for (const [way, register] of [["types push", push], ["the import route", importSpec]] as const) {
  Deno.test(
    `${way}: labels are taken, and a flag hides its type from customers`,
    withSvixApi(async (api) => {
      await register(
        api,
        openApi({
          a: { post: LABELS },
          b: { post: { $ref: "#/webhooks/a/post" } },
          c: { "x-svix-feature-flag": "beta", ...withBody({ type: { const: "c" }, data: {} }) },
          d: { post: {} },
        }),
      );
      const shown = ["d", false, null, []];
      assert.deepEqual(await listed(api), [
        ["a", true, "Lending", ["lending"]],
        ["b", true, "Lending", ["lending"]],
        ["c", false, null, ["beta"]],
        shown,
      ]);
      const app = succeeded(await api.svix("POST", "/app", { name: "Shop" }), 201);
      const { token } = succeeded(await api.svix("POST", `/auth/app-portal-access/${app.id}`, {}));
      const seen = await api.call("GET", "/api/v1/event-type", { key: token });
      assert.deepEqual(seen.body.data.map(({ name }: Json) => name), ["d"]);
    }),
  );

  Deno.test(
    `${way}: a doubtful name or an ignored label gets a warning`,
    withSvixApi(async (api) => {
      const warnings = said(
        await register(
          api,
          openApi({
            "/REFUND_SENT": { post: {} },
            basket_closed: withBody({ webhook_type: { enum: ["basket.closed"] }, basket: {} }),
            newOrder: withBody({ eventName: { allOf: [{ const: "ORDER_CREATED" }] } }),
            "cart-left": withBody({ type: { enum: ["cart.kept", "cart.left"] } }),
            secret: { post: { "x-internal": true, deprecated: "yes" } },
            uploaded: withBody({ type: { const: "image" } }),
            "order.paid": withBody({ topic: { const: "orders" }, event: { const: "order.paid" } }),
          }),
        ),
      );
      const wanted = [
        /REFUND_SENT .*REFUND_SENT/,
        /^basket_closed .* basket\.closed/,
        /^newOrder .* ORDER_CREATED/,
        /^cart-left .* cart\.left/,
        /^secret .*deprecated/,
      ];
      assert.equal(warnings.length, wanted.length, warnings.join("\n"));
      wanted.forEach((pattern, i) => assert.match(warnings[i]!, pattern));
      assert.deepEqual((await listed(api)).find(([name]) => name === "secret")[3], ["internal"]);
    }),
  );

  Deno.test(
    `${way}: a field that is anything or null takes null`,
    withSvixApi(async (api) => {
      const fields = {
        a: { oneOf: [{}, { type: "null" }] },
        b: { oneOf: [{ description: "Any JSON." }, { enum: [null] }] },
        c: { oneOf: [{ type: "string", nullable: true }, { type: ["number", "null"] }] },
      };
      assert.deepEqual(said(await register(api, openApi({ "note.saved": withBody(fields) }))), []);
      const body = { tenant: "shop", type: "note.saved", data: { a: null, b: null, c: null } };
      const response = await api.call("POST", "/v1/events", { key: api.token, body });
      assert.ok(response.status < 300, response.text);
    }),
  );
}

Deno.test(
  "types push: a changed label is a change, an absent one stays, and a bad flag still hides",
  withSvixApi(async (api) => {
    const pushed = (post: object): Promise<Json> => push(api, openApi({ a: { post } }));
    await pushed({});
    assert.deepEqual((await pushed(LABELS)).changed, ["a"]);
    assert.deepEqual((await pushed(LABELS)).unchanged, ["a"]);
    assert.match(said(await pushed({ summary: "New.", "x-svix-group-name": "A b" })).join(), /group name/);
    assert.deepEqual(await listed(api), [["a", true, "Lending", ["lending"]]]);
    assert.match(said(await pushed({ "x-svix-feature-flags": ["a b"] })).join(), /feature flags a_b/);
    assert.deepEqual(await listed(api), [["a", true, "Lending", ["a_b"]]]);
    await pushed({ "x-svix-feature-flags": [], deprecated: false });
    assert.deepEqual(await listed(api), [["a", false, "Lending", []]]);
  }),
);

Deno.test(
  "types push: a oneOf whose empty branch rules out the others gets a warning",
  withSvixApi(async (api) => {
    const result = await push(api, { a: { schema: { oneOf: [{}, { type: "string" }] } } });
    assert.match(said(result).join(), /schema\.oneOf .*anyOf/);
  }),
);
