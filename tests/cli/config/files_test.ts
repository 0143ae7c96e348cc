/** The guide's file as editors and shells save it, and the YAML that an export writes. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { parseYaml } from "../../../actors/event_types/openapi/parse_yaml.ts";
import { writeYaml } from "../../../cli/files/write_yaml.ts";
import guide from "../../../docs/operate/config.md" with { type: "text" };
import { secretOf, withOperator } from "./support.ts";

const blockOf = (language: string): string =>
  guide.split(RegExp("```" + language + ".*\n"))[1]!.split("```")[0]!;
const FILE = blockOf("yaml"), ENV = { PYLOTA_CRM_SECRET: secretOf("A"), PYLOTA_CRM_TOKEN: "token" };

Deno.test(
  "config.md: its file means the same as Windows saves it, and its commands run",
  withOperator(async (o) => {
    o.env = { ...ENV, PYLOTA_CRM_HEADERS_AUTHORIZATION: "Bearer token" };
    await o.expect(0, "config apply", FILE);
    const windows = `\ufeff${FILE.replaceAll("\n", "\r\n")}`;
    for (const file of [windows, FILE.trimEnd()]) {
      await o.expect(0, "config diff", file);
    }
    for (const line of blockOf("sh").trim().split("\n")) {
      await o.expectNoWrite(
        0,
        line.replace("pylota-webhooks ", "").replace("webhooks.yaml", `${o.folder}/$&`),
      );
    }
    const [cutOff] = (await Deno.readTextFile(`${o.folder}/webhooks.yaml`)).split("    transformation");
    assert.match((await o.expect(1, "config apply", cutOff)).text, /may be cut off/);
  }),
);

Deno.test(
  "config: a file that could be misread is refused with its cause",
  withOperator(async (o) => {
    o.env = { ...ENV, PYLOTA_EMPTY: " ", HOME: "/home/ann" };
    const withToken = (text: string): string => FILE.replace("Bearer ${PYLOTA_CRM_TOKEN}", () => text);
    const cases: [string, RegExp][] = [
      ["", /is empty/],
      ['{"types": {"a": {}', /line 1/],
      ["types:\n\ta: {}", /line 2.*Tabs/],
      [`${FILE}types: {}`, /"types" twice/],
      ["types: {}\n---\nendpoints: {}", /several YAML documents/],
      ["endpoints:", /line 1: endpoints has no value/],
      ["endpoints: []", /a name for each entry/],
      ["endpionts: {}", /the nearest is "endpoints"/],
      [FILE.replace('"#0f766e"', "#0f766e"), /line 7: branding.color has no value/],
      [withToken("1.10"), /line 20: .*Authorization must be a string: put it in quotes/],
      [withToken("${PYLOTA_EMPTY}"), /PYLOTA_EMPTY, which is not set or empty/],
      [FILE.replace("CRM_SECRET", "UNKNOWN"), /Nothing was changed.*remove its "secret" field/],
      [withToken("${HOME} ${PYLOTA_KEY}"), /cannot use HOME[^]*cannot use PYLOTA_KEY/],
      [withToken("$PYLOTA_CRM_TOKEN"), /seems to name a variable/],
      [withToken("${PYLOTA_CRM_TOKEN:-x}"), /is no reference/],
      [`${FILE}    enabled: no`, /enabled must be true or false/],
      [`${FILE}    filter: { id: 12345678901234567891 }`, /beyond 2\^53/],
    ];
    for (const [file, cause] of cases) {
      assert.match((await o.expect(1, "config apply", file)).text, cause);
      if (/PYLOTA_(EMPTY|UNKNOWN)/.test(file)) continue; // a diff only warns of a secret that is not set
      assert.match((await o.expect(1, "config diff", file)).text, cause);
    }
  }),
);

Deno.test("config: exported YAML reads back as the same keys and texts", async () => {
  const unit = fc.constantFrom(
    ..."a1 \n\r\t#:-'\"“”\\|\u00a0\u0085\u202e\ufeff",
    "<<",
    "no",
    "null",
    "01",
    "---",
    "__proto__",
  );
  const text = fc.string({ unit, maxLength: 5 });
  await fc.assert(
    fc.property(text, text, (key, value) => {
      const document = { a: { [key]: value }, b: [value] };
      assert.deepEqual(parseYaml(`${writeYaml(document)}\n# end`), [document]);
    }),
    { seed: 1, numRuns: Number(Deno.env.get("FUZZ_RUNS") ?? 200) },
  );
});
