/** What every kind with a `destination` promises, beside the conformance suite. */
import assert from "node:assert/strict";
import { DESTINATION_KINDS } from "../../../lib/destinations/kinds.ts";
import type { Json } from "../../routes/api/support.ts";
import { responding } from "./chat/support.ts";
import { returning } from "../../actors/delivery/transform/support.ts";
import { fixtureOf, type Site, withEndpoint } from "./support.ts";

for (const [kind, { configuration }] of Object.entries(DESTINATION_KINDS)) {
  if (configuration === undefined) continue;
  const fixture = await fixtureOf(kind), { destination } = fixture.given;
  const test = (name: string, body: (site: Site) => Promise<void>) =>
    Deno.test(`${kind}: ${name}`, withEndpoint(fixture, {}, body));
  const creating = (change: Json) => ({ events: ["*"], destination: { ...destination, ...change } });

  test("its fields lead to a URL, or to an error that names the field", async ({ call, list, refusal }) => {
    for (const [change, expected] of fixture.places!) {
      if (expected instanceof RegExp) assert.match(await refusal("POST", list, creating(change)), expected);
      else assert.equal((await call("POST", list, creating(change))).url, expected);
    }
  });

  test("a response has every field and no credential, and can be sent back", async (site) => {
    const { made, call, path } = site, fields = Object.keys(configuration.fields.shape);
    assert.deepEqual(Object.keys(made.destination).sort(), ["kind", ...fields].sort());
    const again = await call("PATCH", path, { url: made.url, destination: made.destination });
    assert.deepEqual([again.url, again.destination], [made.url, made.destination]);
    assert.equal((await call("POST", `${path}/test`)).status, "succeeded");
  });

  test("each refusal has its cause, also inside a 200", async ({ respond, call, path }) => {
    for (const [response, cause] of fixture.refusals!) {
      respond(() => response);
      const tested = await call("POST", `${path}/test`);
      assert.partialDeepStrictEqual(tested, { status: "failed", http_status: response.status, cause });
      assert.doesNotMatch(tested.explanation, /The receiver responded/, `${cause} has its own words`);
    }
  });

  for (const [settings, result, error] of fixture.unfit ?? []) {
    test(`an output that no message can carry waits for other code: ${error.source}`, async (site) => {
      const { call, path } = site, code = returning(result);
      await call("PATCH", path, settings);
      await call("PUT", `${path}/transformation`, { code });
      await site.send();
      assert.deepEqual(site.requests(), []);
      assert.match(JSON.stringify(await call("POST", `${path}/transformation/try`, { code })), error);
      await call("PUT", `${path}/transformation`, { code: returning("{ body: event.data }") });
      await site.w.advance(1_000);
      assert.deepEqual(site.messages().map(({ body }) => body), ['{"n":0}']);
    });
  }

  for (const settings of fixture.refusedSettings ?? []) {
    test(`${Object.keys(settings)} is refused`, async ({ path, refusal }) => {
      assert.equal((await refusal("PATCH", path, settings)).split(" ")[0], Object.keys(settings)[0]);
    });
  }

  test("a page that is no acknowledgement is no delivery", async ({ respond, send, attempts }) => {
    respond(() => responding(200, "<!doctype html><title>Sign in</title>"));
    await send();
    assert.partialDeepStrictEqual(await attempts(), [{ status: "failed", http_status: 200 }]);
  });

  test("an event that is too large ends, and health stays as it was", async (site) => {
    site.respond((_, nth) => nth <= 12 ? responding(413) : fixture.accepted);
    await site.send(12);
    assert.partialDeepStrictEqual(await site.call("GET", site.path), {
      consecutive_failures: 0,
      last_failure_at: null,
    });
    await site.send();
    await site.w.advance(60_000);
    const ends = (await site.attempts()).map(({ status, cause }) => `${status} ${cause}`);
    assert.deepEqual(ends, [...Array(12).fill("dead event_too_large"), "succeeded null"]);
  });
}
