/** "Verify signatures": code that is filled in, and the command for a receiver on localhost. */
import assert from "node:assert/strict";
import { type Api, URL_OK, withApi, world } from "../api/support.ts";
import { Visitor } from "./support.ts";

/** A customer of an application that sends `order.paid`. */
async function customer(api: Api, mode = "manage") {
  const { platform, loneKey: key, lone } = await world(api);
  await api.call("PUT", "/v1/branding", { key: platform, body: { name: "Northwind" } });
  const type = { schema: true, example: { order_id: "ord_1" } };
  await api.call("PUT", `/v1/tenants/${lone}/event-types/order.paid`, { key, body: type });
  const { body } = await api.call("POST", `/v1/tenants/${lone}/portal-links`, { key, body: { mode } });
  const visitor = new Visitor(api);
  await visitor.enter(body.url);
  return { visitor, key, lone, path: `/console/${lone}/verify` };
}

for (const mode of ["manage", "read"]) {
  Deno.test(
    `verify signatures: the code has the secret's name and a real type's field, with a link to ${mode}`,
    withApi(async (api) => {
      const { visitor, key, lone, path } = await customer(api, mode);
      await api.call("POST", `/v1/tenants/${lone}/webhooks`, { key, body: { url: URL_OK, events: ["*"] } });
      const code = async (query = "") => (await visitor.get(path + query)).text.replace(/<[^>]*>/g, "");
      assert.match(
        await code(),
        /process\.env\.NORTHWIND_WEBHOOK_SECRET.*order\.paid.*event\.data\.order_id/s,
      );
      await api.call("PUT", `/v1/tenants/${lone}/event-types/user.joined`, {
        key,
        body: { example: { user_id: "u_1" } },
      });
      const [, other] = /verify(\?type=user\.joined)"/.exec((await visitor.get(path)).text);
      assert.match(await code(other), /event\.data\.user_id/);
      assert.match(await code("?framework=flask"), /from flask import/);
      const { status, text } = await visitor.post(path, { listen: "1" });
      assert.deepEqual([
        status,
        /\/pylota-cli-[\d.]+\.tgz pylota listen localhost:3000\/hook --token pml_/.test(text),
      ], mode === "manage" ? [200, true] : [403, false]);
    }),
  );
}

Deno.test(
  "receiver code: the parser for large integers is folded below the first sample",
  withApi(async (api) => {
    const { visitor, key, lone, path } = await customer(api);
    const { body } = await api.call("POST", `/v1/tenants/${lone}/webhooks`, {
      key,
      body: { url: URL_OK, events: ["*"] },
    });
    for (const page of [path, `/console/endpoints/${body.id}/setup`, "/docs/receive"]) {
      const [first, second] = (await visitor.get(page)).text.split(
        /<details[^>]*>(?=\s*<summary>(?:(?!<\/summary>)[^])*very large integers)/,
      );
      assert.match(first!, /standardwebhooks/, page);
      assert.deepEqual(
        [first!.includes("isSafeInteger"), second?.includes("isSafeInteger")],
        [false, true],
        page,
      );
    }
    assert.doesNotMatch((await visitor.get(`${path}?framework=flask`)).text, /very large integers/);
  }),
);
