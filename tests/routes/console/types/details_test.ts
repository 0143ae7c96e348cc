/** What the console and the receivers' docs show of a type's schema and example. */
import assert from "node:assert/strict";
import { withApi, world } from "../../api/support.ts";
import { LARGE_TYPES } from "../../../support/large_types.ts";
import { signedIn } from "../support.ts";

Deno.test(
  "console and docs: an own type wins over the built-in one of its name, and its numbers are as written",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), visitor = await signedIn(api, key);
    const body = '{"description":"A chat message.","example":{"id":12345678901234567890}}';
    await api.call("PUT", "/v1/event-types/message.sent", { key, body });
    await api.call("PUT", "/v1/branding", { key, body: { name: "Chat" } });
    const pages = [
      await visitor.get(`/console/${lone}/event-types/view/message.sent`),
      await api.call("GET", "/docs/event-types"),
    ];
    for (const { text } of pages) assert.match(text, /A chat message\.[^]*12345678901234567890/);
  }),
);

Deno.test(
  "L1: console and docs name every large type, and leave out what is too long for a page",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), visitor = await signedIn(api, key);
    await api.call("PUT", "/v1/branding", { key, body: { name: "Chat" } });
    const types = Object.values(LARGE_TYPES);
    for (const [i, type] of types.entries()) {
      await api.services.eventTypes.put("platform", { name: `large.t${i}`, ...type });
    }
    const docs = await api.call("GET", "/docs/event-types"), leftOut: boolean[] = [];
    assert.ok(docs.text.length < 500_000);
    for (const i of types.keys()) {
      assert.ok(docs.text.includes(`large.t${i}`));
      const page = await visitor.get(`/console/${lone}/event-types/view/large.t${i}`);
      assert.equal(page.status, 200);
      leftOut.push(page.text.includes("too long for this page"));
    }
    assert.deepEqual(leftOut, [false, true, false, false], "indented, the deep example has a megabyte");
  }),
);
