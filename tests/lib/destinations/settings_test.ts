/** Every setting against every kind, at create and at update: it is taken, gets a warning, or is refused. */
import assert from "node:assert/strict";
import { type SettingName, SETTINGS } from "../../../actors/accounts/endpoints/settings/all.ts";
import { DESTINATION_KINDS } from "../../../lib/destinations/kinds.ts";
import type { Json } from "../../routes/api/support.ts";
import { issue } from "../http/mutual_tls/certificates.ts";
import { returning } from "../../actors/delivery/transform/support.ts";
import { fixtureOf, isSampled, withEndpoint } from "./support.ts";

const client = issue("client");
const KINDS = ["webhook", "slack", "discord", "teams", "sqs", "sns", "s3", "eventbridge"];

/** One mark for each of `KINDS`: `.` is taken, `w` gets a warning, `R` is refused. */
const MATRIX: [marks: string, setting: SettingName, value: unknown][] = [
  [".ww....R", "headers", { a: "1" }],
  [".ww.RRRR", "auth", { type: "bearer", token: "a" }],
  [".www...w", "secret", `whsec_${"a".repeat(32)}`],
  [".www...w", "signature_versions", ["v1", "v2a"]],
  [".www...R", "body", "data"],
  [".www...R", "svix_headers", true],
  [".www...R", "legacy_signature", { header: "x-old", value: "{hex}", secret: "a" }],
  ["....RRRR", "success_statuses", [409]],
  ["........", "keep_successful_responses", true],
  [".wwwRRRR", "delivery_control", true],
  [".RRRRRRR", "require_verification", true],
  [".wwwwwww", "tls", { client_certificate: client.cert, client_key: client.key }],
  ["wwwwwwww", "on_dead", "stop"],
  ["........", "ordering", "owner"],
  ["........", "timeout_seconds", 5],
  ["........", "retry_schedule", [5]],
  ["........", "max_per_second", 0.05],
];

Deno.test("the matrix has every kind, and every setting that is declared for some kinds only", () => {
  assert.deepEqual(KINDS.toSorted(), Object.keys(DESTINATION_KINDS).sort());
  assert.deepEqual(
    ["url", "destination", ...MATRIX.flatMap(([marks, name]) => new Set(marks).size > 1 ? [name] : [])]
      .sort(),
    Object.entries(SETTINGS).flatMap(([name, { traits }]) => traits.kinds === "all" ? [] : [name]).sort(),
  );
});

function markOf({ status, body }: Json, setting: string): string {
  const names = (found: Json[] = []): boolean => found.some(({ path }) => path.split(".")[0] === setting);
  if (status < 300) return names(body.warnings) ? "w" : ".";
  return status === 400 && names(body.error.details.errors) ? "R" : body.error.message;
}

for (const [column, kind] of KINDS.entries()) {
  if (!isSampled(kind)) continue;
  const fixture = await fixtureOf(kind), given = { events: ["*"], ...fixture.given };
  Deno.test(
    `${kind}: no setting and no result of its code is ignored in silence`,
    withEndpoint(fixture, {}, async ({ api, key, call, w, path }) => {
      const mark = async (method: string, to: string, setting: string, body: Json): Promise<string> =>
        markOf(await api.call(method, to, { key, body }), setting);
      for (const [marks, name, value] of MATRIX) {
        const list = `/v1/tenants/${(await w.tenant()).id}/webhooks`, change = { [name]: value };
        assert.equal(
          await mark("POST", list, name, { ...given, ...change }),
          marks[column],
          `create with ${name}`,
        );
        const { id } = await call("POST", list, given),
          expected = SETTINGS[name].update ? marks[column] : "R";
        assert.equal(await mark("PATCH", `/v1/webhooks/${id}`, name, change), expected, `update of ${name}`);
      }

      assert.equal(
        await mark("PATCH", path, "destination", { destination: { kind: kind === "s3" ? "sqs" : "s3" } }),
        "R",
      );
      assert.equal(await mark("PATCH", path, "integration", { integration: "slack" }), "R");
      assert.equal(await mark("PATCH", path, "destination", { destination: null }), "....RRRR"[column]);

      const code = returning('{ body: {}, delay: 1, contentType: "text/plain" }');
      const warnings = (await call("POST", `${path}/transformation/try`, { code })).results[0].warnings
        .join();
      assert.match(warnings, /ignores "delay"/);
      assert.equal(warnings.includes("does not carry it") ? "w" : ".", "....ww.w"[column]);
    }),
  );
}

Deno.test(
  "eventbridge: a type whose name would be cut gets a warning",
  withEndpoint(await fixtureOf("eventbridge"), {}, async ({ call, fixture }) => {
    const { warnings } = await call("POST", "/v1/webhooks", { ...fixture.given, events: ["a".repeat(129)] });
    assert.match(JSON.stringify(warnings), /only the first 128 characters/);
  }),
);
