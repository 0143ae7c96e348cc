/**
 * `deno run -A tests/docs/support/picture.ts` takes the README's picture of the console anew: an endpoint that rejects one
 * event type.
 */
import { createKey } from "../../../actors/accounts/keys/api_keys.ts";
import { Pylota } from "../../../clients/js/index.js";
import type { Config } from "../../../lib/settings/config.ts";
import { permission } from "../../../lib/store/rows/control.ts";
import { startServer } from "../../../main.ts";
import { parseConfig } from "../../../runtimes/deno/config.ts";
import { launch, signIn } from "../../console/browser/support.ts";
import { eventually } from "../../support/within.ts";
import { noNames } from "../../support/no_names.ts";

const FILE = new URL("../../../docs/console.webp", import.meta.url).pathname;
const SIZE = { width: 1280, height: 900 };

const secret = () => crypto.getRandomValues(new Uint8Array(32)).toBase64();
const config = parseConfig({
  PM_ENV: "test",
  PM_HOST: "127.0.0.1",
  PM_PORT: "0",
  PM_STORE: ":memory:",
  PM_LOG: "off",
  PM_ENV_NAME: "Production",
  PM_MASTER_KEY: secret(),
  PM_KEY_PEPPER: secret(),
  PM_HASH_KEY: secret(),
}) as Config;

/** A shop whose handler of payments is broken. */
let requests = 0;
const shop = Deno.serve(
  { port: 3000, hostname: "127.0.0.1", onListen() {} },
  async (request) =>
    (requests++, (await request.json()).type === "order.paid")
      ? Response.json({ error: "invalid_order", message: "po_number must be a string" }, {
        status: 422,
      })
      : new Response(null, { status: 204 }),
);
const server = await startServer({ ...config, allowLoopback: true }, { host: { resolver: noNames } });
const url = `http://127.0.0.1:${server.port}`;
const { secret: key } = await createKey(
  { ...server.services, pepper: server.services.config.keyPepper, mode: "test" },
  { name: "Operations", level: "platform", permissions: [...permission.options], expires_at: null },
  null,
);
const hooks = new Pylota(key, { url });
await hooks.tenants.put("customer_42", { name: "Acme Retail" });
const events = [
  ["cart.left", { cart_id: "crt_7", items: 3 }],
  ["order.created", { order_id: "ord_1001", amount: 42.5 }],
  ["order.paid", { order_id: "ord_1001", amount: 42.5, currency: "EUR" }],
  ["parcel.sent", { order_id: "ord_1001", parcel_id: "par_88" }],
  ["order.created", { order_id: "ord_1002", amount: 7 }],
  ["order.paid", { order_id: "ord_1002", amount: 7, currency: "EUR" }],
  ["order.refunded", { order_id: "ord_1002", amount: 7 }],
] as const;
for (const [type, example] of events) {
  await hooks.eventTypes.put(type, { schema: { type: "object" }, example });
}
const webhook = await hooks.webhooks.create("customer_42", {
  url: "http://localhost:3000/hook",
  events: ["*"],
  description: "Shop backend",
});
for (let sent = 0; sent < 6 * events.length; sent++) {
  const [type, data] = events[sent % events.length]!;
  await hooks.send("customer_42", type, data);
  await eventually("it was tried", () => requests > sent);
}
await eventually(
  "it is degraded",
  async () => (await hooks.webhooks.get(webhook.id)).failing_types.length > 0,
);

const browser = await launch();
const page = await browser.newPage({ viewport: SIZE, colorScheme: "light" });
await signIn(page, url, key);
await page.goto(
  `${url}/console/endpoints/${webhook.id}?range=hour`,
);
const png = new Uint8Array(await page.screenshot()).toBase64();
// The browser itself makes a small file of it.
const webp = await (await browser.newPage()).evaluate(`(async () => {
  const picture = new Image();
  picture.src = "data:image/png;base64,${png}";
  await picture.decode();
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = [picture.width, picture.height];
  canvas.getContext("2d").drawImage(picture, 0, 0);
  return canvas.toDataURL("image/webp", 0.85).split(",")[1];
})()`);
await Deno.writeFile(FILE, Uint8Array.fromBase64(String(webp)));
await browser.close();
await server.stop();
await shop.shutdown();
