/** What of an application's own words gets into the code that receivers copy. */
import assert from "node:assert/strict";
import { fieldOf, FRAMEWORKS, secretNameOf } from "../../clients/receiver_code.ts";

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

Deno.test("only the second sample of a framework deals with large integers", () => {
  const fill = { secretName: "SECRET", type: "order.paid", field: "order_id" },
    EXTRA = /isSafeInteger|BIGINT|UseNumber/;
  for (const { id, code, roundsIntegers = false } of FRAMEWORKS) {
    assert.doesNotMatch(code(fill), EXTRA, id);
    assert.equal(EXTRA.test(code({ ...fill, exactIntegers: true })), roundsIntegers, id);
  }
});
