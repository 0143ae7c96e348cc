/** Variables in a configuration: their types, where they stay literal, and a diff without them. */
import assert from "node:assert/strict";
import { URL_OK } from "../../routes/api/support.ts";
import { withOperator } from "./support.ts";

const fileOf = (fields: object): object => ({
  endpoints: { a: { url: URL_OK, events: ["*"], all_tenants: true, ...fields } },
});

Deno.test(
  "config: a variable becomes a number or a boolean only where the field needs one",
  withOperator(async (o) => {
    o.env = { PYLOTA_N: "5", PYLOTA_B: "False", PYLOTA_KIND: "s3" };
    const n = "${PYLOTA_N}", b = "${PYLOTA_B}";
    const file = {
      ...fileOf({
        max_per_second: n,
        retry_schedule: [n],
        enabled: b,
        allow_unknown_types: b,
        channels: [n, b],
      }),
      policies: { acme: { retention: { events_days: n }, keep_answers: b } },
      portal_options: { disabled_kinds: ["${PYLOTA_KIND}"] },
    };
    await o.expect(0, "config apply", file);
    await o.expect(0, "config diff", file);
    const { endpoints: { a }, policies, portal_options } = (await o.expect(0, "config export")).json;
    assert.deepEqual([a.max_per_second, a.retry_schedule, a.enabled, a.channels], [5, [5], false, [
      "5",
      "False",
    ]]);
    assert.deepEqual(policies.acme, { retention: { events_days: 5 }, keep_answers: false });
    assert.deepEqual(portal_options.disabled_kinds, ["s3"]);
    o.env = { PYLOTA_N: "1,5", PYLOTA_B: "off" };
    assert.match(
      (await o.expect(1, "config diff", file)).text,
      /a number .* PYLOTA_N[^]*true or false: correct PYLOTA_B/,
    );
    o.env = {};
    assert.match((await o.expect(1, "config diff", file)).text, /max_per_second needs the variable/);
  }),
);

Deno.test(
  "config: a variable that would not be replaced is refused, unless the text is only shown",
  withOperator(async (o) => {
    const text = "${PYLOTA_STAGE}";
    const refused = [
      ...[text, "${STAGE}", "$PYLOTA_STAGE"].map((one) => fileOf({ filter: { stage: { $in: [one] } } })),
      fileOf({ headers: { [text]: "x" } }),
      fileOf({ transformation: { code: `export default () => ({ body: { a: "${text}" } });` } }),
      { policies: { [text]: {} } },
    ];
    for (const file of refused) {
      assert.match((await o.expectNoWrite(1, "config apply --yes", file)).text, /write the value itself/);
    }
    for (const file of [fileOf({ metadata: { [text]: "x" } }), { types: { a: { description: text } } }]) {
      assert.match((await o.expect(3, "config diff", file)).notices.join(), /STAGE\}, which is not replaced/);
    }
  }),
);

Deno.test(
  "config diff: compares everything beside an unset secret, and never shows or moves the stored one",
  withOperator(async (o) => {
    const auth = { type: "basic", username: "${PYLOTA_A}", password: "" },
      headers = { "X-Key": "${PYLOTA_A}" };
    o.env = { PYLOTA_A: "hidden-1" };
    await o.expect(0, "config apply", fileOf({ auth, headers }));
    o.env = {};
    const cases: [object, number, RegExp][] = [
      [{}, 0, /matches/],
      [{ timeout_seconds: 5 }, 3, /a\n +timeout_seconds: null -> 5\n\n/],
      [{ headers: { ...headers, "X-New": "${PYLOTA_B}" } }, 3, /a\n +headers.x-new: added\n\n/],
      [{ auth: { ...auth, password: "new" } }, 3, /auth.password/],
      [{ tls: { client_key: "${PYLOTA_B}" } }, 3, /tls.client_key: added/],
      [{ timout: 5, tls: { client_key: "${PYLOTA_B}" } }, 1, /timout is not a known/],
    ];
    for (const [fields, code, text] of cases) {
      const ran = await o.expectNoWrite(code, "config diff", fileOf({ auth, headers, ...fields }));
      assert.match(ran.text, text);
      assert.doesNotMatch(JSON.stringify(ran), /hidden/);
    }
    const settings = {
      url: URL_OK,
      events: ["*"],
      auth: { ...auth, username: { withheld: true }, password: "new" },
    };
    const body = { entries: [{ section: "endpoints", name: "a", settings }] };
    assert.doesNotMatch(JSON.stringify(await o.call("POST", "/v1/config/diff", body)), /hidden/);
    assert.equal((await o.call("POST", "/v1/config/apply", body)).results[0].errors[0].path, "auth.username");
  }),
);

Deno.test(
  "config: a variable in another tool's syntax is refused, and an ordinary secret is not",
  withOperator(async (o) => {
    o.env = { PYLOTA_T: "$FROM_VARIABLE" };
    const withHeader = (text: string): object => fileOf({ headers: { a: `Bearer ${text}` } });
    const foreign = [
      "$CRM_TOKEN",
      "$PYLOTA_T",
      "$(PYLOTA_T)",
      "$(cat t)",
      "{{ token }}",
      "{PYLOTA_T}",
      "%TOKEN%",
    ];
    for (const text of [...foreign, "PYLOTA_T"]) {
      const refusal = (await o.expectNoWrite(1, "config apply --yes", withHeader(text))).text;
      assert.match(refusal, /headers.a seems to name a variable.*literal:/, text);
    }
    for (const text of ["${PYLOTA_T}", "pa$$WORD", "$2b$10$AB", "/%C3%A4%"]) {
      await o.expect(3, "config diff", withHeader(text));
    }
  }),
);

Deno.test(
  "config: literal: gives such a text as written, and an export writes that mark",
  withOperator(async (o) => {
    const meant = { url: `${URL_OK}/$STAGE`, filter: { a: "${A}", b: "literal:${B}", c: "literal:c" } };
    const filter = { a: "literal:${A}", b: "literal:literal:${B}", c: "literal:c" };
    await o.expect(0, "config apply", fileOf({ ...meant, url: `literal:${meant.url}`, filter }));
    const { data: [stored] } = await o.call("GET", "/v1/webhooks");
    assert.deepEqual([stored.url, stored.filter], [meant.url, meant.filter]);
    const { json, text } = await o.expect(0, "config export");
    assert.deepEqual(json.endpoints.a.filter, filter);
    await o.expect(0, "config diff", text);
  }),
);
