/** The reference's examples: each body is one that its route takes. */
import assert from "node:assert/strict";
import { judgeUrl } from "../../lib/http/ssrf/url.ts";
import { bodyOf } from "../../routes/docs/reference/examples.ts";
import { operations, rows } from "./support/operations.ts";

Deno.test("docs: every example's body is one that its route takes", async () => {
  const all = await operations();
  const refused = rows.flatMap(({ method, path, body }, i) => {
    const error = body?.safeParse(bodyOf(all[i]!)).error;
    return error ? [`${method} ${path}: ${JSON.stringify(bodyOf(all[i]!))} ${error.message}`] : [];
  });
  assert.deepEqual(refused, []);
});

Deno.test("docs: an example's address is one that an endpoint may have", async () => {
  const post = (await operations()).find(({ method, path }) => `${method} ${path}` === "POST /v1/webhooks")!;
  const { url } = bodyOf(post) as { url: string };
  const rules = { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set<string>() };
  assert.equal(judgeUrl(url, rules).ok, true, url);
});
