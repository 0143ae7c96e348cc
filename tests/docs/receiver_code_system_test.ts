/** The code that receivers copy, run in its framework: it takes what is signed, and nothing else. */
import assert from "node:assert/strict";
import { fieldOf, FRAMEWORKS, secretNameOf } from "../../lib/receiver_code.ts";
import { formatSecret, signV1 } from "../../lib/signing.ts";
import { eventually } from "../support/within.ts";
import { startReceiver } from "./support/receivers.ts";

const KEY = new Uint8Array(32).map((_, i) => 251 * i), OTHER = new Uint8Array(32).fill(7);
const SECRET = formatSecret(KEY);
const BODY = '{"id":"evt_1","type":"order.paid","data":{"order_id":"ord_Käse"}}';

for (const framework of FRAMEWORKS) {
  Deno.test(`a receiver made with ${framework.title} verifies`, async () => {
    const code = framework.code({ secretName: "SHOP_WEBHOOK_SECRET", type: "order.paid", field: "order_id" });
    const receiver = await startReceiver(framework, code, { SHOP_WEBHOOK_SECRET: SECRET });
    if (receiver === null) return console.log(`not run on this machine: ${framework.title}`);
    await using _receiver = receiver;
    const now = Math.floor(Date.now() / 1000);
    const send = async ({ key = KEY, at = now, body = BODY, also = "" } = {}) => {
      const headers = {
        "content-type": "application/json",
        "webhook-id": "evt_1",
        "webhook-timestamp": String(at),
        "webhook-signature": also + signV1(key, "evt_1", at, new TextEncoder().encode(BODY)),
      };
      const response = await fetch(receiver.url, { method: "POST", headers, body });
      await response.body?.cancel();
      return response.status;
    };
    assert.equal(await send({ body: BODY.replace("Käse", "Brot") }), 400, "a changed body");
    assert.equal(await send({ key: OTHER }), 400, "another secret");
    assert.equal(await send({ at: now - 600 }), 400, "signed ten minutes ago");
    assert.doesNotMatch(receiver.printed(), /ord_/, "nothing of what is refused is used");
    assert.equal(await send(), 204, receiver.printed());
    assert.equal(await send({ also: "v1,AAAA v1a,BBBB " }), 204, "one of several signatures is enough");
    await eventually("it prints the field", () => receiver.printed().includes("ord_K"));
  });
}

Deno.test("the secret's name comes from the application's, whatever that is", () => {
  const names = {
    "Northwind": "NORTHWIND_WEBHOOK_SECRET",
    "Café & Söhne GmbH": "CAFE_SOHNE_GMBH_WEBHOOK_SECRET",
    "7 Seas": "_7_SEAS_WEBHOOK_SECRET",
    "北風": "WEBHOOK_SECRET",
    "$(reboot)": "REBOOT_WEBHOOK_SECRET",
  };
  for (const [name, expected] of Object.entries(names)) assert.equal(secretNameOf(name), expected);
});

Deno.test("only a field whose name is one in every language gets into the code", () => {
  assert.equal(fieldOf({ "a-b": 1, '"]; exit(); //': 1, order_id: 1 }), "order_id");
  for (const none of [null, 7, [1], {}, { "a b": 1 }]) assert.equal(fieldOf(none), null);
});
