/** "Get started": a customer's way to a first event, without a script. */
import assert from "node:assert/strict";
import type { DialRequest, DialResult } from "../../lib/runtime/ports.ts";
import { parseSecret } from "../../lib/signing/signing.ts";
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
  return { visitor, key, lone, start: `/console/${lone}/start` };
}

const once = (api: Api) => ({ once: api.services.ids.ulid() });

Deno.test("get started: an endpoint, its secret once, code that is filled in, and a real type's example", () => {
  const seen: Record<string, string>[] = [];
  let status = 401;
  const dial = ({ headers }: DialRequest): Promise<DialResult> => {
    seen.push(headers);
    return Promise.resolve({ kind: "response", status, retryAfter: null, body: new Uint8Array() });
  };
  return withApi(async (api) => {
    const { visitor, start } = await customer(api);
    assert.equal((await visitor.get("/console")).location, start, "nothing works yet");
    const bad = await visitor.post(start, { url: "http://10.0.0.1/", ...once(api) });
    assert.equal(bad.status, 400);
    assert.match(bad.text, /id="url-error"/);

    const made = await visitor.post(start, { url: URL_OK, ...once(api) });
    const [, secret] = /NORTHWIND_WEBHOOK_SECRET=(whsec_[\w+/=]+)</.exec(made.text)!;
    assert.ok(parseSecret(secret!) !== null);
    for (const part of ["process.env.NORTHWIND_WEBHOOK_SECRET", "order.paid", "event.data.order_id"]) {
      assert.ok(made.text.replace(/<[^>]*>/g, "").replaceAll("&quot;", '"').includes(part), part);
    }
    const later = await visitor.get(start);
    assert.ok(!/whsec_[\w+/]/.test(later.text), "a secret is shown once");
    const [, endpoint] = /name="endpoint" value="(whk_\w+)"/.exec(later.text)!;

    const send = async () => {
      const sent = await visitor.post(start, { endpoint: endpoint!, type: "order.paid", ...once(api) });

      assert.equal(sent.status, 303, sent.text);
      return (await visitor.get(sent.location!.replace("#try", ""))).text;
    };
    assert.match(await send(), /signature verification may have failed/);
    assert.equal((await visitor.get("/console")).location, start, "it was refused");
    status = 204;
    assert.match(await send(), /It works\. Your server responded/);
    assert.equal(seen.at(-1)!["webhook-test"], "true");
    status = 500;
    await send();
    assert.notEqual((await visitor.get("/console")).location, start, "something has worked");
    const { text: failed } = await visitor.get(start.replace("start", "attempts"));
    assert.match(failed, />1 of 1</, "a test is never tried again");

    const { text: local } = await visitor.post(start, { listen: "1", ...once(api) });
    assert.match(local, /\/pylota-cli-0\.0\.0\.tgz pylota listen localhost:3000\/hook --token pml_/);
    assert.match(local, /It signs with a secret of its own/);

    const renewed = await visitor.post(start, { endpoint: endpoint!, ...once(api) });
    assert.match(renewed.text, /NORTHWIND_WEBHOOK_SECRET=whsec_/);
    assert.ok(!renewed.text.includes(secret!));
  }, { dialer: { dial } })();
});
