/** The API reference: which page has a route, and what it says about the route's fields. */
import assert from "node:assert/strict";
import { fieldsOf, type Schema } from "../../../routes/docs/reference/schema.ts";
import { docsPaths } from "../../docs/support/paths.ts";
import { withDocs } from "./with_docs.ts";

/** The pages of release 0.11.0. */
const RELEASED_PAGES =
  ("events event-types tenants webhooks portal email-alerts keys partners audit-events service outboxes " +
    "built-in-events requests notifications identities messages domains mail-events").split(" ");

Deno.test(
  "reference: it leads with the operations of /openapi-webhooks.json, and describes their fields",
  withDocs(async (api) => {
    const pages = new Map<string, string>();
    for (const path of await docsPaths(api)) {
      const name = path.split("/docs/api/")[1];
      if (name !== undefined) pages.set(name, (await api.call("GET", `${path}.md`)).text);
    }
    const names = [...pages.keys()];
    assert.deepEqual(names.slice(0, 2), ["events", "webhooks"]);
    assert.deepEqual(RELEASED_PAGES.filter((name) => !pages.has(name)), []);

    const leading = [...pages.values()].slice(0, names.indexOf("downloads")).join("");
    const { text: document } = await api.call("GET", "/openapi-webhooks.json");
    assert.deepEqual(
      leading.match(/(?<=In generated clients: `)\w+/g)!.sort(),
      document.match(/(?<="operationId":")\w+/g)!.sort(),
    );
    assert.doesNotMatch(leading, /hooks\.mail\./);
    assert.doesNotMatch(pages.get("tenants")!, /^## .*\/(webhooks|events)$/m);

    const table: [reason: string, page: string, text: RegExp][] = [
      ["a title and the client's method", "events", /## Send event: POST \/v1\/events\n[^#]*method: `send`/],
      ["a parameter's range and default", "events", /`limit` \|.*Default: 25\. 1 to 100\./],
      ["a parameter's description", "events", /`channel` \|.*Only events that have this channel/],
      ["a variant's field", "webhooks", /`auth\.token` \| string \| Only if auth\.type is "bearer"/],
      ["the range of a list's items", "webhooks", /`retry_schedule` \|.*Each is 1 to 86400/],
      ["a response's field", "webhooks", /`backlog\.waiting` \| integer \| \w/],
    ];
    for (const [reason, page, text] of table) assert.match(pages.get(page)!, text, reason);
  }),
);

Deno.test("reference: a union lists a shared field once, and says which variants have the others", () => {
  const rowsOf = (...variants: Schema[]): string[] =>
    fieldsOf({ oneOf: variants.map((properties) => ({ type: "object", properties })) })
      .map(({ path, type, note }) => `${path}; ${type}; ${note}`);
  const id = { type: "string" }, tags = { type: "array", items: { enum: ["x", "y"] } };
  assert.deepEqual(rowsOf({ kind: { const: "a" }, id }, { kind: { const: "b" }, id, tags }), [
    'kind; "a" or "b"; ',
    "id; string; ",
    'tags; ("x" or "y")[]; Only if kind is "b".',
  ]);
  assert.deepEqual(rowsOf({ id }, { name: id }), [
    "id; string; Only in variant 1.",
    "name; string; Only in variant 2.",
  ]);
});
