/** YAML that does not mean what was typed is refused, except for a blank value outside the rules of a type. */
import assert from "node:assert/strict";
import { URL_OK } from "../../routes/api/support.ts";
import { read, refusalOf } from "../types/support.ts";
import { secretOf, withOperator } from "./support.ts";

const endpoint = (fields: string): string =>
  `endpoints:\n  a:\n    url: ${URL_OK}\n    events: ["*"]\n    secret: ${secretOf("A")}\n${
    fields.replace(/^/gm, "    ")
  }\n    all_tenants: true\n`;
const COLORS = "paint:\n  schema:\n    enum:\n      - red\n      - #fff\n";

Deno.test(
  "config: a lost value is refused, and the message names the fix",
  withOperator(async (o) => {
    const cases: [string, RegExp][] = [
      [endpoint("filter:\n  channel: #ops"), /line 7: endpoints.a.filter.channel has no value.* # in quotes/],
      [endpoint("filter:\n  $or:\n    - a:\n        $in:\n          - #x"), /\$or.0.a.\$in.0 has no value/],
      [endpoint("filter: {state:paid}"), /state:paid has no value: write a colon and a space/],
      [endpoint("filter: {city: Paris, Texas}"), /Texas has no value.* comma/],
      [endpoint("filter:\n  tag: &new"), /anchor \(&\).* in quotes/],
      [`x-f: &f\n  channel: #ops\n${endpoint("filter: *f")}`, /line 2: x-f.channel has no value/],
      [`x-f: &f\n  description: #1\n${endpoint("<<: [*f]")}`, /x-f.description has no value/],
      [`types:\n${COLORS.replace(/^/gm, " ")}`, /enum.1 has no value/],
      ["types:\n a:\n  schema:\n   const: #fff", /const has no value/],
      [endpoint("auth:\n  type: bearer\n  token: #abc"), /token has no value/],
      ["types: {a: {schema: {type: [string, null]}}}", /write "null" in quotes/],
      ["types: {a: {schema: {required: [404]}}}", /name in quotes/],
      [endpoint("channels: [*]"), /in quotes, such as "\*"/],
      [endpoint("channels:\n  - *"), /in quotes, such as "\*"/],
      [endpoint("channels: [*.paid]"), /begins with \* in quotes/],
      [endpoint("headers: {X-T: ${PYLOTA_T}}"), /\$\{…\} in quotes/],
      [endpoint('headers: {"X-T": Bearer ${PYLOTA_T}}'), /\$\{…\} in quotes/],
      [endpoint("headers: {\n  X-T: ${PYLOTA_T}\n  }"), /\$\{…\} in quotes/],
      ...[
        "{channel: #ops}",
        "{a: [#x]}",
        "{a: @ann}",
        "{a: !paid}",
        "\n  a: >100",
        "\n  a: {{x}}",
        "\n  a: Re: hi",
        "\n  a: [eu] shop",
      ]
        .map((filter): [string, RegExp] => [endpoint(`filter: ${filter}`), /put .* in quotes/]),
      ['types: {a: {schema: {pattern: "\\d"}}}', /single quotes/],
    ];
    for (const [file, message] of cases) {
      assert.match((await o.expect(1, "config apply", file)).text, message);
    }
  }),
);

Deno.test(
  "config: a value that YAML cuts off or converts is refused, and is never repeated",
  withOperator(async (o) => {
    const cases: [file: string, message: RegExp][] = [
      [endpoint("headers:\n  X-Key: hidden #hidden"), /line 7: endpoints.a.headers.X-Key is cut off/],
      [endpoint("description: The # of orders"), /is cut off/],
      [endpoint("filter: {a: +4930123}"), /is read as a number/],
      [endpoint("filter: {a: 0x1F}"), /is read as a number/],
      [endpoint("filter: {a: Null}"), /is read as null/],
      [endpoint("filter: {a: ! hidden}"), /tag \(!\) that is ignored/],
      [endpoint("filter: {a: !!binary aGk=}"), /tag \(!\) that is ignored/],
      [endpoint("description: &hidden more"), /anchor/],
      [endpoint("filter:\n  a: >5"), /is empty/],
      [endpoint("filter:\n  a:\n    - x\n      - y"), /align the items/],
      [
        endpoint("transformation:\n  code: >\n    export default () => ({ body: {} }); // note\n    more();"),
        /hides the next line/,
      ],
      ["policies:\n a:\n  retention:\n   events_days:", /events_days has no value/],
      ['types: {a: {schema: {pattern: "\\bx"}}}', /backspace/],
      [
        `types: {a: {schema: {properties: {paid: {type: boolean}}}}}\n${endpoint("filter: {paid: yes}")}`,
        /filter.paid holds a boolean/,
      ],
    ];
    for (const [file, message] of cases) {
      const { notices, text } = await o.expect(1, "config diff", file);
      assert.match(text, message);
      assert.doesNotMatch(notices + text, /hidden/);
    }
  }),
);

Deno.test(
  "config: what is written on purpose gets no warning",
  withOperator(async (o) => {
    const file = "x-f: &f\n  a: 1\n" +
      endpoint(
        'description: CRM # ours\nfilter: { <<: *f, a: null, b: ~, c: "#ops", d: !!str 1.10, e: &e C#, f: *e }',
      );
    assert.deepEqual((await o.expect(0, "config apply", file)).json.warnings, []);
    assert.deepEqual((await o.expect(0, "config export")).json.endpoints.a.filter, {
      a: null,
      b: null,
      c: "#ops",
      d: "1.10",
      e: "C#",
      f: "C#",
    });
  }),
);

const referringTo = (schemas: string) => ({
  "api.yaml":
    "openapi: 3.1.0\ninfo:\n title:\nwebhooks: {a: {post: {requestBody: {content: {application/json: {schema: {$ref: 'b.yaml#/paint/schema'}}}}}}}",
  "b.yaml": schemas,
});

Deno.test("types push: a lost value in an enum or a const is refused, also in a referenced file", async () => {
  assert.match(await refusalOf({ "t.yaml": COLORS }), /line 5, column 9: paint.schema.enum.1 has no value/);
  assert.match(
    await refusalOf({ "t.yaml": "a: {schema: {enum: [+4930123]}}" }),
    /enum.0 is read as a number/,
  );
  assert.match(await refusalOf({ "t.yaml": "a: {schema: {const: 0x1F}}" }), /const is read as a number/);
  assert.match(await refusalOf(referringTo(COLORS)), /b.yaml, line 5, column 9: paint.schema.enum.1 has no/);
  assert.match(await refusalOf({ "t.yaml": "a:\n schema:\n  $ref: #/$defs/b" }), /# in quotes/);
});

Deno.test("types push: a text that YAML cuts off is refused in any field", async () => {
  for (
    const [field, message] of [
      ["description: The # of orders", /description is cut off/],
      ["description: #1 customer", /description has no value/],
      ["example: {city: Paris, Texas}", /Texas has no value/],
      ["schema:\n    default: #fff", /default has no value/],
    ] as const
  ) assert.match(await refusalOf({ "t.yaml": `a:\n  ${field}\n` }), message);
});

Deno.test("types push: any other blank value gets a warning, also in a referenced file", async () => {
  const blank = "paint:\n  schema:\n    properties:\n      enum:\n        default:\n";
  const pathsOf = async (files) => (await read(files)).warnings.map(({ path }) => path).join(" ");
  const path = "paint.schema.properties.enum.default";
  assert.equal(await pathsOf({ "t.yaml": `bare:\n---\n${blank}` }), `line 7, column 9: ${path}`);
  assert.match(await pathsOf(referringTo(blank)), new RegExp(`^\\S+b.yaml, line 5, column 9: ${path}$`));
});

Deno.test(
  "config and types push: a version or a hash that is compared as a number gets a warning",
  withOperator(async (o) => {
    const filter = "filter: {version: 1.10, commit: 12e3, share: 1.5, price: {$gt: 19.90}}";
    const { json } = await o.expect(0, "config apply", endpoint(filter));
    assert.deepEqual(json.warnings.flatMap(({ path }) => /^line .*filter.(.*)/.exec(path)?.[1] ?? []), [
      "version",
      "commit",
    ]);
    const { warnings } = await read({ "t.yaml": "a: {schema: {enum: [{v: 1.10}]}, example: {v: 1.10}}" });
    assert.deepEqual(warnings.map(({ path }) => path), ["line 1, column 22: a.schema.enum.0.v"]);
  }),
);

Deno.test(
  "config: a value of an enum that its type never accepts gets a warning",
  withOperator(async (o) => {
    const { notices } = await o.expect(
      3,
      "config diff",
      "types: {a: {schema: {type: string, enum: [a, true]}}}",
    );
    assert.match(notices.join(), /index 1 .* never accepted/);
  }),
);
