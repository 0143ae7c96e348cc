import assert from "node:assert/strict";
import * as v145 from "svix-1.45";
import * as v199 from "svix-1.99";
import * as v2 from "svix-2";
import { type Json, URL_OK } from "../../api/support.ts";
import { listen } from "../support/api.ts";
import { withApp } from "./support.ts";

const SDKS: [version: string, sdk: Json, types: string, rate: string][] = [
  ["1.45", v145, "filterTypes", "rateLimit"],
  ["1.99", v199, "filterTypes", "throttleRate"],
  ["2.12", v2, "eventTypes", "throttleRate"],
];

Deno.test(
  "three versions of Svix's SDK manage an endpoint, and verify what it is sent",
  withApp(async (api) => {
    await using server = listen(api);
    api.now = Date.now();
    for (const [version, { Svix, Webhook }, types, rate] of SDKS) {
      const { endpoint } = new Svix(api.token, { serverUrl: server.serverUrl });
      await endpoint.create("acme", { url: URL_OK, uid: "e", [types]: ["order.paid"], [rate]: 5 });
      const read = await endpoint.get("acme", "e");
      const changed = { ...read, [types]: ["order.sent"], [rate]: 9 };
      const put = await endpoint[endpoint.upsert ? "upsert" : "update"]("acme", "e", changed);
      assert.deepEqual([read[types], read[rate], put[types], put[rate]], [
        ["order.paid"],
        5,
        ["order.sent"],
        9,
      ], version);
      await endpoint.patch("acme", "e", { disabled: true });
      assert.deepEqual((await endpoint.list("acme")).data.map(({ disabled }: Json) => disabled), [true]);

      await endpoint[endpoint.setHeaders ? "setHeaders" : "updateHeaders"]("acme", "e", {
        headers: { "X-A": "1" },
      });
      await endpoint.patchHeaders("acme", "e", { headers: { "X-B": "2" } });
      assert.deepEqual((await endpoint.getHeaders("acme", "e")).headers, { "X-A": "1", "X-B": "2" });

      await endpoint.rotateSecret("acme", "e", { key: `whsec_${btoa("s".repeat(75))}` });
      const { key } = await endpoint.getSecret("acme", "e");
      const message = await endpoint.sendExample("acme", "e", { eventType: "svix.ping" });
      const { body, headers } = api.dialled.at(-1)!, sent = new TextDecoder().decode(body);
      new Webhook(key).verify(sent, headers);
      assert.deepEqual([message.payload, sent], [{ success: true }, '{"success":true}']);

      await endpoint.delete("acme", "e");
      await assert.rejects(endpoint.get("acme", "e"), { code: 404 });
    }
  }),
);
